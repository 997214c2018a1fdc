#include "smtp/intake/mail_mark.h"

#include <algorithm>

#include "base/bytes.h"
#include "base/crc32c.h"

namespace smtp {

std::uint32_t MailMark::ChecksumOf(std::string_view address) {
  return base::Crc32c(base::AsBytes(address));
}

void MailMark::SortRecipients() {
  std::ranges::sort(recipients);
  const auto doubles = std::ranges::unique(recipients);
  recipients.erase(doubles.begin(), doubles.end());
}

std::string MailMark::Encode() const {
  std::string text(digest.size() + recipients.size() * sizeof(std::uint32_t), '\0');
  std::ranges::copy(digest, text.begin());
  char* at = text.data() + digest.size();
  for (const std::uint32_t recipient : recipients) {
    base::StoreLe(at, recipient);
    at += sizeof recipient;
  }
  return text;
}

std::optional<MailMark> MailMark::Decode(std::string_view text) {
  MailMark mark;
  if (text.size() <= mark.digest.size() || (text.size() - mark.digest.size()) % sizeof(std::uint32_t) != 0) {
    return std::nullopt;
  }
  std::ranges::copy(text.substr(0, mark.digest.size()), mark.digest.begin());
  for (std::size_t at = mark.digest.size(); at < text.size(); at += sizeof(std::uint32_t)) {
    mark.recipients.push_back(base::LoadLe<std::uint32_t>(text.data() + at));
  }
  return mark;
}

}  // namespace smtp
