"""End-to-end tests of Sieve: delivery, commands, ManageSieve, and the comparison with Dovecot."""
