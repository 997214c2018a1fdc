// The keys for a node's disks, memory, peers and backups.
#include "node/config/keys/key_groups.h"

namespace node::config_keys {

// What the node is, and what it keeps where.
std::vector<ConfigKey> StorageKeys() {
  return {
      {"dev", &C::dev,
       "Enables development-only settings: `mail.auto_create_accounts` and `[[account]]`. It omits the warnings "
       "about DNS, certificates, listeners and the backups' place."},
      {"hostname", &C::hostname,
       "The node's name in SMTP greetings and Received fields (Postfix: `myhostname`). Empty: the machine's name."},
      {"time_zone", &C::time_zone,
       "The site's time zone, such as `Europe/Berlin`. It applies to the schedules of backups, to `filter.digest`, to "
       "dates in Sieve scripts, and to the days of calendars and out-of-office replies that name no zone. Empty: UTC for backups, "
       "and otherwise each machine's own.",
       kReload},
      {"data_folder", &C::data_folder,
       "Directory for everything the node writes: volume, index, epochs, self-signed certificate and control socket."},
      {"control_socket", &C::control_socket,
       "Unix socket (mode 0660) used by commands such as `posthorn status`. Empty: `control.sock` in `data_folder`."},
      {"run_as", &C::run_as,
       "User or `user:group` that a node started as root switches to after opening its ports and its volume. It has no "
       "effect with `dev = true`, or if another user starts the node."},
      OneOf({"debug", "info", "warning", "error"},
            {"log.level", &C::log_level, "Lowest severity that is logged: `debug`, `info`, `warning` or `error`.",
             kReload, kPerNode}),
      OneOf({"text", "json"}, {"log.format", &C::log_format,
                               "`text` writes `key=value` fields (logfmt), and `json` one JSON object per line."}),
      OneOf({"stderr", "stdout"}, {"log.output", &C::log_output, "The stream that the log is written to."}),
      {"first_account.address", &C::first_account_address,
       "Account that a standalone node creates at its start if it has no accounts, for containers and other "
       "unattended installations. It becomes the administrator. It cannot be used with `cluster.listen`."},
      {"first_account.password", &C::first_account_password,
       "That account's first password. It is not needed once the account exists, and never changes a password."},
      {"first_account.password_file", &C::first_account_password_file,
       "File whose first line is that password, such as a container's secret. It takes precedence."},
      {"log.steps_over_ms", &C::log_steps_over_ms,
       "For diagnosing latency: logs `long_step` whenever a task blocks the engine thread or a session thread for this "
       "many milliseconds of CPU time. 0 turns the measurement off, which is faster."},
      {"volume.path", &C::volume_path,
       "File or raw block device that holds the mail. The file is created at the first start. Empty: `volume.mffs` in "
       "`data_folder`."},
      {"volume.must_exist", &C::volume_must_exist,
       "Refuses to start if the volume is missing, instead of creating an empty one. Set it after the first start if the data is on a disk or container volume that may fail to mount."},
      Size({"volume.size", &C::volume_size, "Size of a new volume file. A block device is always used whole."}),
      Size({"volume.size_max", &C::volume_size_max,
            "The volume grows by itself up to this size, as far as its file system has room. 0: only `posthorn "
            "mffs grow` enlarges it. It has no effect on a block device.",
            kReload, kPerNode}),
      Size({"volume.segment_size", &C::volume_segment_size,
            "Segment size of a new volume, a multiple of 1MiB. 0: derived from the volume size (16MiB for 16GiB)."}),
      OneOf({"auto", "io_uring", "threads"}, {"volume.io", &C::volume_io,
                                              "Disk I/O backend: `io_uring`, `threads`, or `auto`, which tries "
                                              "io_uring and falls back to threads with a warning."}),
      {"volume.pack", &C::volume_pack,
       "Compresses new mail, and stores a message for many and equal attachments once. `false` stores new mail as it is; packed mail is still read, and is taken from other nodes."},
      {"volume.scrub_days", &C::volume_scrub_days,
       "The background scrub verifies every used sector once in this many days. 0: only `posthorn mffs scrub` does."},
      OneOf({"auto", "write"},
            {"volume.zero_fill", &C::volume_zero_fill,
             "How a new volume file is zeroed. `write` writes zeroes in the background, ahead of use. `auto` lets the "
             "disk do it if the disk and the kernel (Linux 6.17) can, and otherwise acts like `write`."}),
      Size({"volume.bytes_per_second", &C::volume_bytes_per_second,
            "For benchmarks: throttles the disk to this many bytes per second, reads and writes together. 0: no "
            "limit."}),
  };
}

// How long things are kept, and how much memory and how many threads serve them.
std::vector<ConfigKey> ResourceKeys() {
  return {
      {"history.keep_days", &C::history_keep_days,
       "Number of days of delivery history kept for `posthorn trace`. 0: no history.", kReload, kPerNode},
      Size({"history.space_max", &C::history_space_max,
            "Maximum volume space for the history. The oldest events are dropped first, and all of them before mail "
            "would be refused. 0: a tenth of the volume.",
            kReload, kPerNode}),
      {"undelete.keep_days", &C::undelete_keep_days,
       "Number of days for which `posthorn undelete` can bring back expunged mail and deleted folders (Dovecot: "
       "`lazy_expunge`), and `user undelete` a removed account. They count for no quota. 0: off.",
       kReload},
      {"retention.trash_days", &C::retention_trash_days,
       "Expunges mail after it has been in Trash for this many days (Dovecot: `autoexpunge`). 0: never.", kReload},
      {"retention.junk_days", &C::retention_junk_days, "The same for Junk.", kReload},
      {"retention.folders", &C::retention_folders,
       "The same for folders by name, with those below them: `[\"Lists=90\", \"Lists/Keep=0\"]`. The nearest rule counts.",
       kReload},
      Size({"memory.mail_buffers", &C::memory_mail_buffers,
            "Memory for messages in transit, shared by all sessions. When it is used up, new mail waits and then gets "
            "451. Users' requests may use half of it."}),
      Size({"memory.index", &C::memory_index, "Memory for the mailbox index (RocksDB write buffers and cache)."}),
      Size({"memory.mailboxes", &C::memory_mailboxes,
            "Maximum size of the LRU cache of open mailboxes. It needs 40 bytes per message, plus the header fields "
            "that clients list. The indexes of calendars and address books may take as much again."}),
      OneOf({"on", "paused", "off"},
            {"search.index", &C::search_index,
             "The full-text index for searches, in `search` in `data_folder`. `paused` uses it but adds nothing, "
             "for example during a migration. `off` removes it. Searches find the same mail in each case.",
             kReload, kPerNode}),
      Size({"search.mailbox_size_min", &C::search_mailbox_size_min,
            "Smallest mailbox, or account that is searched through JMAP, that gets a full-text index. New mail is "
            "indexed whenever a quarter of this size, or 512 messages, have arrived.",
            kReload, kPerNode}),
      {"search.attachments", &C::search_attachments,
       "Search inside attached PDF and office files. Each node extracts their text in the background. Turning it off "
       "deletes that text.",
       kReload},
      NumberOrWord({"session_threads", &C::session_threads,
                    "Number of threads for SMTP, IMAP and POP3 sessions, in addition to the engine thread that runs "
                    "storage and the queue. With 0, sessions run on the engine thread, which handles thousands of "
                    "messages per second. `\"auto\"`: 0 on up to two CPUs, otherwise the number of CPUs minus one. "
                    "A container's CPU quota counts as that number."}),
  };
}

// Where the other nodes of a cluster are, for this one and for them.
std::vector<ConfigKey> ClusterKeys() {
  return {
      {"cluster.listen", &C::cluster_listen,
       "Listen addresses for replication and other traffic between nodes, such as `\"192.0.2.1:7770\"`. Only members "
       "of the cluster can use them. Empty: a standalone node."},
      {"cluster.addresses", &C::cluster_addresses,
       "Addresses or host names at which other nodes reach this one, such as `\"mail1:7770\"`, best first. "
       "Set it if they differ from `cluster.listen`, as behind NAT or in a container."},
      {"cluster.zone", &C::cluster_zone,
       "This node's failure domain, such as its rack or data center. Replicas are placed in different zones where "
       "possible."},
      {"cluster.lost_after", &C::cluster_lost_after,
       "How long another node may be unreachable, or this node's disk slow, before its replicas are rebuilt on other "
       "nodes."},
      {"cluster.copies_min", &C::cluster_copies_min,
       "Minimum number of replicas in a two-node cluster while one node is down. 1: mail is accepted with a single "
       "replica, and a warning. 2: new mail is deferred with 451.",
       kReload},
      Size({"cluster.move_rate", &C::cluster_move_rate,
            "Bytes per second at which each node fetches new replicas, such as `\"20MiB\"`. It also slows the rebuild "
            "after a lost node, but not a replica that is catching up. 0: no limit.",
            kReload}),
      {"cluster.own_keys", &C::cluster_own_keys,
       "Shared keys for which this node uses its own value instead of the cluster's: `\"tls.certificate\"`.", kReload,
       kPerNode},
  };
}

// docs/reference/backup.md
std::vector<ConfigKey> BackupKeys() {
  return {
      {"backup.target", &C::backup_target,
       "Where backups go: the absolute path of a folder, `s3://BUCKET/PREFIX` or `sftp://USER@HOST:PORT/PATH`. Empty: each command must name a target.",
       kReload},
      {"backup.key_file", &C::backup_key_file,
       "File with the key that encrypts backups, from `posthorn backup key`. S3 and SFTP require it. Empty: backups to a folder are not encrypted.",
       kReload, kSecretFile},
      {"backup.s3_endpoint", &C::backup_s3_endpoint,
       "URL of the S3 server, such as `https://s3.example.org`. Empty: `AWS_ENDPOINT_URL`, or else Amazon S3.",
       kReload},
      {"backup.s3_region", &C::backup_s3_region, "Region of the bucket. Empty: `AWS_REGION`, or else `us-east-1`.",
       kReload},
      {"backup.s3_credentials_file", &C::backup_s3_credentials_file,
       "File with `aws_access_key_id` and `aws_secret_access_key`, like `~/.aws/credentials`. Empty: `AWS_ACCESS_KEY_ID` and `AWS_SECRET_ACCESS_KEY`.",
       kReload, kSecretFile},
      {"backup.s3_ca_file", &C::backup_s3_ca_file,
       "PEM file with the certificate authorities to trust for the S3 server. Empty: the system's.", kReload, kFile},
      {"backup.sftp_key_file", &C::backup_sftp_key_file,
       "File with the private SSH key for the SFTP server, without a passphrase.", kReload, kSecretFile},
      {"backup.sftp_known_hosts_file", &C::backup_sftp_known_hosts_file,
       "File with the SFTP server's host keys, in the format of OpenSSH's `known_hosts`.", kReload, kFile},
      {"backup.schedule", &C::backup_schedule,
       "When the site backs itself up to `backup.target`, as times in `time_zone`, separated by commas: `03:30` is daily, `*:15` hourly and `Sun 03:30` weekly. Empty: never.",
       kReload},
      {"backup.drill_schedule", &C::backup_drill_schedule,
       "When a drill restores sample accounts and compares them, in the same form. It applies only while `backup.schedule` is set. Empty: never.",
       kReload},
      Size({"backup.drill_size", &C::backup_drill_size, "Amount of mail that one drill restores and compares.",
            kReload}),
      {"backup.node", &C::backup_node,
       "Number of the cluster node that runs scheduled backups if the target is a folder. 0: the lowest number.",
       kReload},
      {"backup.keep_daily", &C::backup_keep_daily,
       "Number of days for which the last backup of each day is kept. Days without a backup do not count. If this and the next two are 0, the seven newest backups are kept.",
       kReload},
      {"backup.keep_weekly", &C::backup_keep_weekly, "The same for weeks.", kReload},
      {"backup.keep_monthly", &C::backup_keep_monthly, "The same for months.", kReload},
      {"backup.prune", &C::backup_prune,
       "Removes expired backups and their data after each complete backup. Turn it off if the credentials cannot delete.",
       kReload},
      {"backup.verify_percent", &C::backup_verify_percent,
       "Percentage of the older data that each backup reads back and verifies. What is damaged is copied again.",
       kReload},
  };
}

}  // namespace node::config_keys
