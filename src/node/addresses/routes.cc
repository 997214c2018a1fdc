#include "node/addresses/routes.h"

#include <algorithm>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "mail/address/spam_trap.h"
#include "mail/ascii.h"
#include "net/ip_text.h"
#include "net/public_address.h"
#include "net/tls_context.h"
#include "net/tls_session_cache.h"
#include "node/config/password_file.h"
#include "oauth/token_client.h"

namespace node {
namespace {

constexpr std::pair<std::string_view, smtp::ClientTls> kTlsNames[] = {
    {"never", smtp::ClientTls::kNever},        {"opportunistic", smtp::ClientTls::kOpportunistic},
    {"encrypted", smtp::ClientTls::kRequired}, {"required", smtp::ClientTls::kRequired},
    {"implicit", smtp::ClientTls::kImplicit},
};

base::Error BadRoute(std::string_view route, std::string_view problem) {
  return base::Error(base::Errc::kInvalid, fmt::format("configuration key deliver.routes: \"{}\": {}", route, problem));
}

std::string InHop(const NextHopConfig& named) {
  return "configuration key next_hop: \"" + named.hop + "\"";
}

// Only a server that is named can prove to be that one.
bool MustProveItself(std::string_view tls) {
  return tls == "required" || tls == "implicit";
}

bool IsOnThisMachine(const deliver::NextHop& hop) {
  return hop.is_socket() || hop.host == "localhost" || net::IsLoopback(hop.host);
}

// A name is not resolved for this, because whoever forges the answer could then switch the verification off.
bool IsPublicHost(std::string_view host) {
  if (net::IsIpAddress(host)) return net::IsPublicAddress(host);
  constexpr std::string_view kPrivateZones[] = {".home.arpa", ".internal",    ".lan",
                                                ".local",     ".localdomain", ".localhost"};
  return host.contains('.') &&
         std::ranges::none_of(kPrivateZones, [host](std::string_view zone) { return host.ends_with(zone); });
}

base::Result<> VerifyServer(const deliver::NextHop& hop, const std::string& ca_file,
                            deliver::NextHopSettings* settings) {
  ASSIGN_OR_RETURN(settings->tls_context, net::TlsContext::ForVerifyingClient(hop.host, ca_file));
  settings->tls_context->ResumeSessions(std::make_shared<net::TlsSessionCache>());
  return {};
}

// Call it after AddSettings(), since a server without settings gets the default ones here.
base::Result<> AddRoute(std::string_view text, deliver::NextHopTable* table) {
  const std::string_view route = mail::Trim(text);
  const std::size_t space = std::min(route.find_first_of(" \t"), route.size());
  const std::string_view hop_text = mail::Trim(route.substr(space));
  if (hop_text.empty()) return BadRoute(route, "must be a domain, a space and a next hop");
  auto hop = ParseHop(hop_text);
  if (!hop) return BadRoute(route, hop.error().message());
  if (hop->kind == deliver::NextHop::Kind::kLocal) {
    return BadRoute(route,
                    "the next hop has no kind: write smtp:HOST:PORT or lmtp:HOST:PORT for a server, mx:DOMAIN for "
                    "those that the DNS names");
  }
  const auto added = table->Add(route.substr(0, space), *hop);
  if (!added) return BadRoute(route, added.error().message());
  if (table->SettingsOf(*hop) != nullptr || !MustProveItself(DefaultTlsOf({.hop = hop->ToString()}))) return {};
  deliver::NextHopSettings settings{
      .tls = smtp::ClientTls::kRequired, .tls_context = {}, .username = {}, .password = {}};
  if (const auto verified = VerifyServer(*hop, {}, &settings); !verified)
    return BadRoute(route, verified.error().message());
  table->SetSettings(*hop, std::move(settings));
  return {};
}

// A token may open every mailbox of the organisation, so it goes only to a server that has proved who it is.
base::Result<std::shared_ptr<oauth::TokenClient>> TokenClientOf(const NextHopConfig& named,
                                                                const deliver::NextHop& hop) {
  static const base::SystemClock kClock;  // The provider's time is real, whatever clock the node has.
  if (!MustProveItself(named.tls) && !IsOnThisMachine(hop)) {
    return base::Error(base::Errc::kInvalid, R"(OAuth needs tls = "required" or "implicit")");
  }
  return oauth::TokenClient::Make(named.oauth, &kClock);
}

base::Result<> AddSettings(const NextHopConfig& named, deliver::NextHopTable* table) {
  auto hop = ParseHop(named.hop);
  if (!hop) return std::move(hop).error().In(InHop(named));
  const auto* tls = std::ranges::find(kTlsNames, named.tls, &std::pair<std::string_view, smtp::ClientTls>::first);
  if (tls == std::end(kTlsNames)) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("{}: tls = \"{}\" is not one of never, opportunistic, encrypted, required, implicit",
                                   InHop(named), named.tls));
  }
  if (named.connections_max > 0 || named.messages_per_minute > 0) {
    table->SetLimits(*hop, {named.connections_max, named.messages_per_minute});
    const NextHopConfig only_limits{.hop = named.hop,
                                    .tls = DefaultTlsOf(named),
                                    .connections_max = named.connections_max,
                                    .messages_per_minute = named.messages_per_minute};
    if (named == only_limits) return {};
  }
  deliver::NextHopSettings settings{
      .tls = tls->second, .tls_context = {}, .username = named.username, .password = named.password};
  if (!named.password_file.empty()) {
    auto password = ReadPasswordFile(named.password_file);
    if (!password) return std::move(password).error().In(InHop(named));
    settings.password = *std::move(password);
  }
  if (named.oauth.IsSet()) {
    auto tokens = TokenClientOf(named, *hop);
    if (!tokens) return std::move(tokens).error().In(InHop(named));
    settings.tokens = *std::move(tokens);
  }
  if (MustProveItself(named.tls)) {
    auto verified = VerifyServer(*hop, named.ca_file, &settings);
    if (!verified) return std::move(verified).error().In(InHop(named));
  }
  table->SetSettings(*hop, std::move(settings));
  return {};
}

}  // namespace

base::Result<deliver::NextHop> ParseHop(std::string_view text) {
  text = mail::Trim(text);
  const std::size_t colon = std::min(text.find(':'), text.size());
  const std::string kind = mail::LowerAscii(text.substr(0, colon));
  if (text.starts_with('[')) return deliver::NextHop::Parse(fmt::format("smtp:{}", text));
  return deliver::NextHop::Parse(kind + std::string(text.substr(colon)));
}

std::string DefaultTlsOf(const NextHopConfig& named) {
  const auto hop = ParseHop(named.hop);
  const bool is_remote = hop && !IsOnThisMachine(*hop);
  const bool is_public = is_remote && hop->kind == deliver::NextHop::Kind::kSmtp && IsPublicHost(hop->host);
  return is_public || (is_remote && !named.username.empty()) ? "required" : "opportunistic";
}

bool HasWeakenedTls(const NextHopConfig& named) {
  return named.tls == "opportunistic" && DefaultTlsOf(named) != named.tls;
}

base::Result<deliver::NextHopTable> ReadRoutes(const NodeConfig& config) {
  deliver::NextHopTable table;
  for (const std::string& domain : config.domains) RETURN_IF_ERROR(table.AddLocal(domain));
  RETURN_IF_ERROR(table.AddLocal(mail::kSpamTrapDomain));
  for (const NextHopConfig& hop : config.next_hops) RETURN_IF_ERROR(AddSettings(hop, &table));
  for (const std::string& route : config.routes) RETURN_IF_ERROR(AddRoute(route, &table));
  return table;
}

}  // namespace node
