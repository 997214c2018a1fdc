// The files in an archive or a saved mail, with those of the archives in it. The one place that calls libarchive.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "filter/decoder/archive.h"

namespace filter::decoder {

// Whether these first bytes are those of 7z, RAR, tar or LHA, or of a compressed stream.
bool NeedsListing(std::string_view beginning);

// Whether a double click on a file of this name opens it as an archive.
bool HasArchiveName(std::string_view name);

// Whether a double click on a file of this name opens it as a mail.
bool HasSavedMailName(std::string_view name);
// Whether it opens it as either.
bool HasContainerName(std::string_view name);

// Whether the name ends in ".com". Harmless files are named after a domain or a Content-ID, so only the bytes can show
// that such a file is a program.
bool MayBeNamedAfterDomain(std::string_view name);

// Whether other programs open a file of this name although ListArchive() may not: ACE, ARJ, cpio, WIM, xar, RAR behind
// other bytes, and a saved mail that is compressed or begins like an archive.
bool MayBeUnlistable(std::string_view name);
// Whether the file has such a name and such bytes.
bool IsUnlistable(std::string_view name, std::string_view beginning);

// Returns a line for the first file with each ending, so that many files of one kind cannot crowd out another, and a
// line for the first file whose bytes show a program. The files of inner archives and saved mails count as lying beside
// them. A compressed stream without a name of its own gives only the line for a program. A last line says if some files
// could not be checked. Only a confined process calls this, in a UTF-8 locale.
std::string ListArchive(std::string_view file);

struct Listing : Archive {
  // The name of a file whose bytes show a program. It is empty for a compressed stream without a name.
  std::optional<std::string_view> program{};
};

// Reads the lines of ListArchive(), whose process may have been taken over by its file. Views into `lines`.
Listing ParseListing(std::string_view lines);

}  // namespace filter::decoder
