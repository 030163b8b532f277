//! What the four kinds of options have in common as policies.

use engine::Model;
use proto::{ArcStr, Fault, Kind, ResourceKey, literal};

use super::Policy;
use crate::cx::{Cx, GatewayApi};
use crate::ir::{ConditionValue, NodeKey, Rooted, Roots};
use crate::model::options::WithOptions;
use crate::model::{Fields, Gateway, TargetRef};
use crate::resolve::{Problem, RuleCx, sentence};

/// Faults that one object reports.
const MOST: usize = 32;

/// The block of a kind of options. Unless it says otherwise, it is for listeners of Gateways.
pub(crate) trait OptionsBlock: Fields {
    const TARGET: Kind = Kind::GATEWAY;
    const SECTION: &'static str = "listener";

    /// See [`Policy::sections`].
    fn sections(gateway: &ResourceKey, cx: &mut Cx<'_>) -> Vec<ArcStr> {
        let gateway = cx.object::<Gateway>(gateway);
        gateway.iter().flat_map(|gateway| &gateway.spec.listeners).map(|one| one.name.clone()).collect()
    }

    /// Reads it for the sake of what is wrong.
    fn check(&self, cx: &mut RuleCx<'_, '_>);

    /// See [`Policy::overruled`].
    fn overruled(&self, _key: &ResourceKey, _gateway: &ResourceKey, _cx: &mut Cx<'_>) -> Option<Fault> {
        None
    }
}

impl<T> Rooted for WithOptions<T>
where
    Self: Policy,
{
    const REPORTER: Option<fn(ResourceKey) -> NodeKey> = Some(NodeKey::PolicyStatus);

    fn root(&self, key: &ResourceKey, roots: &mut Roots) {
        super::root(self, key, roots);
    }
}

impl<T: OptionsBlock> Policy for WithOptions<T>
where
    Self: Model<GatewayApi>,
{
    const TARGET: Kind = T::TARGET;
    const SECTION: &'static str = T::SECTION;
    const ONE_A_TARGET: bool = false;

    fn target_refs(&self) -> &[TargetRef] {
        &self.spec.target_refs
    }

    fn created(&self) -> &ArcStr {
        &self.metadata.creation_timestamp
    }

    fn sections(object: &ResourceKey, cx: &mut Cx<'_>) -> Vec<ArcStr> {
        T::sections(object, cx)
    }

    fn overruled(&self, key: &ResourceKey, gateway: &ResourceKey, cx: &mut Cx<'_>) -> Option<Fault> {
        self.options().overruled(key, gateway, cx)
    }

    fn verdicts(
        &self,
        key: &ResourceKey,
        cx: &mut Cx<'_>,
        faults: &mut Vec<Fault>,
    ) -> (ConditionValue, ConditionValue) {
        let mut cx = RuleCx::new(cx, key);
        self.options().check(&mut cx);
        let unread =
            self.faults(key).into_iter().map(|fault| Problem::Value(literal!("UnsupportedValue"), fault));
        let (values, references): (Vec<_>, Vec<_>) =
            cx.problems.into_iter().chain(unread).partition(|problem| matches!(problem, Problem::Value(..)));
        let mut verdict = |problems: Vec<Problem>, reason, message| match problems.first() {
            None => ConditionValue::yes(reason, message),
            Some(Problem::Value(reason, _) | Problem::Reference(reason, _)) => {
                let told = problems.iter().take(MOST).map(Problem::fault);
                faults.extend(told.clone().cloned());
                let sentences = told.map(sentence).collect::<Vec<_>>().join(". ");
                ConditionValue::no(reason.clone(), sentences + ". The other options are in force")
            }
        };
        (
            verdict(values, literal!("Accepted"), literal!("the options are in force")),
            verdict(references, literal!("ResolvedRefs"), literal!("all references resolve")),
        )
    }
}
