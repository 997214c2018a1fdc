// The bytes of a draft. The content of each part is read twice: to choose its encoding, and to write it. Pure.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "jmap/mime/draft.h"
#include "mail/line_ends.h"
#include "mail/long_line_watch.h"
#include "mail/mime/transfer_encoder.h"

namespace jmap {

// For content that comes in pieces, however they are cut.
class ContentEncoder {
 public:
  ContentEncoder(ContentEncoding encoding, bool ends_message) : encoding_(encoding), ends_message_(ends_message) {}

  std::string Add(std::string_view bytes);
  // Once.
  std::string Finish();

 private:
  std::string EncodeLines(std::string lines);

  ContentEncoding encoding_;
  bool ends_message_;
  bool is_line_open_ = false;
  mail::LineEndNormalizer line_ends_;
  mail::QuotedPrintableEncoder quoted_printable_;
  mail::Base64Encoder base64_;
};

// Chooses the transfer encoding of one part, and measures the result.
class ContentSurvey {
 public:
  ContentSurvey(const DraftPart& part, std::uint64_t content_bytes);

  // False: Finish() can be called without the rest of the content.
  bool needs_content() const { return kind_ == ContentKind::kText || fits_lines_; }
  void Add(std::string_view bytes);

  struct Choice {
    ContentEncoding encoding;
    std::uint64_t size_bytes;
  };
  // Once.
  Choice Finish();

 private:
  void AddLines(std::string_view lines);

  ContentKind kind_;
  std::uint64_t content_bytes_;
  bool fits_lines_;
  bool is_ascii_ = true;
  mail::LongLineWatch long_line_;
  ContentEncoder plain_;
  ContentEncoder quoted_;
  std::uint64_t plain_bytes_ = 0;
  std::uint64_t quoted_bytes_ = 0;
};

// The parts that have content, in order.
std::vector<DraftPart*> ContentPartsOf(DraftPart* root);

// A message is a sequence of these.
struct DraftSegment {
  std::string text{};
  const DraftPart* content = nullptr;  // Follows the text. May be null.
};
// Once the encodings are set. They borrow the draft.
std::vector<DraftSegment> SegmentsOf(const DraftPart& root);

}  // namespace jmap
