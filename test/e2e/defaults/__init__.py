"""End-to-end tests of a site that changes no setting."""
