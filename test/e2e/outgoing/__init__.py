"""End-to-end tests of delivery to other servers: routing, TLS policies, DKIM and forwarding."""
