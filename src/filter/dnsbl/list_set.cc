#include "filter/dnsbl/list_set.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/ascii.h"

namespace filter::dnsbl {
namespace {

using base::Errc;
using base::Error;

bool IsDnsLabel(std::string_view text) {
  constexpr std::size_t kLabelBytesMax = 63;  // RFC 1035 §2.3.4.
  const auto is_allowed = [](char c) { return mail::IsAsciiAlnum(c) || c == '-' || c == '_'; };
  return !text.empty() && text.size() <= kLabelBytesMax && std::ranges::all_of(text, is_allowed);
}

}  // namespace

base::Result<Keys> ParseKeys(std::string_view text) {
  Keys keys;
  for (std::size_t number = 1; !text.empty(); ++number) {
    const std::string_view whole = base::TakeUntil(&text, '\n');
    const std::string_view line = mail::Trim(whole.substr(0, whole.find_first_of("#\r")));
    if (line.empty()) continue;
    const std::string_view name = line.substr(0, line.find_first_of(" \t"));
    const std::string_view key = mail::Trim(line.substr(name.size()));
    if (!IsDnsLabel(key)) {
      return Error(Errc::kInvalid, fmt::format("line {}: write a name, a space and the key, without the zone", number));
    }
    if (!keys.emplace(name, key).second) {
      return Error(Errc::kInvalid, fmt::format("line {}: an earlier line has the same name", number));
    }
  }
  return keys;
}

base::Result<std::vector<ListEntry>> ParseEntries(std::span<const std::string> texts, ListKind kind) {
  std::vector<ListEntry> entries;
  for (const std::string& text : texts) {
    auto entry = ListEntry::Parse(text, kind);
    if (!entry) return std::move(entry).error().In(fmt::format("entry {}", entries.size() + 1));
    entry->cause = CauseOfOfferedEntry(text);
    entries.push_back(*std::move(entry));
  }
  return entries;
}

base::Result<Lists> MakeLists(std::span<const std::string> texts, ListKind kind, const Keys& keys) {
  ASSIGN_OR_RETURN(const std::vector<ListEntry> entries, ParseEntries(texts, kind));
  std::map<std::string, std::vector<ListEntry>> by_zone;
  for (const ListEntry& entry : entries) {
    const auto key = keys.find(entry.key_name);
    // The name is not quoted: somebody may have put the key itself between the braces.
    if (!entry.key_name.empty() && key == keys.end()) {
      return Error(Errc::kNotFound,
                   fmt::format("{} needs a key, and the file of filter.dns_list_keys has none with the "
                               "name between its braces",
                               entry.PublicName()));
    }
    by_zone[entry.key_name.empty() ? entry.zone : key->second + '.' + entry.zone].push_back(entry);
  }
  Lists lists;
  for (auto& [zone, of_zone] : by_zone) lists.push_back(std::make_shared<DnsList>(kind, zone, std::move(of_zone)));
  return lists;
}

Lists ListsOfKind(Lists lists, ListKind kind) {
  std::erase_if(lists, [kind](const auto& list) { return list->kind() != kind; });
  return lists;
}

std::shared_ptr<DnsList> FindList(const Lists& lists, const OfferedZone& zone) {
  const std::string name = zone.Entry().zone;
  const auto found = std::ranges::find_if(
      lists, [&](const auto& list) { return list->kind() == zone.kind && list->entries().front().zone == name; });
  return found == lists.end() ? nullptr : *found;
}

Lists AddAcceptedLists(Lists configured, const AcceptedOffers& accepted) {
  for (const Offer& offer : Offers()) {
    if (std::ranges::count(accepted.names, offer.name) == 0) continue;
    for (const OfferedZone& zone : offer.zones) {
      if (FindList(configured, zone) != nullptr) continue;
      const ListEntry entry = zone.Entry();
      configured.push_back(std::make_shared<DnsList>(zone.kind, entry.zone, std::vector{entry}));
    }
  }
  return configured;
}

}  // namespace filter::dnsbl
