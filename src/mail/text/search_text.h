// The form in which a search compares texts: what a reader sees, without the differences that a reader does not see.
// docs/format/search-index.md, "Text"
//
// Pure, and linear for any bytes.
#pragma once

#include <memory>
#include <string>
#include <string_view>

#include "mail/mime/mime.h"
#include "mail/text/text.h"

namespace mail {

// Folds the case of UTF-8 and composes its accents (NFC). Each run of white space becomes one space, and soft hyphens
// and other invisible characters are left out. A change here needs a new format of the search index.
std::string FoldForSearch(std::string_view text);

// The same for a text that is cut between any two characters.
class SearchFolder {
 public:
  // It holds the last letter back, because an accent may follow.
  std::string Add(std::string_view text);
  // Once, with the last piece.
  std::string Finish(std::string_view text = {});

 private:
  std::string Fold(std::string_view text, bool is_last);

  std::string held_;
};

// Whether a search looks into the body of this part.
bool HasSearchText(const MimePart& part);

// The folded text of such a part, whose body comes in pieces. Of HTML that is its text, link targets and descriptions.
class PartSearchText {
 public:
  explicit PartSearchText(const MimePart& part);
  ~PartSearchText();
  PartSearchText(const PartSearchText&) = delete;
  PartSearchText& operator=(const PartSearchText&) = delete;

  std::string Add(std::string_view body);
  // Once.
  std::string Finish();

 private:
  class Page;

  PartTextDecoder decoder_;
  std::unique_ptr<Page> page_;  // Null unless the part is HTML.
  SearchFolder folder_;
};

// What PartSearchText gives for a part whose DecodePartText() is `text`.
std::string FoldPartText(const MimePart& part, std::string_view text);

}  // namespace mail
