#include "app/cli/setup/config.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <utility>
#include <variant>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/setup/dns_lists.h"
#include "app/cli/text.h"
#include "mail/address/address_domain.h"
#include "node/addresses/routes.h"
#include "node/config/config_editor.h"
#include "node/config/config_environment.h"
#include "node/config/config_hint.h"
#include "node/config/config_text.h"
#include "node/config/next_hop_keys.h"
#include "node/config/reloader.h"
#include "node/dns/dns_records.h"
#include "oauth/settings.h"

namespace app {
namespace {

using base::Result;
using node::ConfigEditor;
using node::NodeConfig;

constexpr std::string_view kHttpsKey = "public.listen_tls";

// Each stands above its key, if setup adds that.
constexpr std::array<std::pair<std::string_view, std::string_view>, 9> kSetupComments{{
    {"time_zone", "For backups, calendars, digests, out-of-office replies and the dates in Sieve scripts."},
    {"acme.directory", "The node obtains and renews its certificates: posthorn acme status"},
    {"backup.schedule", "In `time_zone`, or else in UTC. `posthorn backup status` shows the last backup."},
    {"console.suggest_colleagues", "The users of a domain see each other's names and free/busy times."},
    {"deliver.routes", "All mail for others goes to this server."},
    {"filter.clamd", "ClamAV scans the mail from outside, which waits while the scanner is down."},
    {"filter.dns_lists", "Each list with the answer codes that count, and their points."},
    {"public.listen", "For ACME challenges and the settings of mail clients."},
    {kHttpsKey, "For the webmail, the console, JMAP, calendars and the MTA-STS policy."},
}};

std::string_view SetupCommentOn(std::string_view key) {
  for (const auto& [name, comment] : kSetupComments) {
    if (name == key) return comment;
  }
  return {};
}

// Returns the index of the server's [[next_hop]], or the number of these tables.
std::size_t IndexOfNextHop(const NodeConfig& config, const std::string& hop) {
  return static_cast<std::size_t>(std::ranges::find(config.next_hops, hop, &node::NextHopConfig::hop) -
                                  config.next_hops.begin());
}

SetupAnswers SetupAnswersOf(const NodeConfig& config, const ConfigEditor& editor) {
  SetupAnswers answers{.account = config.postmaster,
                       .hostname = config.hostname,
                       .volume_bytes = config.volume_size,
                       .certificate = config.tls_certificate,
                       .key = config.tls_key,
                       .smarthost = node::SmarthostOf(config),
                       .dns_lists = DnsListChoiceOf(config),
                       .acme_directory = config.acme_directory,
                       .clamav = config.filter_clamd,
                       .time_zone = config.time_zone,
                       .has_ipv6 = std::ranges::count(config.smtp_listen, "[::]:25") > 0,
                       .suggests_colleagues = config.console_suggest_colleagues,
                       .backup = BackupAnswersOf(config)};
  if (editor.Has(kHttpsKey)) answers.opens_https = !config.public_listen_tls.empty();
  if (const std::size_t index = IndexOfNextHop(config, answers.smarthost); index < config.next_hops.size()) {
    answers.smarthost_user = config.next_hops[index].username;
    answers.smarthost_password_file = config.next_hops[index].password_file;
  }
  return answers;
}

std::vector<std::string> WebAddresses(const NodeConfig& config, std::uint16_t port) {
  std::vector<std::string> addresses = AddressesOfImap(config, port);
  if (addresses.empty()) addresses.push_back(fmt::format("0.0.0.0:{}", port));
  return addresses;
}

// Returns the configuration with all answers but the login at the smarthost. `before` are its own answers.
NodeConfig WithSetupAnswers(NodeConfig config, const SetupAnswers& before, const SetupAnswers& answers) {
  config.hostname = answers.hostname;
  config.time_zone = answers.time_zone;
  config.volume_size = answers.volume_bytes;
  config.tls_certificate = answers.certificate;
  config.tls_key = answers.key;
  config.filter_clamd = answers.clamav;
  config.console_suggest_colleagues = answers.suggests_colleagues;
  if (answers.dns_lists != before.dns_lists) ChooseDnsLists(answers.dns_lists, &config);
  if (answers.backup != before.backup) ChooseBackups(answers.backup, &config);
  if (answers.opens_https != before.opens_https) {
    config.public_listen_tls = answers.opens_https == true ? WebAddresses(config, 443) : std::vector<std::string>();
  }
  if (answers.acme_directory != before.acme_directory) {
    config.acme_directory = answers.acme_directory;
    config.acme_agree_to_terms = true;
    if (config.public_listen.empty()) config.public_listen = WebAddresses(config, 80);
  }
  if (answers.smarthost != before.smarthost) {
    std::erase_if(config.routes, [](const std::string& route) { return route.starts_with("* "); });
    if (!answers.smarthost.empty()) config.routes.push_back("* " + answers.smarthost);
  }
  return config;
}

// Writes one key of `config`, if that differs from `before`.
struct ChangedKeyWriter {
  const node::ConfigKey& key;
  const NodeConfig& before;
  const NodeConfig& config;
  ConfigEditor* editor;

  template <class Value>
  Result<> operator()(Value NodeConfig::* member) const {
    return before.*member == config.*member ? Result<>() : Write(config.*member);
  }

  Result<> Write(const std::vector<std::string>& items) const {
    return editor->SetList(key.name, items, SetupCommentOn(key.name));
  }
  Result<> Write(const std::string& text) const { return Set(node::TomlString(text)); }
  Result<> Write(std::chrono::seconds seconds) const { return Set(std::to_string(seconds.count())); }
  Result<> Write(std::uint64_t number) const {
    return key.form == node::ConfigKey::Form::kSize ? Write(node::FormatBytes(number)) : Set(std::to_string(number));
  }
  Result<> Write(bool is_on) const { return Set(is_on ? "true" : "false"); }
  Result<> Write(const std::vector<std::uint64_t>& numbers) const {
    return Set(fmt::format("[{}]", fmt::join(numbers, ", ")));
  }
  Result<> Set(std::string_view value) const { return editor->Set(key.name, value, SetupCommentOn(key.name)); }
};

Result<> WriteChangedKeys(const NodeConfig& before, const NodeConfig& config, ConfigEditor* editor) {
  for (const node::ConfigKey& key : node::ConfigKeys()) {
    RETURN_IF_ERROR(std::visit(ChangedKeyWriter{key, before, config, editor}, key.member));
  }
  return {};
}

// Returns the table with the server and the login that were answered. Whatever else it has of a login stays only for
// the same host, so that one provider never gets the secrets of another.
node::NextHopConfig WithAnsweredLogin(const node::NextHopConfig& old, const node::NextHopConfig& login) {
  const bool is_same_host = IsSameSmarthost(old.hop, login.hop);
  if (is_same_host && !login.username.empty() && login.password_file.empty()) {
    node::NextHopConfig kept = old;
    kept.hop = login.hop;
    kept.username = login.username;
    return kept;
  }
  // Trust in a certificate authority, or in an unverified connection, was meant for the former host too.
  const bool keeps_tls = is_same_host || old.tls == "implicit" || login.username.empty();
  return {.hop = login.hop,
          .tls = keeps_tls ? old.tls : std::string("required"),
          .ca_file = is_same_host ? old.ca_file : std::string(),
          .username = login.username,
          .password_file = login.password_file,
          .connections_max = old.connections_max,
          .messages_per_minute = old.messages_per_minute};
}

// Sets the login in the [[next_hop]] with that index, which is added if it is the number of these tables.
Result<> WriteNextHop(const NodeConfig& config, std::size_t index, const node::NextHopConfig& login,
                      ConfigEditor* editor) {
  const bool is_new = index == config.next_hops.size();
  if (is_new && login.username.empty()) return {};
  const node::NextHopConfig old = is_new ? node::NextHopConfig() : config.next_hops[index];
  const node::NextHopConfig wanted = WithAnsweredLogin(old, login);
  const auto set = [&](std::string_view name, const std::string& from, const std::string& to) {
    return from == to ? Result<>() : editor->Set(fmt::format("next_hop[{}].{}", index, name), node::TomlString(to));
  };
  if (is_new) RETURN_IF_ERROR(editor->AppendTable("next_hop"));
  for (const node::NextHopTextKey& key : node::kNextHopTextKeys) {
    RETURN_IF_ERROR(set(key.name, old.*key.member, wanted.*key.member));
  }
  for (const oauth::Key& key : oauth::kKeys) {
    RETURN_IF_ERROR(set(key.name, old.oauth.*key.member, wanted.oauth.*key.member));
  }
  return {};
}

// The table of the former smarthost follows to the new one, or loses its login, unless another route needs it.
// `config` has the new routes.
Result<> WriteSmarthostLogin(const NodeConfig& config, const SetupAnswers& before, const SetupAnswers& answers,
                             ConfigEditor* editor) {
  const std::string& former = before.smarthost;
  const auto leads_there = [&former](const std::string& route) { return route.ends_with(former); };
  const bool is_former_free = !former.empty() && std::ranges::none_of(config.routes, leads_there);
  const std::size_t count = config.next_hops.size();
  const std::size_t of_former = is_former_free ? IndexOfNextHop(config, former) : count;
  if (answers.smarthost.empty()) return WriteNextHop(config, of_former, {.hop = former}, editor);
  const std::size_t own = IndexOfNextHop(config, answers.smarthost);
  // Nobody has asked to remove a login that the new smarthost has in its own table.
  if (own < count && before.smarthost_user.empty() && answers.smarthost_user.empty()) return {};
  return WriteNextHop(
      config, own < count ? own : of_former,
      {.hop = answers.smarthost, .username = answers.smarthost_user, .password_file = answers.smarthost_password_file},
      editor);
}

Result<> WriteAssignedKey(const std::string& assignment, ConfigEditor* editor) {
  const std::size_t equals = assignment.find('=');
  if (equals == std::string::npos) return base::Error(base::Errc::kInvalid, "write it as KEY=VALUE");
  const std::string name = assignment.substr(0, equals);
  const std::vector<node::ConfigKey>& keys = node::ConfigKeys();
  const auto key = std::ranges::find(keys, std::string_view(name), &node::ConfigKey::name);
  if (key == keys.end()) return base::Error(base::Errc::kInvalid, "there is no such key; " + node::HintAtKey(name));
  ASSIGN_OR_RETURN(const std::string value, node::TomlOfPlainValue(*key, assignment.substr(equals + 1)));
  if (!std::holds_alternative<std::vector<std::string> NodeConfig::*>(key->member)) return editor->Set(name, value);
  // SetList() keeps the comments of the items that stay.
  ASSIGN_OR_RETURN(const ConfigEditor list, ConfigEditor::Open("items = " + value));
  return editor->SetList(name, list.StringsOf("items"));
}

}  // namespace

Result<SetupAnswers> ReadAnswers(std::string_view text) {
  ASSIGN_OR_RETURN(const NodeConfig config, node::ParseConfig(text, "configuration"));
  ASSIGN_OR_RETURN(const ConfigEditor editor, ConfigEditor::Open(text));
  return SetupAnswersOf(config, editor);
}

Result<std::string> ComposeConfig(const SetupAnswers& answers) {
  ASSIGN_OR_RETURN(const NodeConfig packaged, node::ParseConfig(kPackagedConfig, "configuration"));
  NodeConfig config = packaged;
  config.domains = {std::string(mail::DomainOf(answers.account))};
  config.postmaster = answers.account;
  for (std::vector<std::string>* const listen :
       {&config.smtp_listen, &config.submission_listen, &config.submission_listen_tls, &config.imap_listen_tls}) {
    if (!answers.has_ipv6) std::erase_if(*listen, [](const std::string& address) { return address.starts_with('['); });
  }
  ASSIGN_OR_RETURN(ConfigEditor editor, ConfigEditor::Open(kPackagedConfig));
  RETURN_IF_ERROR(WriteChangedKeys(packaged, config, &editor));
  ASSIGN_OR_RETURN(EditedConfig edited, EditConfig(editor.text(), answers));
  return std::move(edited.text);
}

bool HasOnlyAnswers(std::string_view text) {
  const auto config = node::ParseConfig(text, "configuration");
  const auto answers = ReadAnswers(text);
  if (!config || !answers || answers->account.empty()) return false;
  const auto composed = node::ParseConfig(ComposeConfig(*answers).value_or(""), "configuration");
  if (!composed) return false;
  const node::ConfigChanges changes = node::CompareConfigs(*config, *composed);
  return changes.applied.empty() && changes.need_restart.empty();
}

Result<EditedConfig> EditConfig(std::string_view text, const SetupAnswers& answers) {
  ASSIGN_OR_RETURN(const NodeConfig old, node::ParseConfig(text, "configuration"));
  ASSIGN_OR_RETURN(ConfigEditor editor, ConfigEditor::Open(text));
  const SetupAnswers before = SetupAnswersOf(old, editor);
  const NodeConfig config = WithSetupAnswers(old, before, answers);
  RETURN_IF_ERROR(WriteChangedKeys(old, config, &editor));
  if (answers.smarthost != before.smarthost || answers.smarthost_user != before.smarthost_user ||
      answers.smarthost_password_file != before.smarthost_password_file)
    RETURN_IF_ERROR(WriteSmarthostLogin(config, before, answers, &editor));
  // The empty list records the refusal, so that the next run does not open the port.
  if (answers.opens_https == false && !editor.Has(kHttpsKey))
    RETURN_IF_ERROR(editor.SetList(kHttpsKey, {}, SetupCommentOn(kHttpsKey)));
  if (editor.changes().empty()) return EditedConfig{.text = std::string(text), .changes = {}};
  return EditedConfig{.text = editor.text(), .changes = editor.changes()};
}

Result<EditedConfig> WithKeysSet(EditedConfig edited, const std::vector<std::string>& assignments) {
  if (assignments.empty()) return edited;
  ASSIGN_OR_RETURN(ConfigEditor editor, ConfigEditor::Open(edited.text));
  for (const std::string& assignment : assignments) {
    Result<> written = WriteAssignedKey(assignment, &editor);
    if (!written) return std::move(written).error().In("set " + Printable(assignment.substr(0, assignment.find('='))));
  }
  edited.text = editor.text();
  edited.changes.insert(edited.changes.end(), editor.changes().begin(), editor.changes().end());
  return edited;
}

bool IsSameSmarthost(std::string_view one, std::string_view other) {
  const auto first = node::ParseHop(one);
  const auto second = node::ParseHop(other);
  return one == other || (first && second && first->host == second->host);
}

std::vector<std::string> AddressesOfImap(const NodeConfig& config, std::uint16_t port) {
  std::vector<std::string> addresses;
  for (const std::string& address : config.imap_listen_tls) {
    if (address.ends_with(":993"))
      addresses.push_back(fmt::format("{}:{}", address.substr(0, address.rfind(':')), port));
  }
  return addresses;
}

}  // namespace app
