#include "filter/dnsbl/offers.h"

#include <algorithm>
#include <array>
#include <set>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/check.h"

namespace filter::dnsbl {
namespace {

struct DisclosureWords {
  std::string_view name;
  std::string_view description;
};

DisclosureWords WordsOf(Disclosure disclosure) {
  constexpr std::array<DisclosureWords, 3> kWords{{{"client_addresses", "the addresses of sending servers"},
                                                   {"sender_domains", "the domains of senders"},
                                                   {"link_domains", "the domains of links"}}};
  return kWords.at(static_cast<std::size_t>(disclosure));
}

// No single listing is enough for Junk. The codes leave out what good mail has too:
// - Spamhaus' 127.0.1.102 and up, for good domains that were abused;
// - dnswl.org's two lowest levels of trust, which large free mail providers have;
// - of SURBL's bits all but 8, 16 and 64 (phishing, malware, spam), such as click trackers and cracked sites;
// - of URIBL's bits all but 2 (black), such as its grey list of bulk mailers.
//
// An entry's text must not change, because setup has written it into configurations and recognises it there.
std::vector<Offer> MakeOffers() {
  using enum ListKind;
  using enum Cause;
  return {
      {.name = "spamhaus",
       .purpose = "Servers and domains of spam.",
       .terms = "Free for non-commercial use, below 100,000 SMTP connections and 300,000 queries a day.",
       .terms_url = "https://www.spamhaus.org/organization/dnsblusage/",
       .zones = {{kAddresses, kSpamSource, "zen.spamhaus.org=127.0.0.[2..11] 5"},
                 {kDomains, kSpamDomain, "dbl.spamhaus.org=127.0.1.[2..99] 5"}}},
      {.name = "spamcop",
       .purpose = "Servers that people have reported, among them good ones.",
       .terms = "Provided as is, and meant for scoring.",
       .terms_url = "https://www.spamcop.net/bl.shtml",
       .zones = {{kAddresses, kSpamSource, "bl.spamcop.net=127.0.0.2 2"}}},
      {.name = "dnswl",
       .purpose = "An allowlist of good servers.",
       .terms = "Free below 100,000 queries a day, if you do not resell its data.",
       .terms_url = "https://www.dnswl.org/",
       .zones = {{kAddresses, kGoodSource, "list.dnswl.org=127.0.[0..255].[2..3] -2"}}},
      {.name = "surbl",
       .purpose = "Domains in the links of spam, phishing and malware.",
       .terms = "Free below 1,000 users and 250,000 messages a day, but not as part of a paid product or service.",
       .terms_url = "https://www.surbl.org/usage-policy.html",
       .zones = {{kDomains, kSpamDomain, "multi.surbl.org=127.0.0.[8..31;40..127;136..159;168..254] 4 links"}}},
      {.name = "uribl",
       .purpose = "Domains in the links of spam.",
       .terms = "Its public servers are for low volumes; heavy users need a paid feed.",
       .terms_url = "https://www.uribl.com/about.shtml",
       .zones = {{kDomains, kSpamDomain, "multi.uribl.com=127.0.0.[2;6;10;14] 4 links"}}},
      {.name = "sem-fresh",
       .purpose = "Domains registered in the last 15 days, by Spam Eating Monkey.",
       .terms = "Free up to 100,000 queries a day and 5 a second.",
       .terms_url = "https://spameatingmonkey.com/faq",
       .zones = {{kDomains, kYoungDomain, "fresh15.spameatingmonkey.net=127.0.0.2 2"}}},
  };
}

}  // namespace

ListEntry OfferedZone::Entry() const {
  auto entry = ListEntry::Parse(text, kind);
  CHECK(entry.has_value());
  entry->cause = cause;
  return *std::move(entry);
}

std::string_view ToString(Disclosure disclosure) {
  return WordsOf(disclosure).name;
}

std::vector<Disclosure> Offer::Disclosures() const {
  std::set<Disclosure> all;
  for (const OfferedZone& zone : zones) {
    const ListEntry entry = zone.Entry();
    if (zone.kind == ListKind::kAddresses) all.insert(Disclosure::kClientAddresses);
    if (zone.kind == ListKind::kDomains && entry.checks_senders) all.insert(Disclosure::kSenderDomains);
    if (zone.kind == ListKind::kDomains && entry.checks_links) all.insert(Disclosure::kLinkDomains);
  }
  return {all.begin(), all.end()};
}

std::string Offer::DescribeDisclosures() const {
  std::vector<std::string_view> parts;
  for (const Disclosure disclosure : Disclosures()) parts.push_back(WordsOf(disclosure).description);
  return fmt::format("{}", fmt::join(parts, ", "));
}

std::span<const Offer> Offers() {
  static const std::vector<Offer> kOffers = MakeOffers();
  return kOffers;
}

std::string OfferNames() {
  std::vector<std::string_view> names;
  for (const Offer& offer : Offers()) names.push_back(offer.name);
  return fmt::format("{}", fmt::join(names, ","));
}

base::Result<std::vector<const Offer*>> FindOffers(std::span<const std::string> names) {
  std::set<std::string_view> wanted(names.begin(), names.end());
  const bool wants_all = wanted.erase("all") > 0;
  std::vector<const Offer*> found;
  for (const Offer& offer : Offers()) {
    if (wanted.erase(offer.name) > 0 || wants_all) found.push_back(&offer);
  }
  if (wanted.empty()) return found;
  return base::Error(
      base::Errc::kInvalid,
      fmt::format("write \"all\", or some of {}; other lists go into filter.dns_lists of the configuration",
                  OfferNames()));
}

std::optional<Cause> CauseOfOfferedEntry(std::string_view text) {
  for (const Offer& offer : Offers()) {
    const auto zone = std::ranges::find(offer.zones, text, &OfferedZone::text);
    if (zone != offer.zones.end()) return zone->cause;
  }
  return std::nullopt;
}

}  // namespace filter::dnsbl
