// The text of Office Open XML (ECMA-376) and OpenDocument files, which are ZIP archives of XML parts.
#pragma once

#include <cstddef>

#include "filter/decoder/archive.h"
#include "filter/decoder/documents/text_collector.h"

namespace filter::decoder {

// Of all parts with text together. Pictures are not unpacked.
inline constexpr std::size_t kUnpackedXmlBytesMax = 128u << 20;

// A pure function of hostile bytes.
TextOutcome ReadZippedDocument(const Archive& archive, TextCollector* text);

}  // namespace filter::decoder
