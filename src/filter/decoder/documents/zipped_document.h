// The text of Office Open XML (ECMA-376) and OpenDocument files, which are ZIP archives of XML parts.
#pragma once

#include <optional>
#include <span>

#include "filter/decoder/documents/text_collector.h"
#include "filter/decoder/documents/unzip.h"

namespace filter::decoder {

// Returns no outcome if these files are not the parts of such a document. A pure function of hostile bytes.
std::optional<TextOutcome> ReadZippedDocument(std::span<const UnzippedFile> files, TextCollector* text);

}  // namespace filter::decoder
