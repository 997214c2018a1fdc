// Any bytes as an office file: the text is valid and bounded, and its outcome is final.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "filter/decoder/documents/binary_document.h"
#include "filter/decoder/documents/office_text.h"
#include "filter/decoder/documents/zipped_document.h"
#include "mail/text/charset.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  using namespace filter::decoder;
  const std::string bytes(reinterpret_cast<const char*>(data), size);
  const OfficeText found = ReadOfficeText({reinterpret_cast<const char*>(data), size});
  CHECK(found.outcome != TextOutcome::kUnavailable && found.text.size() <= kDocumentTextBytesMax);
  // Few mutations survive compression or the container, so the readers behind them get the bytes too.
  TextCollector text;
  ReadZippedDocument(
      {.files = {{.name = "word/document.xml", .packed = bytes}, {.name = "content.xml", .packed = bytes}}}, &text);
  for (const char* const stream : {"worddocument", "workbook", "powerpoint document"}) {
    ReadBinaryDocument({{stream, bytes}, {"0table", bytes}}, &text);
  }
  CHECK(mail::IsValidUtf8(found.text) && mail::IsValidUtf8(text.Take()));
  return 0;
}
