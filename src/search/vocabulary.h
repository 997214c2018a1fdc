// The vocabulary of an index file: each regular word of the mailbox once. docs/format/search-index.md, "Tables"
//
// It is stored as plain lines, because a substring is found by reading all of it. That takes a few milliseconds at its
// maximum size, and less space than any index over it. Errors: those of Database.
#pragma once

#include <cstddef>
#include <optional>
#include <vector>

#include "base/result.h"
#include "search/batch.h"
#include "search/database.h"
#include "search/terms.h"
#include "search/words.h"

namespace search {

// Adds the new words of the batch, and returns the term of each of its words. A word gets none if the vocabulary would
// grow beyond `bytes_max`.
base::Result<std::vector<std::optional<Term>>> AddToVocabulary(Database* database, const Batch& batch,
                                                               std::size_t bytes_max);

// The terms of the words that contain `word`. Nothing if there are more than `terms_max`.
base::Result<std::optional<std::vector<Term>>> FindInVocabulary(Database* database, const Word& word,
                                                                std::size_t terms_max);

}  // namespace search
