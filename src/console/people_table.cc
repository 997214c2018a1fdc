#include "console/people_table.h"

#include <algorithm>
#include <compare>
#include <utility>

#include <fmt/format.h>

#include "base/hex.h"
#include "base/text.h"
#include "mail/address/name_key.h"
#include "mail/ascii.h"

namespace console {
namespace {

using Order = PeopleQuery::Order;

// Keeps a cursor within the limit of an argument.
constexpr std::size_t kSortedNameBytesMax = 64;

// A row's place in the order. A cursor is the place of a page's last row, so it stays valid when that row goes.
struct SortPlace {
  std::uint64_t number = 0;
  std::string_view name{};
  std::string_view address{};

  friend auto operator<=>(const SortPlace&, const SortPlace&) = default;
};

struct PlacedRow {
  SortPlace place;
  const PersonRow* row;
};

std::string CursorOf(const SortPlace& place) {
  return fmt::format("{}:{}:{}", place.number, base::PercentEncode(place.name), place.address);
}

// The result points into `cursor` and `name`.
base::Result<SortPlace> ParseCursor(std::string_view cursor, std::string* name) {
  const auto number = base::ParseNumber<std::uint64_t>(base::TakeUntil(&cursor, ':'));
  *name = base::UnescapeHex(base::TakeUntil(&cursor, ':'), '%');
  if (!number || cursor.empty()) return base::Error(base::Errc::kInvalid, "\"after\" must be the \"next\" of a page");
  return SortPlace{*number, *name, cursor};
}

std::vector<std::string> SearchWordsOf(std::string_view typed) {
  std::string key = mail::NameKey(typed);
  std::ranges::replace(key, ',', ' ');
  std::vector<std::string> words;
  for (std::string_view rest = key; !rest.empty();) {
    if (const std::string_view word = base::TakeUntil(&rest, ' '); !word.empty()) words.emplace_back(word);
  }
  return words;
}

bool HasWordThatBeginsWith(std::string_view key, std::string_view prefix) {
  for (std::size_t at = key.find(prefix); at != std::string_view::npos; at = key.find(prefix, at + 1)) {
    if (at == 0 || key[at - 1] == ' ' || key[at - 1] == '-') return true;
  }
  return false;
}

bool MatchesPrivateCriteria(const PersonRow& row, const PeopleQuery& query) {
  const bool is_about_logins = query.only_without_second_factor || query.no_login_after;
  if (!is_about_logins && !query.role) return true;
  if (is_about_logins && row.details.is_team) return false;
  if (query.role && row.role.level != *query.role) return false;
  if (query.only_without_second_factor && row.details.has_second_factor) return false;
  if (query.no_login_after && row.details.last_login > *query.no_login_after) return false;
  return query.MayManage(row);
}

bool MatchesCriteria(const PersonRow& row, const PeopleQuery& query) {
  const std::string& address = row.account.address;
  if (query.only_locked && !row.is_locked) return false;
  if (query.only_offboarded && !row.is_offboarded()) return false;
  if (query.only_colleagues && (row.is_locked || row.details.is_archive)) return false;
  const bool is_in_domains = query.domains.empty() ||
                             std::ranges::binary_search(query.domains, mail::DomainOf(address), std::less<>()) ||
                             (query.with_rooms_for && row.details.is_room &&
                              std::ranges::count(row.details.room_domains, *query.with_rooms_for) > 0);
  if (!is_in_domains) return false;
  return address.contains(query.address_part) && MatchesPrivateCriteria(row, query);
}

std::uint64_t SortNumberOf(const PersonRow& row, const PeopleQuery& query, std::string_view first_word) {
  switch (query.order) {
    case Order::kName:
    case Order::kAddress:
      return 0;
    case Order::kMatch:
      return HasWordThatBeginsWith(row.details.search_key, first_word) ? 0 : 1;
    case Order::kLastLogin:
      return query.MayManage(row) ? static_cast<std::uint64_t>(row.details.last_login.time_since_epoch().count()) : 0;
    case Order::kSize:
      return query.UsageOf(row).bytes;
    case Order::kQuotaUse:
      return store::PercentOf(query.UsageOf(row), store::LimitsOf(row.account.own_quota, query.configured_quota));
  }
  std::unreachable();
}

SortPlace PlaceOf(const PersonRow& row, const PeopleQuery& query, std::string_view first_word) {
  const std::size_t name_bytes = query.order == Order::kAddress ? 0 : kSortedNameBytesMax;
  return {SortNumberOf(row, query, first_word), std::string_view(row.details.search_key).substr(0, name_bytes),
          row.account.address};
}

}  // namespace

std::string SearchKeyOf(const accounts::Profile& profile, std::string_view address) {
  std::string key = mail::NameKey(FullNameOf(profile));
  const auto add = [&key](const std::string& part) {
    if (!key.contains(part)) key += key.empty() ? part : ' ' + part;
  };
  // Chinese, Japanese and Korean names are typed without a space and with the family name first, however they are
  // stored.
  if (!mail::IsAscii(key)) {
    std::string joined = key;
    std::erase(joined, ' ');
    add(joined);
    add(mail::NameKey(profile.family_name + profile.given_name));
  }
  add(mail::NameKey(profile.given_name));
  add(mail::NameKey(profile.family_name));
  add(mail::NameKey(address));
  return key;
}

bool PeopleQuery::MayManage(const PersonRow& row) const {
  return viewer.level == accounts::Level::kAdministrator ||
         (!row.details.is_archive && viewer.Covers(row.account.address, row.role));
}

base::Result<PeoplePage> SearchPeople(const PeopleTable& table, const PeopleQuery& query) {
  std::string cursor_name;
  std::optional<SortPlace> cursor;
  if (!query.after.empty()) {
    ASSIGN_OR_RETURN(cursor, ParseCursor(query.after, &cursor_name));
  }
  const auto is_before = [&query](const SortPlace& a, const SortPlace& b) {
    return query.is_descending ? b < a : a < b;
  };
  const std::vector<std::string> words = SearchWordsOf(query.words);
  const std::string_view first_word = words.empty() ? std::string_view() : words.front();
  PeoplePage page;
  std::vector<PlacedRow> found;
  for (const auto& [address, row] : table) {
    const std::string& key = row.details.search_key;
    if (!std::ranges::all_of(words, [&key](const std::string& word) { return key.contains(word); })) continue;
    if (!MatchesCriteria(row, query)) continue;
    page.total += 1;
    const SortPlace place = PlaceOf(row, query, first_word);
    if (!cursor || is_before(*cursor, place)) found.push_back({place, &row});
  }
  const std::size_t count = std::min<std::size_t>(found.size(), query.limit);
  std::ranges::partial_sort(found, found.begin() + static_cast<std::ptrdiff_t>(count), is_before, &PlacedRow::place);
  for (std::size_t i = 0; i < count; ++i) page.rows.push_back(*found[i].row);
  if (count > 0 && count < found.size()) page.next = CursorOf(found[count - 1].place);
  return page;
}

}  // namespace console
