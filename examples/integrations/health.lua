-- Argo CD's health of the kinds of gateway.solo.io and gloo.solo.io, by the conditions that fleetgate writes.
local ancestors = obj.status and obj.status.ancestors or {}
if #ancestors == 0 then
  -- A policy that no Gateway uses gets no status: waiting for one would hold a sync for ever.
  return { status = "Healthy", message = "no Gateway uses it" }
end
local health = { status = "Healthy", message = "in force" }
for _, ancestor in ipairs(ancestors) do
  for _, condition in ipairs(ancestor.conditions or {}) do
    if condition.observedGeneration ~= obj.metadata.generation then
      return { status = "Progressing", message = "the status is of an earlier generation" }
    end
    if condition.status == "False" and (condition.type == "Accepted" or condition.type == "ResolvedRefs") then
      health = { status = "Degraded", message = condition.message }
    end
  end
end
return health
