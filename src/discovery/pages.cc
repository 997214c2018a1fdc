#include "discovery/pages.h"

#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "base/hex.h"
#include "discovery/apple_profile.h"
#include "discovery/autoconfig.h"
#include "discovery/autodiscover.h"
#include "discovery/autodiscover_request.h"
#include "discovery/settings_page.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"
#include "net/http/target.h"

namespace discovery {
namespace {

using net::http::Request;
using net::http::Response;
using net::http::TextResponse;
using Responder = std::function<Response(const Site&, const Request&)>;

constexpr std::string_view kAutodiscoverPath = "/autodiscover/autodiscover.xml";
constexpr std::string_view kXmlType = "text/xml; charset=utf-8";

Response Document(std::string_view type, std::string body, unsigned status = 200) {
  return {.status = status, .headers = {{"Content-Type", std::string(type)}}, .body = std::move(body)};
}

Response NoSettings() {
  return TextResponse(404, "This server has no mail client settings for that domain.\n");
}

// Empty if the query has none of that name.
std::string QueryValue(const Request& request, std::string_view name) {
  constexpr std::size_t kParametersMax = 16;
  for (auto& [key, value] : net::http::ParseQuery(request.target, kParametersMax)) {
    if (mail::EqualsIgnoreCase(key, name)) return std::move(value);
  }
  return {};
}

// Empty unless the text is one of the site's domains, in whatever form.
std::string OwnDomain(const Site& site, std::string_view text) {
  std::string domain = mail::CanonicalDomain(text, {.utf8 = true}).value_or("");
  return site.AccountDomainOf(domain) ? domain : std::string();
}

// The domain of ours that follows `prefix` in the Host field, or empty.
std::string DomainOfHost(const Site& site, const Request& request, std::string_view prefix) {
  std::string_view host = request.headers.Get("Host");
  host = host.substr(0, host.find(':'));
  if (host.ends_with('.')) host.remove_suffix(1);
  return mail::StartsWithIgnoreCase(host, prefix) ? OwnDomain(site, host.substr(prefix.size())) : std::string();
}

// The domain that a request is about, or empty if it is not ours. The address counts before the Host field, because a
// client also asks under the names of the domain's MX and SRV records.
std::string RequestedDomain(const Site& site, const Request& request, std::string_view address) {
  if (!address.empty()) return OwnDomain(site, mail::DomainOf(address));
  for (const std::string_view prefix : {std::string_view(), kAutoconfigPrefix, kAutodiscoverPrefix}) {
    if (std::string domain = DomainOfHost(site, request, prefix); !domain.empty()) return domain;
  }
  return {};
}

// The target is our own name, never one from the request.
Response RedirectToHttps(const Site& site, std::string_view path) {
  return {.status = 302, .headers = {{"Location", site.HttpsUrl(path)}}};
}

// RFC 8461 §3.3: it is served over HTTPS at the policy host only, and never by a redirect.
Response ServeStsPolicy(const Site& site, const Request& request) {
  if (!site.sts_policy || !request.is_tls || DomainOfHost(site, request, kStsPrefix).empty()) {
    return TextResponse(404, "There is no MTA-STS policy at this address.\n");
  }
  return TextResponse(200, site.sts_policy->ToString());
}

// Also over plain HTTP, which is Thunderbird's fallback when no certificate covers autoconfig.DOMAIN. Refusing it would
// protect nobody, since an attacker can answer that request anyway.
Response ServeAutoconfig(const Site& site, const Request& request) {
  const std::string domain = RequestedDomain(site, request, QueryValue(request, "emailaddress"));
  if (domain.empty() || !site.ServesMailClients()) return NoSettings();
  return Document(kXmlType, AutoconfigXml(site, domain));
}

// When no certificate covers autodiscover.DOMAIN, Outlook asks there over plain HTTP and expects a redirect.
Response ServeAutodiscover(const base::Clock* clock, const Site& site, const Request& request) {
  if (!request.is_tls) return RedirectToHttps(site, kAutodiscoverPath);
  if (request.method == "POST") return Document(kXmlType, AutodiscoverXml(site, request.body, clock->WallNow()));
  Response response = TextResponse(405, "Autodiscover takes a POST request.\n");
  response.headers.Add("Allow", "POST");
  return response;
}

// Autodiscover version 2 only tells where a protocol is served. Outlook writes that name in more than one case.
Response ServeAutodiscoverJson(const Site& site, const Request& request) {
  const auto in_path = request.path_parameters.find("address");
  const std::string address = in_path == request.path_parameters.end() ? QueryValue(request, "Email") : in_path->second;
  if (RequestedDomain(site, request, address).empty() || !site.ServesMailClients()) return NoSettings();
  if (!mail::EqualsIgnoreCase(QueryValue(request, "Protocol"), "AutodiscoverV1")) {
    return Document("application/json",
                    R"({"ErrorCode":"InvalidProtocol","ErrorMessage":"Only AutodiscoverV1 is supported."})", 400);
  }
  return Document("application/json",
                  fmt::format(R"({{"Protocol":"AutodiscoverV1","Url":"{}"}})", site.HttpsUrl(kAutodiscoverPath)));
}

Response PageFor(const Site& site, const Request& request, PageVisit visit, unsigned status) {
  visit.domain = RequestedDomain(site, request, {});
  Response page = Document("text/html; charset=utf-8", SettingsPage(site, visit), status);
  page.headers.Add("Content-Security-Policy",
                   "default-src 'none'; style-src 'unsafe-inline'; img-src data:; form-action 'self'; base-uri 'none'; "
                   "frame-ancestors 'none'");
  return page;
}

Response ServePage(const Site& site, const Request& request) {
  if (!site.ServesMailClients()) return NoSettings();
  return request.is_tls ? PageFor(site, request, {}, 200) : RedirectToHttps(site, "/");
}

Response ServeAppleProfile(const Site& site, const Request& request) {
  if (!site.ServesMailClients()) return NoSettings();
  const std::string typed = QueryValue(request, "emailaddress");
  if (!request.is_tls) {
    return RedirectToHttps(site, fmt::format("{}?emailaddress={}", kAppleProfilePath, base::PercentEncode(typed)));
  }
  const auto address = mail::Address::Parse(mail::TypedAddress(typed), {.utf8 = true});
  if (!address) return PageFor(site, request, {.address = typed, .problem = "Enter your full email address."}, 400);
  if (!site.LoginOf(*address)) {
    return PageFor(site, request, {.address = typed, .problem = "This server has no mailboxes for that domain."}, 404);
  }
  Response profile = Document("application/x-apple-aspen-config", AppleProfile(site, *address));
  profile.headers.Add("Content-Disposition", "attachment; filename=\"mail.mobileconfig\"");
  return profile;
}

}  // namespace

Pages::Pages(const base::Clock* clock, Site site)
    : clock_(clock), site_(std::make_shared<const Site>(std::move(site))) {}

void Pages::AddTo(net::http::Router* router) {
  const auto add = [this, router](std::string method, std::string_view pattern, Responder respond) {
    auto with_site = [this, respond = std::move(respond)](const Request& request) {
      return respond(*CurrentSite(), request);
    };
    router->Add({.method = std::move(method),
                 .pattern = std::string(pattern),
                 .handler = net::http::Immediate(std::move(with_site)),
                 .body_bytes_max = kAutodiscoverRequestBytesMax});
  };
  add("GET", "/", ServePage);
  add("GET", kAppleProfilePath, ServeAppleProfile);
  add("GET", kStsPolicyPath, ServeStsPolicy);
  add("GET", "/mail/config-v1.1.xml", ServeAutoconfig);
  add("GET", "/.well-known/autoconfig/mail/config-v1.1.xml", ServeAutoconfig);
  add("GET", "/autodiscover/autodiscover.json", ServeAutodiscoverJson);
  add("GET", "/autodiscover/autodiscover.json/v1.0/{address}", ServeAutodiscoverJson);
  // Exchange ignores the case of a path, and clients rely on that.
  for (const std::string_view path : {kAutodiscoverPath, std::string_view("/Autodiscover/Autodiscover.xml"),
                                      std::string_view("/AutoDiscover/AutoDiscover.xml")}) {
    add("GET", path, std::bind_front(ServeAutodiscover, clock_));
    add("POST", path, std::bind_front(ServeAutodiscover, clock_));
  }
}

void Pages::SetSite(Site site) {
  auto next = std::make_shared<const Site>(std::move(site));
  site_.With([&next](std::shared_ptr<const Site>& current) { std::swap(current, next); });
}

std::shared_ptr<const Site> Pages::CurrentSite() {
  return site_.With([](const std::shared_ptr<const Site>& current) { return current; });
}

}  // namespace discovery
