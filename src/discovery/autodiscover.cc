#include "discovery/autodiscover.h"

#include <array>
#include <chrono>
#include <cstddef>

#include <fmt/format.h>

#include "base/markup.h"
#include "discovery/autodiscover_request.h"

namespace discovery {
namespace {

// SPA, which is NTLM, is on unless it is turned off. Encryption tells implicit TLS ("SSL") from STARTTLS ("TLS"). SSL
// is on for both, because a client that does not know Encryption takes "off" for plain text.
constexpr std::string_view kAutodiscoverProtocol = R"(      <Protocol>
        <Type>{type}</Type>
        <Server>{host}</Server>
        <Port>{port}</Port>
        <LoginName>{login}</LoginName>
        <DomainRequired>off</DomainRequired>
        <SPA>off</SPA>
        <SSL>on</SSL>
        <Encryption>{encryption}</Encryption>
        <AuthRequired>on</AuthRequired>
      </Protocol>
)";

constexpr std::string_view kAutodiscoverSettings = R"(<?xml version="1.0" encoding="utf-8"?>
<Autodiscover xmlns="http://schemas.microsoft.com/exchange/autodiscover/responseschema/2006">
  <Response xmlns="http://schemas.microsoft.com/exchange/autodiscover/outlook/responseschema/2006a">
    <Account>
      <AccountType>email</AccountType>
      <Action>settings</Action>
{}{}    </Account>
  </Response>
</Autodiscover>
)";

// Id would tell which of several servers has answered.
constexpr std::string_view kAutodiscoverError = R"(<?xml version="1.0" encoding="utf-8"?>
<Autodiscover xmlns="http://schemas.microsoft.com/exchange/autodiscover/responseschema/2006">
  <Response>
    <Error Time="{:02}:{:02}:{:02}" Id="0">
      <ErrorCode>{}</ErrorCode>
      <Message>{}</Message>
      <DebugData/>
    </Error>
  </Response>
</Autodiscover>
)";

std::string AutodiscoverError(int code, std::string_view message, base::WallTime now) {
  const std::chrono::hh_mm_ss time(now - std::chrono::floor<std::chrono::days>(now));
  return fmt::format(kAutodiscoverError, time.hours().count(), time.minutes().count(), time.seconds().count(), code,
                     message);
}

std::string AutodiscoverProtocol(const Site& site, const Endpoint& endpoint, std::string_view login) {
  constexpr std::array<std::string_view, 3> kTypes = {"IMAP", "POP3", "SMTP"};
  return fmt::format(kAutodiscoverProtocol, fmt::arg("type", kTypes.at(static_cast<std::size_t>(endpoint.protocol))),
                     fmt::arg("host", base::EscapeMarkup(site.host)), fmt::arg("port", endpoint.port),
                     fmt::arg("login", base::EscapeMarkup(login)),
                     fmt::arg("encryption", endpoint.has_implicit_tls ? "SSL" : "TLS"));
}

}  // namespace

std::string AutodiscoverXml(const Site& site, std::string_view request_xml, base::WallTime now) {
  const auto request = ParseAutodiscoverRequest(request_xml);
  if (!request) return AutodiscoverError(600, "The request is invalid.", now);
  // The other schema that clients ask for is that of ActiveSync.
  const std::string& schema = request->response_schema;
  if (!schema.empty() && !schema.ends_with("/outlook/responseschema/2006a")) {
    return AutodiscoverError(601, "This server only has settings for IMAP, POP3 and SMTP.", now);
  }
  const auto address = mail::Address::Parse(request->address, {.utf8 = true});
  const auto login = address ? site.LoginOf(*address) : std::nullopt;
  if (!login || !site.ServesMailClients()) {
    return AutodiscoverError(500, "This server has no settings for the domain of that address.", now);
  }
  // Only one incoming server is named, so that the client cannot choose POP3 over IMAP.
  return fmt::format(kAutodiscoverSettings, AutodiscoverProtocol(site, *site.BestIncoming(), *login),
                     AutodiscoverProtocol(site, *site.Best(Protocol::kSubmission), *login));
}

}  // namespace discovery
