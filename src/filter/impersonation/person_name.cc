#include "filter/impersonation/person_name.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <utility>

#include "mail/ascii.h"
#include "mail/text/confusables.h"

namespace filter {
namespace {

constexpr std::size_t kNameBytesRead = 512;
constexpr std::size_t kNameWordsRead = 12;
constexpr std::size_t kWordsOfOneNameMax = 4;

// clang-format off
constexpr auto kNameTitles = std::to_array<std::string_view>({
    "cco", "ceo", "cfo", "cio", "coo", "cpa", "cto", "dipl", "director", "dott", "dr", "esq", "frau", "herr", "ii", "iii",
    "ing", "jr", "mag", "manager", "mba", "miss", "mme", "mr", "mrs", "ms", "phd", "president", "prof", "professor",
    "sir", "sr", "sra", "vp"});
constexpr auto kRoleWords = std::to_array<std::string_view>({
    "abuse", "account", "accounting", "accounts", "admin", "administrator", "alert", "alerts", "applications",
    "bewerbung", "billing", "booking", "buchhaltung", "buero", "care", "careers", "center", "contact", "contacto",
    "contato", "customer", "daemon", "delivery", "department", "desk", "donotreply", "enquiries", "events", "feedback",
    "finance", "hello", "help", "helpdesk", "hostmaster", "hr", "human", "info", "invoice", "invoices", "it", "jobs",
    "kontakt", "kundenservice", "mail", "mailer", "marketing", "news", "newsletter", "noreply", "notification",
    "notifications", "office", "order", "orders", "payable", "payroll", "postmaster", "press", "privacy", "reception",
    "rechnung", "recruiting", "reply", "resources", "sales", "security", "service", "services", "shop", "support",
    "system", "team", "technical", "user", "ventas", "vertrieb", "webmaster"});
// clang-format on
static_assert(std::ranges::is_sorted(kNameTitles) && std::ranges::is_sorted(kRoleWords));

using NameWords = std::vector<std::string>;

// Also where ASCII letters look alike, as in "Iindqvist", and where umlauts are written out, as in "Mueller".
std::string FoldNameWord(std::string_view word) {
  std::string folded;
  for (const char c : word) {
    const char before = folded.empty() ? ' ' : folded.back();
    if (c == 'n' && before == 'r') {
      folded.back() = 'm';
    } else if (c != 'e' || !std::string_view("aou").contains(before)) {
      folded += c == 'i' || c == '1' ? 'l' : c == '0' ? 'o' : c;
    }
  }
  return folded;
}

bool IsPartOfName(std::string_view word) {
  return word.size() > 1 && !std::ranges::all_of(word, mail::IsAsciiDigit) &&
         !std::ranges::binary_search(kNameTitles, word) && !std::ranges::binary_search(kRoleWords, word);
}

// "Lindqvist, Martin Johan" is one name in another order, and "Martin Lindqvist, Nordwerk" is a name and something
// else.
std::vector<NameWords> SplitName(std::string_view name) {
  const std::string plain = mail::PlainLetters(name.substr(0, kNameBytesRead)) + ' ';
  std::vector<NameWords> parts(1);
  std::string word;
  std::string family_name;
  std::size_t count = 0;
  const auto end_part = [&] {
    if (!family_name.empty()) parts.back().push_back(std::exchange(family_name, {}));
    if (!parts.back().empty()) parts.emplace_back();
  };
  for (std::size_t at = 0; at < plain.size() && count < kNameWordsRead; ++at) {
    const char c = plain[at];
    if (mail::IsAsciiAlnum(c) || mail::IsHighByte(c)) {
      word += c;
      continue;
    }
    const bool is_dash = c == '-' && word.empty();
    const bool ends_part = is_dash || word == "via" || std::string_view(",;:|/@()[]<>").contains(c);
    if (word != "via" && IsPartOfName(word)) {
      parts.back().push_back(FoldNameWord(word));
      count += 1;
    }
    word.clear();
    if (c == ',' && parts.back().size() == 1 && family_name.empty()) {
      family_name = std::exchange(parts.back(), {}).front();
    } else if (ends_part) {
      end_part();
    }
  }
  end_part();
  parts.pop_back();
  return parts;
}

// Chinese, Japanese and Korean names are written with or without a space. UTF-8 begins these scripts with E1 and
// E3 to E9; Hangul is decomposed here.
bool IsWrittenWithoutSpaces(std::string_view word) {
  const auto first = static_cast<unsigned char>(word.front());
  return word.starts_with("\xE1\x84") || (first >= 0xE3 && first <= 0xE9);
}

std::string KeyOfPair(const std::string& a, const std::string& b) {
  if (IsWrittenWithoutSpaces(a) && IsWrittenWithoutSpaces(b)) return a + b;
  return a == b ? std::string() : std::min(a, b) + ' ' + std::max(a, b);
}

std::string KeyOfWords(const NameWords& words) {
  constexpr std::size_t kTwoCharactersBytes = 6;
  if (words.size() > kWordsOfOneNameMax) return {};
  if (words.size() > 1) return KeyOfPair(words.front(), words.back());
  const std::string& word = words.front();
  return IsWrittenWithoutSpaces(word) && word.size() >= kTwoCharactersBytes ? word : std::string();
}

}  // namespace

std::string KeyOfName(std::string_view name) {
  const std::vector<NameWords> parts = SplitName(name);
  return parts.empty() ? std::string() : KeyOfWords(parts.front());
}

std::vector<std::string> KeysInName(std::string_view name) {
  std::vector<std::string> keys;
  const auto add = [&keys](std::string key) {
    if (!key.empty() && std::ranges::find(keys, key) == keys.end()) keys.push_back(std::move(key));
  };
  for (const NameWords& words : SplitName(name)) {
    add(KeyOfWords(words));
    for (std::size_t i = 1; words.size() > 2 && i < words.size(); ++i) add(KeyOfPair(words[i - 1], words[i]));
  }
  return keys;
}

bool IsRoleMailbox(std::string_view local_part) {
  std::string word;
  for (const char c : mail::LowerAscii(local_part.substr(0, local_part.find('+'))) + ' ') {
    if (mail::IsAsciiAlpha(c)) {
      word += c;
    } else if (std::ranges::binary_search(kRoleWords, std::exchange(word, {}))) {
      return true;
    }
  }
  return false;
}

}  // namespace filter
