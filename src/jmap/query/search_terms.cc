#include "jmap/query/search_terms.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <utility>

#include <unicode/uchar.h>
#include <unicode/unistr.h>

#include "mail/ascii.h"
#include "mail/text/search_text.h"

namespace jmap {
namespace {

std::optional<std::string> TakeQuotedPhrase(std::string_view* text) {
  const char quote = text->front();
  if (quote != '"' && quote != '\'') return std::nullopt;
  std::string phrase;
  for (std::size_t at = 1; at < text->size(); ++at) {
    const char c = (*text)[at];
    const char next = at + 1 < text->size() ? (*text)[at + 1] : ' ';
    if (c == quote && !mail::IsAsciiAlnum(next)) {
      text->remove_prefix(at + 1);
      if (phrase.ends_with(' ')) phrase.pop_back();
      return phrase;
    }
    if (c == '\\' && (next == '"' || next == '\'' || next == '\\')) {
      phrase += (*text)[++at];
    } else if (c != ' ' || !phrase.empty()) {
      phrase += c;
    }
  }
  return std::nullopt;
}

// Unicode's punctuation, but for the signs that belong to words such as "C#", "@ann" and "5%".
bool IsPunctuation(UChar32 c) {
  return u_ispunct(c) != 0 && !std::u32string_view(U"#%&@_").contains(static_cast<char32_t>(c));
}

std::string WithoutOuterPunctuation(std::string_view word) {
  const auto wide = icu::UnicodeString::fromUTF8({word.data(), static_cast<std::int32_t>(word.size())});
  std::int32_t begin = 0;
  std::int32_t end = wide.length();
  while (begin < end && IsPunctuation(wide.char32At(begin))) begin = wide.moveIndex32(begin, 1);
  while (begin < end && IsPunctuation(wide.char32At(end - 1))) end = wide.moveIndex32(end, -1);
  if (end - begin == wide.length()) return std::string(word);
  std::string bare;
  wide.tempSubStringBetween(begin, end).toUTF8String(bare);
  return bare;
}

}  // namespace

std::vector<SearchTerm> SearchTermsOf(std::string_view text) {
  const std::string folded = mail::FoldForSearch(text);  // All white space is now single spaces.
  std::vector<SearchTerm> terms;
  std::vector<SearchTerm> signs;  // The words that are only punctuation.
  for (std::string_view rest = folded; !rest.empty();) {
    SearchTerm term;
    if (std::optional<std::string> phrase = TakeQuotedPhrase(&rest)) {
      term = {.text = *std::move(phrase), .is_phrase = true};
    } else {
      const std::string_view word = rest.substr(0, rest.find(' '));
      rest.remove_prefix(std::min(word.size() + 1, rest.size()));
      term.text = WithoutOuterPunctuation(word);
      if (term.text.empty() && !word.empty()) signs.push_back({.text = std::string(word)});
    }
    if (!term.text.empty()) terms.push_back(std::move(term));
  }
  // Without any term, every Email would match.
  return terms.empty() ? signs : terms;
}

}  // namespace jmap
