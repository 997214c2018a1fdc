// NodeConfig: everything an operator can set, read from one TOML file and the environment. Each key stands in
// docs/reference/configuration.md (tested).
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/result.h"
#include "directory/settings.h"
#include "oauth/settings.h"
#include "pop3/proto/uidl_format.h"
#include "routing/problem.h"

namespace node {

// An account made at start when it does not exist; only with dev = true.
struct DevAccount {
  std::string address;
  std::string password;
  bool is_admin = false;
};

// How a server is spoken to that mail goes to: [[next_hop]].
struct NextHopConfig {
  std::string hop;  // As in deliver.routes: "smtp:relay.example.org:587".
  std::string tls = "opportunistic";
  std::string ca_file;  // PEM; empty: the system's authorities.
  std::string username;
  std::string password;
  std::string password_file;  // Its first line is the password, which is empty then.
  oauth::Settings oauth{};    // In place of a password.
  // For the whole site. 0: no limit.
  std::uint32_t connections_max = 0;
  std::uint32_t messages_per_minute = 0;

  friend bool operator==(const NextHopConfig&, const NextHopConfig&) = default;
};

inline constexpr std::size_t kSessionThreadsMax = 256;

// Sizes are bytes, durations carry their type. The defaults are those of docs/reference/configuration.md.
struct NodeConfig {
  bool dev = false;
  std::string hostname;   // Empty: the machine's name.
  std::string time_zone;  // Empty: the machine's.
  std::string data_folder = "/var/lib/posthorn";
  std::string control_socket;       // Empty: control.sock in data_folder.
  std::string spool_folder;         // Empty: by data_folder; see SpoolFolder().
  std::string run_as = "posthorn";  // "user" or "user:group"; for a node that root starts.
  std::string log_level = "info";
  std::string log_format = "text";
  std::string log_output = "stderr";
  std::uint64_t log_steps_over_ms = 0;

  std::string volume_path;  // Empty: volume.mffs in data_folder.
  bool volume_must_exist = false;
  std::uint64_t volume_size = 16ull << 30;
  std::uint64_t volume_size_max = 1024ull << 40;  // 0: it grows only by command.
  std::uint64_t volume_segment_size = 0;          // By the size of the volume.
  std::string volume_io = "auto";
  std::uint64_t volume_scrub_days = 14;  // 0: only by `posthorn mffs scrub`.
  bool volume_pack = true;
  std::string volume_zero_fill = "auto";
  std::uint64_t volume_bytes_per_second = 0;  // 0: as fast as the disk is.

  std::uint64_t history_keep_days = 14;  // 0: no history.
  std::uint64_t history_space_max = 0;   // 0: a tenth of the volume.

  std::uint64_t undelete_keep_days = 14;   // 0: deleted mail is gone at once.
  std::uint64_t retention_trash_days = 0;  // 0: no rule; likewise retention_junk_days.
  std::uint64_t retention_junk_days = 0;
  std::vector<std::string> retention_folders;  // "Lists=90".

  std::string backup_target;    // Empty: each command names one.
  std::string backup_key_file;  // Empty: backups are not encrypted.
  std::string backup_s3_endpoint;
  std::string backup_s3_region;
  std::string backup_s3_credentials_file;
  std::string backup_s3_ca_file;
  std::string backup_sftp_key_file;
  std::string backup_sftp_known_hosts_file;
  std::string backup_schedule;  // Empty: none; likewise backup_drill_schedule.
  std::string backup_drill_schedule = "Sun 05:00";
  std::uint64_t backup_drill_size = 1ull << 30;
  std::uint64_t backup_node = 0;  // 0: the node with the lowest number.
  std::uint64_t backup_keep_daily = 0;
  std::uint64_t backup_keep_weekly = 0;
  std::uint64_t backup_keep_monthly = 0;
  bool backup_prune = true;
  std::uint64_t backup_verify_percent = 4;

  std::string search_index = "on";
  std::uint64_t search_mailbox_size_min = 8ull << 20;
  bool search_attachments = true;

  std::uint64_t memory_mail_buffers = 128ull << 20;
  std::uint64_t memory_index = 64ull << 20;
  std::uint64_t memory_mailboxes = 128ull << 20;
  std::string session_threads = "auto";  // Or a number, at most kSessionThreadsMax.

  std::vector<std::string> domains;
  std::vector<std::string> auto_create_accounts;
  std::string postmaster;
  std::string archive;  // Empty: none.
  std::string recipient_delimiter = "+";
  std::uint64_t mail_size_max = 50ull << 20;
  std::uint64_t recipients_max = 1000;
  std::uint64_t hops_max = 100;

  std::vector<std::string> sieve_before;  // Files.
  std::vector<std::string> sieve_after;
  std::string sieve_global_account;  // Empty: none.
  std::uint64_t sieve_recipients_per_hour = 1000;
  std::uint64_t sieve_redirects_max = 4;
  bool file_by_detail = false;

  std::uint64_t quota_bytes = 0;  // 0: no limit; likewise quota_mails.
  std::uint64_t quota_mails = 0;
  std::string quota_when_full = "tempfail";
  std::vector<std::uint64_t> quota_warn_at{80, 95, 100};

  std::vector<std::string> domain_aliases;
  std::vector<std::string> relay_domains;
  std::vector<std::string> alias_files;
  std::map<std::string, std::string> included_copies;  // No key: the cluster's, by the paths that those include.
  std::vector<std::string> virtual_files;
  std::vector<std::string> relay_recipient_files;
  std::vector<std::string> trusted_networks;

  bool callout_relay_domains = false;
  std::string callout_without_answer = "refuse";
  std::chrono::seconds callout_deadline{5};
  std::chrono::seconds callout_taken_ttl{24 * 3600};
  std::chrono::seconds callout_refused_ttl{3600};

  bool submission_check_sender = true;
  bool submission_check_from = false;
  std::vector<std::string> sender_login_files;
  std::uint64_t submission_mails_per_hour = 1000;
  std::uint64_t submission_recipients_per_hour = 5000;

  bool filter_enabled = true;
  std::uint64_t filter_suspect_at = 6;  // Points.
  bool filter_earn_threshold = true;
  std::uint64_t filter_held_at = 20;
  std::chrono::seconds filter_dns_wait{5};
  bool filter_decode_pdfs = true;
  bool filter_decode_images = true;
  std::chrono::seconds filter_decode_wait{5};
  std::string filter_poppler_folder = "/usr/bin";
  bool filter_learn_kept = true;
  std::chrono::seconds filter_kept_after{86'400};
  // Means the same as "never". Another default would differ from the configuration that older clusters have stored.
  std::string filter_after_commit = "never";  // "under_load" is read as "never".
  bool spells_out_never = false;  // The configuration has that very word for it: docs/format/cluster-config.md.
  std::vector<std::string> filter_steps_off;
  std::vector<std::string> filter_dns_lists;
  std::vector<std::string> filter_dns_domain_lists;
  std::string filter_dns_list_keys;     // A file; empty: none.
  std::string filter_rules;             // A file; empty: none.
  std::string filter_digest = "07:00";  // Local time, or "off".
  std::uint64_t filter_held_days = 0;   // 0: for ever.
  std::vector<std::string> filter_relays_in_front;
  bool dmarc_enforce = false;
  bool dmarc_send_reports = false;
  std::chrono::seconds dmarc_report_every{24 * 3600};
  bool forward_rewrite_sender = true;
  bool forward_seal = true;
  std::string filter_rspamd;  // Addresses, or paths of sockets; empty: it is not asked.
  std::string filter_clamd;
  std::vector<std::string> filter_milters;
  bool filter_milters_defer = true;
  std::chrono::seconds filter_others_wait{20};
  bool filter_others_refuse = false;
  std::string filter_good_senders;  // Files; empty: none.
  std::string filter_bad_senders;
  std::string filter_domain_lists;
  std::vector<std::string> filter_spam_traps;
  std::uint64_t filter_spam_trap_days = 30;  // 0: for ever.
  bool filter_move_campaigns = true;
  std::uint64_t filter_colleague_names_max = 5000;
  std::uint64_t filter_flood_senders = 30;  // 0: floods are not looked for.
  std::chrono::seconds filter_flood_window{600};
  std::vector<std::string> filter_flood_exempt;

  std::vector<std::string> smtp_listen;
  std::vector<std::string> submission_listen;
  std::vector<std::string> submission_listen_tls;
  std::vector<std::string> lmtp_listen;
  std::vector<std::string> lmtp_networks;
  std::string lmtp_socket;        // Empty: none.
  std::string lmtp_socket_group;  // A name or a number. Empty: the group that a new file gets.
  std::string lmtp_socket_mode = "0660";
  std::vector<std::string> pop3_listen;
  std::vector<std::string> pop3_listen_tls;
  std::string pop3_uidl_format{pop3::UidlFormat::kDefault};
  std::vector<std::string> imap_listen;
  std::vector<std::string> imap_listen_tls;
  std::vector<std::string> managesieve_listen;
  std::vector<std::string> http_listen;
  std::vector<std::string> http_listen_tls;
  std::vector<std::string> public_listen;
  std::vector<std::string> public_listen_tls;
  std::string public_hostname;            // Empty: hostname.
  std::vector<std::string> public_ports;  // "imaps=993". Empty: those of the listeners.
  std::string mta_sts_mode = "testing";
  std::chrono::seconds mta_sts_max_age{7 * 24 * 3600};
  std::vector<std::string> mta_sts_mx;  // Empty: hostname, unless the node may be in a cluster.
  std::vector<std::string> proxy_networks;
  std::vector<std::string> proxy_http_networks;
  std::vector<std::string> cluster_listen;
  std::vector<std::string> cluster_addresses;  // Empty: those of cluster_listen.
  std::string cluster_zone;
  std::chrono::seconds cluster_lost_after{600};
  std::uint64_t cluster_copies_min = 1;
  std::uint64_t cluster_move_rate = 0;
  std::vector<std::string> cluster_own_keys;
  std::uint64_t limits_connections = 10'000;
  std::uint64_t limits_connections_per_client = 1'000;
  bool limits_by_load = true;
  std::chrono::seconds smtp_command_timeout{300};
  std::chrono::seconds smtp_data_timeout{180};
  std::string smtp_bare_line_ends = "refuse";
  std::vector<std::string> smtp_normalize_clients;
  std::string smtp_path = "auto";
  std::uint64_t deliver_workers = 8;

  std::vector<std::string> routes;
  std::vector<NextHopConfig> next_hops;
  std::uint64_t remote_workers = 500;
  std::chrono::seconds connect_timeout{30};
  std::string ip_versions = "any";
  std::vector<std::string> source_addresses;  // As inet_ntop writes them; at most one of each version.
  std::uint64_t mx_port = 25;
  bool deliver_dane = true;
  bool deliver_mta_sts = true;
  bool deliver_tls_reports = false;
  std::chrono::seconds retry_min{60};
  std::chrono::seconds retry_max{4 * 3600};
  std::chrono::seconds queue_lifetime{5 * 24 * 3600};
  std::chrono::seconds delay_notice_after{4 * 3600};
  std::chrono::seconds served_within{4 * 3600};
  std::vector<std::string> dns_servers;
  bool dns_from_root = false;
  bool dns_validate = false;

  std::string tls_certificate;  // Empty: a self-signed one in data_folder, made when missing.
  std::string tls_key;
  std::string acme_directory;  // Empty: ACME is off.
  bool acme_agree_to_terms = false;
  std::string acme_contact;
  std::string acme_profile;  // Empty: the CA's default.
  std::vector<std::string> acme_names;
  std::string acme_challenge = "http-01";
  std::vector<std::string> acme_dns_command;
  std::chrono::seconds acme_dns_command_timeout{600};
  std::string acme_ca_file;
  std::string acme_eab_key_id;
  std::string acme_eab_key_file;
  bool auth_plaintext_on_loopback = false;
  std::string hashing_threads = "auto";  // Or a number.
  std::chrono::seconds auth_cache_ttl{600};
  std::string auth_scram = "auto";
  bool auth_scram_upgrade = true;
  std::vector<std::string> auth_shared_networks;

  std::vector<directory::Settings> directories;
  std::string oidc_issuer;  // Empty: no access tokens are accepted.
  std::vector<std::string> oidc_audiences;
  std::vector<std::string> oidc_allowed_clients;
  std::vector<std::string> oidc_hosted_domains;
  std::string oidc_user_claim = "email";
  bool oidc_trust_unverified_email = false;
  std::string oidc_tokeninfo_url;
  std::string oidc_scope;
  std::string oidc_ca_file;
  std::string oidc_client_id;
  std::string oidc_client_secret_file;
  std::string migration_server;  // Empty: none.
  std::string migration_caldav_url;
  std::string migration_carddav_url;
  std::string migration_ca_file;
  std::string migration_login = "address";
  std::uint64_t migration_follow_days = 7;
  std::string migration_master_user;
  std::string migration_master_password_file;
  std::string migration_master_separator;
  std::string migration_oauth_tenant;
  std::string migration_oauth_client_id;
  std::string migration_oauth_client_secret_file;
  std::string migration_oauth_service_account_file;
  std::string migration_oauth_token_url;
  std::string migration_oauth_scope;
  std::string migration_oauth_ca_file;
  std::vector<std::string> migration_exclude;
  std::uint64_t migration_download_per_day = 0;
  bool api_enabled = true;
  std::uint64_t api_requests_per_second = 100;
  bool api_okta_password_sync = false;
  bool jmap_enabled = true;
  std::uint64_t jmap_cache_size = 256u << 20;
  bool jmap_web_push = true;
  bool dav_enabled = true;
  bool webmail_enabled = true;
  bool console_enabled = true;
  std::chrono::seconds console_idle_timeout{3600};
  bool console_suggest_colleagues = false;
  std::string console_oidc_client_id;  // Empty: users log in with their passwords only.
  std::string console_oidc_client_secret_file;
  std::string console_oidc_user_claim;
  std::vector<std::string> console_report_addresses;  // Beside the postmaster of each domain.
  std::uint64_t audit_keep_days = 365;

  std::string first_account_address;  // Empty: none is created.
  std::string first_account_password;
  std::string first_account_password_file;
  std::vector<DevAccount> dev_accounts;

  // Where things lie once the empty defaults are filled in.
  std::string VolumePath() const;
  std::string IndexFolder() const;
  std::string ChunkIndexFolder() const { return data_folder + "/chunks"; }
  std::string SearchFolder() const { return data_folder + "/search"; }
  std::string ControlSocketPath() const;
  std::string HostName() const;
  std::string SpoolFolder() const;
  // Of names without one: the first of `domains`, else that of /etc/mailname, else the host name.
  std::string DomainOfNames() const;
};

// One key of the file. Its member has its name, with or without that of its table.
struct ConfigKey {
  using Member = std::variant<bool NodeConfig::*, std::string NodeConfig::*, std::uint64_t NodeConfig::*,
                              std::chrono::seconds NodeConfig::*, std::vector<std::string> NodeConfig::*,
                              std::vector<std::uint64_t> NodeConfig::*>;
  // How its value is written, where the member's type does not tell: "64MiB"; 4 or "auto".
  enum class Form : std::uint8_t { kOfItsType, kSize, kNumberOrWord };
  enum class TakesEffect : std::uint8_t { kRestart, kReload };  // kReload: at SIGHUP too (reloader.h).
  // What the nodes of a cluster share of a key with kReload: its value, nothing, or the contents of the files that it
  // names. Such files are also checked and backed up. No command or message shows the contents of a kSecretFile.
  enum class Sharing : std::uint8_t { kValue, kPerNode, kFile, kSecretFile };

  std::string_view name;  // "smtp.listen".
  Member member;
  std::string_view meaning;
  TakesEffect takes_effect = TakesEffect::kRestart;
  Sharing sharing = Sharing::kValue;
  Form form = Form::kOfItsType;
  std::vector<std::string_view> words{};  // Of a text: all that it may be. Empty: any.
};
const std::vector<ConfigKey>& ConfigKeys();

// The file as it is. Errors: one sentence with the path.
base::Result<std::string> ReadConfigText(const std::string& path);
// Reads and checks a file, with the keys of this process's environment over it. Errors: one sentence that names the
// line, key or variable, and what is allowed.
base::Result<NodeConfig> LoadConfig(const std::string& path);
// `variables`: "NAME=value" (config_environment.h).
base::Result<NodeConfig> ParseConfig(std::string_view text, std::string_view name,
                                     std::span<const std::string> variables = {});

// All that ParseConfig() finds wrong, not the first thing only: with its line, where it has one.
std::vector<routing::Problem> CheckConfigText(std::string_view text, std::string_view name,
                                              std::span<const std::string> variables = {});

// "16GiB", "1000" as the configuration has it.
std::string FormatBytes(std::uint64_t bytes);

}  // namespace node
