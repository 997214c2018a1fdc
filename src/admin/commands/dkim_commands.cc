// DKIM keys. No result has a private key.
#include <algorithm>
#include <optional>
#include <string_view>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/commands.h"
#include "admin/control/json_values.h"
#include "admin/operations/addresses.h"
#include "mail/address/address.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using deliver::KeyReport;
using deliver::KeyState;
using filter::sender::KeyType;

namespace {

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
Result<std::string> KeyDomain(const std::string& text, bool is_needed) {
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

Answer ListKeys(const NodeParts* parts, op::DkimList request) {
  ASSIGN_OR_CO_RETURN(const std::string domain, KeyDomain(request.domain, false));
  json::array without;
  for (const std::string& one : *parts->served_domains) {
    const bool is_asked_for = domain.empty() || one == domain;
    if (is_asked_for && parts->signing_keys->List(one).empty() && parts->signing_keys->SignersOf(one).empty())
      without.emplace_back(JsonText(one));
  }
  json::array keys;
  for (const KeyReport& report : parts->signing_keys->List(domain)) {
    json::object key = ToJson(report);
    key["configured"] = parts->is_configured_domain(report.key.domain);
    keys.push_back(std::move(key));
  }
  co_return json::object{{"keys", std::move(keys)}, {"without_key", std::move(without)}};
}

// Returns the keys to create for a domain that has the keys `there`.
std::vector<deliver::NewKey> WantedKeys(const std::string& domain, const op::DkimAdd& request,
                                        const std::vector<KeyReport>& there) {
  if (!request.key.empty())
    return {{.domain = domain, .selector = request.selector, .pem = request.key, .signs_now = request.now}};
  const auto is_there = [&there](KeyType type) {
    return std::ranges::any_of(there, [type](const KeyReport& report) { return report.key.key.type() == type; });
  };
  std::vector<deliver::NewKey> wanted;
  if (!is_there(KeyType::kRsa)) {
    wanted.push_back({.domain = domain, .selector = request.selector, .signs_now = request.now});
  }
  if (request.ed25519 && !is_there(KeyType::kEd25519)) {
    const bool is_second =
        !request.selector.empty() && (!wanted.empty() || there.front().key.selector == request.selector);
    wanted.push_back({.domain = domain,
                      .type = KeyType::kEd25519,
                      .selector = is_second ? request.selector + "e" : request.selector,
                      .signs_now = request.now});
  }
  return wanted;
}

// Scripts run this after domain.add, whose provisional key must not be in their way. That key is the answer, unless the
// request names another selector or imports an RSA key, which then takes its place.
Answer AddKey(const NodeParts* parts, op::DkimAdd request) {
  ASSIGN_OR_CO_RETURN(const std::string domain, KeyDomain(request.domain, true));
  deliver::KeyRing* const ring = parts->signing_keys;
  const std::optional<KeyReport> provisional = ring->ProvisionalKeyOf(domain);
  const bool keeps_it =
      provisional && request.key.empty() && (request.selector.empty() || request.selector == provisional->key.selector);
  const std::vector<KeyReport> there = provisional && !keeps_it ? std::vector<KeyReport>() : ring->List(domain);
  std::vector<deliver::NewKey> wanted = WantedKeys(domain, request, there);
  if (wanted.empty() && !keeps_it) {
    co_return Error(Errc::kExists, fmt::format("{} has a key already: {}; `posthorn dkim roll {}` rotates it", domain,
                                               there.front().key.selector, domain));
  }
  json::array keys;
  if (keeps_it) {
    KeyReport kept = there.front();
    if (request.now) {
      ASSIGN_OR_CO_RETURN(kept, co_await ring->SignNow(kept.key));
    }
    keys.push_back(ToJson(kept));
  }
  for (deliver::NewKey& one : wanted) {
    ASSIGN_OR_CO_RETURN(const KeyReport report, co_await ring->Add(std::move(one)));
    keys.push_back(ToJson(report, true));
    if (provisional && report.key.key.type() == KeyType::kRsa)
      CO_RETURN_IF_ERROR(co_await ring->Remove(domain, provisional->key.selector));
  }
  co_return json::object{{"keys", std::move(keys)}};
}

// Makes the key that follows, of each type that signs now.
Answer RollKeys(const NodeParts* parts, op::DkimRoll request) {
  ASSIGN_OR_CO_RETURN(const std::string domain, KeyDomain(request.domain, true));
  const std::vector<KeyReport> there = parts->signing_keys->List(domain);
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
      ASSIGN_OR_CO_RETURN(const KeyReport report, co_await parts->signing_keys->Add(
                                                      {.domain = domain, .type = type, .signs_now = request.now}));
      next.push_back(ToJson(report, true));
    }
  }
  co_return json::object{{"keys", std::move(next)}};
}

Answer CheckKeys(const NodeParts* parts, op::DkimCheck request) {
  ASSIGN_OR_CO_RETURN(const std::string domain, KeyDomain(request.domain, false));
  const std::vector<KeyReport> before = parts->signing_keys->List(domain);
  if (before.empty() && !domain.empty()) {
    co_return Error(Errc::kNotFound,
                    fmt::format("{} has no key yet; `posthorn dkim add {}` creates one", domain, domain));
  }
  ASSIGN_OR_CO_RETURN(const std::vector<KeyReport> reports, co_await parts->signing_keys->Check(domain));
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

Answer RemoveKey(const NodeParts* parts, op::DkimRemove request) {
  ASSIGN_OR_CO_RETURN(const std::string domain, KeyDomain(request.domain, true));
  CO_RETURN_IF_ERROR(co_await parts->signing_keys->Remove(domain, request.selector));
  co_return json::object{{"domain", JsonText(domain)}, {"selector", JsonText(request.selector)}};
}

}  // namespace

void AddDkimCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::DkimList>(ListKeys, parts);
  table->Add<op::DkimAdd>(AddKey, parts);
  table->Add<op::DkimRoll>(RollKeys, parts);
  table->Add<op::DkimCheck>(CheckKeys, parts);
  table->Add<op::DkimRemove>(RemoveKey, parts);
}

}  // namespace admin
