// An item as a reader that a hostile PST file has taken over may write it: the mail has a header, and no NUL.
#include <cstddef>
#include <cstdint>
#include <string_view>

#include "base/check.h"
#include "base/record.h"
#include "mail/header/header.h"
#include "transfer/pst/pst_mail.h"

extern "C" int LLVMFuzzerTestOneInput(const std::uint8_t* data, std::size_t size) {
  const auto decoded = base::DecodeRecord<transfer::PstItem>({reinterpret_cast<const char*>(data), size});
  if (!decoded || decoded->record.objects.empty()) return 0;
  transfer::PstDirectory directory;
  directory.Learn(decoded->record);
  transfer::DescribePstMail(decoded->record);
  transfer::PstLosses losses;
  const std::string mail = transfer::ComposePstMail(decoded->record, directory, &losses);
  CHECK(mail::FindHeader(mail, "MIME-Version").has_value());
  CHECK(!mail.contains('\0'));
  return 0;
}
