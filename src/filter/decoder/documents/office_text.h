// The text of an office file. It is a pure function of hostile bytes, which only a confined process calls.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "base/fields.h"
#include "filter/decoder/documents/document_decoder.h"

namespace filter::decoder {

// What that process writes to its output.
struct OfficeText {
  static constexpr std::uint8_t kRecordVersion = 1;
  TextOutcome outcome = TextOutcome::kExtracted;
  std::string text{};
  friend auto Fields(base::Of<OfficeText> auto& v) { return std::tie(v.outcome, v.text); }
};

// The first bytes decide the format: Office Open XML, OpenDocument, the binary formats of Office 97 to 2003, RTF or
// HTML.
OfficeText ReadOfficeText(std::string_view file);

}  // namespace filter::decoder
