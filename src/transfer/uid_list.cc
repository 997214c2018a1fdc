#include "transfer/uid_list.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"
#include "transfer/maildir_names.h"

namespace transfer {

using base::Errc;
using base::Error;

namespace {

constexpr std::size_t kUidlBytesMax = 70;  // RFC 1939 §7.
constexpr std::size_t kKeywordLettersMax = 26;
constexpr std::size_t kSubscriptionsMax = 100'000;

// Some editors leave blanks at the end; nothing in these files ends with one.
std::string_view WithoutEndBlanks(std::string_view line) {
  return line.substr(0, line.find_last_not_of(" \t\r") + 1);
}

// The next line that has an end; empty: there is none.
std::optional<std::string_view> TakeWholeLine(std::string_view& rest) {
  const std::size_t at = rest.find('\n');
  if (at == std::string_view::npos) return std::nullopt;
  const std::string_view line = rest.substr(0, at);
  rest.remove_prefix(at + 1);
  return WithoutEndBlanks(line);
}

// The same, where a last line may lack its end: editors leave it off.
std::optional<std::string_view> TakeAnyLine(std::string_view& rest) {
  if (rest.empty() || rest.contains('\n')) return TakeWholeLine(rest);
  return WithoutEndBlanks(std::exchange(rest, {}));
}

// "3 V1795358174 N4 G0123..." or "1 1795358174 4". The version; empty: neither.
std::optional<int> ParseHead(std::string_view line, UidList* list) {
  const std::string_view version = base::TakeUntil(&line, ' ');
  if (version == "1") {
    const auto validity = base::ParseNumber<std::uint32_t>(base::TakeUntil(&line, ' '));
    const auto next = base::ParseNumber<std::uint32_t>(base::TakeUntil(&line, ' '));
    if (!validity || *validity == 0 || !next) return std::nullopt;
    list->uid_validity = *validity;
    list->uid_next = *next;
    return 1;
  }
  if (version != "3") return std::nullopt;
  while (!line.empty()) {
    const std::string_view field = base::TakeUntil(&line, ' ');
    if (field.size() < 2) continue;
    const auto number = base::ParseNumber<std::uint32_t>(field.substr(1));
    if (field[0] == 'V' && number) list->uid_validity = *number;
    if (field[0] == 'N' && number) list->uid_next = *number;
  }
  return list->uid_validity != 0 ? std::optional<int>(3) : std::nullopt;
}

// Returns what is wrong with it; empty: nothing.
std::string AddLine(int version, std::string_view line, UidList* list) {
  UidList::Entry entry;
  const auto uid = base::ParseNumber<std::uint32_t>(base::TakeUntil(&line, ' '));
  if (!uid || *uid == 0 || *uid == UINT32_MAX) return "does not begin with a UID";
  entry.uid = *uid;
  while (version == 3 && !line.empty() && line.front() != ':') {
    const std::string_view field = base::TakeUntil(&line, ' ');
    if (!field.starts_with('P')) continue;
    if (!IsUidl(field.substr(1))) return "has a UIDL that POP3 cannot say";
    entry.uidl = field.substr(1);
  }
  if (version == 3 && line.starts_with(':')) line.remove_prefix(1);
  const std::string_view name = MaildirBaseName(line);
  if (name.empty()) return "names no file";
  if (!list->by_name.emplace(name, entry).second) return "names a file that an earlier line names";
  list->uid_next = std::max(list->uid_next, entry.uid + 1);
  return {};
}

std::string EscapedName(std::string_view name) {
  std::string out;
  for (const char c : name) {
    if (c < 0x21 || c > 0x7e || c == '\'' || c == '"' || c == '+') {
      out += fmt::format("+{:02X}", static_cast<unsigned char>(c));
    } else {
      out.push_back(c);
    }
  }
  return out;
}

}  // namespace

bool IsUidl(std::string_view text) {
  return !text.empty() && text.size() <= kUidlBytesMax &&
         std::ranges::all_of(text, [](char c) { return c >= 0x21 && c <= 0x7e; });
}

base::Result<UidList> ParseUidList(std::string_view text) {
  const bool is_whole = text.ends_with('\n');
  UidList list;
  const auto head = TakeWholeLine(text);
  const auto version = head ? ParseHead(*head, &list) : std::nullopt;
  if (!version) {
    return Error(Errc::kInvalid,
                 "line 1 is no head of a list of UIDs (\"3 V<uidvalidity> N<next>\" of Dovecot, "
                 "\"1 <uidvalidity> <next>\" of Courier)");
  }
  std::size_t number = 1;
  while (const auto line = TakeAnyLine(text)) {
    number += 1;
    const bool is_cut = text.empty() && !is_whole;  // It may still be written: half a line is no fault.
    const std::string fault = AddLine(*version, *line, &list);
    if (is_cut) break;
    if (!fault.empty() && list.faults.size() < kFaultsMax)
      list.faults.push_back(fmt::format("line {} {}", number, fault));
  }
  return list;
}

std::string FormatUidListHead(std::uint32_t uid_validity, std::uint32_t uid_next, std::string_view guid) {
  return fmt::format("3 V{} N{} G{}\n", uid_validity, uid_next, guid);
}

std::string FormatUidListLine(std::uint32_t uid, std::string_view uidl, std::string_view name) {
  if (uidl.empty()) return fmt::format("{} :{}\n", uid, name);
  return fmt::format("{} P{} :{}\n", uid, uidl, name);
}

std::unordered_map<std::string, std::string> ParseCourierUidls(std::string_view text) {
  std::unordered_map<std::string, std::string> uidls;
  const auto head = TakeWholeLine(text);
  if (!head || !(head->starts_with("/2 ") || head->starts_with("/3 "))) return uidls;
  while (auto line = TakeWholeLine(text)) {
    // "<name> <size> <number>:<uidvalidity>", since version 3 with one more number. The name may have spaces.
    const std::size_t last = line->rfind(' ');
    if (last == std::string_view::npos) continue;
    std::string_view numbers = line->substr(last + 1);
    const std::string_view name_and_size = line->substr(0, last);
    const std::size_t before_size = name_and_size.rfind(' ');
    const auto number = base::ParseNumber<std::uint32_t>(base::TakeUntil(&numbers, ':'));
    const auto validity = base::ParseNumber<std::uint32_t>(base::TakeUntil(&numbers, ':'));
    if (before_size == std::string_view::npos || !number || !validity) continue;
    const std::string_view name = MaildirBaseName(name_and_size.substr(0, before_size));
    std::string uidl = *number == 0     ? EscapedName(name)
                       : *validity == 0 ? fmt::format("UID{}", *number)
                                        : fmt::format("UID{}-{}", *number, *validity);
    if (!name.empty() && IsUidl(uidl)) uidls.emplace(name, std::move(uidl));
  }
  return uidls;
}

std::vector<std::string> ParseKeywordList(std::string_view text) {
  std::vector<std::string> keywords;
  while (auto line = TakeAnyLine(text)) {
    const auto position = base::ParseNumber<std::uint32_t>(base::TakeUntil(&*line, ' '));
    if (!position || *position >= kKeywordLettersMax || line->empty()) continue;
    if (keywords.size() <= *position) keywords.resize(*position + 1);
    keywords[*position] = *line;
  }
  return keywords;
}

std::vector<std::string> ParseSubscriptions(std::string_view text, char separator) {
  std::vector<std::string> names;
  bool has_tabs = false;
  for (std::size_t number = 0; const auto line = TakeAnyLine(text); ++number) {
    if (number == 0 && *line == "V\t2") {
      has_tabs = true;
      continue;
    }
    if (line->empty() || names.size() >= kSubscriptionsMax) continue;
    std::string name(*line);
    std::ranges::replace(name, has_tabs ? '\t' : separator, '/');
    names.push_back(std::move(name));
  }
  return names;
}

}  // namespace transfer
