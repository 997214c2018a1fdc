"""End-to-end tests of the ways in: SMTP under load, gateways, load balancers and the sendmail command."""
