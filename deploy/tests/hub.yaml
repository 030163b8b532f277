host: hub.example.com
