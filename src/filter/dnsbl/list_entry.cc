#include "filter/dnsbl/list_entry.h"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/text.h"
#include "mail/address/address.h"
#include "mail/ascii.h"

namespace filter::dnsbl {
namespace {

using base::Errc;
using base::Error;

base::Result<> ReadZone(std::string_view text, ListEntry* entry) {
  if (const std::size_t end = text.find("}."); text.starts_with('{') && end != std::string_view::npos && end > 1) {
    entry->key_name = text.substr(1, end - 1);
    text.remove_prefix(end + 2);
  }
  if (text.ends_with('.')) text.remove_suffix(1);
  auto zone = mail::CanonicalDomain(text, {.utf8 = true, .underscores = true});
  if (!zone || zone->starts_with('[')) {
    return Error(Errc::kInvalid, "the zone is not a domain name: write the entry as \"bl.example.org 3\"");
  }
  entry->zone = *std::move(zone);
  return {};
}

base::Result<> ReadPoints(std::string_view text, ListEntry* entry) {
  constexpr double kPointsMax = 100;
  entry->points = base::ParseNumber<double>(text).value_or(0);
  if (std::abs(entry->points) <= kPointsMax && entry->points != 0) return {};
  return Error(Errc::kInvalid, "the zone needs points from -100 to 100, not 0: write it as \"bl.example.org 3\"");
}

// What follows the zone in the entry of a domain list.
base::Result<> ReadPointsAndScope(std::string_view text, ListEntry* entry) {
  const std::size_t space = std::min(text.find_first_of(" \t"), text.size());
  RETURN_IF_ERROR(ReadPoints(text.substr(0, space), entry));
  if (entry->points < 0) {
    return Error(Errc::kInvalid, "the points must be above 0, because any mail can name a good domain");
  }
  const std::string_view scope = mail::Trim(text.substr(space));
  entry->checks_links = scope.empty() || scope == "links";
  entry->checks_senders = scope.empty() || scope == "senders";
  if (entry->checks_links || entry->checks_senders) return {};
  return Error(Errc::kInvalid, "only \"links\" or \"senders\" may follow the points");
}

// Providers' keys are long random strings, and the names of their lists short words: "zen", "combined", "dnsbl-1".
bool LooksLikeKey(std::string_view label) {
  return label.size() >= 12 || (label.size() >= 8 && std::ranges::any_of(label, mail::IsAsciiDigit));
}

}  // namespace

base::Result<ListEntry> ListEntry::Parse(std::string_view text, ListKind kind) {
  text = mail::Trim(text);
  const std::string_view list = text.substr(0, text.find_first_of(" \t*"));
  const std::string_view rest = mail::Trim(text.substr(std::min(list.size() + 1, text.size())));
  const std::size_t equals = list.find('=');
  ListEntry entry;
  RETURN_IF_ERROR(ReadZone(list.substr(0, equals), &entry));
  if (equals != std::string_view::npos) {
    entry.codes = CodePattern::Parse(list.substr(equals + 1));
    if (!entry.codes) {
      return Error(Errc::kInvalid, "write answer codes as =127.0.0.2, =127.0.0.[2..11] or =127.0.0.[2;4;10..11]");
    }
  }
  RETURN_IF_ERROR(kind == ListKind::kDomains ? ReadPointsAndScope(rest, &entry) : ReadPoints(rest, &entry));
  return entry;
}

std::string ListEntry::PublicName() const {
  std::string name = key_name.empty() ? "" : "KEY.";
  std::string_view rest = zone;
  // The last two labels are the provider's domain.
  while (std::ranges::count(rest, '.') >= 2) {
    const std::string_view label = rest.substr(0, rest.find('.'));
    name.append(LooksLikeKey(label) ? "KEY" : label).push_back('.');
    rest.remove_prefix(label.size() + 1);
  }
  return name.append(rest);
}

}  // namespace filter::dnsbl
