#include "admin/commands/dkim_commands.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <string_view>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "mail/address.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using deliver::KeyReport;
using deliver::KeyState;
using filter::sender::KeyType;

namespace {

constexpr std::size_t kDomainBytesMax = 1024;
constexpr std::size_t kSelectorBytesMax = 63;
constexpr std::size_t kPemBytesMax = 16u << 10;

std::string_view NameOf(KeyType type) {
  return type == KeyType::kEd25519 ? "ed25519" : "rsa";
}

std::string_view NameOf(KeyState state) {
  constexpr std::string_view kNames[] = {"waiting", "signing", "old"};
  return kNames[static_cast<std::size_t>(state)];
}

std::string_view NameOf(deliver::RecordLook::State state) {
  constexpr std::string_view kNames[] = {"not asked", "ok", "missing", "other", "unknown"};
  return kNames[static_cast<std::size_t>(state)];
}

json::object ToJson(const KeyReport& report, bool is_new = false) {
  json::object out{{"domain", JsonText(report.key.domain)},
                   {"selector", JsonText(report.key.selector)},
                   {"type", NameOf(report.key.key.type())},
                   {"state", NameOf(report.state)},
                   {"made", JsonTime(report.key.made)}};
  if (report.key.signs_since) out["signs_since"] = JsonTime(*report.key.signs_since);
  if (report.record_can_go) out["record_can_go"] = JsonTime(*report.record_can_go);
  out["record_name"] = JsonText(report.key.RecordName());
  out["record"] = JsonText(report.key.key.RecordText());
  out["dns"] = NameOf(report.look.state);
  if (!report.look.found.empty()) out["found"] = JsonText(report.look.found);
  if (is_new) out["new"] = true;
  return out;
}

// Empty where none is given and none is needed.
Result<std::string> DomainOf(const Arguments& arguments, bool is_needed) {
  ASSIGN_OR_RETURN(const std::string text, arguments.OptionalText("domain", kDomainBytesMax));
  if (text.empty() && !is_needed) return text;
  auto domain = mail::CanonicalDomain(text, {.utf8 = true, .underscores = true});
  if (!domain || domain->starts_with('[')) {
    return Error(Errc::kInvalid, fmt::format("\"{}\" is not a domain; write it as example.org", text));
  }
  return domain;
}

// The one that signs, or will: the newest that is not old.
std::optional<KeyReport> CurrentOf(const std::vector<KeyReport>& reports, KeyType type, KeyState state) {
  const auto found = std::ranges::find_if(
      reports, [&](const KeyReport& report) { return report.key.key.type() == type && report.state == state; });
  if (found == reports.end()) return std::nullopt;
  return *found;
}

std::string DomainArgument(const Arguments& arguments) {
  return arguments.OptionalText("domain", kDomainBytesMax).value_or("");
}

}  // namespace

void DkimCommands::AddTo(CommandTable* table) {
  table->Add(
      "dkim.list",
      {.effect = Effect::kReads, .arguments = {"domain"}, .handler = std::bind_front(&DkimCommands::List, this)});
  table->Add("dkim.add", {.effect = Effect::kChanges,
                          .arguments = {"domain", "selector", "key", "ed25519", "now"},
                          .handler = std::bind_front(&DkimCommands::Add, this),
                          .target = DomainArgument});
  table->Add("dkim.roll", {.effect = Effect::kChanges,
                           .arguments = {"domain", "now"},
                           .handler = std::bind_front(&DkimCommands::Roll, this),
                           .target = DomainArgument});
  table->Add("dkim.check", {.effect = Effect::kChanges,
                            .arguments = {"domain"},
                            .handler = std::bind_front(&DkimCommands::Check, this),
                            .target = DomainArgument});
  table->Add("dkim.remove", {.effect = Effect::kChanges,
                             .arguments = {"domain", "selector"},
                             .handler = std::bind_front(&DkimCommands::Remove, this),
                             .target = DomainArgument});
}

DkimCommands::Answer DkimCommands::List(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string domain, DomainOf(arguments, false));
  json::array without;
  for (const std::string& one : *domains_) {
    const bool is_asked_for = domain.empty() || one == domain;
    if (is_asked_for && keys_->List(one).empty() && keys_->SignersOf(one).empty()) without.emplace_back(JsonText(one));
  }
  json::array keys;
  for (const KeyReport& report : keys_->List(domain)) {
    json::object key = ToJson(report);
    key["configured"] = is_configured_(report.key.domain);
    keys.push_back(std::move(key));
  }
  co_return json::object{{"keys", std::move(keys)}, {"without_key", std::move(without)}};
}

DkimCommands::Answer DkimCommands::Add(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string domain, DomainOf(arguments, true));
  ASSIGN_OR_CO_RETURN(const std::string selector, arguments.OptionalText("selector", kSelectorBytesMax));
  ASSIGN_OR_CO_RETURN(const std::string pem, arguments.OptionalText("key", kPemBytesMax));
  ASSIGN_OR_CO_RETURN(const bool wants_ed25519, arguments.Flag("ed25519"));
  ASSIGN_OR_CO_RETURN(const bool signs_now, arguments.Flag("now"));
  const std::vector<KeyReport> there = keys_->List(domain);
  std::vector<deliver::NewKey> wanted;
  if (!pem.empty()) {
    wanted.push_back({.domain = domain, .selector = selector, .pem = pem, .signs_now = signs_now});
  } else {
    const auto is_there = [&there](KeyType type) {
      return std::ranges::any_of(there, [type](const KeyReport& report) { return report.key.key.type() == type; });
    };
    if (!is_there(KeyType::kRsa)) {
      wanted.push_back({.domain = domain, .selector = selector, .signs_now = signs_now});
    }
    if (wants_ed25519 && !is_there(KeyType::kEd25519)) {
      const bool is_second = !wanted.empty() && !selector.empty();
      wanted.push_back({.domain = domain,
                        .type = KeyType::kEd25519,
                        .selector = is_second ? selector + "e" : selector,
                        .signs_now = signs_now});
    }
  }
  if (wanted.empty()) {
    co_return Error(Errc::kExists, fmt::format("{} has a key already: {}; `posthorn dkim roll {}` rotates it", domain,
                                               there.front().key.selector, domain));
  }
  json::array made;
  for (deliver::NewKey& one : wanted) {
    ASSIGN_OR_CO_RETURN(const KeyReport report, co_await keys_->Add(std::move(one)));
    made.push_back(ToJson(report, true));
  }
  co_return json::object{{"keys", std::move(made)}};
}

DkimCommands::Answer DkimCommands::Roll(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string domain, DomainOf(arguments, true));
  ASSIGN_OR_CO_RETURN(const bool signs_now, arguments.Flag("now"));
  const std::vector<KeyReport> there = keys_->List(domain);
  if (there.empty()) {
    co_return Error(Errc::kNotFound,
                    fmt::format("{} has no key yet; `posthorn dkim add {}` creates one", domain, domain));
  }
  json::array next;
  for (const KeyType type : {KeyType::kRsa, KeyType::kEd25519}) {
    // One at a time: the next comes when this one signs.
    if (const auto waiting = CurrentOf(there, type, KeyState::kWaiting)) {
      next.push_back(ToJson(*waiting));
    } else if (CurrentOf(there, type, KeyState::kSigning)) {
      ASSIGN_OR_CO_RETURN(const KeyReport report,
                          co_await keys_->Add({.domain = domain, .type = type, .signs_now = signs_now}));
      next.push_back(ToJson(report, true));
    }
  }
  co_return json::object{{"keys", std::move(next)}};
}

DkimCommands::Answer DkimCommands::Check(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string domain, DomainOf(arguments, false));
  const std::vector<KeyReport> before = keys_->List(domain);
  if (before.empty() && !domain.empty()) {
    co_return Error(Errc::kNotFound,
                    fmt::format("{} has no key yet; `posthorn dkim add {}` creates one", domain, domain));
  }
  ASSIGN_OR_CO_RETURN(const std::vector<KeyReport> reports, co_await keys_->Check(domain));
  json::array keys;
  for (const KeyReport& report : reports) {
    json::object one = ToJson(report);
    const bool waited = std::ranges::any_of(before, [&report](const KeyReport& old) {
      return old.key.RecordName() == report.key.RecordName() && old.state == KeyState::kWaiting;
    });
    if (waited && report.state == KeyState::kSigning) one["began"] = true;
    keys.push_back(std::move(one));
  }
  co_return json::object{{"keys", std::move(keys)}};
}

DkimCommands::Answer DkimCommands::Remove(Arguments arguments) {
  ASSIGN_OR_CO_RETURN(const std::string domain, DomainOf(arguments, true));
  ASSIGN_OR_CO_RETURN(const std::string selector, arguments.Text("selector", kSelectorBytesMax));
  CO_RETURN_IF_ERROR(co_await keys_->Remove(domain, selector));
  co_return json::object{{"domain", JsonText(domain)}, {"selector", JsonText(selector)}};
}

}  // namespace admin
