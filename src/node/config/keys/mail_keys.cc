// The keys for the way of a mail: its acceptance, filtering, filing and sending.
#include "node/config/keys/key_groups.h"

namespace node::config_keys {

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
       "Locks the policy `from-check` at `on`. `false` does not turn that check off: it is on by default, unless "
       "`submission.check_sender` is `false`.",
       kReload},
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
      {"filter.earn_threshold", &C::filter_earn_threshold,
       "Lets the site earn a lower spam threshold for strangers from its users' labels. It applies only while "
       "`filter.suspect_at` is 6, and is off by default if the configuration has that key.",
       kReload},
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
       "Time of day, in `time_zone`, at which users get a digest of their newly quarantined mail, or `off`.", kReload},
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
       "Defers a message with `451` when a milter asks for that, or when a milter or Rspamd does not answer. "
       "Otherwise the message is scored without that filter.",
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
       "Blocklist (blacklist) file in the same format. Incoming mail of these senders goes to Junk.", kReload, kFile},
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
       "SPF there, and From if it would fail DMARC.",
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

}  // namespace node::config_keys
