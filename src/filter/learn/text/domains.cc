#include "filter/learn/text/domains.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <optional>

#include "mail/ascii.h"

namespace filter::learn {
namespace {

constexpr std::array<std::string_view, 6> kFields = {"from", "return-path", "reply-to", "to", "message-id", "sender"};
// What a field is compared with, beside those before it.
constexpr std::size_t kBody = kFields.size();
constexpr std::size_t kRoute = kBody + 1;
constexpr std::size_t kUsualRouteBytes = 1000;

std::uint32_t Tie(std::size_t field, std::size_t other, bool agree) {
  return static_cast<std::uint32_t>(field << 8 | other << 1 | (agree ? 1 : 0));
}

// memmem() is linear, whatever the bytes.
bool Names(std::string_view text, std::string_view domain) {
  return !text.empty() && memmem(text.data(), text.size(), domain.data(), domain.size()) != nullptr;
}

}  // namespace

std::string DomainIn(std::string_view field) {
  const std::size_t at = field.find('@');
  if (at == std::string_view::npos) return {};
  const auto ends_host = [](char c) { return !mail::IsAsciiAlnum(c) && !mail::IsHighByte(c) && c != '.' && c != '-'; };
  field.remove_prefix(at + 1);
  std::string_view host(field.begin(), std::ranges::find_if(field, ends_host));
  while (host.ends_with('.')) host.remove_suffix(1);
  const auto dot_before = [host](std::size_t end) { return host.substr(0, end).rfind('.'); };
  const std::size_t last = dot_before(host.size());
  std::size_t cut = last == std::string_view::npos ? last : dot_before(last);
  // A short label below a country: co.uk, com.au.
  if (cut != std::string_view::npos && host.size() - last == 3 && last - cut <= 4) cut = dot_before(cut);
  return mail::LowerAscii(cut == std::string_view::npos ? host : host.substr(cut + 1));
}

std::vector<std::uint32_t> FindDomainTies(const MailText& text) {
  std::array<std::optional<std::string>, kFields.size()> domains;
  std::string route;
  route.reserve(kUsualRouteBytes);
  for (const mail::HeaderField& field : text.fields) {
    if (mail::EqualsIgnoreCase(field.name, "received")) route += field.body;
    for (std::size_t i = 0; i < kFields.size(); ++i) {
      if (!domains[i] && mail::EqualsIgnoreCase(field.name, kFields[i])) domains[i] = DomainIn(field.body);
    }
  }
  std::vector<std::uint32_t> ties;
  std::array<bool, kFields.size()> in_body = {};
  std::array<bool, kFields.size()> in_route = {};
  ties.reserve(kFields.size() * kRoute);
  for (std::size_t i = 0; i < kFields.size(); ++i) {
    const std::optional<std::string>& domain = domains[i];
    if (!domain) continue;
    for (std::size_t other = 0; other < i; ++other) {
      if (domains[other]) ties.push_back(Tie(i, other, domain == domains[other]));
    }
    if (domain->empty()) continue;
    const auto first = static_cast<std::size_t>(std::ranges::find(domains, domain) - domains.begin());
    const auto names_it = [&domain](const Url& url) { return Names(url.url, *domain); };
    in_body[i] = first < i ? in_body[first] : std::ranges::any_of(text.urls, names_it) || Names(text.text, *domain);
    in_route[i] = first < i ? in_route[first] : Names(route, *domain);
    ties.push_back(Tie(i, kBody, in_body[i]));
    if (!route.empty()) ties.push_back(Tie(i, kRoute, in_route[i]));
  }
  return ties;
}

}  // namespace filter::learn
