#include "filter/signals/signals.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cmath>
#include <optional>
#include <utility>

#include "base/check.h"
#include "filter/signals/inspected_mail.h"
#include "filter/signals/redirect.h"
#include "mail/address/address_list.h"
#include "mail/address/registrable_domain.h"
#include "mail/ascii.h"
#include "mail/header/date.h"
#include "mail/text/text.h"

namespace filter::signals {
namespace {

constexpr std::size_t kFieldBytesMax = 2000;
constexpr std::size_t kAddressesMax = 8;

std::string Decoded(std::string_view text) {
  return std::string(mail::Trim(mail::DecodeHeaderText(text, {.header_bytes_max = kFieldBytesMax})));
}

bool IsBefore(std::string_view date, std::chrono::year year) {
  const auto parsed = mail::ParseDate(date);
  return parsed && parsed->LocalDay().year() < year;
}

// The first one that has a domain. The names of those before it belong to its name: "Shop, Inc. <a@shop.test>".
FieldAddress FirstAddressOf(std::string_view body) {
  FieldAddress first;
  for (const mail::ListedAddress& listed : mail::ParseAddressList(body.substr(0, kFieldBytesMax), kAddressesMax)) {
    if (listed.name) first.name += *listed.name + ' ';
    if (!listed.mailbox) continue;
    if (!listed.host || listed.host == mail::kMissingHost) {
      if (listed.mailbox != mail::kMissingMailbox) first.name += *listed.mailbox + ' ';
      continue;
    }
    first.host = mail::LowerAscii(*listed.host);
    first.address = mail::LowerAscii(*listed.mailbox) + '@' + first.host;
    first.domain = OwnerOf(first.host);
    break;
  }
  first.name = Decoded(first.name);
  return first;
}

// What a reader can click in the body. Where the HTML has links, those in the text only repeat them.
Links LinksOfBody(const Links& urls) {
  Links links;
  for (const learn::Url* url : urls) {
    if (!url->attachment.empty() || (url->is_in_text && !links.empty() && !links.front()->is_in_text)) break;
    if (!url->is_image && !url->is_hidden && !url->host.empty()) links.push_back(url);
  }
  return links;
}

// An entry for any public suffix also matches a name that a stranger has taken at a host or under a cheap domain.
bool IsKnownRedirect(const learn::Url& url, const DomainLists& lists) {
  return lists.Has(DomainLists::List::kRedirect, url.host, learn::SplitUrl(url.url).rest) &&
         !lists.Has(DomainLists::List::kHosting, url.host) && !lists.Has(DomainLists::List::kCheapTld, url.host);
}

// `targets` keeps those URLs that are not the content's own.
Links FollowRedirects(const learn::MailText& content, const DomainLists& lists, std::list<learn::Url>* targets) {
  Links urls;
  urls.reserve(content.urls.size());
  for (const learn::Url& url : content.urls) {
    std::optional<learn::Url> target = ShownTarget(url);
    urls.push_back(target && IsKnownRedirect(url, lists) ? &targets->emplace_back(*std::move(target)) : &url);
  }
  return urls;
}

// Of equally strong ones the first counts.
void CountEachCauseOnce(std::vector<FoundSignal>* signals) {
  const auto estimate = [](const FoundSignal& found) { return found.strength * found.signal->prior; };
  for (auto one = signals->begin(); one != signals->end(); ++one) {
    if (one->signal->cause == Cause::kItsOwn) continue;
    for (auto later = one + 1; later != signals->end(); ++later) {
      if (later->signal->cause == one->signal->cause) (estimate(*later) > estimate(*one) ? one : later)->strength = 0;
    }
  }
}

// Anybody can call a message a bounce. It is believed only if it gives up what a fraud needs: a button to click, or
// an address for the answer.
bool IsHarmlessReport(const InspectedMail& mail) {
  const bool claims = mail.content.marks.starts_with("part:multipart/report") ||
                      mail.from.address.starts_with("mailer-daemon@") ||
                      mail::LowerAscii(mail.from.name).contains("mailer-daemon");
  const bool has_button = !mail.links.empty() && !mail.links.front()->is_in_text;
  return claims && !has_button && (mail.reply_to.address.empty() || mail.reply_to.domain == mail.from.domain);
}

}  // namespace

std::vector<FoundSignal> DetectSignals(const learn::MailText& content, const DomainLists& lists) {
  InspectedMail mail(content, lists);
  AddSenderSignals(&mail);
  AddLinkSignals(&mail);
  AddTextSignals(&mail);
  AddCoherenceSignals(&mail);
  std::ranges::sort(mail.found, {}, &FoundSignal::signal);
  CountEachCauseOnce(&mail.found);
  return std::move(mail.found);
}

std::vector<mail::Reason> FindSignals(const learn::MailText& content, const DomainLists& lists,
                                      const learn::GeneralModel& model) {
  std::vector<mail::Reason> reasons;
  double against = 0;
  for (FoundSignal& found : DetectSignals(content, lists)) {
    const double points = found.strength * model.PointsOfSignal(found.signal->name).value_or(found.signal->prior);
    reasons.push_back({.name = std::string(found.signal->name), .weight = points, .detail = std::move(found.detail)});
    against += std::max(points, 0.0);
  }
  if (against <= kSignalPointsMax) return reasons;
  for (mail::Reason& reason : reasons) {
    if (reason.weight > 0) reason.weight = std::floor(10 * reason.weight * kSignalPointsMax / against) / 10;
  }
  return reasons;
}

bool IsNameInPrivateNetwork(std::string_view host) {
  static constexpr auto kEnds =
      std::to_array<std::string_view>({".local", ".localdomain", ".lan", ".home", ".corp", ".internal"});
  return std::ranges::any_of(kEnds, [host](std::string_view end) { return host.ends_with(end); });
}

double PointsOfSignals(const std::vector<mail::Reason>& reasons) {
  double sum = 0;
  for (const mail::Reason& reason : reasons) sum += SignalNamed(reason.name) != nullptr ? reason.weight : 0;
  return sum;
}

void WithdrawCreditOfBadSender(bool is_distrusted, std::vector<mail::Reason>* reasons) {
  const auto has = [reasons](std::string_view name) {
    return std::ranges::find(*reasons, name, &mail::Reason::name) != reasons->end();
  };
  const bool is_forged = has("dmarc_fail") || (has("spf_fail") && !has("dmarc_pass"));
  if (!is_distrusted && !is_forged && !has("bad_sender") && !has("dns_domain_list")) return;
  std::erase_if(*reasons, [](const mail::Reason& reason) {
    const Signal* const signal = SignalNamed(reason.name);
    return signal != nullptr && signal->prior < 0 && reason.weight <= 0;
  });
}

InspectedMail::InspectedMail(const learn::MailText& its_content, const DomainLists& its_lists)
    : content(its_content),
      lists(its_lists),
      from(FirstAddressOf(Field("From"))),
      reply_to(FirstAddressOf(Field("Reply-To"))),
      to(FirstAddressOf(Field("To"))),
      subject(Decoded(Field("Subject"))),
      urls(FollowRedirects(content, lists, &redirect_targets)),
      links(LinksOfBody(urls)),
      is_report(IsHarmlessReport(*this)),
      is_old(IsBefore(Field("Date"), std::chrono::year(2015))) {}

void InspectedMail::Add(std::string_view name, std::string detail, double strength) {
  const Signal* const signal = SignalNamed(name);
  CHECK(signal != nullptr);
  if (!Has(name)) found.push_back({.signal = signal, .strength = strength, .detail = std::move(detail)});
}

bool InspectedMail::Has(std::string_view name) const {
  return std::ranges::any_of(found, [name](const FoundSignal& one) { return one.signal->name == name; });
}

std::string_view InspectedMail::Field(std::string_view name) const {
  const auto field = std::ranges::find_if(
      content.fields, [name](const mail::HeaderField& one) { return mail::EqualsIgnoreCase(one.name, name); });
  return field == content.fields.end() ? std::string_view() : mail::Trim(field->body);
}

FieldAddress AddressAround(std::string_view text, std::size_t at) {
  if (at == std::string_view::npos) return {};
  const auto is_of_address = [](char c) { return mail::IsAsciiAlnum(c) || std::string_view(".-_+").contains(c); };
  std::size_t begin = at;
  std::size_t end = at + 1;
  while (begin > 0 && is_of_address(text[begin - 1])) --begin;
  while (end < text.size() && is_of_address(text[end])) ++end;
  while (text[end - 1] == '.') --end;
  const std::string host = mail::LowerAscii(text.substr(at + 1, end - at - 1));
  if (begin == at || !host.contains('.')) return {};
  return {
      .name = {}, .address = mail::LowerAscii(text.substr(begin, end - begin)), .host = host, .domain = OwnerOf(host)};
}

std::string OwnerOf(std::string_view host) {
  std::string domain = mail::RegistrableDomain(host);
  return domain.empty() ? std::string(host) : domain;
}

std::string_view FirstLabelOf(std::string_view domain) {
  return domain.substr(0, domain.find('.'));
}

bool SpellsAnAddress(std::string_view host) {
  int numbers = 0;
  std::size_t digits = 0;
  for (const char c : host) {
    if (mail::IsAsciiDigit(c)) {
      digits += 1;
      continue;
    }
    numbers = digits >= 1 && digits <= 3 && (c == '.' || c == '-') ? numbers + 1 : 0;
    digits = 0;
    if (numbers == 4) return true;
  }
  return false;
}

}  // namespace filter::signals
