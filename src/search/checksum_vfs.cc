#include "search/checksum_vfs.h"

#include <array>
#include <cstddef>
#include <cstdint>
#include <cstring>
#include <span>

#include <sqlite3.h>

#include "base/check.h"
#include "base/crc32c.h"

namespace search {
namespace {

using Page = std::array<std::byte, kPageBytes>;
constexpr std::size_t kPageContentBytes = kPageBytes - kPageChecksumBytes;

// The file of the system's VFS lies directly behind ours.
sqlite3_file* InnerFile(sqlite3_file* file) {
  return file + 1;
}

// The page's number is part of it, so that a page in the wrong place is noticed too.
std::uint32_t PageChecksum(const Page& page, sqlite3_int64 offset) {
  return base::Crc32c(std::span(page).first(kPageContentBytes), static_cast<std::uint32_t>(offset / kPageBytes) + 1);
}

// SQLite also reads parts of pages, such as the file's header. The whole page is checked then.
int ReadChecked(sqlite3_file* file, void* out, int size, sqlite3_int64 offset) {
  const sqlite3_int64 within = offset % kPageBytes;
  if (within + size > kPageBytes) return SQLITE_IOERR_DATA;
  Page page;
  const int status = InnerFile(file)->pMethods->xRead(InnerFile(file), page.data(), kPageBytes, offset - within);
  if (status == SQLITE_IOERR_SHORT_READ) {
    // A new file has no first page yet. Any other page that is missing was cut off.
    std::memset(out, 0, static_cast<std::size_t>(size));
    return offset < kPageBytes ? status : SQLITE_IOERR_DATA;
  }
  if (status != SQLITE_OK) return status;
  const std::uint32_t checksum = PageChecksum(page, offset);
  if (std::memcmp(&checksum, &page[kPageContentBytes], kPageChecksumBytes) != 0) return SQLITE_IOERR_DATA;
  std::memcpy(out, page.data() + within, static_cast<std::size_t>(size));
  return SQLITE_OK;
}

int WriteChecked(sqlite3_file* file, const void* bytes, int size, sqlite3_int64 offset) {
  if (size != kPageBytes || offset % kPageBytes != 0) return SQLITE_IOERR_DATA;
  Page page;
  std::memcpy(page.data(), bytes, kPageContentBytes);
  const std::uint32_t checksum = PageChecksum(page, offset);
  std::memcpy(&page[kPageContentBytes], &checksum, kPageChecksumBytes);
  return InnerFile(file)->pMethods->xWrite(InnerFile(file), page.data(), kPageBytes, offset);
}

template <auto Method, class... Arguments>
int CallInnerFile(sqlite3_file* file, Arguments... arguments) {
  return (InnerFile(file)->pMethods->*Method)(InnerFile(file), arguments...);
}

// Version 1 has no memory mapping, which would bypass the checksums.
constexpr sqlite3_io_methods kCheckedMethods = [] {
  sqlite3_io_methods methods{};
  methods.iVersion = 1;
  methods.xRead = ReadChecked;
  methods.xWrite = WriteChecked;
  methods.xClose = CallInnerFile<&sqlite3_io_methods::xClose>;
  methods.xTruncate = CallInnerFile<&sqlite3_io_methods::xTruncate>;
  methods.xSync = CallInnerFile<&sqlite3_io_methods::xSync>;
  methods.xFileSize = CallInnerFile<&sqlite3_io_methods::xFileSize>;
  methods.xLock = CallInnerFile<&sqlite3_io_methods::xLock>;
  methods.xUnlock = CallInnerFile<&sqlite3_io_methods::xUnlock>;
  methods.xCheckReservedLock = CallInnerFile<&sqlite3_io_methods::xCheckReservedLock>;
  methods.xFileControl = CallInnerFile<&sqlite3_io_methods::xFileControl>;
  methods.xSectorSize = CallInnerFile<&sqlite3_io_methods::xSectorSize>;
  methods.xDeviceCharacteristics = CallInnerFile<&sqlite3_io_methods::xDeviceCharacteristics>;
  return methods;
}();

int OpenChecked(sqlite3_vfs*, const char* name, sqlite3_file* file, int flags, int* flags_out) {
  sqlite3_vfs* const system = sqlite3_vfs_find(nullptr);
  if ((flags & SQLITE_OPEN_MAIN_DB) == 0) return system->xOpen(system, name, file, flags, flags_out);
  const int status = system->xOpen(system, name, InnerFile(file), flags, flags_out);
  file->pMethods = status == SQLITE_OK ? &kCheckedMethods : nullptr;
  return status;
}

}  // namespace

const char* ChecksumVfs() {
  static sqlite3_vfs vfs;
  static const char* const name = [] {
    // The statistics take one lock for each allocation, and searches would wait for the low-priority thread there.
    sqlite3_config(SQLITE_CONFIG_MEMSTATUS, 0);
    const sqlite3_vfs* const system = sqlite3_vfs_find(nullptr);
    CHECK(system != nullptr);
    vfs = *system;
    vfs.szOsFile += static_cast<int>(sizeof(sqlite3_file));
    vfs.zName = "posthorn-checksums";
    vfs.xOpen = OpenChecked;
    CHECK(sqlite3_vfs_register(&vfs, 0) == SQLITE_OK);
    return vfs.zName;
  }();
  return name;
}

}  // namespace search
