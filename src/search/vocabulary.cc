#include "search/vocabulary.h"

#include <algorithm>
#include <cstring>
#include <string>
#include <string_view>

namespace search {
namespace {

// A row is "\nword\nword\n", so that a search can ask for the start or the end of a word.
constexpr const char* kSelectWords = "SELECT first_term, words FROM vocabulary ORDER BY first_term";
constexpr std::size_t kVocabularyRowBytes = 60u << 10;

struct VocabularyEnd {
  Term next_term = kFirstWord;
  std::size_t size_bytes = 0;
};

base::Result<VocabularyEnd> FindKnownWords(Database* database, const Batch& batch,
                                           std::vector<std::optional<Term>>* terms) {
  VocabularyEnd end;
  RETURN_IF_ERROR(database->Run(kSelectWords, {}, [&](const SqlRow& row) {
    const std::string_view words = row.Bytes(1);
    end.size_bytes += words.size();
    for (std::size_t begin = 1; begin < words.size(); ++end.next_term) {
      const std::string_view word = words.substr(begin, words.find('\n', begin) - begin);
      if (const auto position = batch.FindWord(word); position.has_value()) (*terms)[*position] = end.next_term;
      begin += word.size() + 1;
    }
    return true;
  }));
  return end;
}

void FindInRow(const SqlRow& row, std::string_view pattern, std::vector<Term>* terms) {
  auto term = static_cast<Term>(row.Number(0));
  // `rest` always begins with the line break before the word of `term`.
  for (std::string_view rest = row.Bytes(1); rest.size() > 1; ++term) {
    const auto* const found =
        static_cast<const char*>(memmem(rest.data(), rest.size(), pattern.data(), pattern.size()));
    if (found == nullptr) return;
    term += static_cast<Term>(std::count(rest.data() + 1, found + 1, '\n'));
    terms->push_back(term);
    rest.remove_prefix(std::min(rest.find('\n', static_cast<std::size_t>(found - rest.data()) + 1), rest.size()));
  }
}

}  // namespace

base::Result<std::vector<std::optional<Term>>> AddToVocabulary(Database* database, const Batch& batch,
                                                               std::size_t bytes_max) {
  std::vector<std::optional<Term>> terms(batch.words().size());
  ASSIGN_OR_RETURN(VocabularyEnd end, FindKnownWords(database, batch, &terms));
  for (std::size_t i = 0; i < terms.size();) {
    const Term first_term = end.next_term;
    std::string words = "\n";
    for (; i < terms.size() && words.size() < kVocabularyRowBytes; ++i) {
      if (terms[i].has_value() || end.size_bytes + words.size() + batch.words()[i].size() >= bytes_max) continue;
      terms[i] = end.next_term++;
      words.append(batch.words()[i]) += '\n';
    }
    if (end.next_term == first_term) break;
    RETURN_IF_ERROR(database->Run("INSERT INTO vocabulary VALUES (?, ?)", {first_term, words}));
    end.size_bytes += words.size();
  }
  return terms;
}

base::Result<std::optional<std::vector<Term>>> FindInVocabulary(Database* database, const Word& word,
                                                                std::size_t terms_max) {
  const std::string pattern = (word.has_start ? "\n" : "") + std::string(word.text) + (word.has_end ? "\n" : "");
  std::vector<Term> terms;
  RETURN_IF_ERROR(database->Run(kSelectWords, {}, [&](const SqlRow& row) {
    FindInRow(row, pattern, &terms);
    return terms.size() <= terms_max;
  }));
  if (terms.size() > terms_max) return std::nullopt;
  return terms;
}

}  // namespace search
