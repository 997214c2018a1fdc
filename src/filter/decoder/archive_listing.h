// The names in an archive that archive.h cannot read to its end, such as 7z, tar, or a ZIP with archives in it. The one
// place that calls libarchive.
#pragma once

#include <string>
#include <string_view>

#include "filter/decoder/archive.h"

namespace filter::decoder {

// Whether these first bytes are those of 7z, RAR, tar or LHA, or of a compressed stream.
bool NeedsListing(std::string_view beginning);

// Whether a double click on a file of this name opens it as an archive.
bool HasArchiveName(std::string_view name);

// Whether unpacking programs open a file of this name although ListArchive() does not know its first bytes: ACE, ARJ,
// and RAR behind other bytes.
bool MayBeUnlistable(std::string_view name);
// Whether the file has such a name and such bytes.
bool IsUnlistable(std::string_view name, std::string_view beginning);

// Returns a line for the first file with each ending, inside and outside folders, so that many files of one kind
// cannot crowd out another. The files of inner archives count as lying beside them. A compressed stream without a name
// of its own gives no line. A last line says if some names could not be read. Only a confined process calls this, in a
// UTF-8 locale.
std::string ListArchive(std::string_view file);

// Reads the lines of ListArchive(), whose process may have been taken over by its file. Views into `lines`.
Archive ParseListing(std::string_view lines);

}  // namespace filter::decoder
