# Prometheus alert rules for Posthorn. /usr/share/doc/posthorn/guide/monitoring.md says how to load them.
#
# The scrape job must be called "posthorn". Severity "critical" needs attention at once, and "warning" can wait for
# working hours. The annotation "guide" names a section in /usr/share/doc/posthorn/guide.
groups:
  # Posthorn judges these states itself, as `posthorn status` does. Every node reports the findings of the whole site.
  - name: posthorn-findings
    rules:
      - alert: PosthornCriticalFinding
        expr: posthorn_findings{severity="critical"} > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.instance }} reports the critical finding {{ $labels.code }}.
          description: Run `posthorn status`, which says what is affected and what to do.
          guide: monitoring.md, "Check the status"

      - alert: PosthornFinding
        expr: posthorn_findings{severity="warning"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} reports the finding {{ $labels.code }}.
          description: Run `posthorn status`, which says what is affected and what to do.
          guide: monitoring.md, "Check the status"

  - name: posthorn-node
    rules:
      - alert: PosthornDown
        expr: up{job="posthorn"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: Prometheus cannot scrape {{ $labels.instance }}.
          description: Run `systemctl status posthorn` there. If the node is running, check `http.listen` and the firewall.
          guide: queue.md, "The node does not start"

      # The median is used because the time includes the filter's DNS lookups, of which a few are always slow.
      - alert: PosthornCommitsAreSlow
        expr: histogram_quantile(0.5, rate(posthorn_smtp_commit_seconds_bucket[10m])) > 1
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: Most messages at {{ $labels.instance }} wait more than a second for their 250 reply.
          description: >-
            If the dashboard shows a long time to store, look for competing I/O, a failing disk or a dead RAID battery.
            Otherwise check the DNS resolvers and the external filters.
          guide: queue.md, "The server is overloaded"

      - alert: PosthornMemoryIsShort
        expr: posthorn_process_resident_memory_bytes / posthorn_process_memory_limit_bytes > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} uses {{ $value | humanizePercentage }} of the memory that it may have.
          description: Add memory, or lower the keys in `[memory]`. A large queue or quarantine also takes memory.
          guide: queue.md, "The server is overloaded"

      - alert: PosthornDescriptorsAreShort
        expr: posthorn_process_open_fds / posthorn_process_max_fds > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} uses {{ $value | humanizePercentage }} of its file descriptors.
          description: Compare that with the sessions in `posthorn status`, and raise `LimitNOFILE` or lower `limits.connections`.
          guide: queue.md, "The server is overloaded"

      - alert: PosthornCertificateExpires
        expr: posthorn_tls_certificate_expiry_time_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: A TLS certificate of {{ $labels.instance }} expires within 14 days.
          description: Renew the certificate and run `posthorn reload`.
          guide: install.md, "Get a TLS certificate"

  - name: posthorn-storage
    rules:
      - alert: PosthornVolumeFillsUp
        expr: posthorn_volume_bytes{kind="live"} / ignoring (kind) posthorn_volume_bytes{kind="capacity"} > 0.8
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The volume of {{ $labels.instance }} is {{ $value | humanizePercentage }} full.
          description: Add disk space before the node starts to defer mail at 88 %.
          guide: backup.md, "Grow the volume"

      - alert: PosthornDiskFails
        expr: >-
          posthorn_volume_read_only == 1
          or posthorn_volume_corrupt_blocks_total > 0
          or posthorn_scrub_bad_sectors_total > 0
          or posthorn_log_damaged_entries > 0
          or posthorn_log_mails_mended_total > 0
        labels: {severity: critical}
        annotations:
          summary: The disk of {{ $labels.instance }} has refused writes or returned corrupt data.
          description: Run `posthorn status` and `posthorn mffs scrub --status` to see what is affected, and replace the disk.
          guide: backup.md, "Recover from a disk failure"

      # The wait is longer than the range, so that one short burst, such as during a failover, does not fire the alert.
      - alert: PosthornCannotStoreMail
        expr: increase(posthorn_store_refusals_total{reason="failed"}[15m]) > 0
        for: 20m
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.instance }} keeps failing to store mail that arrives over {{ $labels.protocol }}.
          description: The clients get a temporary error. Find the cause with `journalctl -u posthorn -p warning`.
          guide: monitoring.md, "Read the log"

      # This allows a week more than the default of volume.scrub_days. Adjust it if you change that key.
      - alert: PosthornScrubIsOld
        expr: time() - (posthorn_scrub_last_pass_time_seconds != 0) > 21 * 86400
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} has not completed a scrub for three weeks.
          description: Corruption would be detected late. Run `posthorn mffs scrub`, and look for frequent restarts or a busy disk.
          guide: backup.md, "Recover from a disk failure"

  - name: posthorn-delivery
    rules:
      - alert: PosthornMailIsStuck
        expr: posthorn_queue_oldest_mail_age_seconds{state="waiting"} > 4 * 3600
        labels: {severity: warning}
        annotations:
          summary: A message has been in the queue of {{ $labels.instance }} for {{ $value | humanizeDuration }}.
          description: Run `posthorn queue list --by destination` to see the last reply of each destination.
          guide: queue.md, "See why mail is waiting"

      - alert: PosthornMailBounces
        expr: >-
          sum without (action) (increase(posthorn_notices_total{action="failed"}[1h])) > 10
          and sum without (action) (increase(posthorn_notices_total{action="failed"}[1h]))
          > 0.2 * sum without (to, outcome) (increase(posthorn_deliveries_total{outcome="delivered"}[1h]))
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} has bounced more than one recipient for every five deliveries from its queue in the last hour.
          description: Search the log for `status=rejected` and `status=expired`, and run `posthorn dns --check`.
          guide: queue.md, "Outgoing mail is stuck or lands in spam"

      - alert: PosthornDnsFails
        expr: >-
          rate(posthorn_dns_questions_total{result="failed"}[10m])
          > ignoring (result) rate(posthorn_dns_questions_total{result="answered"}[10m])
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Most DNS queries of {{ $labels.instance }} fail.
          description: No mail goes out without the DNS. Check the resolvers in /etc/resolv.conf or `dns.servers`.
          guide: queue.md, "Outgoing mail is stuck or lands in spam"

      - alert: PosthornTlsPoliciesFail
        expr: >-
          increase(posthorn_next_hop_tls_policies_total{result="failed"}[1h]) > 10
          and ignoring (result) increase(posthorn_next_hop_tls_policies_total{result="failed"}[1h])
          > ignoring (result) increase(posthorn_next_hop_tls_policies_total{result="verified"}[1h])
        labels: {severity: warning}
        annotations:
          summary: Most outgoing connections of {{ $labels.instance }} that have a TLS policy ({{ $labels.policy }}) fail its check.
          description: Run `posthorn queue list --by destination`. If many domains are affected, suspect your DNS or your network.
          guide: sending.md, "Verify TLS on outgoing mail"

  - name: posthorn-abuse
    rules:
      - alert: PosthornAccountIsCompromised
        expr: increase(posthorn_filter_stopped_accounts_total[1h]) > 0
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.instance }} has quarantined the outgoing mail of an account that seems to send spam.
          description: Search the log for `account_stopped`, change that account's password, and review its mail in the queue.
          guide: spam.md, "Handle a compromised account"

      - alert: PosthornLoginsFail
        expr: sum without (protocol, result) (increase(posthorn_logins_total{result="wrong"}[1h])) > 1000
        labels: {severity: warning}
        annotations:
          summary: More than 1,000 logins have failed at {{ $labels.instance }} in the last hour.
          description: Someone is probably guessing passwords. Search the log for `login_failed`, and enable the fail2ban jail.
          guide: accounts.md, "Stop brute force attacks"

      - alert: PosthornExternalFilterFails
        expr: sum without (outcome) (increase(posthorn_filter_others_total{outcome=~"failed|silent|not_asked"}[15m])) > 0
        labels: {severity: warning}
        annotations:
          summary: Mail at {{ $labels.instance }} was not checked by an external filter ({{ $labels.filter }}).
          description: Check that the filter is running and answers within `filter.others_wait`.
          guide: spam.md, "Add Rspamd, ClamAV or a milter"

  # These never fire on a single node.
  - name: posthorn-cluster
    rules:
      - alert: PosthornNodeIsMissing
        expr: posthorn_cluster_nodes_silent > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.instance }} cannot reach {{ $value }} of the other nodes.
          description: Run `posthorn cluster status` to see which. Restart them or repair the network, or replace them if they are lost.
          guide: cluster.md, "Add, replace or remove a node"

      - alert: PosthornPartitionsLackReplicas
        expr: posthorn_cluster_partitions_under_replicated > 0 and posthorn_cluster_nodes >= 3
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} sees {{ $value }} partitions without a third replica in sync.
          description: Stop no node. Run `posthorn cluster status`, and look for a node that is down, full or slow.
          guide: cluster.md, "Replication, quorum and failover"

      - alert: PosthornLeadersKeepChanging
        expr: increase(posthorn_cluster_elections_total[10m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} has seen leader elections for half an hour.
          description: Unless you are restarting, adding or removing nodes, run `posthorn cluster status` and look for a disk or network that stalls.
          guide: cluster.md, "Replication, quorum and failover"
