#include "deliver/remote/next_hop_table.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include <fmt/format.h>

#include "mail/address/address.h"

namespace deliver {
namespace {

constexpr std::string_view kAll = "*";

// A domain as the table has it; one that cannot be read stays as it is, and is nobody's.
std::string Canonical(std::string_view domain) {
  const bool is_plain = std::ranges::all_of(
      domain, [](unsigned char c) { return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9') || c == '.' || c == '-'; });
  // Nearly all of them; a start asks for a million.
  if (is_plain) return std::string(domain);
  auto canonical = mail::CanonicalDomain(domain, {.utf8 = true, .underscores = true});
  return canonical.has_value() ? *std::move(canonical) : std::string(domain);
}

}  // namespace

base::Result<> NextHopTable::AddLocal(std::string_view domain) {
  ASSIGN_OR_RETURN(std::string canonical, mail::CanonicalDomain(domain, {.utf8 = true}));
  local_.insert(std::move(canonical));
  return {};
}

base::Result<> NextHopTable::Add(std::string_view pattern, const NextHop& hop) {
  std::string key(pattern);
  if (pattern != kAll) {
    const bool is_below = pattern.starts_with('.');
    ASSIGN_OR_RETURN(key, mail::CanonicalDomain(pattern.substr(is_below ? 1 : 0), {.utf8 = true, .underscores = true}));
    if (is_below) key.insert(0, 1, '.');
  }
  if (hop.kind == NextHop::Kind::kLocal) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("the next hop of {} must begin with mx:, smtp: or lmtp:", pattern));
  }
  if (!hops_.try_emplace(std::move(key), hop).second) {
    return base::Error(base::Errc::kExists, fmt::format("{} has two next hops; leave one", pattern));
  }
  return {};
}

void NextHopTable::SetSettings(const NextHop& hop, NextHopSettings settings) {
  settings_.insert_or_assign(hop.ToString(), std::move(settings));
}

void NextHopTable::KeepSettings(const NextHopTable& before) {
  for (const auto& [hop, settings] : before.settings_) {
    if (!LeadsTo(*NextHop::Parse(hop))) settings_.try_emplace(hop, settings);
  }
}

std::map<std::string, queue::DestinationCaps> NextHopTable::CapsOfOneIn(std::uint32_t nodes) const {
  constexpr std::chrono::microseconds kMinute = std::chrono::minutes(1);
  std::map<std::string, queue::DestinationCaps> all;
  for (const auto& [hop, limits] : limits_) {
    if (limits.connections_max > 0) all[hop].claims_max = std::max(limits.connections_max / nodes, 1u);
    if (limits.messages_per_minute > 0) all[hop].interval = kMinute * nodes / limits.messages_per_minute;
  }
  return all;
}

std::set<std::string> NextHopTable::Named() const {
  std::set<std::string> named;
  for (const auto& [pattern, hop] : hops_) {
    if (hop.kind != NextHop::Kind::kMx) named.insert(hop.ToString());
  }
  for (const auto& [hop, limits] : limits_) named.insert(hop);
  return named;
}

bool NextHopTable::LeadsTo(const NextHop& hop) const {
  if (hop.kind == NextHop::Kind::kMx && Find(hop.host) == hop) return true;
  return std::ranges::any_of(hops_, [&hop](const auto& route) { return route.second == hop; });
}

NextHop NextHopTable::Find(const std::string& domain) const {
  if (local_.contains(domain)) return {.kind = NextHop::Kind::kLocal, .host = domain};
  if (const auto exact = hops_.find(domain); exact != hops_.end()) return exact->second;
  if (is_managed_ && is_managed_(domain)) return {.kind = NextHop::Kind::kLocal, .host = domain};
  if (!hops_.empty()) {
    for (std::size_t dot = domain.find('.'); dot != std::string::npos; dot = domain.find('.', dot + 1)) {
      if (const auto below = hops_.find(domain.substr(dot)); below != hops_.end()) return below->second;
    }
    if (const auto all = hops_.find(std::string(kAll)); all != hops_.end()) return all->second;
  }
  return {.kind = NextHop::Kind::kMx, .host = domain};
}

const NextHopSettings* NextHopTable::SettingsOf(const NextHop& hop) const {
  const auto found = settings_.find(hop.ToString());
  return found == settings_.end() ? nullptr : &found->second;
}

smtp::ClientSettings NextHopTable::ClientSettingsFor(const NextHop& hop, smtp::ClientSettings settings) const {
  settings.protocol = hop.kind == NextHop::Kind::kLmtp ? smtp::ClientProtocol::kLmtp : smtp::ClientProtocol::kSmtp;
  // Nobody stands between us and a socket of this machine.
  if (hop.is_socket()) settings.tls = smtp::ClientTls::kNever;
  if (const NextHopSettings* own = SettingsOf(hop)) {
    settings.tls = own->tls;
    if (own->tls_context != nullptr) settings.tls_context = own->tls_context;
    settings.username = own->username;
    settings.password = own->password;
    settings.tokens = own->tokens;
  }
  const bool is_optional = settings.tls == smtp::ClientTls::kOpportunistic;
  if (is_optional && settings.tls_context == nullptr) settings.tls = smtp::ClientTls::kNever;
  return settings;
}

std::string NextHopTable::DestinationOf(std::string_view recipient) const {
  const std::size_t at = recipient.rfind('@');
  if (at == std::string_view::npos) return {};
  return Find(Canonical(recipient.substr(at + 1))).ToString();
}

}  // namespace deliver
