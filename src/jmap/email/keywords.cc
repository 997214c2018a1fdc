#include "jmap/email/keywords.h"

#include <algorithm>
#include <string>
#include <utility>

#include "mail/ascii.h"

namespace jmap {
namespace {

constexpr std::size_t kJmapKeywordBytesMax = 255;

constexpr std::pair<std::string_view, std::uint8_t> kSystemKeywords[] = {{"$seen", store::Flags::kSeen},
                                                                         {"$flagged", store::Flags::kFlagged},
                                                                         {"$answered", store::Flags::kAnswered},
                                                                         {"$draft", store::Flags::kDraft}};

// Some IMAP clients know these only as they are registered (RFC 5788).
constexpr std::string_view kRegisteredKeywords[] = {"$Forwarded", "$Important", "$Junk",
                                                    "$MDNSent",   "$NotJunk",   "$Phishing"};

}  // namespace

std::optional<store::Flags> FlagOfKeyword(std::string_view keyword) {
  const auto is_allowed = [](char c) { return c > 0x20 && c < 0x7f && !std::string_view("(){]%*\"\\").contains(c); };
  if (keyword.empty() || keyword.size() > kJmapKeywordBytesMax || !std::ranges::all_of(keyword, is_allowed))
    return std::nullopt;
  for (const auto& [name, flag] : kSystemKeywords) {
    if (mail::EqualsIgnoreCase(keyword, name)) return store::Flags{.system = flag, .keywords = {}};
  }
  for (const std::string_view name : kRegisteredKeywords) {
    if (mail::EqualsIgnoreCase(keyword, name)) keyword = name;
  }
  return store::Flags{.keywords = {std::string(keyword)}};
}

json::object KeywordsOf(const store::Flags& flags) {
  json::object keywords;
  for (const auto& [name, flag] : kSystemKeywords) {
    if ((flags.system & flag) != 0) keywords[name] = true;
  }
  for (const std::string& keyword : flags.keywords) {
    // An IMAP keyword "$Seen" would pass for the system flag.
    const std::optional<store::Flags> same = FlagOfKeyword(keyword);
    if (same && same->system == 0) keywords[mail::LowerAscii(keyword)] = true;
  }
  return keywords;
}

}  // namespace jmap
