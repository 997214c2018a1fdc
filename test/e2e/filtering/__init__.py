"""End-to-end tests of the spam filter, the quarantine and external filters."""
