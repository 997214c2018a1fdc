#include "jmap/query/search_terms.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "mail/ascii.h"
#include "mail/search_text.h"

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

}  // namespace

std::vector<SearchTerm> SearchTermsOf(std::string_view text) {
  const std::string folded = mail::FoldForSearch(text);  // All white space is now single spaces.
  std::vector<SearchTerm> terms;
  for (std::string_view rest = folded; !rest.empty();) {
    SearchTerm term;
    if (std::optional<std::string> phrase = TakeQuotedPhrase(&rest)) {
      term = {.text = *std::move(phrase), .is_phrase = true};
    } else {
      term.text = rest.substr(0, rest.find(' '));
      rest.remove_prefix(std::min(term.text.size() + 1, rest.size()));
    }
    if (!term.text.empty()) terms.push_back(std::move(term));
  }
  return terms;
}

}  // namespace jmap
