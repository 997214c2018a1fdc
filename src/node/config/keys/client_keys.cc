// The keys for what clients meet: listeners, certificates, logins and moving in.
#include "node/config/keys/key_groups.h"

namespace node::config_keys {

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

}  // namespace node::config_keys
