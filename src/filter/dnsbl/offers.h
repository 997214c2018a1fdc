// The DNS lists that setup, the command line and the console offer, with their terms of use. Pure.
// docs/reference/filter.md, "DNSBLs"
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "base/result.h"
#include "filter/dnsbl/list_entry.h"

namespace filter::dnsbl {

struct OfferedZone {
  ListKind kind;
  Cause cause;
  std::string_view text;  // As an entry of the configuration.

  ListEntry Entry() const;
};

// What the queries tell the list's provider.
enum class Disclosure : std::uint8_t { kClientAddresses, kSenderDomains, kLinkDomains };
// "link_domains", for the API.
std::string_view ToString(Disclosure disclosure);

// The zones of one provider, which the operator accepts together.
struct Offer {
  std::string_view name;
  std::string_view purpose;
  std::string_view terms;  // A summary of those at `terms_url`.
  std::string_view terms_url;
  std::vector<OfferedZone> zones;

  std::vector<Disclosure> Disclosures() const;
  // "the addresses of sending servers, the domains of links".
  std::string DescribeDisclosures() const;
};

std::span<const Offer> Offers();
// Returns the names of all offers with commas between them.
std::string OfferNames();
// Returns the offers with these names, each once and in the order of Offers(). "all" names every offer.
// Errors: kInvalid, with what to write.
base::Result<std::vector<const Offer*>> FindOffers(std::span<const std::string> names);

// Returns a cause only if `text` is exactly an offered entry. An operator who writes other entries has chosen their
// points so that they add up.
std::optional<Cause> CauseOfOfferedEntry(std::string_view text);

// A row of the site table: the offers that have been enabled by a command or in the console.
// docs/format/accounts.md, "`dns-lists/`"
struct AcceptedOffers {
  static constexpr std::string_view kName = "dns-lists/";
  static constexpr std::string_view kKey = "site";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::vector<std::string> names;

  friend bool operator==(const AcceptedOffers&, const AcceptedOffers&) = default;
  friend auto Fields(base::Of<AcceptedOffers> auto& v) { return std::tie(v.names); }
};

}  // namespace filter::dnsbl
