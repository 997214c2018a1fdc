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

std::string DnsListSection(std::string_view choice) {
  const auto offers = OffersOfChoice(choice);
  if (!offers || offers->empty()) return {};
  std::string addresses;
  std::string domains;
  for (const dnsbl::Offer* offer : *offers) {
    for (const dnsbl::OfferedZone& zone : offer->zones)
      (zone.kind == dnsbl::ListKind::kAddresses ? addresses : domains) += fmt::format("  \"{}\",\n", zone.text);
  }
  std::string section = "\n[filter]\n# Each list with the answer codes that count, and their points.\n";
  section += "dns_lists = [\n" + addresses + "]\n";
  if (!domains.empty()) section += "dns_domain_lists = [\n" + domains + "]\n";
  return section;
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
