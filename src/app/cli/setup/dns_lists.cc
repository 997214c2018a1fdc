#include "app/cli/setup/dns_lists.h"

#include <algorithm>
#include <set>
#include <sstream>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "mail/ascii.h"

namespace app {
namespace {

struct OfferedList {
  std::string_view name;
  std::string_view address_entry;
  std::string_view domain_entry;  // Empty: it has no list of domains.
};

// No single listing is enough for Junk. Left out are Spamhaus' codes for good domains that were abused (127.0.1.102 and
// up), and dnswl.org's two lowest levels of trust, which large free mail providers have.
constexpr OfferedList kOfferedLists[] = {
    {"spamhaus", "zen.spamhaus.org=127.0.0.[2..11] 5", "dbl.spamhaus.org=127.0.1.[2..99] 5"},
    {"spamcop", "bl.spamcop.net=127.0.0.2 2", ""},
    {"dnswl", "list.dnswl.org=127.0.[0..255].[2..3] -2", ""},
};

constexpr std::string_view kOffersText = R"(
DNS lists know much of today's spam. They see the addresses of your clients,
and Spamhaus also the domains of senders and links. Read their current terms:
  spamhaus  Addresses and domains of spam. Free for non-commercial use, below
            100,000 SMTP connections and 300,000 queries a day.
            https://www.spamhaus.org/organization/dnsblusage/
  spamcop   Addresses that people have reported. Provided as is, and meant for
            scoring: it lists good servers too. https://www.spamcop.net/bl.shtml
  dnswl     An allowlist of good servers. Free below 100,000 queries a day, if
            you do not resell its data. https://www.dnswl.org/
Spamhaus and dnswl refuse public resolvers: `posthorn status` warns of that.
)";

template <class Predicate>
std::string ChoiceWhere(Predicate is_chosen) {
  std::vector<std::string_view> names;
  for (const OfferedList& list : kOfferedLists) {
    if (is_chosen(list)) names.push_back(list.name);
  }
  return fmt::format("{}", fmt::join(names, ","));
}

}  // namespace

std::string_view DnsListOffers() {
  return kOffersText;
}

base::Result<std::string> CheckDnsListChoice(const std::string& typed) {
  std::string words = mail::LowerAscii(typed);
  std::ranges::replace(words, ',', ' ');
  std::istringstream in(words);
  std::set<std::string> names;
  for (std::string name; in >> name;) names.insert(name);
  std::string choice = ChoiceWhere([&](const OfferedList& list) { return names.erase(std::string(list.name)) > 0; });
  if (names.empty()) return choice;
  return base::Error(
      base::Errc::kInvalid,
      fmt::format("write \"none\", or some of {}; other lists go into filter.dns_lists of the configuration",
                  ChoiceWhere([](const OfferedList&) { return true; })));
}

std::string DnsListSection(std::string_view choice) {
  if (choice.empty()) return {};
  std::string addresses;
  std::string domains;
  for (const OfferedList& list : kOfferedLists) {
    if (!choice.contains(list.name)) continue;
    addresses += fmt::format("  \"{}\",\n", list.address_entry);
    if (!list.domain_entry.empty()) domains += fmt::format("  \"{}\",\n", list.domain_entry);
  }
  std::string section = "\n[filter]\n# Each list with the answer codes that count, and their points.\n";
  section += "dns_lists = [\n" + addresses + "]\n";
  if (!domains.empty()) section += "dns_domain_lists = [\n" + domains + "]\n";
  return section;
}

std::string DnsListChoiceOf(const node::NodeConfig& config) {
  return ChoiceWhere(
      [&](const OfferedList& list) { return std::ranges::count(config.filter_dns_lists, list.address_entry) > 0; });
}

}  // namespace app
