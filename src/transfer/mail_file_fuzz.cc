// A compressed file as bytes from anywhere: it ends, and parts of it are what all of it says.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

#include <sys/mman.h>

#include "base/check.h"
#include "base/descriptor.h"
#include "transfer/mail_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  constexpr std::uint64_t kBytesMax = 4u << 20;
  base::Descriptor file(::memfd_create("mail", MFD_CLOEXEC));
  CHECK(transfer::WriteAll(file.get(), {reinterpret_cast<const char*>(data), size}, "mail").has_value());
  auto mail = transfer::MailFile::Open(std::move(file));
  if (!mail.has_value()) return 0;
  const auto all = mail->Read(0, kBytesMax);
  if (!all.has_value()) return 0;
  CHECK(all->size() <= kBytesMax);
  const std::size_t middle = all->size() / 2;
  CHECK(mail->Read(middle, 1000) == all->substr(middle, 1000));
  return 0;
}
