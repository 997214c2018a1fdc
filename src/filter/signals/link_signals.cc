// Signals in where the links of a mail lead.
#include <algorithm>
#include <array>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "filter/signals/inspected_mail.h"
#include "mail/ascii.h"

namespace filter::signals {
namespace {

using List = DomainLists::List;

// A newsletter that links to many sites has a shortener or a blog among them. So with more hosts than these, suspicious
// ones count only if they are a third of all.
constexpr std::size_t kFewHosts = 3;

struct SuspiciousLink {
  std::string_view signal;
  std::string detail;
  const learn::Url* link = nullptr;
};

Links WithHiddenLinks(const InspectedMail& mail);
std::optional<SuspiciousLink> WorstTarget(const Links& links, const InspectedMail& mail);
bool IsWorse(const SuspiciousLink& one, const std::optional<SuspiciousLink>& other);
std::string WithPlace(std::string detail, const learn::Url& link);
void CheckRecipientInLink(const Links& links, InspectedMail* mail);
void CheckSameness(const Links& links, InspectedMail* mail);

}  // namespace

void AddLinkSignals(InspectedMail* mail) {
  Links attached;
  for (const learn::Url* url : mail->urls) {
    if (url->is_in_text && mail->is_report) continue;  // The attachments of the returned mail.
    if (!url->attachment.empty() && !url->is_image && !url->host.empty()) attached.push_back(url);
  }
  // Each set is judged alone, so that harmless links in one cannot dilute the other.
  std::optional<SuspiciousLink> worst = WorstTarget(mail->links, *mail);
  const Links with_hidden = WithHiddenLinks(*mail);
  for (const Links* const links : {&std::as_const(attached), &with_hidden}) {
    if (auto other = WorstTarget(*links, *mail); other && IsWorse(*other, worst)) worst = std::move(other);
  }
  // People and programs write such URLs into plain text, where the reader sees them. Behind a button nobody does.
  if (worst) mail->Add(worst->signal, WithPlace(worst->detail, *worst->link), worst->link->is_in_text ? 2.0 / 3 : 1);
  CheckRecipientInLink(with_hidden.empty() ? mail->links : with_hidden, mail);
  CheckRecipientInLink(attached, mail);
  CheckSameness(mail->links, mail);
}

namespace {

// A style sheet can show a link that its attributes hide. Empty: no link is hidden.
Links WithHiddenLinks(const InspectedMail& mail) {
  Links links;
  for (const learn::Url* url : mail.urls) {
    if (url->is_hidden && !url->host.empty()) links.push_back(url);
  }
  if (!links.empty()) links.insert(links.end(), mail.links.begin(), mail.links.end());
  return links;
}

// Browsers also take one number, and hexadecimal ones. Links to printers and routers are common in good mail.
bool IsPublicAddress(std::string_view host) {
  constexpr std::array<std::string_view, 6> kPrivate = {"10.", "127.", "192.168.", "169.254.", "0.", "[::1]"};
  if (std::ranges::any_of(kPrivate, [host](std::string_view begin) { return host.starts_with(begin); })) return false;
  if (host.starts_with("172.") && host.substr(4, 3) >= "16." && host.substr(4, 3) <= "31.") return false;
  const std::string_view last = host.substr(host.rfind('.') + 1);
  return host.starts_with('[') || last.starts_with("0x") ||
         (!last.empty() && std::ranges::all_of(last, mail::IsAsciiDigit));
}

// A page among the program files of a web site is one that an intruder has put there.
bool IsAmongProgramFiles(std::string_view path) {
  constexpr std::array<std::string_view, 6> kFolders = {"/wp-includes/",       "/wp-content/plugins/",
                                                        "/wp-content/themes/", "/wp-content/upgrade/",
                                                        "/wp-admin/includes/", "/wp-admin/css/"};
  return std::ranges::any_of(kFolders, [path](std::string_view folder) { return path.contains(folder); });
}

std::optional<SuspiciousLink> JudgeTarget(const learn::Url& link, bool may_be_listed, const InspectedMail& mail) {
  const learn::UrlParts parts = learn::SplitUrl(link.url);
  const std::string& host = link.host;
  if (IsPublicAddress(host) || SpellsAnAddress(host)) return SuspiciousLink{"link_to_ip_address", host};
  if (!parts.user.empty() && !parts.user.contains(':')) {
    return SuspiciousLink{"link_hides_host", fmt::format("it starts with {} and leads to {}", parts.user, host)};
  }
  if (IsAmongProgramFiles(parts.rest)) return SuspiciousLink{"link_to_hacked_site", host};
  if (!may_be_listed) return std::nullopt;
  const std::string_view listed = mail.lists.Has(List::kShortener, host, parts.rest) ? "link_to_shortener"
                                  : mail.lists.Has(List::kHosting, host, parts.rest) ? "link_to_hosting"
                                  : mail.lists.Has(List::kCheapTld, host)            ? "link_to_cheap_tld"
                                                                                     : "";
  // What the sender's own domain says has been counted with the From field.
  if (listed.empty() || OwnerOf(host) == mail.from.domain) return std::nullopt;
  return SuspiciousLink{listed, host};
}

std::optional<SuspiciousLink> WorstTarget(const Links& links, const InspectedMail& mail) {
  std::map<std::string_view, bool> hosts;  // With whether a list may have it: most links share a few hosts.
  std::set<std::string_view> suspicious;
  std::optional<SuspiciousLink> worst;
  for (const learn::Url* link : links) {
    const auto [host, is_new] = hosts.try_emplace(link->host);
    const auto lists_host = [&](List list) { return mail.lists.HasAnyPath(list, link->host); };
    if (is_new)
      host->second = lists_host(List::kShortener) || lists_host(List::kHosting) || lists_host(List::kCheapTld);
    if (suspicious.contains(link->host)) continue;
    std::optional<SuspiciousLink> judged = JudgeTarget(*link, host->second, mail);
    if (!judged) continue;
    judged->link = link;
    suspicious.insert(link->host);
    if (IsWorse(*judged, worst)) worst = std::move(judged);
  }
  return hosts.size() <= kFewHosts * suspicious.size() ? worst : std::nullopt;
}

bool IsWorse(const SuspiciousLink& one, const std::optional<SuspiciousLink>& other) {
  return !other || SignalNamed(one.signal) < SignalNamed(other->signal);
}

std::string WithPlace(std::string detail, const learn::Url& link) {
  return link.attachment.empty() ? std::move(detail) : fmt::format("{} in \"{}\"", detail, link.attachment);
}

// A phishing page fills its login form from the fragment, which no server sees. Links to unsubscribe have the address
// in their query.
void CheckRecipientInLink(const Links& links, InspectedMail* mail) {
  const std::string& recipient = mail->to.address;
  if (recipient.empty()) return;
  for (const learn::Url* link : links) {
    const std::size_t fragment = link->url.rfind('#');
    if (fragment == std::string::npos || !mail::StartsWithIgnoreCase(link->url.substr(fragment + 1), recipient))
      continue;
    return mail->Add("link_names_recipient", WithPlace(link->host, *link));
  }
}

void CheckSameness(const Links& links, InspectedMail* mail) {
  if (links.empty() || links.front()->is_in_text) return;
  const learn::Url& first = *links.front();
  const auto is_the_same = [&first](const learn::Url* link) { return link->url == first.url; };
  if (links.size() >= 3 && std::ranges::all_of(links, is_the_same)) {
    mail->Add("links_all_the_same", fmt::format("{} links to {}", links.size(), first.host));
  }
  const auto is_plain = [](const learn::Url* link) { return mail::StartsWithIgnoreCase(link->url, "http:"); };
  if (!mail->is_old && std::ranges::all_of(links, is_plain)) mail->Add("links_without_tls", first.host);
}

}  // namespace
}  // namespace filter::signals
