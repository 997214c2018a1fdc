// The table of all configuration keys: the one place where a key, its member, what it takes, its meaning and what a
// reload does with it stand together.
#include <algorithm>
#include <iterator>
#include <utility>

#include "node/config/config.h"

namespace node {
namespace {

using C = NodeConfig;
constexpr ConfigKey::TakesEffect kReload = ConfigKey::TakesEffect::kReload;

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
      {"dev", &C::dev, "Allows what only a developer wants: `auto_create_accounts` and `[[account]]`."},
      {"hostname", &C::hostname, "The node's name in greetings and Received fields. Empty: the machine's name."},
      {"data_folder", &C::data_folder,
       "Folder of everything the node writes: volume, index, epochs, certificate, control socket."},
      {"control_socket", &C::control_socket,
       "Unix socket (mode 0660) for `posthorn user`, `queue`, `status`. Empty: `control.sock` in `data_folder`."},
      {"run_as", &C::run_as,
       "User, or `user:group`, that a node started by root becomes once its ports and its volume are open. With `dev = "
       "true` it stays root. Started by anybody else it stays who it is."},
      OneOf({"debug", "info", "warning", "error"},
            {"log.level", &C::log_level, "`debug`, `info`, `warning` or `error`.", kReload}),
      {"log.steps_over_ms", &C::log_steps_over_ms,
       "To find the cause of delays: logs each step of the engine's and the sessions' threads that takes so "
       "many milliseconds of the processor's time (`long_step`). 0: nobody looks, which is quicker."},
      {"volume.path", &C::volume_path,
       "File or raw block device that holds the mail. Empty: `volume.mffs` in `data_folder`. The first start makes the "
       "file."},
      Size({"volume.size", &C::volume_size, "Size of a volume file that is made. A block device is used whole."}),
      Size({"volume.segment_size", &C::volume_segment_size,
            "Segment size of a volume that is made; a multiple of 1MiB. 0: by its size, 16MiB for 16GiB."}),
      OneOf({"auto", "io_uring", "threads"},
            {"volume.io", &C::volume_io,
             "`auto`, `io_uring` or `threads`: how the device is driven. `auto` takes io_uring and falls back with a "
             "warning."}),
      {"volume.scrub_days", &C::volume_scrub_days,
       "Every sector in use is read and verified once in so many days, in the background. 0: only by `posthorn mffs "
       "scrub`."},
      OneOf(
          {"auto", "write"},
          {"volume.zero_fill", &C::volume_zero_fill,
           "How a volume file that is made gets its zeroes. `auto`: by the disk where it and the kernel can (Linux 6.17), "
           "else as `write`: written ahead of use, in the background."}),
      Size(
          {"volume.bytes_per_second", &C::volume_bytes_per_second,
           "For benchmarks: makes the disk as slow as so many bytes a second, read and written. 0: it is as fast as it "
           "is."}),
      {"history.keep_days", &C::history_keep_days,
       "For so many days `posthorn trace` knows what became of a mail. 0: nothing is kept.", kReload},
      Size(
          {"history.space_max", &C::history_space_max,
           "Space of the volume that this may take: of more the oldest goes, and all of it rather than refuse mail. 0: a "
           "tenth of the volume.",
           kReload}),
      Size({"memory.mail_buffers", &C::memory_mail_buffers,
            "Memory for mail in flight, all sessions together. When it is used up, new mail waits, then gets 451."}),
      Size({"memory.index", &C::memory_index, "Memory of the mailbox index (RocksDB: write buffers and cache)."}),
      Size(
          {"memory.mailboxes", &C::memory_mailboxes,
           "Memory for mailboxes that clients have opened, at most: 40 bytes a message, and the header fields that clients "
           "list. Those that were not used for longest leave it first."}),
      NumberOrWord(
          {"session_threads", &C::session_threads,
           "Threads for the sessions of SMTP, IMAP and POP3, beside the one of volume, log and queue. 0: they run on that "
           "one, which takes thousands of mails a second. `\"auto\"`: 0 on up to two cores, else one less than there are."}),
  };
}

// Whose mail is taken, and how much.
std::vector<ConfigKey> MailKeys() {
  return {
      {"mail.domains", &C::domains,
       "The domains whose mail is delivered here. The first is that of names without one; if there is none, the domain "
       "in `/etc/mailname`, else the host name.",
       kReload},
      {"mail.spool_folder", &C::spool_folder,
       "Folder in which `sendmail` leaves mail while the node is down. Empty: `/var/spool/posthorn` with the default "
       "`data_folder`, else `spool` in it."},
      {"mail.auto_create_accounts", &C::auto_create_accounts,
       "Domains whose accounts are made at their first mail. Only with `dev = true`.", kReload},
      {"mail.postmaster", &C::postmaster,
       "Account that gets mail to postmaster of every domain, and to root where nobody else does. Empty: the account "
       "postmaster@DOMAIN.",
       kReload},
      {"mail.recipient_delimiter", &C::recipient_delimiter, "One character: `user+anything` goes to `user`.", kReload},
      Size({"mail.size_max", &C::mail_size_max, "Largest mail accepted.", kReload}),
      {"mail.recipients_max", &C::recipients_max,
       "Recipients of one mail, aliases counted with all they lead to: 100 (RFC 5321) to 1000.", kReload},
      {"mail.hops_max", &C::hops_max, "Received fields a mail may have before it counts as going in circles.", kReload},
  };
}

// What an account may store.
std::vector<ConfigKey> QuotaKeys() {
  return {
      Size({"quota.bytes", &C::quota_bytes,
            "What an account may store, all its mailboxes together, Trash and Junk too. 0: any amount. `posthorn user "
            "quota` gives an account another limit.",
            kReload}),
      {"quota.mails", &C::quota_mails, "How many mails an account may store. 0: any number.", kReload},
      OneOf(
          {"tempfail", "reject"},
          {"quota.when_full", &C::quota_when_full,
           "What becomes of mail for an account without room: `tempfail` (452 4.2.2: it waits at its sender's, or in the "
           "queue, and is tried again) or `reject` (552 5.2.2: it goes back to its sender at once).",
           kReload}),
      {"quota.warn_at", &C::quota_warn_at,
       "At these percentages of its limit an account gets a mail that warns of it. Empty: none.", kReload},
  };
}

// Where mail for an address goes. docs/reference/configuration.md, "Addresses", has the formats of the files.
std::vector<ConfigKey> AddressKeys() {
  return {
      {"mail.domain_aliases", &C::domain_aliases,
       "Other names of domains: `\"example.net = example.org\"` takes mail for anybody at example.net as if it were "
       "for the same name at example.org.",
       kReload},
      {"mail.relay_domains", &C::relay_domains,
       "Domains whose mail is taken from anybody and sent on to another server.", kReload},
      {"mail.alias_files", &C::alias_files,
       "Files in the format of `/etc/aliases`: aliases of the first domain of `mail.domains`.", kReload},
      {"mail.virtual_files", &C::virtual_files,
       "Files of addresses, each with where its mail goes: `info@example.org  alice, bob@example.com`, and catch-alls "
       "of domains: `@example.org  alice`.",
       kReload},
      {"mail.relay_recipient_files", &C::relay_recipient_files,
       "Files of the addresses that exist in `mail.relay_domains`, one a line, or `@domain`: others are refused. None: "
       "all are taken.",
       kReload},
      {"mail.trusted_networks", &C::trusted_networks,
       "Networks whose clients may send mail to anywhere without a login (Postfix's mynetworks): "
       "`\"192.0.2.0/24\"`, `\"::1\"`. They need no HELO either, as some devices send none.",
       kReload},
      {"callout.relay_domains", &C::callout_relay_domains,
       "At RCPT for an address of `mail.relay_domains`, asks the server that its mail goes to whether it takes it, and "
       "refuses what that refuses. Clients that may relay are not kept waiting for it.",
       kReload},
      OneOf(
          {"refuse", "accept"},
          {"callout.without_answer", &C::callout_without_answer,
           "What happens to an address whose server is down, slow or says 4xx: `refuse` it for now (451), or `accept` it.",
           kReload}),
      {"callout.deadline", &C::callout_deadline, "How long the server may take to answer.", kReload},
      {"callout.taken_ttl", &C::callout_taken_ttl,
       "How long a yes is remembered (in memory), also while the server is down.", kReload},
      {"callout.refused_ttl", &C::callout_refused_ttl, "How long a no is remembered.", kReload},
  };
}

// What our users' mail is held to.
std::vector<ConfigKey> SubmissionKeys() {
  return {
      {"submission.check_sender", &C::submission_check_sender,
       "Clients that have logged in may send as their account, its sub-addresses and aliases, and what "
       "`submission.sender_login_files` gives them, but as nobody else.",
       kReload},
      {"submission.check_from", &C::submission_check_from, "The same for the addresses in the From field.", kReload},
      {"submission.sender_login_files", &C::sender_login_files,
       "Files of addresses, or `@domain`, each with the accounts that may send as them too: "
       "`news@example.org  alice, bob`.",
       kReload},
      {"submission.mails_per_hour", &C::submission_mails_per_hour,
       "Mails that an account may send in an hour. 0: any number.", kReload},
      {"submission.recipients_per_hour", &C::submission_recipients_per_hour,
       "Recipients, of all its mails together, that an account may send to in an hour. 0: any number.", kReload},
  };
}

// What becomes of mail from strangers. docs/filter.md
std::vector<ConfigKey> FilterTableKeys() {
  return {
      {"filter.enabled", &C::filter_enabled,
       "Looks at mail from clients that have not logged in and are not in `mail.trusted_networks`.", kReload},
      {"filter.suspect_at", &C::filter_suspect_at, "From so many points on a mail is taken for spam and goes to Junk.",
       kReload},
      {"filter.held_at", &C::filter_held_at,
       "From so many points on a mail is held in the queue until an operator releases or removes it.", kReload},
      {"filter.learn_kept", &C::filter_learn_kept,
       "Learns mail that users read and keep, and mail from correspondents, as good "
       "([filter.md](filter.md#mail-that-users-keep)).",
       kReload},
      {"filter.kept_after", &C::filter_kept_after,
       "How long a mail must stay after it was read or archived to count as kept. At most 30 days.", kReload},
      {"filter.dns_wait", &C::filter_dns_wait,
       "How long a mail waits for the DNS before it is judged without what is missing. DMARC may take half as long again.",
       kReload},
      OneOf(
          {"never", "under_load", "always"},
          {"filter.after_commit", &C::filter_after_commit,
           "When mail is accepted first and judged from the queue: `never`, `under_load` (the processor has more to do "
           "than it can) or `always`.",
           kReload}),
      {"filter.steps_off", &C::filter_steps_off,
       "Steps of the filter that are left out, of `header`, `attachment`, `signals`, `reverse_dns`, `spf`, `dkim`, "
       "`dmarc` and `learn` ([filter.md](filter.md#leaving-steps-out)).",
       kReload},
      {"filter.dns_lists", &C::filter_dns_lists,
       "DNS lists that clients are looked up in, each with its points: `\"bl.example.org=127.0.0.[2..11] 3\"`, or "
       "below 0 for an allowlist: `\"good.example.org -2\"` ([dns-lists.md](dns-lists.md)).",
       kReload},
      {"filter.dns_domain_lists", &C::filter_dns_domain_lists,
       "DNS lists that the domains of senders and links are looked up in: `\"dbl.example.org 5\"`, or with `links` or "
       "`senders` after the points for these alone.",
       kReload},
      {"filter.dns_list_keys", &C::filter_dns_list_keys,
       "File with the secret keys of DNS lists, `NAME KEY` on each line. A list names its key as "
       "`\"{NAME}.bl.example.org 3\"`.",
       kReload},
      {"filter.rules", &C::filter_rules,
       "File of your own rules ([filter.md](filter.md#rules-of-your-own)), read again at each reload.", kReload},
      {"filter.domain_lists", &C::filter_domain_lists,
       "File that adds to the built-in lists of URL shorteners, hosting domains, cheap top-level domains, free mail "
       "providers and brands ([filter-signals.md](filter-signals.md#domain-lists)), read again at each reload.",
       kReload},
      {"filter.digest", &C::filter_digest,
       "When users are told each day what new mail is held for them, in the server's local time; `off`: never.",
       kReload},
      {"filter.held_days", &C::filter_held_days,
       "How many days mail that the filter holds is kept. It ends only after a digest has named that day. 0: for ever.",
       kReload},
      {"filter.relays_in_front", &C::filter_relays_in_front,
       "Servers of yours that take mail from outside and hand it on to this one: `\"192.0.2.25\"`, `\"10.1.0.0/24\"`. "
       "Their mail is looked at too, by who brought it to them.",
       kReload},
      {"filter.rspamd", &C::filter_rspamd,
       "Rspamd, which is asked about each mail too: where its worker `normal` listens, as `127.0.0.1:11333`, or the "
       "path of its socket. Empty: it is not asked.",
       kReload},
      {"filter.clamd", &C::filter_clamd,
       "ClamAV's daemon, which looks for viruses: the path of its socket, as `/run/clamav/clamd.ctl`, or an address "
       "with a port.",
       kReload},
      {"filter.milters", &C::filter_milters,
       "Milters, as opendkim, in their order: paths of sockets, or addresses with ports.", kReload},
      {"filter.milters_defer", &C::filter_milters_defer,
       "Defers a mail with `451` when a milter asks for that, as one that greylists does. Else the mail is judged "
       "without that milter.",
       kReload},
      {"filter.others_wait", &C::filter_others_wait,
       "How long a mail waits for these other filters, at most, before it is judged without them.", kReload},
      {"filter.others_refuse", &C::filter_others_refuse, "Refuses a mail that another filter rejects. Else it is held.",
       kReload},
      {"filter.good_senders", &C::filter_good_senders,
       "A file with addresses and domains whose mail never goes to Junk, one a line, if SPF or DKIM proves the sender.",
       kReload},
      {"filter.bad_senders", &C::filter_bad_senders, "The same for those whose mail always goes there.", kReload},
      {"filter.spam_traps", &C::filter_spam_traps,
       "Addresses that only spammers write to ([filter.md](filter.md#spam-traps)). They need no account. The filter "
       "learns their mail as spam at once.",
       kReload},
      {"filter.spam_trap_days", &C::filter_spam_trap_days, "How many days mail to spam traps is kept. 0: for ever.",
       kReload},
      {"filter.move_campaigns", &C::filter_move_campaigns,
       "Moves unread copies of a campaign from inboxes to Junk, once it has hit a spam trap or two users have reported "
       "it.",
       kReload},
      {"dmarc.enforce", &C::dmarc_enforce,
       "Refuses mail if its author's domain asks for that (`p=reject`) and neither SPF nor DKIM proves the domain. "
       "Else it gets points.",
       kReload},
      {"dmarc.send_reports", &C::dmarc_send_reports,
       "Tells domains that ask for it in their DMARC records what mail came in their names.", kReload},
      {"dmarc.report_every", &C::dmarc_report_every, "How long a time such a report is about, from midnight on (UTC).",
       kReload},
  };
}

// Mail from outside that an address of ours leads to another server. docs/forwarding.md
std::vector<ConfigKey> ForwardKeys() {
  return {
      {"forward.rewrite_sender", &C::forward_rewrite_sender,
       "Mail from outside that an alias leads to another server gets a sender of yours there (SRS): that of its own "
       "domain would be refused.",
       kReload},
      {"forward.seal", &C::forward_seal,
       "Such mail says what this server found in it (ARC), if the alias's domain has a key for DKIM.", kReload},
  };
}

// Where it listens.
std::vector<ConfigKey> ListenKeys() {
  return {
      {"smtp.listen", &C::smtp_listen, "Addresses for mail from other servers: `\"192.0.2.1:25\"`, `\"[::]:25\"`."},
      {"submission.listen", &C::submission_listen,
       "Addresses for mail from our users, who log in (RFC 6409), plain with STARTTLS."},
      {"submission.listen_tls", &C::submission_listen_tls,
       "Addresses of submission over TLS (RFC 8314), which many clients try first."},
      {"pop3.listen", &C::pop3_listen, "Addresses of POP3, plain with STLS."},
      {"pop3.listen_tls", &C::pop3_listen_tls, "Addresses of POP3 over TLS."},
      {"pop3.uidl_format", &C::pop3_uidl_format,
       "How POP3's unique ids are made of UID (`%u`) and UIDVALIDITY (`%v`), in Dovecot's notation: `X` is "
       "hexadecimal, `08` a width. Clients fetch all mail again when it changes."},
      {"imap.listen", &C::imap_listen, "Addresses of IMAP, plain with STARTTLS."},
      {"imap.listen_tls", &C::imap_listen_tls, "Addresses of IMAP over TLS."},
      {"http.listen", &C::http_listen,
       "Addresses of `/metrics`, `/healthz`, `/readyz` and `/queue`. No login: keep it private."},
      OneOf(
          {"loopback", "all"},
          {"http.queue_clients", &C::http_queue_clients,
           "Who may look at `/queue`, which shows addresses of correspondents: `loopback` (the node's own machine) or "
           "`all`. To change the queue there takes a key: `posthorn queue page`.",
           kReload}),
      {"proxy.networks", &C::proxy_networks,
       "Addresses or networks of load balancers. Their connections must begin with a PROXY header (version 1 or 2), at "
       "every port but `cluster.listen`. They can claim any client address ([load-balancer.md](load-balancer.md)).",
       kReload},
  };
}

// How clients are served.
std::vector<ConfigKey> ServiceKeys() {
  return {
      {"limits.connections", &C::limits_connections, "Connections at once, all protocols together.", kReload},
      {"limits.connections_per_client", &C::limits_connections_per_client, "Connections at once from one IP address.",
       kReload},
      {"limits.by_load", &C::limits_by_load,
       "While there is more to do than the node can, clients and mail are refused for now: strangers and what looks "
       "like spam first.",
       kReload},
      {"smtp.command_timeout", &C::smtp_command_timeout, "How long a client may be silent between commands.", kReload},
      {"smtp.data_timeout", &C::smtp_data_timeout, "How long a client may be silent within a mail.", kReload},
      OneOf(
          {"refuse", "normalize"},
          {"smtp.bare_line_ends", &C::smtp_bare_line_ends,
           "What happens to DATA with a bare CR or LF, which enables SMTP smuggling: `refuse` it, or `normalize` it to "
           "CRLF. It is always normalized for clients that have logged in or are in `mail.trusted_networks`, and in BDAT.",
           kReload}),
      {"smtp.normalize_clients", &C::smtp_normalize_clients,
       "IP addresses whose bare CR and LF are normalized although others' are refused.", kReload},
      OneOf(
          {"auto", "queue"},
          {"smtp.path", &C::smtp_path,
           "`auto`: mail whose recipients lie in one partition is delivered directly. `queue`: all mail goes through the "
           "queue.",
           kReload}),
      {"deliver.workers", &C::deliver_workers, "Deliveries from the queue to mailboxes at once.", kReload},
      {"tls.certificate", &C::tls_certificate,
       "PEM file with the chain. Empty: a self-signed one in `data_folder`, made at the first start.", kReload},
      {"tls.key", &C::tls_key, "PEM file with the private key.", kReload},
      {"auth.plaintext_on_loopback", &C::auth_plaintext_on_loopback,
       "Lets clients on a loopback address log in without TLS.", kReload},
      {"auth.hashing_threads", &C::hashing_threads, "Threads that verify passwords."},
      {"auth.cache_ttl", &C::auth_cache_ttl, "How long a verified password is remembered (as a keyed hash).", kReload},
      OneOf(
          {"auto", "on", "off"},
          {"auth.scram", &C::auth_scram,
           "SCRAM-SHA-256. `auto`: offered while all accounts have keys for it. `on`: offered always; accounts without "
           "keys cannot log in with clients that prefer it. `off`: not offered, and new passwords get no keys.",
           kReload}),
      {"auth.scram_upgrade", &C::auth_scram_upgrade,
       "An account without keys for SCRAM gets them when it logs in with its password.", kReload},
      {"auth.shared_networks", &C::auth_shared_networks,
       "Networks that many people share, such as an office behind NAT or a web mail: `\"192.0.2.7\"`, "
       "`\"10.1.0.0/16\"`. "
       "Failed logins from there slow down logins to the same account only.",
       kReload},
  };
}

// How mail goes to other servers.
std::vector<ConfigKey> OutgoingKeys() {
  return {
      {"deliver.routes", &C::routes,
       "Where mail for others goes that shall not go where the DNS says: a domain, a space and a next hop, as "
       "`\"example.com smtp:192.0.2.7:25\"`. The domain: `example.com` that one alone, `.example.com` all below it, "
       "`*` all others (a smarthost). The next hop: `smtp:HOST:PORT`, `lmtp:HOST:PORT`, `lmtp:/path/of/socket`, "
       "`mx:DOMAIN`. HOST is a name, an IPv4 address or an IPv6 address in brackets.",
       kReload},
      {"deliver.remote_workers", &C::remote_workers,
       "Deliveries to other servers that are worked at at once: at most 20 to each of them, 5 to one that is slow "
       "(over 5 s a mail), fewer to one that fails. Those whose server keeps silent do not count, up to 10,000 of them.",
       kReload},
      {"deliver.connect_timeout", &C::connect_timeout,
       "How long a connection to another server may take before the next of its addresses is tried.", kReload},
      OneOf(
          {"any", "ipv4", "ipv6"},
          {"deliver.ip_versions", &C::ip_versions,
           "Over what mail goes to other servers: `any`, `ipv4` or `ipv6`. Large providers refuse mail over IPv6 from an "
           "address without a name (PTR): then `ipv4`. Next hops that `deliver.routes` names by address are reached all "
           "the same.",
           kReload}),
      {"deliver.source_addresses", &C::source_addresses,
       "Addresses of this machine that mail to other servers comes from: one IPv4 address, one IPv6 address or both. "
       "Empty: the system chooses.",
       kReload},
      {"deliver.dane", &C::deliver_dane,
       "Where the DNS vouches for the certificate of a mail host (TLSA records), mail goes to nobody else. Needs a "
       "DNS server on this machine that checks signatures, or `dns.validate` or `dns.from_root`.",
       kReload},
      {"deliver.mta_sts", &C::deliver_mta_sts,
       "Where a domain has a policy for its mail hosts (MTA-STS), mail goes to nobody else.", kReload},
      {"deliver.tls_reports", &C::deliver_tls_reports,
       "Sends domains that want it (`_smtp._tls`) a report a day of how TLS with their servers went.", kReload},
      {"deliver.mx_port", &C::mx_port,
       "Port of the servers that the DNS names. Other than 25 only for tests; with `dev = true` they may be at "
       "loopback addresses too."},
      {"queue.retry_min", &C::retry_min,
       "How long mail waits after its first attempt that failed; after each one twice as long, and a fifth more or "
       "less.",
       kReload},
      {"queue.retry_max", &C::retry_max, "How long mail waits between two attempts at most.", kReload},
      {"queue.lifetime", &C::queue_lifetime,
       "How long mail is tried before it goes back to its sender; RFC 5321 asks for four or five days. Older mail that "
       "is released has eight attempts more.",
       kReload},
      {"queue.served_within", &C::served_within,
       "How long mail that is due waits for other mail to go first, at most: also newsletters and what looks like "
       "spam.",
       kReload},
      {"queue.delay_notice_after", &C::delay_notice_after,
       "When senders are told that their mail still waits: once, if they asked for it (NOTIFY=DELAY), or are ours "
       "and asked for nothing.",
       kReload},
      {"dns.servers", &C::dns_servers,
       "DNS servers to ask, in this order, the next one only while those before it fail: `\"192.0.2.53\"`, "
       "`\"127.0.0.1@5353\"`. Empty: those of /etc/resolv.conf, also after it has changed.",
       kReload},
      {"dns.from_root", &C::dns_from_root,
       "Asks no such server, but the root's and those they name, and checks DNSSEC signatures.", kReload},
      {"dns.validate", &C::dns_validate,
       "Checks DNSSEC signatures also of what those servers say. They must pass signatures on, as unbound, BIND and "
       "Knot do; a name whose signatures are missing or wrong is not found.",
       kReload},
  };
}

// Where the other nodes of a cluster are, for this one and for them.
std::vector<ConfigKey> ClusterKeys() {
  return {
      {"cluster.listen", &C::cluster_listen,
       "Addresses at which other nodes of the cluster reach this one, such as `\"192.0.2.1:7770\"`. Nobody else gets "
       "in there. Empty: the node is alone."},
      {"cluster.addresses", &C::cluster_addresses,
       "The same addresses as the other nodes see them, the best first, where they see others than those of "
       "`cluster.listen`. Empty: they see the same."},
      {"cluster.zone", &C::cluster_zone,
       "What fails together with this node, such as its rack or room. Copies of mail are to lie in different zones."},
      {"cluster.lost_after", &C::cluster_lost_after,
       "How long another node may be silent, or this one's disk slow, before others take its copies."},
      {"cluster.copies_min", &C::cluster_copies_min,
       "What a cluster of two nodes does while the second is missing. 1: it takes mail with one copy, and warns. 2: "
       "new mail gets 451.",
       kReload},
      {"cluster.own_keys", &C::cluster_own_keys,
       "Keys that the nodes of a cluster share, and for which this one goes by its own file all the same: "
       "`\"tls.certificate\"`.",
       kReload},
  };
}

}  // namespace

const std::vector<ConfigKey>& ConfigKeys() {
  static const std::vector<ConfigKey> keys = [] {
    std::vector<ConfigKey> all;
    for (auto part : {StorageKeys(), MailKeys(), QuotaKeys(), AddressKeys(), FilterTableKeys(), ListenKeys(),
                      SubmissionKeys(), ServiceKeys(), OutgoingKeys(), ForwardKeys(), ClusterKeys()}) {
      std::ranges::move(part, std::back_inserter(all));
    }
    return all;
  }();
  return keys;
}

}  // namespace node
