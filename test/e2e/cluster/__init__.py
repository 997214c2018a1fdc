"""End-to-end tests of clusters: replication, failover, scaling and the cluster commands."""
