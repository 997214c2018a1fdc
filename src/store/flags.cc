#include "store/flags.h"

#include <algorithm>

#include "mail/ascii.h"
#include "store/mail_store.h"

namespace store {

namespace {

// RFC 3501 §9: flag-keyword = atom.
bool IsAtom(std::string_view text) {
  return !text.empty() && std::ranges::all_of(text, [](char c) {
    return c > 0x20 && c < 0x7f && std::string_view("(){%*\"\\]").find(c) == std::string_view::npos;
  });
}

bool FitsMailbox(const std::vector<std::string>& keywords) {
  if (keywords.size() <= kKeywordsPerMailboxMax) return true;
  const auto marks = static_cast<std::size_t>(std::ranges::count_if(keywords, IsSeenMark));
  return marks <= kSeenMarksPerMailboxMax && keywords.size() - marks <= kKeywordsPerMailboxMax;
}

}  // namespace

bool KeywordLess(std::string_view a, std::string_view b) {
  const auto lower = [](char c) { return mail::LowerAscii(c); };
  return std::ranges::lexicographical_compare(a, b, {}, lower, lower);
}

bool KeywordEquals(std::string_view a, std::string_view b) {
  return mail::EqualsIgnoreCase(a, b);
}

base::Result<Flags> NormalizeFlags(Flags flags) {
  if ((flags.system & ~mail::kAllSystemFlags) != 0) return base::Error(base::Errc::kInvalid, "unknown system flag");
  std::ranges::sort(flags.keywords, [](const std::string& a, const std::string& b) {
    return KeywordLess(a, b) || (KeywordEquals(a, b) && a < b);
  });
  const auto repeated = std::ranges::unique(flags.keywords, KeywordEquals);
  flags.keywords.erase(repeated.begin(), repeated.end());
  if (!FitsMailbox(flags.keywords)) {
    return base::Error(base::Errc::kInvalid, "more keywords than a mailbox may have");
  }
  for (const std::string& keyword : flags.keywords) {
    if (!IsAtom(std::string_view(keyword).substr(IsSeenMark(keyword) ? 1 : 0)) || keyword.size() > kKeywordBytesMax) {
      return base::Error(base::Errc::kInvalid, "a keyword is not an atom of at most 128 bytes");
    }
  }
  return flags;
}

std::optional<std::vector<std::uint16_t>> ResolveKeywords(std::vector<std::string>& table,
                                                          const std::vector<std::string_view>& names, bool add) {
  std::vector<std::uint16_t> positions;
  const std::size_t size_before = table.size();
  for (const std::string_view name : names) {
    const auto found = std::ranges::find_if(table, [name](const std::string& k) { return KeywordEquals(k, name); });
    if (found != table.end()) {
      positions.push_back(static_cast<std::uint16_t>(found - table.begin()));
    } else if (add) {
      positions.push_back(static_cast<std::uint16_t>(table.size()));
      table.emplace_back(name);
    }
  }
  if (!FitsMailbox(table)) {
    table.resize(size_before);
    return std::nullopt;
  }
  std::ranges::sort(positions);
  const auto repeated = std::ranges::unique(positions);
  positions.erase(repeated.begin(), repeated.end());
  return positions;
}

ResolvedFlags ChangeFlags(const ResolvedFlags& now, std::uint8_t change, const ResolvedFlags& by) {
  ResolvedFlags result;
  switch (static_cast<FlagsChange>(change)) {
    case FlagsChange::kReplace:
      return by;
    case FlagsChange::kAdd:
      result.system = now.system | by.system;
      std::ranges::set_union(now.keywords, by.keywords, std::back_inserter(result.keywords));
      return result;
    case FlagsChange::kRemove:
      result.system = now.system & static_cast<std::uint8_t>(~by.system);
      std::ranges::set_difference(now.keywords, by.keywords, std::back_inserter(result.keywords));
      return result;
  }
  return now;
}

void KeepProtectedFlags(const ResolvedFlags& now, const std::vector<std::string>& table, const FlagScope& scope,
                        ResolvedFlags* next) {
  next->system = static_cast<std::uint8_t>((next->system & scope.system) | (now.system & ~scope.system));
  for (const std::uint16_t position : now.keywords) {
    if (position >= table.size()) continue;
    const bool may_change = IsSeenMark(table[position]) ? table[position] == scope.seen_mark : scope.keywords;
    const auto at = std::ranges::lower_bound(next->keywords, position);
    if (!may_change && (at == next->keywords.end() || *at != position)) next->keywords.insert(at, position);
  }
}

EntryFlags FlagsOfEntry(const Flags& flags) {
  return {.system = flags.system, .keywords = {flags.keywords.begin(), flags.keywords.end()}};
}

Flags NamedFlags(std::uint8_t system, const std::vector<std::uint16_t>& keywords,
                 const std::vector<std::string>& table) {
  Flags flags;
  flags.system = system;
  for (const std::uint16_t position : keywords) {
    if (position < table.size()) flags.keywords.push_back(table[position]);
  }
  std::ranges::sort(flags.keywords, KeywordLess);
  return flags;
}

}  // namespace store
