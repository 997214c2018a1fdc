// Descriptor: closes what open(2) or socket(2) gave.
#pragma once

#include <string>
#include <utility>

#include <unistd.h>

#include "base/result.h"

namespace base {

class Descriptor {
 public:
  Descriptor() = default;
  explicit Descriptor(int fd) : fd_(fd) {}  // Below 0: there is none.
  Descriptor(Descriptor&& other) noexcept : fd_(other.Release()) {}
  Descriptor& operator=(Descriptor&& other) noexcept {
    std::swap(fd_, other.fd_);
    return *this;
  }
  ~Descriptor() {
    if (fd_ >= 0) ::close(fd_);
  }
  int get() const { return fd_; }
  bool is_open() const { return fd_ >= 0; }
  // The caller closes it.
  int Release() { return std::exchange(fd_, -1); }

 private:
  int fd_ = -1;
};

// Makes durable that the file has its name. Errors: kIo and others of errno.
Result<> SyncFolderOf(const std::string& path);

}  // namespace base
