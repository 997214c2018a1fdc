#include "node/config/settings.h"

#include <algorithm>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/log.h"
#include "collections/collections.h"
#include "node/accounts/account_service.h"
#include "node/addresses/forwarding.h"
#include "node/console/console_service.h"
#include "node/dav/dav_service.h"
#include "node/filter/campaigns.h"
#include "node/filter/implicit_labels.h"
#include "node/filter/mail_filter.h"
#include "node/filter/recipient_checks.h"
#include "node/jmap/jmap_service.h"
#include "node/public/public_site.h"
#include "node/sieve/sieve_service.h"
#include "node/storage/retention.h"
#include "node/storage/search_index.h"
#include "node/storage/volume_growth.h"
#include "routing/networks.h"

namespace node {
namespace {

smtp::Settings SmtpSettings(const NodeConfig& config);
store::WhenFull WhenFullOf(const NodeConfig& config);

// What auth::LoginRules are made of: these hold a function, and cannot be compared.
struct LoginKeys {
  std::chrono::seconds cache_ttl;
  std::string scram;
  bool scram_upgrade;
  std::string domain;
  std::vector<std::string> shared_networks;

  auth::LoginRules Rules() const;
  friend bool operator==(const LoginKeys&, const LoginKeys&) = default;
};
LoginKeys LoginKeysOf(const NodeConfig& config);

// A value that the configuration gives, and the parts that go by it: one cannot be written without the other.
template <class Read, class Put>
struct Setting {
  Read read;  // Value(const NodeConfig&); values can be compared.
  Put put;    // void(Node::Parts*, const Value&).
};

// What sessions look up in a member of Parts.
constexpr std::tuple kOfSessions{
    Setting{SmtpSettings,
            [](Node::Parts* parts, const smtp::Settings& settings) {
              parts->smtp_settings = settings;
              // A test's own judge sees all mail.
              if (parts->judges.empty()) parts->smtp_settings.judges_trusted = true;
              parts->submission_settings = parts->smtp_settings;
              parts->submission_settings.submission = true;
              parts->lmtp_settings = parts->smtp_settings;
              parts->lmtp_settings.lmtp = true;
            }},
    Setting{[](const NodeConfig& config) { return config.auth_plaintext_on_loopback; },
            [](Node::Parts* parts, bool is_allowed) {
              parts->pop3_settings.plaintext_auth_on_loopback = is_allowed;
              parts->imap_settings.plaintext_auth_on_loopback = is_allowed;
              parts->managesieve_settings.plaintext_auth_on_loopback = is_allowed;
            }},
    Setting{[](const NodeConfig& config) { return config.sieve_redirects_max; },
            [](Node::Parts* parts, std::uint64_t count) { parts->managesieve_settings.redirects_max = count; }},
    Setting{[](const NodeConfig& config) { return config.mail_size_max; },
            [](Node::Parts* parts, std::uint64_t bytes) { parts->imap_settings.message_bytes_max = bytes; }},
};

// What parts are told.
constexpr std::tuple kOfParts{
    Setting{ConnectionLimitsOf, [](Node::Parts* parts, const auto& limits) { parts->listeners->SetLimits(limits); }},
    Setting{[](const NodeConfig& config) { return config.proxy_networks; },
            [](Node::Parts* parts, const auto& networks) { parts->listeners->SetProxies(networks); }},
    Setting{[](const NodeConfig& config) { return config.proxy_http_networks; },
            [](Node::Parts* parts, const auto& networks) { parts->listeners->SetReverseProxies(networks); }},
    Setting{[](const NodeConfig& config) { return config.limits_by_load; },
            [](Node::Parts* parts, bool is_on) { parts->admission->SetOn(is_on); }},
    Setting{LoginKeysOf, [](Node::Parts* parts, const auto& keys) { parts->authenticator->SetRules(keys.Rules()); }},
    Setting{[](const NodeConfig& config) { return config.volume_size_max; },
            [](Node::Parts* parts, std::uint64_t bytes) { parts->volume_growth->SetSizeMax(bytes); }},
    Setting{QuotaRuleOf, [](Node::Parts* parts, const auto& rule) { parts->store->SetQuotaRule(rule); }},
    Setting{[](const NodeConfig& config) { return std::pair(RetryOf(config), config.delay_notice_after); },
            [](Node::Parts* parts, const auto& settings) {
              const auto& [retry, delay_notice_after] = settings;
              parts->queue->SetRetry(retry, delay_notice_after);
              parts->notices->SetDelayNoticeAfter(delay_notice_after);
            }},
    Setting{[](const NodeConfig& config) { return config.served_within; },
            [](Node::Parts* parts, std::chrono::seconds within) { parts->queue->SetServedWithin(within); }},
    Setting{PostmasterOf, [](Node::Parts* parts, const auto& address) { parts->notices->SetPostmaster(address); }},
    Setting{LocalCourierOptionsOf, SetCourierOptions},
    Setting{[](const NodeConfig& config) { return static_cast<std::uint32_t>(config.deliver_workers); },
            [](Node::Parts* parts, std::uint32_t workers) {
              parts->queue->SetLocalWorkers(workers);
              parts->dispatcher->SetWorkers(workers);
            }},
    Setting{SieveSettingsOf,
            [](Node::Parts* parts, const auto& settings) { parts->sieve_runner->SetSettings(settings); }},
    Setting{OutgoingLimitsOf, [](Node::Parts* parts, const auto& limits) { parts->outgoing->SetLimits(limits); }},
    Setting{FilterKeysOf, SetFilterRules},
    Setting{RecipientKeysOf,
            [](Node::Parts* parts, const auto& keys) {
              if (parts->recipient_checks != nullptr) parts->recipient_checks->Set(keys);
            }},
    Setting{CampaignSettingsOf,
            [](Node::Parts* parts, const auto& settings) {
              if (parts->campaigns != nullptr) parts->campaigns->Set(settings);
            }},
    Setting{ImplicitSettingsOf,
            [](Node::Parts* parts, const auto& settings) {
              if (parts->implicit_labels != nullptr) parts->implicit_labels->SetSettings(settings);
            }},
    Setting{DigestRulesOf, [](Node::Parts* parts, const auto& rules) { parts->held_mail->SetRules(rules); }},
    Setting{ForwardingSettingsOf,
            [](Node::Parts* parts, const auto& settings) { parts->forwarding->SetSettings(settings); }},
    Setting{DmarcReportSettingsOf,
            [](Node::Parts* parts, const auto& settings) { parts->dmarc_reports->SetSettings(settings); }},
    Setting{[](const NodeConfig& config) { return static_cast<std::uint32_t>(config.cluster_copies_min); },
            [](Node::Parts* parts, std::uint32_t copies) {
              if (parts->replicas != nullptr) parts->replicas->SetCopiesMin(copies);
            }},
    Setting{[](const NodeConfig& config) { return config.cluster_move_rate; },
            [](Node::Parts* parts, std::uint64_t bytes_per_second) {
              if (parts->replicas != nullptr) parts->replicas->SetMoveRate(bytes_per_second);
            }},
    Setting{SiteOf,
            [](Node::Parts* parts, discovery::Site site) {
              site.managed = parts->accounts->domains().for_discovery();
              parts->site_pages.SetSite(std::move(site));
            }},
    Setting{ApiSettingsOf, [](Node::Parts* parts, const auto& settings) { parts->accounts->api()->Set(settings); }},
    Setting{JmapSettingsOf, [](Node::Parts* parts, const auto& settings) { parts->jmap->Set(settings); }},
    Setting{DavSettingsOf, [](Node::Parts* parts, const auto& settings) { parts->dav->Set(settings); }},
    Setting{ServesConsole, [](Node::Parts* parts, bool is_on) { parts->console->SetIsOn(is_on); }},
    Setting{[](const NodeConfig& config) { return config.time_zone; },
            [](Node::Parts* parts, const std::string& zone) { parts->collections->SetSiteZone(zone); }},
    Setting{RetentionKeysOf, [](Node::Parts* parts, const auto& keys) { parts->retention->Set(keys); }},
    Setting{KeepingOf, [](Node::Parts* parts, const auto& limits) { parts->history->SetKeeping(limits); }},
    Setting{SearchSettingsOf,
            [](Node::Parts* parts, const auto& settings) { parts->search_index->SetSettings(settings); }},
    Setting{AttachmentSettingsOf,
            [](Node::Parts* parts, const auto& settings) { parts->search_index->documents()->SetSettings(settings); }},
};

template <class Settings>
void PutAll(const Settings& settings, Node::Parts* parts, const NodeConfig& config) {
  std::apply([&](const auto&... setting) { (setting.put(parts, setting.read(config)), ...); }, settings);
}

template <class Settings>
bool AreSame(const Settings& settings, const NodeConfig& a, const NodeConfig& b) {
  return std::apply([&](const auto&... setting) { return ((setting.read(a) == setting.read(b)) && ...); }, settings);
}

}  // namespace

void ChangeSettings(Node::Parts* parts, const NodeConfig& config) {
  SetSessionSettings(parts, config);
  PutAll(kOfParts, parts, config);
}

async::Task<base::Result<ConfigChanges>> PutInForce(Node::Parts* parts, NodeConfig next) {
  ConfigChanges changes = CompareConfigs(parts->config, next);
  CO_RETURN_IF_ERROR(co_await parts->reloader.Run(changes.effective));
  // Before the next pause, in which what follows the site table would put the old configuration back in force.
  parts->config = changes.effective;
  co_await parts->session_threads.Update();
  co_await parts->queue->RouteAnew();
  base::LogInfo("reloaded", {{"changed", fmt::format("{}", fmt::join(changes.applied, ","))}});
  co_return changes;
}

void SetSessionSettings(Node::Parts* parts, const NodeConfig& config) {
  PutAll(kOfSessions, parts, config);
}

bool HaveSameSettings(const NodeConfig& a, const NodeConfig& b) {
  return AreSame(kOfSessions, a, b) && AreSame(kOfParts, a, b);
}

queue::RetrySchedule RetryOf(const NodeConfig& config) {
  return {.delay_min = config.retry_min, .delay_max = config.retry_max, .give_up_after = config.queue_lifetime};
}

history::KeepingLimits KeepingOf(const NodeConfig& config) {
  return {.keep = std::chrono::days(config.history_keep_days), .space_max = config.history_space_max};
}

auth::LoginRules LoginRulesOf(const NodeConfig& config) {
  return LoginKeysOf(config).Rules();
}

store::QuotaRule QuotaRuleOf(const NodeConfig& config) {
  store::QuotaRule rule{.limits = {.bytes = config.quota_bytes, .mails = config.quota_mails}};
  std::ranges::transform(config.quota_warn_at, rule.warn_at.begin(),
                         [](std::uint64_t percent) { return static_cast<std::uint8_t>(percent); });
  return rule;
}

deliver::LocalCourierOptions LocalCourierOptionsOf(const NodeConfig& config) {
  return {.recipient_delimiter = config.recipient_delimiter.front(),
          .postmaster = config.postmaster,
          .when_full = WhenFullOf(config),
          .domains = config.domains};
}

void SetCourierOptions(Node::Parts* parts, deliver::LocalCourierOptions options) {
  options.domains = parts->accounts->domains().served();
  parts->courier->SetOptions(std::move(options));
}

std::string PostmasterOf(const NodeConfig& config) {
  return config.postmaster.empty() ? ReportContactOf(config) : config.postmaster;
}

std::string ReportContactOf(const NodeConfig& config) {
  return "postmaster@" + (config.domains.empty() ? config.HostName() : config.domains.front());
}

namespace {

LoginKeys LoginKeysOf(const NodeConfig& config) {
  return {.cache_ttl = config.auth_cache_ttl,
          .scram = config.auth_scram,
          .scram_upgrade = config.auth_scram_upgrade,
          .domain = config.domains.empty() ? "" : config.domains.front(),
          .shared_networks = config.auth_shared_networks};
}

auth::LoginRules LoginKeys::Rules() const {
  auth::LoginRules rules{.cache_ttl = cache_ttl, .scram_upgrade = scram_upgrade, .domain = domain};
  if (scram == "on") rules.scram = auth::ScramOffer::kOn;
  if (scram == "off") rules.scram = auth::ScramOffer::kOff;
  const routing::Networks shared = routing::Networks::Of(shared_networks);
  if (shared.size() > 0) rules.is_shared = [shared](const std::string& ip) { return shared.Contains(ip); };
  return rules;
}

smtp::Settings SmtpSettings(const NodeConfig& config) {
  smtp::Settings settings;
  settings.hostname = config.HostName();
  settings.domain_of_names = config.DomainOfNames();
  settings.auto_create_domains.insert(config.auto_create_accounts.begin(), config.auto_create_accounts.end());
  settings.message_bytes_max = config.mail_size_max;
  settings.recipients_max = static_cast<std::uint32_t>(config.recipients_max);
  settings.hops_max = static_cast<std::uint32_t>(config.hops_max);
  settings.command_timeout = config.smtp_command_timeout;
  settings.data_timeout = config.smtp_data_timeout;
  settings.line_ends = config.smtp_bare_line_ends == "normalize" ? smtp::LineEnds::kNormalize : smtp::LineEnds::kRefuse;
  settings.normalize_clients.insert(config.smtp_normalize_clients.begin(), config.smtp_normalize_clients.end());
  settings.plaintext_auth_on_loopback = config.auth_plaintext_on_loopback;
  const bool has_site_scripts = !config.sieve_before.empty() || !config.sieve_after.empty();
  settings.path = config.smtp_path == "queue" || has_site_scripts ? smtp::Path::kQueue : smtp::Path::kAuto;
  if (config.file_by_detail) settings.folder_delimiter = config.recipient_delimiter.front();
  settings.check_sender = config.submission_check_sender;
  settings.check_from = config.submission_check_from;
  settings.takes_unchecked = config.callout_without_answer == "accept";
  settings.submission_rates = {.mails_per_hour = config.submission_mails_per_hour,
                               .recipients_per_hour = config.submission_recipients_per_hour};
  settings.when_full = WhenFullOf(config);
  settings.judges_trusted = !config.filter_relays_in_front.empty();
  settings.gateways = config.filter_relays_in_front;
  return settings;
}

store::WhenFull WhenFullOf(const NodeConfig& config) {
  return config.quota_when_full == "reject" ? store::WhenFull::kReject : store::WhenFull::kTempfail;
}

}  // namespace
}  // namespace node
