// The names in an archive that has no directory for archive.h to read, such as 7z and tar. The one place that calls
// libarchive.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "filter/decoder/archive.h"

namespace filter::decoder {

// Whether these first bytes are those of 7z, RAR, tar or LHA, or of a compressed stream.
bool NeedsListing(std::string_view beginning);

// Returns a line for the first file with each ending, inside and outside folders, so that many files of one kind
// cannot crowd out another. A compressed stream without a name of its own gives no line. Returns nullopt if no name
// can be read. Only a confined process calls this, in a UTF-8 locale.
std::optional<std::string> ListArchive(std::string_view file);

// Reads the lines of ListArchive(), whose process may have been taken over by its file. Views into `lines`.
Archive ParseListing(std::string_view lines);

}  // namespace filter::decoder
