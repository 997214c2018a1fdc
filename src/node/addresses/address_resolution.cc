#include "node/addresses/address_resolution.h"

#include <array>
#include <cstddef>
#include <string>
#include <utility>

#include <boost/json/array.hpp>

namespace node {

namespace json = boost::json;

namespace {

json::array DestinationsJson(const routing::Expansion& expansion) {
  json::array destinations;
  for (const routing::Destination& destination : expansion.destinations) {
    json::object one{{"address", destination.address.ToString()}};
    if (destination.is_local()) one["account"] = destination.account;
    if (destination.is_discard()) one["is_discard"] = true;
    if (destination.is_spam_trap()) one["is_spam_trap"] = true;
    destinations.push_back(std::move(one));
  }
  return destinations;
}

}  // namespace

json::object ResolutionJson(const routing::AddressBook& book, const mail::Address& address) {
  constexpr std::array kOutcomes = {"resolved", "unknown", "not_ours", "loop", "table_error"};
  const routing::Expansion expansion = book.Resolve(address);
  json::object object;
  object["outcome"] = kOutcomes.at(static_cast<std::size_t>(expansion.outcome));
  object["destinations"] = DestinationsJson(expansion);
  json::array missing;
  for (const std::string& target : expansion.missing) missing.emplace_back(target);
  object["missing"] = std::move(missing);
  if (!expansion.owner.empty()) object["owner"] = expansion.owner;
  if (!expansion.reason.empty()) object["reason"] = expansion.reason;
  const bool is_own = !expansion.is_alias && !expansion.destinations.empty() && expansion.destinations[0].is_local();
  const routing::Expansion caught = is_own ? book.ResolveUnknown(address) : routing::Expansion();
  if (!caught.destinations.empty()) object["catch_all"] = DestinationsJson(caught);
  return object;
}

}  // namespace node
