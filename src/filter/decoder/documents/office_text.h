// The text of any document but a PDF. It is a pure function of hostile bytes, which only a confined process calls.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "filter/decoder/documents/document_decoder.h"

namespace filter::decoder {

// What that process writes to its output.
struct OfficeText {
  static constexpr std::uint8_t kRecordVersion = 1;
  TextOutcome outcome = TextOutcome::kExtracted;
  std::string text{};
  // The PDFs in an archive, of at most kDocumentBytesMax together. Only another program can read them.
  std::vector<std::string> pdfs{};
  friend auto Fields(base::Of<OfficeText> auto& v) { return std::tie(v.outcome, v.text, v.pdfs); }
};

// The text of an archive has the name and the text of each file, and its outcome is the worst of theirs.
OfficeText ReadOfficeText(std::string_view file);

}  // namespace filter::decoder
