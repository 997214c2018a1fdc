// libarchive's reader, for the code that runs in a confined process.
#pragma once

#include <cstddef>
#include <memory>
#include <string>

struct archive;
struct archive_entry;

namespace filter::decoder {

using ArchiveReader = std::unique_ptr<::archive, int (*)(::archive*)>;

// Returns a reader for all formats that libarchive reads without another program. It is not open yet.
ArchiveReader MakeArchiveReader();

// Returns the entry's path. A name in a legacy charset has no UTF-8 form, but its ending is still ASCII.
std::string NameOfEntry(archive_entry* entry);

// Appends bytes of the present entry until that ends or `bytes` has `size_max`. Returns false if they are unreadable.
bool ReadBytesOfEntry(::archive* reader, std::size_t size_max, std::string* bytes);

int VersionOfLibarchive();

}  // namespace filter::decoder
