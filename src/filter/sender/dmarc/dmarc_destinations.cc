#include "filter/sender/dmarc/dmarc_destinations.h"

#include <algorithm>
#include <charconv>
#include <optional>
#include <utility>

#include "base/hex.h"
#include "base/text.h"
#include "filter/sender/dmarc/dmarc_record.h"
#include "filter/sender/dmarc/dmarc_tree.h"
#include "filter/sender/dns_name.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "net/dns_rdata.h"

namespace filter::sender {
namespace {

using base::Result;

std::optional<ReportAddress> ParseUri(std::string_view uri);
// "10m" (RFC 7489 §6.4; RFC 9989 has no sizes, and records still do); nothing: it is none.
std::optional<std::uint64_t> ParseSize(std::string_view text);

// What the place says that shall get the reports of somebody else.
struct Consent {
  bool is_given = false;
  std::vector<ReportAddress> instead{};  // Of the same host; empty: the address that was asked for.
};
async::Task<Result<Consent>> AskForConsent(net::Resolver* resolver, std::string domain, std::string host);
async::Task<Result<std::string>> OrganizationAt(DmarcTree* tree, std::string domain);

}  // namespace

std::vector<ReportAddress> ParseReportUris(std::string_view list) {
  std::vector<ReportAddress> addresses;
  while (!list.empty() && addresses.size() < kReportAddressesMax) {
    const std::string_view uri = base::TakeUntil(&list, ',');
    auto address = ParseUri(mail::Trim(uri));
    const bool is_new = address.has_value() && std::ranges::find(addresses, *address) == addresses.end();
    if (is_new) addresses.push_back(*std::move(address));
  }
  return addresses;
}

async::Task<Result<std::vector<ReportAddress>>> FindReportAddresses(net::Resolver* resolver, std::string domain,
                                                                    std::string reports_to) {
  DmarcTree tree(resolver);
  ASSIGN_OR_CO_RETURN(const std::string organization, co_await OrganizationAt(&tree, domain));
  std::vector<ReportAddress> found;
  for (ReportAddress& address : ParseReportUris(reports_to)) {
    const std::string host(mail::DomainOf(address.address));
    ASSIGN_OR_CO_RETURN(const std::string other, co_await OrganizationAt(&tree, host));
    if (other == organization) {
      found.push_back(std::move(address));
      continue;
    }
    ASSIGN_OR_CO_RETURN(Consent consent, co_await AskForConsent(resolver, domain, host));
    if (!consent.is_given) continue;
    if (consent.instead.empty()) consent.instead.push_back(std::move(address));
    std::ranges::move(consent.instead, std::back_inserter(found));
  }
  if (found.size() > kReportAddressesMax) found.resize(kReportAddressesMax);
  co_return found;
}

namespace {

async::Task<Result<std::string>> OrganizationAt(DmarcTree* tree, std::string domain) {
  ASSIGN_OR_CO_RETURN(const auto found, co_await tree->Walk(domain));
  co_return OrganizationOf(domain, found);
}

// RFC 9990 §4: an override that leads to another host forbids both.
async::Task<Result<Consent>> AskForConsent(net::Resolver* resolver, std::string domain, std::string host) {
  const std::string name = domain + "._report._dmarc." + host;
  Consent consent;
  if (!IsDnsName(name)) co_return consent;
  ASSIGN_OR_CO_RETURN(const net::DnsAnswer answer, co_await resolver->LookUp(name, net::DnsType::kTxt));
  for (const std::string& rdata : answer.records) {
    const auto text = net::ParseTxt(rdata);
    const auto record = text.has_value() ? ParseDmarcRecord(*text) : std::nullopt;
    if (!record.has_value()) continue;
    consent.is_given = true;
    for (ReportAddress& address : ParseReportUris(record->reports_to)) {
      if (mail::DomainOf(address.address) != host) co_return Consent{};
      consent.instead.push_back(std::move(address));
    }
  }
  co_return consent;
}

std::optional<ReportAddress> ParseUri(std::string_view uri) {
  constexpr std::string_view kMailto = "mailto:";
  if (!mail::StartsWithIgnoreCase(uri, kMailto)) return std::nullopt;
  uri.remove_prefix(kMailto.size());
  ReportAddress address;
  if (const std::size_t mark = uri.rfind('!'); mark != std::string_view::npos) {
    const auto size = ParseSize(uri.substr(mark + 1));
    if (!size.has_value()) return std::nullopt;
    address.bytes_max = *size;
    uri = uri.substr(0, mark);
  }
  const auto parsed = mail::Address::Parse(base::UnescapeHex(uri.substr(0, uri.find('?')), '%'));
  if (!parsed || parsed->domain.empty() || parsed->IsLiteral()) return std::nullopt;
  address.address = parsed->ToString();
  return address;
}

std::optional<std::uint64_t> ParseSize(std::string_view text) {
  constexpr std::string_view kUnits = "kmgt";
  constexpr std::uint64_t kNumberMax = 1'000'000;  // A larger one is no limit for us.
  std::uint64_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  if (error != std::errc()) return std::nullopt;
  text.remove_prefix(static_cast<std::size_t>(end - text.data()));
  number = std::min(number, kNumberMax);
  if (text.empty()) return number;
  const std::size_t unit = kUnits.find(mail::LowerAscii(text.front()));
  if (text.size() != 1 || unit == std::string_view::npos) return std::nullopt;
  return number << (10 * (unit + 1));
}

}  // namespace
}  // namespace filter::sender
