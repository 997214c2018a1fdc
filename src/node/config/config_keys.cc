// The table of all configuration keys: the one place where a key, its member, what it takes, its meaning and what a
// reload and a cluster do with it stand together.
#include <algorithm>
#include <iterator>
#include <utility>

#include "node/config/config.h"

namespace node {
namespace {

using C = NodeConfig;
constexpr ConfigKey::TakesEffect kReload = ConfigKey::TakesEffect::kReload;
constexpr ConfigKey::Sharing kPerNode = ConfigKey::Sharing::kPerNode;
constexpr ConfigKey::Sharing kFile = ConfigKey::Sharing::kFile;
constexpr ConfigKey::Sharing kSecretFile = ConfigKey::Sharing::kSecretFile;

ConfigKey Size(ConfigKey key) {
  key.form = ConfigKey::Form::kSize;
  return key;
}

ConfigKey NumberOrWord(ConfigKey key) {
  key.form = ConfigKey::Form::kNumberOrWord;
  return key;
}

ConfigKey OneOf(std::vector<std::string_view> words, ConfigKey key) {
  key.words = std::move(words);
  return key;
}

// What the node is, and what it keeps where.
std::vector<ConfigKey> StorageKeys() {
  return {
      {"dev", &C::dev,
       "Enables development-only settings: `mail.auto_create_accounts` and `[[account]]`. It omits the warnings "
       "about DNS, certificates, listeners and the backups' place."},
      {"hostname", &C::hostname,
       "The node's name in SMTP greetings and Received fields (Postfix: `myhostname`). Empty: the machine's name."},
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

// Whose mail is taken, and how much.
std::vector<ConfigKey> MailKeys() {
  return {
      {"mail.domains", &C::domains,
       "Local domains, whose mail is delivered here (Postfix: `mydestination`, `virtual_mailbox_domains`). The first "
       "one is appended to unqualified addresses (`myorigin`); if the list is empty, the domain in `/etc/mailname` is, "
       "or else the host name.",
       kReload},
      {"mail.spool_folder", &C::spool_folder,
       "Directory in which `sendmail` spools mail while the node is down. Empty: `/var/spool/posthorn` with the "
       "default `data_folder`, otherwise `spool` in `data_folder`."},
      {"mail.auto_create_accounts", &C::auto_create_accounts,
       "Domains in which an account is created when its first mail arrives. Requires `dev = true`.", kReload, kPerNode},
      {"mail.postmaster", &C::postmaster,
       "Account that receives mail for postmaster in every domain, and for root if nobody else does. Empty: "
       "`first_account.address`, or else the account postmaster@DOMAIN.",
       kReload},
      {"mail.recipient_delimiter", &C::recipient_delimiter,
       "One character for plus addressing (subaddressing): `user+anything` is delivered to `user`.", kReload},
      {"mail.file_by_detail", &C::file_by_detail,
       "Delivers mail for `user+Folder` into that folder, if it exists (Dovecot: `lmtp_save_to_detail_mailbox`).",
       kReload},
      Size({"mail.size_max", &C::mail_size_max, "Largest message accepted (Postfix: `message_size_limit`).", kReload}),
      {"mail.recipients_max", &C::recipients_max,
       "Maximum number of recipients per message, after alias expansion: 100 (RFC 5321) to 1000 (Postfix: "
       "`smtpd_recipient_limit`).",
       kReload},
      {"mail.hops_max", &C::hops_max,
       "Maximum number of Received fields before a message is rejected as a mail loop (Postfix: `hopcount_limit`).",
       kReload},
  };
}

// What an account may store.
std::vector<ConfigKey> QuotaKeys() {
  return {
      Size({"quota.bytes", &C::quota_bytes,
            "Default storage quota of an account, for all its mailboxes including Trash and Junk (Dovecot: "
            "`quota_rule`). 0: no limit. `posthorn user quota` overrides it for one account.",
            kReload}),
      {"quota.mails", &C::quota_mails, "Default limit on the number of messages in an account. 0: no limit.", kReload},
      OneOf({"tempfail", "reject"}, {"quota.when_full", &C::quota_when_full,
                                     "What happens to mail for an account that is over quota: `tempfail` defers it "
                                     "(452 4.2.2, or a retry from the queue), and `reject` bounces it (552 5.2.2).",
                                     kReload}),
      {"quota.warn_at", &C::quota_warn_at,
       "Percentages of the quota at which the user gets a warning by mail (Dovecot: `quota_warning`). Empty: no "
       "warnings.",
       kReload},
  };
}

// Where mail for an address goes. docs/reference/configuration.md, "Addresses", has the formats of the files.
std::vector<ConfigKey> AddressKeys() {
  return {
      {"mail.domain_aliases", &C::domain_aliases,
       "Alias domains: `\"example.net = example.org\"` treats mail for any name at example.net as mail for the same "
       "name at example.org.",
       kReload},
      {"mail.relay_domains", &C::relay_domains,
       "Domains whose mail is accepted from anybody and relayed to another server, as on a gateway or backup MX "
       "(Postfix: `relay_domains`).",
       kReload},
      {"mail.alias_files", &C::alias_files,
       "Files in `/etc/aliases` format, with aliases for the first domain of `mail.domains` (Postfix: `alias_maps`).",
       kReload, kFile},
      {"mail.virtual_files", &C::virtual_files,
       "Files of virtual aliases such as `info@example.org  alice, bob@example.com`, and of catch-alls such as "
       "`@example.org  alice` (Postfix: `virtual_alias_maps`).",
       kReload, kFile},
      {"mail.relay_recipient_files", &C::relay_recipient_files,
       "Files that list the valid addresses in `mail.relay_domains`, one address or `@domain` per line; all others are "
       "rejected (Postfix: `relay_recipient_maps`). Empty: every address is accepted.",
       kReload, kFile},
      {"mail.trusted_networks", &C::trusted_networks,
       "Networks whose clients may relay without logging in (Postfix: `mynetworks`): `\"192.0.2.0/24\"`, `\"::1\"`. "
       "They may also omit HELO, as some devices do.",
       kReload},
      {"callout.relay_domains", &C::callout_relay_domains,
       "Verifies each recipient in `mail.relay_domains` at RCPT by asking the destination server, and rejects what "
       "that server rejects (Postfix: `reject_unverified_recipient`). Clients that may relay skip the check.",
       kReload},
      OneOf({"refuse", "accept"}, {"callout.without_answer", &C::callout_without_answer,
                                   "What happens to a recipient whose server is down, slow or answers 4xx: `refuse` "
                                   "defers it with 451, and `accept` accepts it.",
                                   kReload}),
      {"callout.deadline", &C::callout_deadline, "Timeout for one recipient verification.", kReload},
      {"callout.taken_ttl", &C::callout_taken_ttl,
       "How long a positive result is cached in memory. It is also used while the server is down.", kReload},
      {"callout.refused_ttl", &C::callout_refused_ttl, "How long a negative result is cached.", kReload},
  };
}

// What our users' mail is held to.
std::vector<ConfigKey> SubmissionKeys() {
  return {
      {"submission.check_sender", &C::submission_check_sender,
       "Restricts the envelope sender of an authenticated client to its account, its subaddresses, its aliases and the "
       "addresses granted in `submission.sender_login_files` (Postfix: `reject_sender_login_mismatch`).",
       kReload},
      {"submission.check_from", &C::submission_check_from,
       "Makes the policy `from-check` mandatory. Otherwise its default follows `submission.check_sender`.", kReload},
      {"submission.sender_login_files", &C::sender_login_files,
       "Files that map an address or `@domain` to further accounts that may send as it: `news@example.org  alice, bob` "
       "(Postfix: `smtpd_sender_login_maps`).",
       kReload, kFile},
      {"submission.mails_per_hour", &C::submission_mails_per_hour,
       "Rate limit: messages per account and hour. 0: no limit. A policy can set another.", kReload},
      {"submission.recipients_per_hour", &C::submission_recipients_per_hour,
       "Rate limit: recipients per account and hour, over all its messages. 0: no limit. A policy can set another.",
       kReload},
  };
}

// Thresholds and steps of the spam filter. docs/reference/filter.md
std::vector<ConfigKey> FilterTableKeys() {
  return {
      {"filter.enabled", &C::filter_enabled,
       "Runs the spam filter on mail from clients that have not logged in and are not in `mail.trusted_networks`.",
       kReload},
      {"filter.suspect_at", &C::filter_suspect_at,
       "Spam threshold: a message with at least this score is delivered to Junk.", kReload},
      {"filter.held_at", &C::filter_held_at,
       "Quarantine threshold: a message with at least this score is held in the queue. An administrator can release or "
       "remove it, and its recipient can release it from the digest.",
       kReload},
      {"filter.learn_kept", &C::filter_learn_kept,
       "Trains the classifier on mail that users read and keep, and on mail from their correspondents, as ham.",
       kReload},
      {"filter.kept_after", &C::filter_kept_after,
       "How long a message must stay after it was read or archived to count as kept. At most 30 days.", kReload},
      {"filter.colleague_names_max", &C::filter_colleague_names_max,
       "In a domain with more named accounts, a colleague's name on an outside address counts only for users who write "
       "to that colleague. 0 suits a domain whose users are strangers to each other.",
       kReload},
      {"filter.flood_senders", &C::filter_flood_senders,
       "Sign-up mail from so many new domains within `filter.flood_window` is a subscription flood, and is set aside. "
       "Role addresses such as support@ need 20 times as many. At most 2000; 0 turns this off.",
       kReload},
      {"filter.flood_window", &C::filter_flood_window,
       "See `filter.flood_senders`. A flood ends when it has been quiet for three times as long. At most a day.",
       kReload},
      {"filter.flood_exempt", &C::filter_flood_exempt, "Accounts and domains whose mail is never set aside as a flood.",
       kReload},
      {"filter.dns_wait", &C::filter_dns_wait,
       "Timeout for the filter's DNS lookups; the message is then scored without the missing results. DMARC may take "
       "1.5 times as long.",
       kReload},
      OneOf(
          {"never", "under_load", "always"},
          {"filter.after_commit", &C::filter_after_commit,
           "Whether mail is accepted first and scanned later, from the queue: `never` or `always`. `under_load` means the same as `never`.",
           kReload}),
      {"filter.steps_off", &C::filter_steps_off,
       "Filter steps to disable: any of `header`, `attachment`, `signals`, `reverse_dns`, `spf`, `dkim`, `dmarc`, "
       "`learn` and `impersonation`.",
       kReload},
  };
}

std::vector<ConfigKey> FilterDecoderKeys() {
  return {
      {"filter.decode_pdfs", &C::filter_decode_pdfs,
       "Looks for links in attached PDFs: in their annotations, their text and their QR codes.", kReload},
      {"filter.decode_images", &C::filter_decode_images, "Looks for links in the QR codes of images.", kReload},
      {"filter.decode_wait", &C::filter_decode_wait,
       "Timeout for decoding the PDFs and images of a message; it is then scored with the links found so far.",
       kReload},
      {"filter.poppler_folder", &C::filter_poppler_folder,
       "Where `pdfinfo`, `pdftotext` and `pdftoppm` (poppler-utils) are installed.", kReload, kPerNode},
  };
}

// The lists and rules that the filter uses, and its quarantine.
std::vector<ConfigKey> FilterListKeys() {
  return {
      {"filter.dns_lists", &C::filter_dns_lists,
       "DNSBLs (RBLs) for client addresses, each with its score: `\"bl.example.org=127.0.0.[2..11] 3\"`. A negative "
       "score makes it an allowlist (DNSWL): `\"good.example.org -2\"` (Postfix: `postscreen_dnsbl_sites`).",
       kReload},
      {"filter.dns_domain_lists", &C::filter_dns_domain_lists,
       "Domain blocklists (RHSBL, URIBL) for the domains of senders and links: `\"dbl.example.org 5\"`. Add `links` or "
       "`senders` after the score to check only those.",
       kReload},
      {"filter.dns_list_keys", &C::filter_dns_list_keys,
       "File with the secret access keys of DNSBLs, one `NAME KEY` per line. A list refers to its key as "
       "`\"{NAME}.bl.example.org 3\"`.",
       kReload, kSecretFile},
      {"filter.rules", &C::filter_rules, "File with your own filter rules (Postfix: `header_checks`, `body_checks`).",
       kReload, kFile},
      {"filter.domain_lists", &C::filter_domain_lists,
       "File that extends the built-in lists of URL shorteners, redirects, hosting domains, cheap top-level domains, "
       "free mail providers and brands, and names trusted ARC sealers.",
       kReload, kFile},
      {"filter.digest", &C::filter_digest,
       "Local time of day at which users get a digest of their newly quarantined mail, or `off`.", kReload},
      {"filter.held_days", &C::filter_held_days,
       "Number of days that quarantined and withdrawn mail is kept. Quarantined mail expires only after a digest has "
       "announced the date. 0: forever.",
       kReload},
      {"filter.relays_in_front", &C::filter_relays_in_front,
       "Your inbound gateways, which receive mail from outside and relay it to this server: `\"192.0.2.25\"`, "
       "`\"10.1.0.0/24\"`. Their mail is filtered too, by the address of the client that connected to them.",
       kReload},
  };
}

// External filters, lists of senders, spam traps and DMARC.
std::vector<ConfigKey> FilterPolicyKeys() {
  return {
      {"filter.rspamd", &C::filter_rspamd,
       "Host and port of Rspamd's `normal` worker, such as `127.0.0.1:11333` or `rspamd:11333`, or the "
       "path of its socket. Empty: Rspamd is "
       "not used.",
       kReload, kPerNode},
      {"filter.clamd", &C::filter_clamd,
       "ClamAV daemon for virus scanning: a socket path such as `/run/clamav/clamd.ctl`, or a host and port. "
       "Empty: no virus scan.",
       kReload, kPerNode},
      {"filter.milters", &C::filter_milters,
       "Milters such as OpenDKIM, in order: socket paths, or hosts with ports (Postfix: `smtpd_milters`).", kReload,
       kPerNode},
      {"filter.milters_defer", &C::filter_milters_defer,
       "Defers a message with `451` when a milter asks for that or does not answer. Otherwise the message "
       "is scored without that milter.",
       kReload, kPerNode},
      {"filter.others_wait", &C::filter_others_wait, "Timeout for the external filters (Rspamd, ClamAV, milters).",
       kReload},
      {"filter.others_refuse", &C::filter_others_refuse,
       "Rejects a message that an external filter rejects. Otherwise it is quarantined.", kReload},
      {"filter.good_senders", &C::filter_good_senders,
       "Allowlist (whitelist) file, with one address or domain per line. Their mail never goes to Junk, provided that "
       "SPF or DKIM authenticates the sender.",
       kReload, kFile},
      {"filter.bad_senders", &C::filter_bad_senders,
       "Blocklist (blacklist) file in the same format. Mail from these senders always goes to Junk.", kReload, kFile},
      {"filter.spam_traps", &C::filter_spam_traps,
       "Spam trap addresses, which only spammers write to. They need no account. The filter learns their mail as spam "
       "immediately.",
       kReload},
      {"filter.spam_trap_days", &C::filter_spam_trap_days, "Number of days that spam trap mail is kept. 0: forever.",
       kReload},
      {"filter.move_campaigns", &C::filter_move_campaigns,
       "Moves unread messages of a spam campaign from inboxes to Junk once the campaign has hit a spam trap or two "
       "users have reported it.",
       kReload},
      {"dmarc.enforce", &C::dmarc_enforce,
       "Rejects mail that fails DMARC if the From domain publishes `p=reject`. Otherwise the failure only raises the "
       "score.",
       kReload},
      {"dmarc.send_reports", &C::dmarc_send_reports, "Sends DMARC aggregate reports to domains that request them.",
       kReload},
      {"dmarc.report_every", &C::dmarc_report_every, "Length of the reporting interval, counted from midnight UTC.",
       kReload},
  };
}

// Mail from outside that an address of ours leads to another server. docs/reference/delivery.md
std::vector<ConfigKey> ForwardKeys() {
  return {
      {"forward.rewrite_sender", &C::forward_rewrite_sender,
       "Rewrites the envelope sender (SRS) of outside mail that an alias forwards to another server, so that it passes "
       "SPF there.",
       kReload},
      {"forward.seal", &C::forward_seal,
       "Adds an ARC seal with this server's authentication results to such mail, if the alias's domain has a DKIM key.",
       kReload},
  };
}

std::vector<ConfigKey> SieveKeys() {
  return {
      {"managesieve.listen", &C::managesieve_listen,
       "Listen addresses for ManageSieve with STARTTLS, usually port 4190. Mail clients edit Sieve scripts there."},
      {"sieve.before", &C::sieve_before,
       "Files with Sieve scripts that run before each user's script (Dovecot: `sieve_before`). With any site script, all "
       "mail goes through the queue.",
       kReload, kFile},
      {"sieve.after", &C::sieve_after,
       "Files with Sieve scripts that run after the user's script, if that keeps the message (Dovecot: `sieve_after`).",
       kReload, kFile},
      {"sieve.global_account", &C::sieve_global_account,
       "Account whose scripts every script can use with `include :global` (Dovecot: `sieve_global`).", kReload},
      {"sieve.redirects_max", &C::sieve_redirects_max,
       "Addresses to which the scripts of one recipient may redirect a message, up to 500. A script that names more "
       "fails (Dovecot: `sieve_max_redirects`).",
       kReload},
      {"sieve.recipients_per_hour", &C::sieve_recipients_per_hour,
       "Rate limit: recipients at other servers per account and hour, for what its scripts redirect and send. Further "
       "mail waits in the queue, for up to half of `queue.lifetime`. 0: no limit.",
       kReload},
  };
}

std::vector<ConfigKey> LmtpKeys() {
  return {
      {"lmtp.listen", &C::lmtp_listen,
       "Listen addresses for [LMTP](protocols.md#lmtp) from a mail server in front, such as Postfix, usually port 24. "
       "It needs `lmtp.networks`."},
      {"lmtp.networks", &C::lmtp_networks,
       "The addresses or networks that may connect to `lmtp.listen`. They can deliver to every account, and cannot "
       "relay."},
      {"lmtp.socket", &C::lmtp_socket,
       "Absolute path of a Unix socket for LMTP. Its directory must exist. Whoever may write to the socket can deliver "
       "to every account."},
      {"lmtp.socket_group", &C::lmtp_socket_group,
       "Group of `lmtp.socket`, by name or number. If it is empty, the socket has the group that any new file gets in "
       "its directory."},
      OneOf({"0600", "0660", "0666"}, {"lmtp.socket_mode", &C::lmtp_socket_mode, "Permissions of `lmtp.socket`."}),
  };
}

// Where it listens.
std::vector<ConfigKey> ListenKeys() {
  return {
      {"smtp.listen", &C::smtp_listen,
       "Listen addresses for SMTP from other servers: `\"192.0.2.1:25\"`, `\"[::]:25\"`."},
      {"submission.listen", &C::submission_listen,
       "Listen addresses for authenticated submission (RFC 6409) with STARTTLS, usually port 587."},
      {"submission.listen_tls", &C::submission_listen_tls,
       "Listen addresses for submission with implicit TLS (RFC 8314), usually port 465. Many clients try this first."},
      {"pop3.listen", &C::pop3_listen, "Listen addresses for POP3 with STLS."},
      {"pop3.listen_tls", &C::pop3_listen_tls, "Listen addresses for POP3 with implicit TLS."},
      {"pop3.uidl_format", &C::pop3_uidl_format,
       "Format of POP3 UIDLs (Dovecot: `pop3_uidl_format`): `%u` is the UID, `%v` the UIDVALIDITY, `X` means "
       "hexadecimal and `08` is a width. If it changes, clients download all mail again."},
      {"imap.listen", &C::imap_listen, "Listen addresses for IMAP with STARTTLS."},
      {"imap.listen_tls", &C::imap_listen_tls, "Listen addresses for IMAP with implicit TLS."},
      {"http.listen", &C::http_listen,
       "Listen addresses for `/metrics` (Prometheus), `/healthz` and `/readyz`. There is no "
       "authentication, so keep them private."},
      {"http.listen_tls", &C::http_listen_tls,
       "Listen addresses for the same pages over HTTPS, with the node's certificate. Keep them private too."},
      {"public.listen", &C::public_listen,
       "Listen addresses of the public listener, for plain HTTP on port 80. It serves none of the pages of "
       "`http.listen`."},
      {"public.listen_tls", &C::public_listen_tls, "Listen addresses of the public listener, for HTTPS on port 443."},
      {"proxy.networks", &C::proxy_networks,
       "Addresses or networks of load balancers. Their connections must start with a PROXY protocol header (version 1 "
       "or 2), on every port except `cluster.listen`. They are trusted to report any client address.",
       kReload},
      {"proxy.http_networks", &C::proxy_http_networks,
       "Addresses or networks of reverse proxies in front of the public listener. They must append the client's "
       "address to `X-Forwarded-For`, and are trusted to report any.",
       kReload},
  };
}

std::vector<ConfigKey> JmapKeys() {
  return {
      {"jmap.enabled", &C::jmap_enabled, "Serves JMAP on `public.listen_tls`.", kReload},
      Size({"jmap.cache_size", &C::jmap_cache_size,
            "Memory for the ids, threads and flags of the accounts that JMAP clients are using at this node."}),
      {"jmap.web_push", &C::jmap_web_push,
       "Lets JMAP clients register a URL of a push service, which the server then calls when their mail changes.",
       kReload},
      {"dav.enabled", &C::dav_enabled, "Serves calendars and contacts (CalDAV and CardDAV) on `public.listen_tls`.",
       kReload},
      {"webmail.enabled", &C::webmail_enabled,
       "Serves the webmail and its image proxy on `public.listen_tls`. It needs JMAP and the console.", kReload},
  };
}

// What the public listener tells mail clients and other servers.
std::vector<ConfigKey> SiteKeys() {
  return {
      {"public.hostname", &C::public_hostname,
       "The server name that autoconfig and the SRV records give to mail clients. In a cluster, set it to a name that "
       "leads to all nodes. Empty: `hostname`.",
       kReload},
      {"public.ports", &C::public_ports,
       "The ports that mail clients are told, if a load balancer changes them: `[\"imaps=993\", \"submissions=465\"]`. "
       "The other services are `imap`, `pop3s`, `pop3`, `submission` and `https`. Empty: the ports of the listen "
       "addresses, except those on loopback.",
       kReload},
      OneOf({"testing", "enforce", "none", "off"},
            {"mta_sts.mode", &C::mta_sts_mode,
             "Mode of the MTA-STS policy that `public.listen_tls` serves for your domains. With `testing` senders only "
             "report TLS failures, and with `enforce` they do not deliver after one. `none` withdraws an earlier "
             "policy, and `off` serves none.",
             kReload}),
      {"mta_sts.max_age", &C::mta_sts_max_age, "How long senders may cache the policy; at most 31557600, a year.",
       kReload},
      {"mta_sts.mx", &C::mta_sts_mx,
       "All MX hosts of your domains, backup MX included; `*.example.org` matches one label. Empty: `hostname`, but a "
       "node with `cluster.listen` then serves no policy.",
       kReload},
  };
}

// How clients are served.
std::vector<ConfigKey> ServiceKeys() {
  return {
      {"limits.connections", &C::limits_connections, "Maximum number of concurrent connections, over all protocols.",
       kReload, kPerNode},
      {"limits.connections_per_client", &C::limits_connections_per_client,
       "Maximum number of concurrent connections from one IP address (Postfix: `smtpd_client_connection_count_limit`).",
       kReload, kPerNode},
      {"limits.by_load", &C::limits_by_load,
       "Load shedding: while the node is overloaded it defers connections and mail, starting with unknown clients and "
       "suspected spam.",
       kReload, kPerNode},
      {"smtp.command_timeout", &C::smtp_command_timeout,
       "Idle timeout between SMTP commands (Postfix: `smtpd_timeout`).", kReload},
      {"smtp.data_timeout", &C::smtp_data_timeout, "Idle timeout while a client is sending a message.", kReload},
      OneOf({"refuse", "normalize"},
            {"smtp.bare_line_ends", &C::smtp_bare_line_ends,
             "What happens to DATA with a bare CR or LF, which enables SMTP smuggling: `refuse` it, or `normalize` it "
             "to CRLF (Postfix: `smtpd_forbid_bare_newline`). It is always normalized in BDAT, and for clients that "
             "have logged in or are in `mail.trusted_networks`.",
             kReload}),
      {"smtp.normalize_clients", &C::smtp_normalize_clients,
       "IP addresses whose bare CR and LF are normalized even with `smtp.bare_line_ends = \"refuse\"`.", kReload},
      OneOf({"auto", "queue"}, {"smtp.path", &C::smtp_path,
                                "`auto` delivers a message directly, without queuing it, if all its recipients are in "
                                "one partition. `queue` sends all mail through the queue.",
                                kReload, kPerNode}),
      {"deliver.workers", &C::deliver_workers,
       "Maximum number of concurrent deliveries from the queue to local mailboxes.", kReload, kPerNode},
      {"tls.certificate", &C::tls_certificate,
       "PEM file with the certificate and its chain. It may hold several, which are chosen by SNI; the first is the "
       "default (Postfix: `tls_server_sni_maps`). Empty: those from ACME, or else a self-signed certificate "
       "that is created in `data_folder`.",
       kReload, kSecretFile},
      {"tls.key", &C::tls_key, "PEM file with the private key of each certificate, in any order.", kReload,
       kSecretFile},
      {"auth.plaintext_on_loopback", &C::auth_plaintext_on_loopback,
       "Allows clients on a loopback address to log in without TLS.", kReload, kPerNode},
      NumberOrWord({"auth.hashing_threads", &C::hashing_threads,
                    "Number of threads that verify password hashes, at a lower priority than mail. `\"auto\"`: one "
                    "for each CPU, or for every two of a container's CPU quota, and at most 32."}),
      {"auth.cache_ttl", &C::auth_cache_ttl,
       "How long a verified password is cached, as a keyed hash (Dovecot: `auth_cache_ttl`).", kReload},
      OneOf({"auto", "on", "off"},
            {"auth.scram", &C::auth_scram,
             "Whether SCRAM-SHA-256 is offered. `auto`: while all accounts have SCRAM keys. `on`: always, so accounts "
             "without keys cannot log in with clients that prefer it. `off`: never, and new passwords get no keys.",
             kReload}),
      {"auth.scram_upgrade", &C::auth_scram_upgrade,
       "Adds SCRAM keys to an account that has none when it logs in with its password.", kReload},
      {"auth.shared_networks", &C::auth_shared_networks,
       "Networks that many users share, such as an office behind NAT or a webmail server: `\"192.0.2.7\"`, "
       "`\"10.1.0.0/16\"`. For these, the brute-force protection slows down only logins to the account that had "
       "failures.",
       kReload},
  };
}

// How mail goes to other servers.
std::vector<ConfigKey> OutgoingKeys() {
  return {
      {"deliver.routes", &C::routes,
       "Routes that override the MX lookup (Postfix: `relayhost`, `transport_maps`). Each is a domain, a space and a "
       "next hop: `\"example.com smtp:192.0.2.7:25\"`. `example.com` matches that domain, `.example.com` its "
       "subdomains, and `*` all others (a relay host or smarthost). The next hop is `smtp:HOST:PORT`, "
       "`lmtp:HOST:PORT`, `lmtp:/path/of/socket` or `mx:DOMAIN`. HOST is a name, an IPv4 address, or an IPv6 address "
       "in brackets.",
       kReload},
      {"deliver.remote_workers", &C::remote_workers,
       "Maximum number of concurrent outgoing deliveries. One destination gets at most 20, a slow one (over 5 s per "
       "message) 5, and a failing one fewer. Up to 10,000 deliveries that wait for an unresponsive server do not "
       "count.",
       kReload, kPerNode},
      {"deliver.connect_timeout", &C::connect_timeout,
       "Timeout for connecting to another server (Postfix: `smtp_connect_timeout`). The addresses of one host share it.",
       kReload},
      OneOf({"any", "ipv4", "ipv6"},
            {"deliver.ip_versions", &C::ip_versions,
             "IP versions for outgoing mail: `any`, `ipv4` or `ipv6` (Postfix: `inet_protocols`). Choose `ipv4` if "
             "your IPv6 address has no PTR record, because large providers reject such mail. It does not apply to next "
             "hops given by address in `deliver.routes`.",
             kReload, kPerNode}),
      {"deliver.source_addresses", &C::source_addresses,
       "Source addresses for outgoing mail: one IPv4 address, one IPv6 address, or both (Postfix: "
       "`smtp_bind_address`). Empty: the system chooses.",
       kReload, kPerNode},
      {"deliver.dane", &C::deliver_dane,
       "Enforces DANE: if an MX host has signed TLSA records, its certificate must match them. Needs a validating "
       "resolver on this machine, `dns.validate` or `dns.from_root`; `status` says if it has no effect.",
       kReload},
      {"deliver.mta_sts", &C::deliver_mta_sts, "Enforces the MTA-STS policies of recipient domains.", kReload},
      {"deliver.tls_reports", &C::deliver_tls_reports,
       "Sends a daily TLS report (TLSRPT) to domains that request one in `_smtp._tls`.", kReload},
      {"deliver.mx_port", &C::mx_port,
       "Port on which MX hosts are contacted. Change it only for tests; with `dev = true`, MX hosts may also have "
       "loopback addresses."},
      {"queue.retry_min", &C::retry_min,
       "Delay before the first retry (Postfix: `minimal_backoff_time`). It doubles with each attempt, with 20 % "
       "jitter.",
       kReload},
      {"queue.retry_max", &C::retry_max, "Maximum delay between two attempts (Postfix: `maximal_backoff_time`).",
       kReload},
      {"queue.lifetime", &C::queue_lifetime,
       "How long delivery is retried before a message bounces (Postfix: `maximal_queue_lifetime`); RFC 5321 recommends "
       "four to five days. An older message that is released gets eight more attempts.",
       kReload},
      {"queue.served_within", &C::served_within,
       "Longest time that a message which is due can be delayed by higher-priority mail. This also covers bulk mail "
       "and suspected spam.",
       kReload},
      {"queue.delay_notice_after", &C::delay_notice_after,
       "Age at which a message causes a single delay warning (Postfix: `delay_warning_time`). It goes to senders who "
       "asked for it (NOTIFY=DELAY), and to our own users if they gave no NOTIFY.",
       kReload},
      {"dns.servers", &C::dns_servers,
       "DNS resolvers, in order of preference: `\"192.0.2.53\"`, `\"127.0.0.1@5353\"`. A later one is used only while "
       "the earlier ones fail. Empty: those in /etc/resolv.conf, which is watched for changes.",
       kReload, kPerNode},
      {"dns.from_root", &C::dns_from_root,
       "Resolves names recursively from the root servers and validates DNSSEC, instead of using `dns.servers`.",
       kReload, kPerNode},
      {"dns.validate", &C::dns_validate,
       "Validates DNSSEC on the answers of `dns.servers`. They must pass signatures through, as Unbound, BIND and Knot "
       "do. A lookup with missing or wrong signatures fails.",
       kReload, kPerNode},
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

// Certificates that the node obtains by itself. docs/reference/system.md
std::vector<ConfigKey> AcmeKeys() {
  return {
      {"acme.directory", &C::acme_directory,
       "Directory URL of the ACME CA from which the node obtains and renews its certificates. Let's Encrypt has "
       "`https://acme-v02.api.letsencrypt.org/directory`. Empty: ACME is off.",
       kReload},
      {"acme.agree_to_terms", &C::acme_agree_to_terms,
       "States that you accept the terms of service of that CA. ACME requires it.", kReload},
      {"acme.contact", &C::acme_contact, "Mail address at which the CA can reach you. Some CAs require one.", kReload},
      {"acme.profile", &C::acme_profile,
       "Certificate profile to order, one of those that the CA's directory lists, such as `tlsserver` or `shortlived` at "
       "Let's Encrypt. A change renews all certificates. Empty: the CA's default.",
       kReload},
      {"acme.names", &C::acme_names,
       "More names for the main certificate, besides the host names of all nodes. A wildcard needs `dns-01`.", kReload},
      OneOf({"http-01", "tls-alpn-01", "dns-01"},
            {"acme.challenge", &C::acme_challenge,
             "How the CA validates a name: `http-01` at `public.listen`, `tls-alpn-01` at `public.listen_tls`, or "
             "`dns-01` through `acme.dns_command`.",
             kReload}),
      {"acme.dns_command", &C::acme_dns_command,
       "Program for `dns-01`, with its first arguments. It is run without a shell, and also gets `present` or "
       "`cleanup`, the name of a TXT record, and its value.",
       kReload, kPerNode},
      {"acme.dns_command_timeout", &C::acme_dns_command_timeout, "Time after which that program is killed.", kReload,
       kPerNode},
      {"acme.ca_file", &C::acme_ca_file,
       "PEM file with the certificate authorities to trust for the ACME server's own HTTPS. Empty: the system's.",
       kReload, kFile},
      {"acme.eab_key_id", &C::acme_eab_key_id, "Key id for external account binding (EAB), if the CA requires that.",
       kReload},
      {"acme.eab_key_file", &C::acme_eab_key_file, "File whose first line is the HMAC key for EAB, in base64url.",
       kReload, kSecretFile},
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
       "When the site backs itself up to `backup.target`, as UTC times separated by commas: `03:30` is daily, `*:15` hourly and `Sun 03:30` weekly. Empty: never.",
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

// The old IMAP server.
std::vector<ConfigKey> MigrationKeys() {
  return {
      {"migration.server", &C::migration_server,
       "The old IMAP server of the accounts of `posthorn migrate add`: `imaps://HOST`, or `imap://HOST` for STARTTLS. Empty: none.",
       kReload},
      {"migration.caldav_url", &C::migration_caldav_url,
       "The `https` URL of the old CalDAV server, or of a user's principal there, with `%u` for the login. Empty: "
       "calendars are not copied.",
       kReload},
      {"migration.carddav_url", &C::migration_carddav_url, "The same for CardDAV and address books.", kReload},
      {"migration.ca_file", &C::migration_ca_file,
       "PEM file with the certificate authorities to trust for the old servers. Empty: the system's.", kReload, kFile},
      OneOf({"address", "local_part"},
            {"migration.login", &C::migration_login, "What users log in with there.", kReload}),
      {"migration.follow_days", &C::migration_follow_days,
       "For how many days after an account's first login mail that still arrives there is fetched, every 10 minutes. "
       "With a master user or OAuth it is fetched until `posthorn migrate finish`.",
       kReload},
      {"migration.master_user", &C::migration_master_user,
       "User of the old server who may log in as any other. Empty: none.", kReload},
      {"migration.master_password_file", &C::migration_master_password_file,
       "File whose first line is that user's password.", kReload, kSecretFile},
      {"migration.master_separator", &C::migration_master_separator,
       "Stands between the user's and the master user's name (Dovecot: `auth_master_user_separator`). Empty: the user "
       "is named as the authorisation identity of SASL PLAIN.",
       kReload},
      {"migration.oauth_tenant", &C::migration_oauth_tenant,
       "Microsoft 365: the organisation's tenant id, for a login with XOAUTH2.", kReload},
      {"migration.oauth_client_id", &C::migration_oauth_client_id,
       "Microsoft 365: the id of the application that may read the mailboxes.", kReload},
      {"migration.oauth_client_secret_file", &C::migration_oauth_client_secret_file,
       "File whose first line is that application's secret.", kReload, kSecretFile},
      {"migration.oauth_service_account_file", &C::migration_oauth_service_account_file,
       "Google Workspace: the JSON key of a service account with domain-wide delegation, for a login with XOAUTH2.",
       kReload, kSecretFile},
      {"migration.oauth_token_url", &C::migration_oauth_token_url,
       "The token endpoint. Empty: that of the tenant or of the service account.", kReload},
      {"migration.oauth_scope", &C::migration_oauth_scope, "The scope of the tokens. Empty: the provider's for mail.",
       kReload},
      {"migration.oauth_ca_file", &C::migration_oauth_ca_file,
       "PEM file with the certificate authorities to trust for the token endpoint. Empty: the system's.", kReload,
       kFile},
      {"migration.exclude", &C::migration_exclude,
       "Folders that are not copied, with their subfolders: names, patterns with `*`, or special uses such as `\\Trash`.",
       kReload},
      Size({"migration.download_per_day", &C::migration_download_per_day,
            "An account pauses when this much has been downloaded for it within a day. 0: no limit.", kReload}),
  };
}

// An organisation's accounts.
std::vector<ConfigKey> AccountKeys() {
  return {
      {"mail.archive", &C::archive,
       "Address that gets a copy of all mail, sent and received (Postfix: `always_bcc`). Empty: none.", kReload},
      {"oidc.issuer", &C::oidc_issuer,
       "Issuer URL of the OpenID Connect provider whose access tokens log in, with OAUTHBEARER and XOAUTH2. Empty: none.",
       kReload},
      {"oidc.audiences", &C::oidc_audiences, "A token must have one of these as its audience (`aud`).", kReload},
      {"oidc.allowed_clients", &C::oidc_allowed_clients,
       "A token must also have been issued to one of these clients. Set it if other applications share the audience. "
       "Empty: any.",
       kReload},
      {"oidc.hosted_domains", &C::oidc_hosted_domains,
       "For Google: the user must belong to one of these Workspace domains (`hd`). Empty: not checked.", kReload},
      {"oidc.user_claim", &C::oidc_user_claim, "The claim that has the account's address or its user name.", kReload},
      {"oidc.trust_unverified_email", &C::oidc_trust_unverified_email,
       "Accepts an address that the provider marks as unverified. Only for a provider where users cannot set theirs.",
       kReload},
      {"oidc.tokeninfo_url", &C::oidc_tokeninfo_url,
       "For Google: the endpoint that describes its opaque access tokens. Empty: none.", kReload},
      {"oidc.scope", &C::oidc_scope, "A scope that a token must have. Empty: none.", kReload},
      {"oidc.ca_file", &C::oidc_ca_file,
       "PEM file with the certificate authorities to trust for the provider. Empty: the system's.", kReload, kFile},
      {"oidc.client_id", &C::oidc_client_id,
       "Client with which each token is introspected (RFC 7662). Empty: tokens must be JWTs, and are checked with the provider's keys.",
       kReload},
      {"oidc.client_secret_file", &C::oidc_client_secret_file, "File whose first line is that client's secret.",
       kReload, kSecretFile},
      {"api.enabled", &C::api_enabled, "Serves the HTTP API and SCIM on `public.listen_tls`.", kReload},
      {"api.requests_per_second", &C::api_requests_per_second,
       "Rate limit of the API for one client address, at each node.", kReload},
      {"api.okta_password_sync", &C::api_okta_password_sync,
       "Keeps the password that Okta sends by SCIM with a new user. Without Okta's Sync Password it is a placeholder.",
       kReload},
      {"console.enabled", &C::console_enabled, "Serves the web console on `public.listen_tls`. It needs `api.enabled`.",
       kReload},
      {"console.idle_timeout", &C::console_idle_timeout,
       "A console session ends after so many seconds without activity, and after 12 hours at the latest.", kReload},
      {"console.oidc_client_id", &C::console_oidc_client_id,
       "Client with which users log in to the console at `oidc.issuer`. Empty: only with their passwords.", kReload},
      {"console.oidc_client_secret_file", &C::console_oidc_client_secret_file,
       "File whose first line is that client's secret. Empty: it is a public client.", kReload, kSecretFile},
      {"console.oidc_user_claim", &C::console_oidc_user_claim,
       "The claim of the ID token that names the account. Empty: `oidc.user_claim`.", kReload},
      {"console.report_addresses", &C::console_report_addresses,
       "Addresses whose mailboxes are read for DMARC and TLS reports, beside the postmaster of each domain.", kReload},
      {"console.suggest_colleagues", &C::console_suggest_colleagues,
       "Users see the names, addresses and free/busy times of their own domain: in address fields, the company "
       "directory and invitations. Leave it off at a public mail provider.",
       kReload},
      {"audit.keep_days", &C::audit_keep_days, "How long entries stay in the audit log.", kReload},
  };
}

}  // namespace

const std::vector<ConfigKey>& ConfigKeys() {
  static const std::vector<ConfigKey> keys = [] {
    std::vector<ConfigKey> all;
    for (auto part :
         {StorageKeys(),       ResourceKeys(),   MailKeys(),         QuotaKeys(),   AddressKeys(), FilterTableKeys(),
          FilterDecoderKeys(), FilterListKeys(), FilterPolicyKeys(), ListenKeys(),  LmtpKeys(),    SieveKeys(),
          SiteKeys(),          JmapKeys(),       SubmissionKeys(),   ServiceKeys(), AccountKeys(), MigrationKeys(),
          AcmeKeys(),          OutgoingKeys(),   ForwardKeys(),      ClusterKeys(), BackupKeys()}) {
      std::ranges::move(part, std::back_inserter(all));
    }
    return all;
  }();
  return keys;
}

}  // namespace node
