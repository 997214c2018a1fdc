# Prometheus alert rules for Posthorn. /usr/share/doc/posthorn/guide/monitoring.md says how to load them.
#
# The scrape job must be called "posthorn". Severity "critical" needs attention at once, and "warning" can wait for
# working hours. The annotation "guide" names a section in /usr/share/doc/posthorn/guide.
groups:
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

      - alert: PosthornIsOverloaded
        expr: posthorn_overload_pressure > 0
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} defers mail because of overload ({{ $labels.of }}).
          description: Run `posthorn status` to see which resource is short. If this happens regularly, add that resource or more nodes.
          guide: queue.md, "The server is overloaded"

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

      - alert: PosthornClockJumped
        expr: posthorn_clock_jump_seconds != 0
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.instance }} has jumped, or the node was stopped for a long time.
          description: Run `posthorn status`, and check the system time. The alert ends a day after the jump.
          guide: monitoring.md, "Check the status"

      - alert: PosthornCertificateExpires
        expr: posthorn_tls_certificate_expiry_time_seconds - time() < 14 * 86400
        labels: {severity: warning}
        annotations:
          summary: A TLS certificate of {{ $labels.instance }} expires within 14 days.
          description: Renew the certificate and run `posthorn reload`.
          guide: install.md, "Get a TLS certificate"

      - alert: PosthornRenewalFails
        expr: posthorn_acme_renewal_failing > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} cannot obtain or renew a certificate by ACME.
          description: Run `posthorn acme status` to see why, correct the cause, and run `posthorn acme renew`.
          guide: install.md, "Get a TLS certificate"

      - alert: PosthornMigrationStuck
        expr: posthorn_migrations_stuck > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} reports accounts whose mail is not arriving from the old server.
          description: Keep the old server running. Run `posthorn migrate status` to see the accounts and the causes.
          guide: from-postfix.md, "Migration steps"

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

      - alert: PosthornVolumeWillBeFull
        expr: (posthorn_volume_full_in_seconds > 0) < 14 * 86400
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: At its present growth the volume of {{ $labels.instance }} is full in {{ $value | humanizeDuration }}.
          description: Add disk space. `posthorn status` shows the figures, and what limits the volume.
          guide: backup.md, "Grow the volume"

      - alert: PosthornVolumeCannotGrow
        expr: posthorn_volume_growth_blocked == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The volume of {{ $labels.instance }} should grow by itself and cannot.
          description: Run `posthorn status` to see why. Usually its file system needs more room.
          guide: backup.md, "Grow the volume"

      - alert: PosthornVolumeIsFull
        expr: posthorn_volume_refuses{mail="suspect"} == 1
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.instance }} defers mail because its volume is nearly full.
          description: Add disk space, or run `posthorn undelete purge`. Spam and bulk mail are deferred from 88 %, and all mail from 93 %.
          guide: backup.md, "Grow the volume"

      - alert: PosthornReplicasAreFull
        expr: posthorn_deferring_for_space == 1 unless ignoring (mail) posthorn_volume_refuses{mail="suspect"} == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.instance }} defers mail because other nodes have no space for its replicas.
          description: Run `posthorn cluster status` to see which, and grow their volumes with `posthorn mffs grow SIZE`.
          guide: backup.md, "Grow the volume"

      - alert: PosthornIndexFails
        expr: posthorn_index_failed == 1
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: Mailboxes at {{ $labels.instance }} are unavailable because the index cannot be written.
          description: Free some space in /var/lib/posthorn. Restart the node if the mailboxes are not back within ten seconds.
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

      # This assumes a nightly cron job. With backup.schedule, PosthornBackupIsOverdue takes its place.
      - alert: PosthornBackupIsOld
        expr: >-
          time() - (posthorn_backup_last_success_time_seconds != 0) > 26 * 3600
          unless posthorn_backup_scheduled == 1
        labels: {severity: warning}
        annotations:
          summary: The last complete backup of {{ $labels.instance }} is {{ $value | humanizeDuration }} old.
          description: Run `posthorn backup status`, and `posthorn backup DIRECTORY` by hand to see why it fails.
          guide: backup.md, "Back up"

      # If you have several independent servers in one job, delete the line with "unless".
      - alert: PosthornBackupIsMissing
        expr: >-
          posthorn_backup_last_success_time_seconds == 0
          unless on (job) posthorn_backup_last_success_time_seconds != 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} has never been backed up.
          description: Set backup.target and backup.schedule, and see `posthorn backup status`.
          guide: backup.md, "Back up"

      - alert: PosthornBackupIsOverdue
        expr: >-
          posthorn_backup_problem{problem=~"run_overdue|paused|wrong_node"} > 0
          and ignoring (problem) posthorn_backup_scheduled == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The scheduled backups of {{ $labels.instance }} do not run as configured ({{ $labels.problem }}).
          description: Run `posthorn backup status`. After a restore, `posthorn backup start --resume` resumes them.
          guide: backup.md, "Back up"

      # The schedule has tried four times by then.
      - alert: PosthornBackupFails
        expr: posthorn_backup_problem{problem=~"run_failed|verify_failed"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: A backup of {{ $labels.instance }}, or its verification, has failed ({{ $labels.problem }}).
          description: Run `posthorn backup status` to see why.
          guide: backup.md, "Back up"

      - alert: PosthornBackupHasLostData
        expr: posthorn_backup_problem{problem="damaged"} > 0
        labels: {severity: warning}
        annotations:
          summary: Backups that {{ $labels.instance }} keeps have lost data.
          description: Run `posthorn backup status`, which names the backups, and `posthorn backup verify`, which names the mail.
          guide: backup.md, "Back up"

      - alert: PosthornDrillFails
        expr: posthorn_backup_problem{problem=~"drill_failed|drill_overdue"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: No recent drill has shown that the backups of {{ $labels.instance }} restore ({{ $labels.problem }}).
          description: Run `posthorn backup drill`, which names what differs.
          guide: backup.md, "Back up"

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

      - alert: PosthornArchiveDropsCopies
        expr: posthorn_queue_held_recipients{hold="failed_archive_copy"} > 0
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.instance }} could not deliver copies for an archive, and holds them.
          description: Run `posthorn status` to see which archive and why. Then use `posthorn queue release` or `posthorn queue replace-archive`.
          guide: monitoring.md, "Check the status"

      - alert: PosthornQuarantineGrows
        expr: posthorn_quarantine_growing == 1
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The quarantine of {{ $labels.instance }} is large, and its mail does not expire.
          description: Set `filter.held_days`, and review what remains with `posthorn queue list --hold quarantine`.
          guide: spam.md, "Release mail from quarantine"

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

      - alert: PosthornDnsblFails
        expr: posthorn_filter_dns_lists{state!~"working|untested"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} ignores a DNSBL that fails its health check ({{ $labels.state }}).
          description: Run `posthorn status` to see which list it is. Use your own resolver if the list refuses queries, or remove the list.
          guide: spam.md, "Enable DNSBLs"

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

      - alert: PosthornMailHasOneReplica
        expr: posthorn_cluster_one_copy == 1
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.instance }} has no second replica for new mail.
          description: New mail is stored on one disk only, or deferred. Run `posthorn cluster status`, and bring the other node back.
          guide: cluster.md, "Replication, quorum and failover"

      - alert: PosthornPartitionsHaveNoLeader
        expr: posthorn_cluster_partitions_leaderless > 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: The node {{ $labels.instance }} knows no leader of {{ $value }} partitions.
          description: Their mail is unavailable there. Run `posthorn cluster status`, and restore the nodes or links that it names.
          guide: cluster.md, "Replication, quorum and failover"

      - alert: PosthornPartitionsLackReplicas
        expr: posthorn_cluster_partitions_under_replicated > 0 and posthorn_cluster_nodes >= 3
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} sees {{ $value }} partitions without a third replica in sync.
          description: Stop no node. Run `posthorn cluster status`, and look for a node that is down, full or slow.
          guide: cluster.md, "Replication, quorum and failover"

      - alert: PosthornCannotLoseNode
        expr: posthorn_cluster_fatal_losses{kind="node"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} sees {{ $value }} nodes whose loss the cluster would not survive.
          description: Stop no node. Run `posthorn cluster check` to see which, and `posthorn cluster status` to find a node that is down or behind.
          guide: cluster.md, "Replication, quorum and failover"

      - alert: PosthornCannotLoseZone
        expr: posthorn_cluster_fatal_losses{kind="zone"} > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} sees {{ $value }} zones whose loss the cluster would not survive.
          description: Run `posthorn cluster check` to see which. With fewer than three zones this always fires, so add a zone or silence it.
          guide: cluster.md, "Survive the loss of a rack or a site"

      - alert: PosthornNoRoomToRebuild
        expr: posthorn_cluster_losses_without_room{kind="node"} > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} sees {{ $value }} nodes whose replicas the others would have no room to rebuild.
          description: Run `posthorn cluster check` to see which. Grow the volumes, or add a node.
          guide: cluster.md, "Add, replace or remove a node"

      - alert: PosthornLeadersKeepChanging
        expr: increase(posthorn_cluster_elections_total[10m]) > 0
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The node {{ $labels.instance }} has seen leader elections for half an hour.
          description: Unless you are restarting, adding or removing nodes, run `posthorn cluster status` and look for a disk or network that stalls.
          guide: cluster.md, "Replication, quorum and failover"

      - alert: PosthornConfigurationDiffers
        expr: posthorn_cluster_config_differences > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The configuration files of {{ $labels.instance }} differ from the settings that the cluster uses.
          description: Copy the values of `posthorn cluster config` into this node's files, and run `posthorn reload`.
          guide: cluster.md, "Change the configuration"

      - alert: PosthornClocksDiffer
        expr: posthorn_cluster_clock_skew_seconds >= 5
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The clock of {{ $labels.instance }} differs from that of another node.
          description: Run `posthorn cluster status` to find the node, and check its NTP client.
          guide: monitoring.md, "Check the status"
