#include "search/lookup.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "mail/text/charset.h"
#include "mail/text/search_text.h"
#include "search/terms.h"
#include "search/vocabulary.h"
#include "search/words.h"

namespace search {
namespace {

constexpr std::size_t kWordsLookedUpMax = 6;
constexpr std::size_t kContainingWordsMax = 2000;  // Each of them is one query.
constexpr std::size_t kFewCandidates = 8;          // Reading them is quicker than looking up another word.

// The longest come first, since they tend to be the rarest.
std::vector<Word> WordsToLookUp(std::string_view folded) {
  std::vector<Word> words;
  WordReader reader(folded);
  while (const auto word = reader.Next()) {
    const auto shorter =
        std::ranges::find_if(words, [&](const Word& other) { return other.text.size() < word->text.size(); });
    words.insert(shorter, *word);
    if (words.size() > kWordsLookedUpMax) words.pop_back();
  }
  return words;
}

// One query after the other: FTS5 takes time for each row and each operand of an OR, and memory for each operand.
base::Result<UidsOrAll> MatchAny(Database* database, const std::vector<std::string>& queries, std::size_t uids_max) {
  std::vector<std::uint32_t> uids;
  for (const std::string& query : queries) {
    RETURN_IF_ERROR(database->Run("SELECT rowid FROM terms WHERE terms MATCH ?", {query}, [&](const SqlRow& row) {
      uids.push_back(static_cast<std::uint32_t>(row.Number(0)));
      return uids.size() <= uids_max;
    }));
    if (uids.size() > uids_max) return UidsOrAll();
  }
  std::ranges::sort(uids);
  uids.erase(std::ranges::unique(uids).begin(), uids.end());
  return uids;
}

base::Result<UidsOrAll> MatchVocabulary(Database* database, const Word& word, std::size_t uids_max) {
  ASSIGN_OR_RETURN(auto terms, FindInVocabulary(database, word, kContainingWordsMax));
  if (!terms.has_value()) return UidsOrAll();
  std::vector<std::string> queries;
  for (const Term term : *terms) AppendTerm(term, &queries.emplace_back());
  return MatchAny(database, queries, uids_max);
}

base::Result<LookedUp> LookUpWord(Database* database, const Word& word, Trigrams trigrams, std::size_t uids_max) {
  ASSIGN_OR_RETURN(UidsOrAll certain, MatchVocabulary(database, word, uids_max));
  if (!certain.has_value()) return LookedUp();
  std::vector<std::string> queries = TrigramQueries(word, trigrams);
  AppendTerm(kUnknownText, &queries.emplace_back());
  ASSIGN_OR_RETURN(const UidsOrAll possible, MatchAny(database, queries, uids_max - certain->size()));
  if (!possible.has_value()) return LookedUp();
  std::vector<std::uint32_t> candidates;
  std::ranges::set_union(*certain, *possible, std::back_inserter(candidates));
  return LookedUp{.candidates = std::move(candidates), .certain = *std::move(certain)};
}

base::Result<LookedUp> LookUpFolded(Database* database, std::string_view folded, Trigrams trigrams,
                                    std::size_t uids_max) {
  // The scan compares bytes, so it would find a piece of a character too.
  if (!mail::IsValidUtf8(folded)) return LookedUp();
  UidsOrAll candidates;
  for (const Word& word : WordsToLookUp(folded)) {
    ASSIGN_OR_RETURN(LookedUp found, LookUpWord(database, word, trigrams, uids_max));
    if (word.text == folded) return found;
    UidsOrAll& uids = found.candidates;
    if (!uids.has_value()) continue;
    if (candidates.has_value()) {
      std::erase_if(*uids, [&](std::uint32_t uid) { return !std::ranges::binary_search(*candidates, uid); });
    }
    candidates = std::move(uids);
    if (candidates->size() <= kFewCandidates) break;
  }
  return LookedUp{.candidates = std::move(candidates)};
}

}  // namespace

base::Result<LookedUp> LookUp(Database* database, std::string_view text, std::size_t uids_max) {
  return LookUpFolded(database, mail::FoldForSearch(text), Trigrams::kEverySecond, uids_max);
}

base::Result<LookedUp> LookUpInDocuments(Database* database, std::string_view text, std::size_t uids_max) {
  const std::string folded = mail::FoldForSearch(text);
  ASSIGN_OR_RETURN(LookedUp found, LookUpFolded(database, folded, Trigrams::kAll, uids_max));
  if (found.candidates.has_value() || WordReader(folded).Next().value_or(Word()).text != folded) return found;
  // "the" lies within too many other words, but most documents have it as a word of its own.
  const Word whole{.text = folded, .has_start = true, .has_end = true};
  ASSIGN_OR_RETURN(UidsOrAll certain, MatchVocabulary(database, whole, uids_max));
  return LookedUp{.certain = std::move(certain).value_or(std::vector<std::uint32_t>())};
}

}  // namespace search
