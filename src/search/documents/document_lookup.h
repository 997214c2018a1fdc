// Finds the messages of an account whose documents contain some texts.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "mail/text/text.h"
#include "search/documents/document_table.h"
#include "search/index_file.h"
#include "store/text_index.h"

namespace search {

// Further texts of a query are found in no document.
inline constexpr std::size_t kDocumentQueryTextsMax = 64;

// One text of a query. Pure.
class DocumentPattern {
 public:
  explicit DocumentPattern(const store::DocumentQuery::Text& text);
  bool IsIn(std::string_view folded) const;

 private:
  std::string folded_;
  mail::TextSearch substring_;
  bool is_whole_words_;
};

struct MailboxDocuments {
  store::DocumentMatches matches;
  Coverage coverage{};  // The matches count only if this still belongs to the mailbox.
};

// `indexed` is what the account's word index says of the texts, and is empty without one. The documents that it leaves
// open are read. Blocks. Errors: those of the table.
base::Result<std::vector<MailboxDocuments>> LookUpDocuments(DocumentTable* table, store::AccountId account,
                                                            const store::DocumentQuery& query,
                                                            const IndexFile::Found& indexed);

}  // namespace search
