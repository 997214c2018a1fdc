"""End-to-end tests of the Debian package and its systemd unit."""
