// DocumentDecoder: extracts the text of PDF and office files for the search index, in confined processes.
// docs/design/filter.md, "Text of documents"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <stop_token>
#include <string>
#include <string_view>

namespace filter::decoder {

class DecoderProcess;

inline constexpr std::size_t kDocumentBytesMax = 64u << 20;
inline constexpr std::size_t kDocumentTextBytesMax = 1u << 20;
inline constexpr std::chrono::seconds kDocumentCpuTimeMax{10};

// Whether a part is worth decoding, by its media type ("application/pdf") or its decoded file name, both in any case.
// Its bytes then decide how it is read, so a wrong type or ending does no harm. Pure.
bool MayBeDocument(std::string_view media_type, std::string_view file_name);

// All outcomes but the last are final: the same bytes would end alike again.
enum class TextOutcome : std::uint8_t {
  kExtracted,
  kCut,          // The file has more text than kDocumentTextBytesMax.
  kNoText,       // It is empty or has only pictures, like a scan.
  kEncrypted,    // It needs a password.
  kUnreadable,   // It is damaged, or has none of the supported formats.
  kTooLarge,     // It exceeds a limit of size, CPU time or memory, or has crashed its decoder.
  kUnavailable,  // A decoder is missing, cannot be confined, got no CPU time or was stopped. Try again later.
};
constexpr TextOutcome LastOf(TextOutcome /*any*/) {
  return TextOutcome::kUnavailable;
}
// "extracted", "cut", "no_text", "encrypted", "unreadable", "too_large" or "unavailable".
std::string_view NameOf(TextOutcome outcome);

struct DocumentText {
  TextOutcome outcome = TextOutcome::kExtracted;
  // Valid UTF-8 of at most kDocumentTextBytesMax, with single spaces between words and no control characters. A damaged
  // or too large file has the text that was found until then.
  std::string text{};
  std::string problem{};  // For the operator, with kUnavailable.
};

// It has a decoder process of its own at the lowest priority, so the filter never waits for it. The process starts with
// the first file, and ends with this object or with the thread that started it.
//
// Thread: one at a time. Blocks.
class DocumentDecoder {
 public:
  // `program` is the path of `posthorn`, and `poppler_folder` is as in settings.h.
  DocumentDecoder(std::string program, std::string poppler_folder);
  ~DocumentDecoder();

  // Returns kUnavailable at once when a stop is requested.
  DocumentText Extract(std::string_view file, const std::stop_token& stop = {});

 private:
  std::unique_ptr<DecoderProcess> process_;
  std::string poppler_folder_;
};

}  // namespace filter::decoder
