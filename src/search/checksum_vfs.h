// A SQLite VFS that adds a checksum to each page of a database.
//
// SQLite has no checksums of its own. Without them a flipped bit in the index would silently hide mail from a search.
#pragma once

namespace search {

inline constexpr int kPageBytes = 4096;
inline constexpr int kPageChecksumBytes = 4;  // The database must reserve them at the end of each page.

// Registers the VFS at the first call, and returns its name. Reading a damaged page fails with SQLITE_IOERR_DATA.
// Thread: any.
const char* ChecksumVfs();

}  // namespace search
