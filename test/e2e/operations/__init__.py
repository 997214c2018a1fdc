"""End-to-end tests of administration: setup, start, reload, commands, pages and metrics."""
