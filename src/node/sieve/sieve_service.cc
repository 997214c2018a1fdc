#include "node/sieve/sieve_service.h"

#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/read_file.h"
#include "mail/text/typed_text.h"
#include "managesieve/proto/command.h"
#include "node/accounts/account_service.h"
#include "node/node_parts.h"
#include "node/sessions/session_metrics.h"
#include "node/sessions/session_starts.h"
#include "node/version.h"

namespace node {
namespace {

// Room for the longest script as UTF-32 with CRLF. The compiler applies the exact limit.
constexpr std::uint64_t kSavedScriptBytesMax = 1u << 20;
static_assert(kSavedScriptBytesMax > 8 * sieve::kScriptBytesMax);

base::Result<std::string> CheckedScriptOf(std::string bytes, const std::string& source) {
  std::string text = mail::TextOfFile(std::move(bytes));
  if (auto script = sieve::Compile("", text); !script) return std::move(script).error().In(source);
  return text;
}

// A script is named after its place in the key, because the nodes of a cluster know the file by another path.
base::Result<std::vector<std::string>> ReadSiteScripts(std::string_view place, const std::vector<std::string>& paths,
                                                       sieve::ScriptTexts* texts) {
  std::vector<std::string> names;
  for (const std::string& path : paths) {
    auto text = ReadScriptFile(path);
    if (!text) return std::move(text).error().In(fmt::format("sieve.{}", place));
    names.push_back(fmt::format("site-{}-{}", place, names.size() + 1));
    (*texts)[names.back()] = *std::move(text);
  }
  return names;
}

deliver::ScriptMetrics AddScriptMetrics(base::MetricsRegistry* registry) {
  const auto queued = [registry](std::string_view action) {
    return &registry->AddCounter("posthorn_sieve_mails_queued", "Messages that Sieve scripts have caused, by action.",
                                 fmt::format("action=\"{}\"", action));
  };
  return {.runs = &registry->AddCounter("posthorn_sieve_runs", "Runs of the Sieve scripts for a recipient."),
          .failures = &registry->AddCounter("posthorn_sieve_failures", "Deliveries in which a Sieve script failed."),
          .redirects = queued("redirect"),
          .vacation_replies = queued("vacation"),
          .notifications = queued("notify")};
}

base::Result<> OpenManageSieve(Node::Parts* parts) {
  const auto guard_of = [forwarding = parts->account_forwarding.get()](const store::Account& account,
                                                                       const std::string& client_ip) {
    return forwarding->GuardOf(account, {.actor = account.address, .client_ip = client_ip});
  };
  parts->managesieve_services = {.mail = parts->mail.get(),
                                 .authenticator = parts->authenticator.get(),
                                 .tls = parts->tls.get(),
                                 .worker = parts->sieve_runner->worker(),
                                 .memory = parts->request_budget.get(),
                                 .metrics = AddManageSieveMetrics(&parts->metrics),
                                 .guard_of = guard_of};
  const auto refusal_line = [](net::Refusal) {
    return managesieve::FormatResponse("BYE", "TRYLATER", "too many connections");
  };
  return parts->listeners->Open({.protocol = "managesieve",
                                 .addresses = parts->config.managesieve_listen,
                                 .session = StartOfManageSieve(&parts->session_threads),
                                 .refusal_line = refusal_line});
}

}  // namespace

base::Result<std::string> ReadScriptFile(const std::string& path) {
  ASSIGN_OR_RETURN(std::string bytes, base::ReadFile(path, {.bytes_max = kSavedScriptBytesMax}));
  return CheckedScriptOf(std::move(bytes), path);
}

base::Result<std::string> ReadScript(std::istream* input, const std::string& source) {
  ASSIGN_OR_RETURN(std::string bytes, base::ReadStream(input, {.bytes_max = kSavedScriptBytesMax, .name = source}));
  return CheckedScriptOf(std::move(bytes), source);
}

base::Result<std::shared_ptr<const sieve::SiteScripts>> LoadSiteScripts(const NodeConfig& config) {
  sieve::ScriptTexts texts;
  auto site = std::make_shared<sieve::SiteScripts>();
  ASSIGN_OR_RETURN(site->before, ReadSiteScripts("before", config.sieve_before, &texts));
  ASSIGN_OR_RETURN(site->after, ReadSiteScripts("after", config.sieve_after, &texts));
  std::vector<std::string> names = site->before;
  names.insert(names.end(), site->after.begin(), site->after.end());
  site->scripts = sieve::ScriptSet(texts, std::move(names));
  return site;
}

sieve::SiteSettings SieveSettingsOf(const NodeConfig& config) {
  return {.global_account = config.sieve_global_account,
          .delimiter = config.recipient_delimiter.front(),
          .files_by_detail = config.file_by_detail,
          .suspect_at = static_cast<double>(config.filter_suspect_at),
          .redirects_max = config.sieve_redirects_max,
          .host = config.hostname,
          .time_zone = config.time_zone,
          .version = Build().version};
}

base::Result<> OpenSieve(Node::Parts* parts) {
  parts->sieve_runner = std::make_unique<sieve::Runner>(parts->mail.get());
  parts->reloader.Add("site scripts", [parts](const NodeConfig& effective) -> base::Result<Reloader::Apply> {
    ASSIGN_OR_RETURN(auto scripts, LoadSiteScripts(effective));
    return [parts, scripts] { parts->sieve_runner->SetSiteScripts(scripts); };
  });
  ASSIGN_OR_RETURN(auto scripts, LoadSiteScripts(parts->config));
  parts->sieve_runner->SetSiteScripts(std::move(scripts));
  parts->account_forwarding = std::make_unique<admin::Forwarding>(admin::Forwarding::World{
      .site = parts->accounts->site(), .runner = parts->sieve_runner.get(), .audit = parts->accounts->audit()});
  parts->script_delivery = std::make_unique<deliver::ScriptDelivery>(deliver::ScriptDelivery::World{
      .queue = parts->queue.get(),
      .runner = parts->sieve_runner.get(),
      .clock = parts->world.clock,
      .tables = [parts] { return parts->smtp_services.addresses; },
      .submission_settings = &parts->submission_settings,
      .submission_services = &parts->smtp_services,
      .recipients_of = parts->smtp_services.notice_recipients,
      .metrics = AddScriptMetrics(&parts->metrics),
      .why_no_forwarding = std::bind_front(&admin::Forwarding::WhyNotForwarded, parts->account_forwarding.get())});
  return OpenManageSieve(parts);
}

}  // namespace node
