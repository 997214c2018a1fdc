// The formats whose text a search finds, and how a file's first bytes tell them.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

namespace filter::decoder {

enum class DocumentFormat : std::uint8_t {
  kOther,   // No reader gets text from it: a picture, a sound, a program.
  kText,    // Also CSV, JSON and logs.
  kMarkup,  // HTML or XML. Many web applications export these as ".xls" or ".doc", because Office opens them.
  kRtf,     // Often named ".doc".
  kPdf,
  kCompound,  // Office 97 to 2003, and encrypted files of later versions.
  kZip,       // An archive, Office Open XML or OpenDocument.
};

inline constexpr std::size_t kDocumentBeginningBytes = 1024;

// Returns the format by the first kDocumentBeginningBytes of a file. Names and media types are too often wrong. Pure.
DocumentFormat FormatOfDocument(std::string_view beginning);

}  // namespace filter::decoder
