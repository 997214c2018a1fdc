#include "base/replace_file.h"

#include <cerrno>
#include <cstdio>

#include <fcntl.h>
#include <unistd.h>

#include "base/descriptor.h"
#include "base/write_all.h"

namespace base {

Result<> ReplaceFile(const std::string& path, std::string_view bytes, ReplaceOptions options) {
  const std::string fresh = path + ".new";
  ::unlink(fresh.c_str());  // Left by somebody who was cut off; its mode may be another.
  const Descriptor file(::open(fresh.c_str(), O_WRONLY | O_CREAT | O_EXCL | O_CLOEXEC, options.mode));
  if (file.get() < 0) return ErrnoError("create " + fresh, errno);
  if (const int failed = WriteAll(file.get(), bytes); failed != 0) return ErrnoError("write " + fresh, failed);
  if (options.is_durable && ::fsync(file.get()) != 0) return ErrnoError("sync " + fresh, errno);
  if (std::rename(fresh.c_str(), path.c_str()) != 0) return ErrnoError("rename " + fresh, errno);
  return options.is_durable ? SyncFolderOf(path) : Result<>();
}

}  // namespace base
