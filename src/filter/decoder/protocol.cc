#include "filter/decoder/protocol.h"

#include <algorithm>
#include <array>
#include <cerrno>
#include <cstring>

#include <sys/mman.h>
#include <sys/socket.h>
#include <sys/stat.h>

#include "base/bytes.h"
#include "base/check.h"
#include "base/write_all.h"

namespace filter::decoder {
namespace {

constexpr std::size_t kPacketBytesMax = 8192;  // A path and a sentence.
constexpr std::size_t kPacketDescriptorsMax = 2;

struct alignas(cmsghdr) ControlBuffer {
  std::array<char, CMSG_SPACE(kPacketDescriptorsMax * sizeof(int))> bytes{};
};

}  // namespace

base::Result<> SendPacket(int socket, std::string bytes, std::span<const int> descriptors) {
  CHECK(descriptors.size() <= kPacketDescriptorsMax);
  iovec content{.iov_base = bytes.data(), .iov_len = bytes.size()};
  msghdr message{.msg_iov = &content, .msg_iovlen = 1};
  ControlBuffer control;
  if (!descriptors.empty()) {
    message.msg_control = control.bytes.data();
    message.msg_controllen = CMSG_SPACE(descriptors.size_bytes());
    cmsghdr* const header = CMSG_FIRSTHDR(&message);
    header->cmsg_len = CMSG_LEN(descriptors.size_bytes());
    header->cmsg_level = SOL_SOCKET;
    header->cmsg_type = SCM_RIGHTS;
    std::memcpy(CMSG_DATA(header), descriptors.data(), descriptors.size_bytes());
  }
  if (TEMP_FAILURE_RETRY(::sendmsg(socket, &message, MSG_NOSIGNAL)) < 0) return base::ErrnoError("send", errno);
  return {};
}

base::Result<Packet> ReceivePacket(int socket) {
  Packet packet{.bytes = std::string(kPacketBytesMax, '\0'), .descriptors = {}};
  iovec content{.iov_base = packet.bytes.data(), .iov_len = packet.bytes.size()};
  ControlBuffer control;
  msghdr message{.msg_iov = &content,
                 .msg_iovlen = 1,
                 .msg_control = control.bytes.data(),
                 .msg_controllen = control.bytes.size()};
  const ssize_t size = TEMP_FAILURE_RETRY(::recvmsg(socket, &message, MSG_CMSG_CLOEXEC));
  if (size < 0) return base::ErrnoError("receive", errno);
  if (size == 0) return base::Error(base::Errc::kClosed, "the connection was closed");
  packet.bytes.resize(static_cast<std::size_t>(size));
  if (const cmsghdr* const header = CMSG_FIRSTHDR(&message)) {
    for (std::size_t at = 0; CMSG_LEN(at) < header->cmsg_len; at += sizeof(int)) {
      packet.descriptors.emplace_back(base::LoadLe<int>(CMSG_DATA(header) + at));
    }
  }
  return packet;
}

base::Result<base::Descriptor> MakeMemoryFile(std::string_view content) {
  base::Descriptor file(::memfd_create("attachment", MFD_CLOEXEC));
  if (!file.is_open()) return base::ErrnoError("memfd_create", errno);
  if (const int failure = base::WriteAll(file.get(), content)) return base::ErrnoError("write to memory", failure);
  return file;
}

base::Result<std::string> ReadMemoryFile(int file, std::size_t bytes_max) {
  struct stat status{};
  if (::fstat(file, &status) != 0) return base::ErrnoError("fstat", errno);
  std::string bytes(std::min(static_cast<std::size_t>(status.st_size), bytes_max), '\0');
  const ssize_t size = ::pread(file, bytes.data(), bytes.size(), 0);
  if (size < 0) return base::ErrnoError("read from memory", errno);
  bytes.resize(static_cast<std::size_t>(size));
  return bytes;
}

}  // namespace filter::decoder
