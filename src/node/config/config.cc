#include "node/config/config.h"

#include <algorithm>
#include <array>
#include <filesystem>
#include <iterator>
#include <map>
#include <utility>

#include <boost/asio/ip/address.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/un.h>
#include <toml++/toml.h>
#include <unistd.h>

#include "backup/target/address.h"
#include "backup/target/pasted_key.h"
#include "base/read_file.h"
#include "base/size.h"
#include "base/text.h"
#include "deliver/quarantine/time_of_day.h"
#include "filter/dnsbl/list_set.h"
#include "filter/external/endpoint.h"
#include "filter/flood/flood_record.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"
#include "net/resolver_settings.h"
#include "node/accounts/account_keys.h"
#include "node/addresses/routes.h"
#include "node/backup/schedule.h"
#include "node/cluster/shared_config/shared_keys.h"
#include "node/config/config_environment.h"
#include "node/config/config_hint.h"
#include "node/config/config_text.h"
#include "node/config/directory_tables.h"
#include "node/config/first_account.h"
#include "node/config/mailname.h"
#include "node/config/next_hop_keys.h"
#include "node/public/public_site.h"
#include "node/tls/acme_config.h"
#include "retention/folder_rules.h"
#include "routing/networks.h"
#include "store/quota.h"
#include "vobject/time/zone.h"

namespace node {
namespace {

base::Error Bad(std::string_view key, std::string_view problem) {
  return base::Error(base::Errc::kInvalid, fmt::format("configuration key {}: {}", key, problem));
}

// Stores the value of one key through its member pointer.
struct Reader {
  NodeConfig& config;
  const ConfigKey& key;
  const toml::node& node;

  // Of a key that takes no text.
  base::Error MustBe(const std::string& what) const {
    return Bad(key.name, "must be " + what + (node.is_string() ? ", without quotes" : ""));
  }

  base::Result<> operator()(bool NodeConfig::* member) const {
    const auto value = node.value_exact<bool>();
    if (!value) return MustBe("true or false");
    config.*member = *value;
    return {};
  }
  base::Result<> operator()(std::string NodeConfig::* member) const {
    const auto number = node.value_exact<std::int64_t>();
    if (number && key.form == ConfigKey::Form::kNumberOrWord) {
      config.*member = std::to_string(*number);
      return {};
    }
    const auto value = node.value_exact<std::string>();
    if (!value) return Bad(key.name, "must be a string in quotes");
    if (!key.words.empty() && std::ranges::find(key.words, *value) == key.words.end()) {
      return Bad(key.name, fmt::format("\"{}\" is not one of {}", *value, fmt::join(key.words, ", ")));
    }
    config.*member = *value;
    return {};
  }
  base::Result<> operator()(std::uint64_t NodeConfig::* member) const {
    if (const auto text = node.value_exact<std::string>(); text && key.form == ConfigKey::Form::kSize) {
      auto bytes = base::ParseSize(mail::AsSeen(*text));
      if (!bytes) return Bad(key.name, bytes.error().message());
      config.*member = *bytes;
      return {};
    }
    const auto value = node.value_exact<std::int64_t>();
    if (!value || *value < 0) {
      return MustBe(key.form == ConfigKey::Form::kSize ? "a size such as \"64MiB\"" : "a whole number");
    }
    config.*member = static_cast<std::uint64_t>(*value);
    return {};
  }
  base::Result<> operator()(std::chrono::seconds NodeConfig::* member) const {
    const auto value = node.value_exact<std::int64_t>();
    if (!value || *value <= 0) return MustBe("a whole number of seconds, at least 1");
    config.*member = std::chrono::seconds(*value);
    return {};
  }
  base::Result<> operator()(std::vector<std::string> NodeConfig::* member) const {
    const toml::array* const array = node.as_array();
    if (array == nullptr) return Bad(key.name, "must be a list of strings: [\"a\", \"b\"]");
    std::vector<std::string> values;
    for (const toml::node& element : *array) {
      const auto value = element.value_exact<std::string>();
      if (!value) return Bad(key.name, "must be a list of strings: [\"a\", \"b\"]");
      values.push_back(*value);
    }
    config.*member = std::move(values);
    return {};
  }
  base::Result<> operator()(std::vector<std::uint64_t> NodeConfig::* member) const {
    const toml::array* const array = node.as_array();
    if (array == nullptr) return Bad(key.name, "must be a list of whole numbers: [1, 2]");
    std::vector<std::uint64_t> values;
    for (const toml::node& element : *array) {
      const auto value = element.value_exact<std::int64_t>();
      if (!value || *value < 0) return Bad(key.name, "must be a list of whole numbers: [1, 2]");
      values.push_back(static_cast<std::uint64_t>(*value));
    }
    config.*member = std::move(values);
    return {};
  }
};

// Reads [[account]] tables.
base::Result<> ReadAccounts(const toml::node& node, NodeConfig& config) {
  const toml::array* const array = node.as_array();
  if (array == nullptr) return Bad("account", "must be written as [[account]] with address and password");
  config.dev_accounts.clear();
  for (const toml::node& element : *array) {
    const toml::table* const table = element.as_table();
    const auto address = table != nullptr ? (*table)["address"].value_exact<std::string>() : std::nullopt;
    const auto password = table != nullptr ? (*table)["password"].value_exact<std::string>() : std::nullopt;
    const auto is_admin = table != nullptr ? (*table)["admin"].value_exact<bool>() : std::nullopt;
    if (!address || !password || table->size() != (is_admin ? 3 : 2))
      return Bad("account", "needs address and password, may have admin = true, and nothing else");
    config.dev_accounts.push_back({*address, *password, is_admin.value_or(false)});
  }
  return {};
}

base::Result<> ReadNextHopKey(std::string_view name, const toml::node& value, NextHopConfig* hop) {
  constexpr std::int64_t kNumberMax = 1'000'000;
  if (const auto* key = std::ranges::find(kNextHopNumberKeys, name, &NextHopNumberKey::name);
      key != kNextHopNumberKeys.end()) {
    const std::int64_t number = value.value_exact<std::int64_t>().value_or(-1);
    if (number < 0 || number > kNumberMax) {
      return Bad("next_hop", fmt::format("{} must be a number from 0 to {}", name, kNumberMax));
    }
    hop->*key->member = static_cast<std::uint32_t>(number);
    return {};
  }
  std::string* field = nullptr;
  for (const NextHopTextKey& key : kNextHopTextKeys) {
    if (key.name == name) field = &(hop->*key.member);
  }
  for (const oauth::Key& key : oauth::kKeys) {
    if (key.name == name) field = &(hop->oauth.*key.member);
  }
  if (field == nullptr || !value.is_string()) {
    return Bad(
        "next_hop",
        "has hop, tls, ca_file, username, password and password_file, each a string in quotes, as are the oauth_ "
        "keys, and the numbers connections_max and messages_per_minute");
  }
  *field = value.as_string()->get();
  return {};
}

base::Result<> CheckNextHop(const NextHopConfig& hop) {
  if (hop.hop.empty()) return Bad("next_hop", "needs hop, such as \"smtp:relay.example.org:587\"");
  if (!hop.password.empty() && !hop.password_file.empty()) {
    return Bad("next_hop", "has password or password_file, not both");
  }
  if (!hop.oauth.IsSet()) return {};
  if (hop.username.empty()) return Bad("next_hop", "needs username with OAuth: the mailbox that sends");
  if (!hop.password.empty() || !hop.password_file.empty()) return Bad("next_hop", "has a password or OAuth, not both");
  const base::Result<> checked = oauth::Check(hop.oauth);
  if (!checked) return Bad("next_hop", checked.error().message());
  return {};
}

// Reads [[next_hop]] tables.
base::Result<> ReadNextHops(const toml::node& node, NodeConfig& config) {
  const toml::array* const array = node.as_array();
  if (array == nullptr) return Bad("next_hop", "must be written as [[next_hop]] with hop");
  config.next_hops.clear();
  for (const toml::node& element : *array) {
    const toml::table* const table = element.as_table();
    if (table == nullptr) return Bad("next_hop", "must be written as [[next_hop]] with hop");
    NextHopConfig hop;
    for (const auto& [name, value] : *table) RETURN_IF_ERROR(ReadNextHopKey(name.str(), value, &hop));
    if (!table->contains("tls")) hop.tls = DefaultTlsOf(hop);
    RETURN_IF_ERROR(CheckNextHop(hop));
    config.next_hops.push_back(std::move(hop));
  }
  return {};
}

// What is wrong with a configuration, with the place at which each key was last set: a line of the file, or a variable.
class Findings {
 public:
  Findings(std::string_view name, routing::Problems* problems) : name_(name), problems_(*problems) {}

  // The keys that follow come from this environment variable.
  void BeginVariable(std::string variable) { variable_ = std::move(variable); }
  void SawKey(const std::string& path, std::uint32_t line) {
    places_[path] = variable_.empty() ? Place{name_, line} : Place{variable_, 0};
  }
  bool HasSeen(std::string_view path) const { return places_.contains(path); }
  // A problem with the key, or with one below it.
  void Add(std::string_view path, const base::Result<>& result) {
    if (result) return;
    const auto found = places_.find(path);
    const Place place = found == places_.end() ? Place{name_, 0} : found->second;
    problems_.Add(place.where, place.line, result.error().message());
  }
  // The same for an error that does not name the key.
  template <class T>
  void AddWithKey(std::string_view key, const base::Result<T>& result) {
    if (!result) Add(key, Bad(key, result.error().message()));
  }

 private:
  struct Place {
    std::string where;
    std::uint32_t line = 0;
  };

  std::string name_;
  std::string variable_;
  routing::Problems& problems_;
  std::map<std::string, Place, std::less<>> places_;
};

void ReadTable(const toml::table& table, const std::string& prefix, NodeConfig& config, Findings& findings) {
  for (const auto& [name, node] : table) {
    const std::string path = prefix + std::string(name.str());
    const auto& keys = ConfigKeys();
    const auto key = std::ranges::find(keys, path, &ConfigKey::name);
    findings.SawKey(path, name.source().begin.line);
    if (path == "account") {
      findings.Add(path, ReadAccounts(node, config));
    } else if (path == "next_hop") {
      findings.Add(path, ReadNextHops(node, config));
    } else if (path == "directory") {
      findings.AddWithKey(path, ReadDirectoryTables(node, &config.directories));
    } else if (key != keys.end()) {
      findings.Add(path, std::visit(Reader{config, *key, node}, key->member));
    } else if (node.is_table()) {
      ReadTable(*node.as_table(), path + ".", config, findings);
    } else {
      findings.Add(path, Bad(path, "there is no such key; " + HintAtKey(path)));
    }
  }
}

// Errors: kInvalid (a list that is not TOML, or that is followed by other keys).
base::Result<toml::table> ParseSetting(const EnvironmentSetting& setting) {
  try {
    toml::table table = toml::parse(std::string_view(setting.toml));
    const toml::table* level = &table;
    while (level != nullptr && level->size() == 1) level = level->begin()->second.as_table();
    if (level == nullptr) return table;
    return base::Error(base::Errc::kInvalid, "must hold one value, a list in square brackets");
  } catch (const toml::parse_error& error) {
    return base::Error(base::Errc::kInvalid, fmt::format("cannot be read as TOML: {}", error.description()));
  }
}

base::Result<> CanonicalizeDomains(std::string_view key, std::vector<std::string>& domains) {
  for (std::string& domain : domains) {
    auto canonical = mail::CanonicalDomain(mail::TypedAddress(domain), {.utf8 = true});
    if (!canonical) return Bad(key, fmt::format("\"{}\": {}", domain, canonical.error().message()));
    domain = *std::move(canonical);
  }
  return {};
}

// Other servers refuse an EHLO with anything else.
base::Result<> CanonicalizeHostname(std::string_view key, std::string& hostname) {
  if (hostname.empty()) return {};
  auto canonical = mail::CanonicalDomain(mail::TypedAddress(hostname), {.utf8 = true, .underscores = true});
  if (!canonical) {
    return Bad(key, fmt::format("\"{}\" is not a host name, such as \"mx.example.org\": {}", hostname,
                                canonical.error().message()));
  }
  hostname = *std::move(canonical);
  return {};
}

base::Result<> CheckDevOnly(const NodeConfig& config) {
  if (config.dev) return {};
  if (!config.auto_create_accounts.empty()) return Bad("mail.auto_create_accounts", "is refused unless dev = true");
  if (!config.dev_accounts.empty()) return Bad("account", "is refused unless dev = true; use `posthorn user add`");
  return {};
}

base::Result<> CheckAutoCreate(const NodeConfig& config) {
  for (const std::string& domain : config.auto_create_accounts) {
    if (std::ranges::find(config.domains, domain) != config.domains.end()) continue;
    return Bad("mail.auto_create_accounts", fmt::format("\"{}\" is not in mail.domains", domain));
  }
  return {};
}

base::Result<> CheckUidlFormat(const NodeConfig& config) {
  const auto format = pop3::UidlFormat::Parse(config.pop3_uidl_format);
  if (!format) return Bad("pop3.uidl_format", format.error().message());
  if (format->has_uid_validity()) return {};
  return Bad("pop3.uidl_format", "must have %v: without the UIDVALIDITY clients mistake new mail for old");
}

base::Result<> CanonicalizeAccount(std::string& account) {
  if (account.empty()) return {};
  ASSIGN_OR_RETURN(const mail::Address address, mail::Address::Parse(mail::TypedAddress(account), {.utf8 = true}));
  account = address.CanonicalKey();
  return {};
}

base::Result<> CheckWarnAt(NodeConfig& config) {
  std::vector<std::uint64_t>& percents = config.quota_warn_at;
  std::ranges::sort(percents);
  const auto repeated = std::ranges::unique(percents);
  percents.erase(repeated.begin(), repeated.end());
  const bool is_good =
      percents.size() <= store::kWarnAtMax && (percents.empty() || (percents.front() > 0 && percents.back() <= 100));
  if (is_good) return {};
  return Bad("quota.warn_at", fmt::format("takes at most {} percentages from 1 to 100", store::kWarnAtMax));
}

base::Result<> CheckNetworks(const std::vector<std::string>& texts) {
  routing::Networks networks;
  for (const std::string& network : texts) RETURN_IF_ERROR(networks.Add(network));
  return {};
}

base::Result<> CheckSourceAddresses(NodeConfig& config) {
  constexpr std::string_view kKey = "deliver.source_addresses";
  bool has_v4 = false;
  bool has_v6 = false;
  for (std::string& text : config.source_addresses) {
    boost::system::error_code unreadable;
    const auto address = boost::asio::ip::make_address(text, unreadable);
    if (unreadable || address.is_unspecified() || address.is_multicast()) {
      return Bad(kKey,
                 fmt::format("\"{}\" is not a valid source address; use one of this machine, such as 192.0.2.7", text));
    }
    if (std::exchange(address.is_v4() ? has_v4 : has_v6, true)) {
      return Bad(kKey, "takes one IPv4 address and one IPv6 address at most");
    }
    const std::string_view version = address.is_v4() ? "ipv4" : "ipv6";
    if (config.ip_versions != "any" && config.ip_versions != version) {
      return Bad(kKey, fmt::format("has {}, and deliver.ip_versions leaves {} out", text, version));
    }
    text = address.to_string();
  }
  return {};
}

// The others are left out by their own keys, or are what the operator and the users have said of senders.
base::Result<> CheckStepsOff(const NodeConfig& config) {
  constexpr std::array<std::string_view, 9> kSteps{"header", "attachment", "signals", "reverse_dns",  "spf",
                                                   "dkim",   "dmarc",      "learn",   "impersonation"};
  for (const std::string& step : config.filter_steps_off) {
    if (std::ranges::find(kSteps, step) != kSteps.end()) continue;
    return Bad("filter.steps_off", fmt::format("\"{}\" is none of {}", step, fmt::join(kSteps, ", ")));
  }
  const bool lacks_dmarc = std::ranges::any_of(config.filter_steps_off, [](const std::string& step) {
    return step == "spf" || step == "dkim" || step == "dmarc";
  });
  if (lacks_dmarc && config.dmarc_enforce) return Bad("filter.steps_off", "dmarc.enforce needs spf, dkim and dmarc");
  return {};
}

using filter::dnsbl::ListKind;

// Where other filters listen. An empty text stands for nobody.
base::Result<> CheckEndpoints(const std::vector<std::string>& texts) {
  for (const std::string& text : texts) {
    if (!text.empty()) RETURN_IF_ERROR(filter::guests::Endpoint::Parse(text));
  }
  return {};
}

base::Result<> CheckSessionThreads(std::string_view text) {
  const auto count = base::ParseNumber<std::size_t>(text);
  if ((count && *count <= kSessionThreadsMax) || text == "auto") return {};
  return Bad("session_threads", fmt::format("must be \"auto\" or 0 to {}", kSessionThreadsMax));
}

base::Result<> CheckHashingThreads(std::string_view text) {
  const std::uint32_t count = base::ParseNumber<std::uint32_t>(text).value_or(0);
  if ((count > 0 && count <= 256) || text == "auto") return {};
  return Bad("auth.hashing_threads", "must be 1 to 256, or \"auto\"");
}

base::Result<> CheckLmtpListen(const NodeConfig& config) {
  if (std::ranges::any_of(config.lmtp_listen, [](const std::string& text) { return text.ends_with(":25"); })) {
    return Bad("lmtp.listen", "must not use port 25 (RFC 2033); the usual port is 24");
  }
  if (config.lmtp_listen.empty() || !config.lmtp_networks.empty()) return {};
  return Bad("lmtp.listen", "needs lmtp.networks, the addresses of the servers that may deliver mail there");
}

base::Result<> CheckLmtpSocket(const std::string& path) {
  if (path.empty() || (path.starts_with('/') && path.size() < sizeof(sockaddr_un::sun_path))) return {};
  return Bad("lmtp.socket",
             fmt::format("must be an absolute path of at most {} bytes", sizeof(sockaddr_un::sun_path) - 1));
}

void CheckLmtp(const NodeConfig& config, Findings& findings) {
  findings.Add("lmtp.listen", CheckLmtpListen(config));
  findings.AddWithKey("lmtp.networks", CheckNetworks(config.lmtp_networks));
  findings.Add("lmtp.socket", CheckLmtpSocket(config.lmtp_socket));
}

void CheckRetention(const NodeConfig& config, Findings& findings) {
  for (const auto& [key, days] : {std::pair("undelete.keep_days", config.undelete_keep_days),
                                  std::pair("retention.trash_days", config.retention_trash_days),
                                  std::pair("retention.junk_days", config.retention_junk_days)}) {
    if (days > retention::kDaysMax) findings.Add(key, Bad(key, fmt::format("must be at most {}", retention::kDaysMax)));
  }
  for (const std::string& text : config.retention_folders) {
    findings.AddWithKey("retention.folders", retention::ParseFolderRule(text));
  }
}

void CheckBackupKeys(const NodeConfig& config, Findings& findings) {
  const std::string& target = config.backup_target;
  if (backup::IsRemoteTarget(target)) {
    findings.AddWithKey("backup.target", backup::ParseTargetAddress(target));
    if (!config.backup_schedule.empty() && config.backup_key_file.empty()) {
      findings.Add("backup.target",
                   Bad("backup.target", "S3 and SFTP need backup.key_file; `posthorn backup key` creates a key"));
    }
  } else if (!target.empty() && !target.starts_with('/')) {
    findings.Add("backup.target",
                 Bad("backup.target", "must be an absolute path, s3://BUCKET/PREFIX or sftp://USER@HOST/PATH"));
  }
  if (backup::IsPastedKey(config.backup_key_file)) {
    findings.Add("backup.key_file", Bad("backup.key_file", backup::kTakesFileOfKey));
  }
  if (target.empty() && !config.backup_schedule.empty()) {
    findings.Add("backup.schedule", Bad("backup.schedule", "needs backup.target"));
  }
  findings.AddWithKey("backup.schedule", Schedule::Parse(config.backup_schedule));
  findings.AddWithKey("backup.drill_schedule", Schedule::Parse(config.backup_drill_schedule));
  findings.AddWithKey("backup.s3_endpoint", backup::CheckS3Endpoint(config.backup_s3_endpoint));
  if (config.backup_verify_percent > 100) {
    findings.Add("backup.verify_percent", Bad("backup.verify_percent", "must be at most 100"));
  }
}

void CheckSiteKeys(NodeConfig& config, Findings& findings) {
  if (!config.time_zone.empty() && !vobject::Zone::Named(config.time_zone)) {
    findings.Add("time_zone", Bad("time_zone", "must be the name of a time zone, such as \"Europe/Berlin\""));
  }
  findings.Add("public.hostname", CanonicalizeHostname("public.hostname", config.public_hostname));
  findings.AddWithKey("public.ports", CheckPublicPorts(config.public_ports));
  findings.AddWithKey("mta_sts.mx", CanonicalizeStsMx(&config.mta_sts_mx));
  if (config.mta_sts_max_age > std::chrono::seconds(31'557'600)) {
    findings.Add("mta_sts.max_age", Bad("mta_sts.max_age", "must be at most 31557600 (RFC 8461 §3.2)"));
  }
}

// What no single key shows.
void Check(NodeConfig& config, Findings& findings) {
  const auto check = [&](std::string_view key, const base::Result<>& result) { findings.Add(key, result); };
  const auto must = [&](bool holds, std::string_view key, std::string_view what) {
    if (!holds) findings.Add(key, Bad(key, what));
  };
  must(config.callout_deadline.count() > 0 && config.callout_deadline.count() <= 60, "callout.deadline",
       "must be 1 to 60");
  findings.AddWithKey("auth.shared_networks", CheckNetworks(config.auth_shared_networks));
  findings.AddWithKey("proxy.networks", CheckNetworks(config.proxy_networks));
  findings.AddWithKey("proxy.http_networks", CheckNetworks(config.proxy_http_networks));
  check("quota.warn_at", CheckWarnAt(config));
  must(config.filter_suspect_at > 0, "filter.suspect_at",
       "must be at least 1; filter.enabled = false lets all mail through");
  must(config.filter_held_at >= config.filter_suspect_at, "filter.held_at", "must not be less than filter.suspect_at");
  must(config.filter_kept_after <= std::chrono::days(30), "filter.kept_after", "must be at most 2592000 (30 days)");
  check("filter.steps_off", CheckStepsOff(config));
  must(config.filter_decode_wait.count() > 0 && config.filter_decode_wait.count() <= 60, "filter.decode_wait",
       "must be from 1 to 60");
  findings.AddWithKey("filter.dns_lists", filter::dnsbl::ParseEntries(config.filter_dns_lists, ListKind::kAddresses));
  findings.AddWithKey("filter.dns_domain_lists",
                      filter::dnsbl::ParseEntries(config.filter_dns_domain_lists, ListKind::kDomains));
  must(config.filter_digest == "off" || deliver::held::ParseTimeOfDay(config.filter_digest), "filter.digest",
       "must be a time of day, as \"07:00\", or \"off\"");
  must(config.filter_held_days == 0 || config.filter_digest != "off", "filter.held_days",
       "needs filter.digest: quarantined mail expires only after its user was notified");
  must(config.filter_held_days <= 36'500, "filter.held_days",
       "must be at most 36500; 0 keeps quarantined mail forever");
  must(config.filter_spam_trap_days <= 36'500, "filter.spam_trap_days", "must be at most 36500; 0 keeps mail forever");
  must(config.filter_flood_senders <= filter::FloodRecord::kRecentMax, "filter.flood_senders",
       "must be at most 2000; 0 sets nothing aside");
  must(config.filter_flood_window > std::chrono::seconds(0) && config.filter_flood_window <= std::chrono::days(1),
       "filter.flood_window", "must be from one second to one day");
  findings.AddWithKey("filter.relays_in_front", CheckNetworks(config.filter_relays_in_front));
  // Reports of many servers can be compared when they begin at the same hours.
  constexpr std::chrono::seconds kDay = std::chrono::hours(24);
  const std::chrono::seconds every = config.dmarc_report_every;
  must(every.count() > 0 && kDay % every == kDay.zero() && (config.dev || every >= std::chrono::hours(1)),
       "dmarc.report_every", "must be 3600 to 86400, and must divide a day evenly");
  findings.AddWithKey("filter.rspamd", CheckEndpoints({config.filter_rspamd}));
  findings.AddWithKey("filter.clamd", CheckEndpoints({config.filter_clamd}));
  findings.AddWithKey("filter.milters", CheckEndpoints(config.filter_milters));
  must(config.filter_milters.size() <= 8, "filter.milters", "takes 8 at most");
  must(config.filter_others_wait.count() > 0 && config.filter_others_wait.count() <= 240, "filter.others_wait",
       "must be 1 to 240: clients wait ten minutes at most (RFC 5321 §4.5.3.2.6)");
  check("hostname", CanonicalizeHostname("hostname", config.hostname));
  check("mail.domains", CanonicalizeDomains("mail.domains", config.domains));
  check("mail.relay_domains", CanonicalizeDomains("mail.relay_domains", config.relay_domains));
  check("mail.auto_create_accounts", CanonicalizeDomains("mail.auto_create_accounts", config.auto_create_accounts));
  check("mail.auto_create_accounts", CheckAutoCreate(config));
  check("account", CheckDevOnly(config));
  check("pop3.uidl_format", CheckUidlFormat(config));
  findings.AddWithKey("mail.postmaster", CanonicalizeAccount(config.postmaster));
  findings.AddWithKey("mail.archive", CanonicalizeAccount(config.archive));
  findings.AddWithKey("sieve.global_account", CanonicalizeAccount(config.sieve_global_account));
  must(config.sieve_redirects_max >= 1 && config.sieve_redirects_max <= 500, "sieve.redirects_max", "must be 1 to 500");
  must(config.recipient_delimiter.size() == 1, "mail.recipient_delimiter", "must be one character");
  must(config.recipients_max >= 100, "mail.recipients_max", "must be at least 100 (RFC 5321 §4.5.3.1.8)");
  // queue::MailQueueOptions::recipients_max: more would not fit into the queue's log entries and snapshots.
  must(config.recipients_max <= 1000, "mail.recipients_max", "must be at most 1000");
  must(config.mail_size_max >= 64u << 10, "mail.size_max", "must be at least 64KiB (RFC 5321 §4.5.3.1.7)");
  must(config.volume_size_max == 0 || config.volume_size_max >= config.volume_size, "volume.size_max",
       "must be at least volume.size, or 0");
  must(config.volume_segment_size % (1u << 20) == 0, "volume.segment_size", "must be a multiple of 1MiB, or 0");
  // Of other keys 0 means "any number"; with these nobody would be served, or the node would not start.
  must(config.hops_max > 0, "mail.hops_max", "must be at least 1");
  constexpr std::uint64_t kConnectionsMax = 1'000'000;
  must(config.limits_connections > 0 && config.limits_connections <= kConnectionsMax, "limits.connections",
       "must be 1 to 1000000");
  must(config.limits_connections_per_client > 0 && config.limits_connections_per_client <= kConnectionsMax,
       "limits.connections_per_client", "must be 1 to 1000000");
  check("session_threads", CheckSessionThreads(config.session_threads));
  check("auth.hashing_threads", CheckHashingThreads(config.hashing_threads));
  must(config.memory_mail_buffers >= 1u << 20, "memory.mail_buffers", "must be at least 1MiB");
  must(config.memory_mail_buffers <= 1ull << 40, "memory.mail_buffers", "must be at most 1TiB");
  must(config.ControlSocketPath().size() < sizeof(sockaddr_un::sun_path),
       config.control_socket.empty() ? "data_folder" : "control_socket",
       fmt::format("the path of the control socket, \"{}\", must have at most {} bytes", config.ControlSocketPath(),
                   sizeof(sockaddr_un::sun_path) - 1));
  check("deliver.source_addresses", CheckSourceAddresses(config));
  must(config.mx_port > 0 && config.mx_port <= 65'535, "deliver.mx_port", "must be a port: 1 to 65535");
  must(config.deliver_workers <= 20'000, "deliver.workers", "must be at most 20000");
  must(config.remote_workers > 0 && config.remote_workers <= 20'000, "deliver.remote_workers", "must be 1 to 20000");
  must(config.retry_min <= config.retry_max, "queue.retry_min", "must not be greater than queue.retry_max");
  must(config.served_within <= std::chrono::days(365), "queue.served_within", "must be at most 31536000");
  must(config.cluster_lost_after.count() > 0 && config.cluster_lost_after <= std::chrono::days(365),
       "cluster.lost_after", "must be 1 to 31536000");
  must(config.cluster_copies_min == 1 || config.cluster_copies_min == 2, "cluster.copies_min", "must be 1 or 2");
  must(config.cluster_move_rate == 0 || config.cluster_move_rate >= (64u << 10), "cluster.move_rate",
       "must be 0 or at least 64KiB");
  for (const std::string& key : config.cluster_own_keys) {
    must(IsSharedItem(key), "cluster.own_keys",
         fmt::format("\"{}\" is not a key that nodes share; `posthorn cluster config` lists them", key));
  }
  findings.AddWithKey("dns.servers", net::CheckServers(config.dns_servers));
  must(!config.dns_from_root || config.dns_servers.empty(), "dns.from_root",
       "cannot be combined with dns.servers; set only one of the two");
  must(config.history_keep_days <= 3650, "history.keep_days", "must be at most 3650");
  CheckRetention(config, findings);
  CheckBackupKeys(config, findings);
  must(config.volume_bytes_per_second == 0 || config.volume_bytes_per_second >= 64u << 10, "volume.bytes_per_second",
       "must be at least 64KiB, or 0");
  must(config.volume_scrub_days <= 3650, "volume.scrub_days", "must be at most 3650");
  must(config.tls_certificate.empty() == config.tls_key.empty(), config.tls_key.empty() ? "tls.certificate" : "tls.key",
       "tls.certificate and tls.key are given together or not at all");
  for (const routing::Problem& problem : CheckAcmeKeys(&config)) must(false, problem.where, problem.text);
  for (const routing::Problem& problem : CheckAccountKeys(config)) must(false, problem.where, problem.text);
}

NodeConfig ReadConfig(std::string_view text, std::string_view name, std::span<const std::string> variables,
                      routing::Problems* problems) {
  NodeConfig config;
  config.filter_after_commit = "under_load";  // Tells a missing key from "never".
  const std::string toml = PlainToml(text);
  try {
    const toml::table table = toml::parse(std::string_view(toml), name);
    Findings findings(name, problems);
    ReadTable(table, "", config, findings);
    for (const EnvironmentSetting& setting : ReadEnvironment(variables, problems)) {
      findings.BeginVariable(setting.variable);
      if (const auto parsed = ParseSetting(setting)) {
        ReadTable(*parsed, "", config, findings);
      } else {
        problems->Add(setting.variable, 0, parsed.error().message());
      }
    }
    config.spells_out_never = config.filter_after_commit == "never";
    if (config.filter_after_commit == "under_load") config.filter_after_commit = "never";
    // Only here can an operator's threshold be told from a default of the same value.
    if (findings.HasSeen("filter.suspect_at") && !findings.HasSeen("filter.earn_threshold") &&
        config.filter_suspect_at == NodeConfig().filter_suspect_at) {
      config.filter_earn_threshold = false;
    }
    Check(config, findings);
    if (config.postmaster.empty()) config.postmaster = FirstAddressOf(config).value_or(std::string());
    CheckLmtp(config, findings);
    CheckSiteKeys(config, findings);
  } catch (const toml::parse_error& error) {
    const std::uint32_t line = error.source().begin.line;
    const std::string hint = HintAtLine(toml, line);
    problems->Add(name, line, fmt::format("{}{}{}", error.description(), hint.empty() ? "" : "; ", hint));
  }
  return config;
}

std::string InFolder(const NodeConfig& config, const std::string& path, std::string_view name) {
  return path.empty() ? config.data_folder + "/" + std::string(name) : path;
}

}  // namespace

std::string NodeConfig::VolumePath() const {
  return InFolder(*this, volume_path, "volume.mffs");
}
std::string NodeConfig::IndexFolder() const {
  return data_folder + "/index";
}
std::string NodeConfig::ControlSocketPath() const {
  return InFolder(*this, control_socket, "control.sock");
}
std::string NodeConfig::HostName() const {
  if (!hostname.empty()) return hostname;
  char name[256] = "localhost";
  ::gethostname(name, sizeof name - 1);
  return name;
}

// Users of the machine cannot reach into the data folder, so the one of the package has its spool beside it.
std::string NodeConfig::SpoolFolder() const {
  if (!spool_folder.empty()) return spool_folder;
  return data_folder == NodeConfig().data_folder ? "/var/spool/posthorn" : data_folder + "/spool";
}

std::string NodeConfig::DomainOfNames() const {
  if (!domains.empty()) return domains.front();
  const std::string mailname = ReadMailname();
  return mailname.empty() ? HostName() : mailname;
}

std::string FormatBytes(std::uint64_t bytes) {
  constexpr std::string_view kUnits[] = {"", "KiB", "MiB", "GiB", "TiB"};
  std::size_t unit = 0;
  while (bytes != 0 && bytes % 1024 == 0 && unit + 1 < std::size(kUnits)) {
    bytes /= 1024;
    ++unit;
  }
  return fmt::format("{}{}", bytes, kUnits[unit]);
}

base::Result<NodeConfig> ParseConfig(std::string_view text, std::string_view name,
                                     std::span<const std::string> variables) {
  routing::Problems problems;
  NodeConfig config = ReadConfig(text, name, variables, &problems);
  if (problems.empty()) return config;
  return base::Error(base::Errc::kInvalid, problems.kept().front().ToString());
}

std::vector<routing::Problem> CheckConfigText(std::string_view text, std::string_view name,
                                              std::span<const std::string> variables) {
  routing::Problems problems;
  ReadConfig(text, name, variables, &problems);
  return std::move(problems).Take();
}

base::Result<std::string> ReadConfigText(const std::string& path) {
  return base::ReadFile(path,
                        {.bytes_max = 64u << 20, .pipes = base::Pipes::kIfOpen, .name = "the configuration " + path});
}

base::Result<NodeConfig> LoadConfig(const std::string& path) {
  ASSIGN_OR_RETURN(const std::string text, ReadConfigText(path));
  return ParseConfig(text, path, ProcessEnvironment());
}

}  // namespace node
