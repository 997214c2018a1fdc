// The configuration keys of the decoders.
#pragma once

#include <chrono>
#include <cstdint>
#include <string>

namespace filter::decoder {

enum class FileFormat : std::uint8_t { kImage, kPdf, kArchive, kOffice };
constexpr FileFormat LastOf(FileFormat /*any*/) {
  return FileFormat::kOffice;
}

struct Settings {
  bool decodes_pdfs = true;
  bool decodes_images = true;
  std::chrono::milliseconds wait = std::chrono::seconds(5);  // For all files of a message.
  std::string poppler_folder = "/usr/bin";

  // Archives are always listed, since a program in one sets a floor.
  bool Decodes(FileFormat format) const {
    return format == FileFormat::kArchive || (format == FileFormat::kPdf ? decodes_pdfs : decodes_images);
  }
  friend bool operator==(const Settings&, const Settings&) = default;
};

}  // namespace filter::decoder
