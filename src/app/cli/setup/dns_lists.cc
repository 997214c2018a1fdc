#include "app/cli/setup/dns_lists.h"

#include <algorithm>
#include <iterator>
#include <sstream>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "app/cli/filter/dnsbl.h"
#include "filter/dnsbl/offers.h"
#include "mail/ascii.h"

namespace app {
namespace {

namespace dnsbl = filter::dnsbl;

base::Result<std::vector<const dnsbl::Offer*>> OffersOfChoice(std::string_view choice) {
  std::string words = mail::LowerAscii(choice);
  std::ranges::replace(words, ',', ' ');
  std::istringstream in(words);
  const std::vector<std::string> names(std::istream_iterator<std::string>{in}, {});
  return dnsbl::FindOffers(names);
}

bool HasEntryOfZone(const std::vector<std::string>& entries, const dnsbl::OfferedZone& zone) {
  return std::ranges::any_of(entries, [&zone](const std::string& text) {
    const auto entry = dnsbl::ListEntry::Parse(text, zone.kind);
    return entry && entry->zone == zone.Entry().zone;
  });
}

}  // namespace

std::string DnsListOffers() {
  std::string text =
      "\nDNS lists know much of today's spam. None is queried unless you accept its\ncurrent terms of use:\n";
  for (const dnsbl::Offer& offer : dnsbl::Offers()) text += DescribeOffer(offer);
  return text + "Most of them refuse public resolvers: `posthorn status` warns of that.\n";
}

base::Result<std::string> CheckDnsListChoice(const std::string& typed) {
  ASSIGN_OR_RETURN(const auto offers, OffersOfChoice(typed));
  std::vector<std::string_view> names;
  for (const dnsbl::Offer* offer : offers) names.push_back(offer->name);
  return fmt::format("{}", fmt::join(names, ","));
}

void ChooseDnsLists(std::string_view choice, node::NodeConfig* config) {
  const auto chosen = OffersOfChoice(choice).value_or(std::vector<const dnsbl::Offer*>());
  for (const dnsbl::Offer& offer : dnsbl::Offers()) {
    const bool is_chosen = std::ranges::count(chosen, &offer) > 0;
    for (const dnsbl::OfferedZone& zone : offer.zones) {
      std::vector<std::string>& entries =
          zone.kind == dnsbl::ListKind::kAddresses ? config->filter_dns_lists : config->filter_dns_domain_lists;
      if (!is_chosen) std::erase(entries, zone.text);
      if (is_chosen && !HasEntryOfZone(entries, zone)) entries.emplace_back(zone.text);
    }
  }
}

std::string DnsListChoiceOf(const node::NodeConfig& config) {
  const auto is_configured = [&config](const dnsbl::OfferedZone& zone) {
    const bool is_of_addresses = zone.kind == dnsbl::ListKind::kAddresses;
    return std::ranges::count(is_of_addresses ? config.filter_dns_lists : config.filter_dns_domain_lists, zone.text) >
           0;
  };
  std::vector<std::string_view> names;
  for (const dnsbl::Offer& offer : dnsbl::Offers()) {
    if (std::ranges::all_of(offer.zones, is_configured)) names.push_back(offer.name);
  }
  return fmt::format("{}", fmt::join(names, ","));
}

}  // namespace app
