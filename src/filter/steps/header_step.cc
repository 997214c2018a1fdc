#include "filter/steps/header_step.h"

#include <algorithm>

#include <fmt/format.h>

#include "filter/client_address.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "net/ip_text.h"

namespace filter {
namespace {

constexpr std::size_t kAuthorsMax = 20;

// "[192.0.2.1]" and "[IPv6:2001:db8::1]" (RFC 5321 §4.1.3) without the rest; else the text itself.
std::string_view WithoutBrackets(std::string_view helo) {
  constexpr std::string_view kIpv6 = "IPv6:";
  if (!helo.starts_with('[') || !helo.ends_with(']')) return helo;
  helo = helo.substr(1, helo.size() - 2);
  return mail::StartsWithIgnoreCase(helo, kIpv6) ? helo.substr(kIpv6.size()) : helo;
}

// RFC 2919, RFC 2369; and what older programs write.
bool SaysBulk(const mail::HeaderField& field) {
  if (mail::EqualsIgnoreCase(field.name, "List-Id") || mail::EqualsIgnoreCase(field.name, "List-Unsubscribe")) {
    return true;
  }
  if (!mail::EqualsIgnoreCase(field.name, "Precedence")) return false;
  const std::string_view value = mail::Trim(field.body);
  return mail::EqualsIgnoreCase(value, "bulk") || mail::EqualsIgnoreCase(value, "list");
}

bool IsSameAddress(std::string_view a, std::string_view b) {
  return ReversedAddress(a) == ReversedAddress(b);
}

}  // namespace

async::Task<void> HeaderStep::Look(const Mail* mail, net::Resolver*, Findings* findings) const {
  LookAtSender(*mail, LookAtFields(*mail, findings), findings);
  if (IsPublicAddress(mail->client_ip)) LookAtHelo(*mail, findings);
  co_return;
}

std::vector<std::string_view> HeaderStep::LookAtFields(const Mail& mail, Findings* findings) {
  std::vector<std::string_view> authors;
  bool has_date = false;
  bool has_message_id = false;
  mail::HeaderReader reader(mail.header());
  while (const auto field = reader.Next()) {
    if (mail::EqualsIgnoreCase(field->name, "From")) authors.push_back(field->body);
    findings->is_bulk = findings->is_bulk || SaysBulk(*field);
    has_date = has_date || mail::EqualsIgnoreCase(field->name, "Date");
    has_message_id = has_message_id || mail::EqualsIgnoreCase(field->name, "Message-ID");
  }
  // Whatever stands behind, another From field or the text, no step sees.
  findings->is_header_cut = reader.position() == mail.text.size() && mail.size_bytes > mail.text.size();
  if (findings->is_header_cut) findings->Add("header_too_long", 6);
  // RFC 5322 §3.6: Date and From have to be there, and one of each.
  if (!has_date) findings->Add("no_date", 1);
  if (authors.empty()) findings->Add("no_from", 1.5);
  if (authors.size() > 1) findings->Add("several_from", 2, fmt::format("{} From fields", authors.size()));
  if (!has_message_id) findings->Add("no_message_id", 0.5);
  return authors;
}

// Mail that our users' programs, lists and forwarders bring back is honest, and looks the same: the weight alone never
// makes it suspect.
void HeaderStep::LookAtSender(const Mail& mail, const std::vector<std::string_view>& authors,
                              Findings* findings) const {
  std::vector<std::string> claimed = {mail.sender};
  for (const std::string_view body : authors) {
    for (const mail::ListedAddress& author : mail::ParseAddressList(body, kAuthorsMax)) {
      if (author.mailbox && author.host) claimed.push_back(*author.mailbox + "@" + *author.host);
    }
  }
  const std::string* ours = nullptr;
  for (const std::string& address : claimed) {
    const auto domain = mail::CanonicalDomain(mail::DomainOf(address), {.utf8 = true, .underscores = true});
    if (!domain) continue;
    if (ours == nullptr && IsOurs(*domain)) ours = &address;
    const bool is_author = &address != &claimed.front();
    if (is_author && IsWithinOurs(*domain)) findings->own_author_domains.push_back(*domain);
  }
  if (ours != nullptr) findings->Add("own_domain", 2, *ours + " has not logged in");
}

bool HeaderStep::IsWithinOurs(std::string domain) const {
  while (!IsOurs(domain)) {
    const std::size_t dot = domain.find('.');
    if (dot == std::string::npos) return false;
    domain.erase(0, dot + 1);
  }
  return true;
}

// RFC 5321 §4.1.1.1: a client says its own name.
void HeaderStep::LookAtHelo(const Mail& mail, Findings* findings) const {
  const std::string_view helo = mail.helo;
  const std::string_view address = WithoutBrackets(helo);
  if (helo.empty()) return;
  if (mail::EqualsIgnoreCase(helo, options_.hostname) || IsOurs(mail::LowerAscii(helo))) {
    findings->Add("helo_is_ours", 3.5, "the client calls itself " + mail.helo);
  } else if (net::IsIpAddress(address)) {
    if (!IsSameAddress(address, mail.client_ip)) {
      findings->Add("helo_other_address", 1.5, fmt::format("{} calls itself {}", mail.client_ip, helo));
    } else if (address == helo) {
      findings->Add("helo_bare_address", 0.5, mail.helo);
    }
  } else if (!helo.contains('.') || mail::EqualsIgnoreCase(helo, "localhost.localdomain")) {
    findings->Add("helo_no_name", 0.5, "the client calls itself " + mail.helo);
  }
}

}  // namespace filter
