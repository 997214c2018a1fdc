// Fuzz target: any user of the machine may write a spool file. What is read is right, and comes back from its own text.
#include <cstddef>
#include <cstdint>

#include "base/check.h"
#include "mail/envelope/spool_file.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto mail = mail::DecodeSpoolFile(std::string(reinterpret_cast<const char*>(data), size));
  if (!mail) return 0;
  CHECK(!mail->recipients.empty());
  for (const std::string& recipient : mail->recipients) CHECK(!recipient.empty() && !recipient.contains('\n'));
  const auto again = mail::DecodeSpoolFile(mail::EncodeSpoolFile(*mail));
  CHECK(again.has_value() && *again == *mail);
  return 0;
}
