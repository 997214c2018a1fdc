#include "console/mail_headers.h"

#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "mail/header/header.h"

namespace console {

async::Task<base::Result<std::vector<std::string>>> ReadHeaders(gateway::Client* mail, store::MailboxId mailbox,
                                                                std::vector<std::uint32_t> uids, store::MailPart part) {
  constexpr std::uint64_t kBytesMax = 64u << 10;
  ASSIGN_OR_CO_RETURN(auto found, co_await mail->ReadMany(mailbox, uids, part));
  std::vector<std::string> headers(uids.size());
  for (std::size_t i = 0; i < uids.size(); ++i) {
    if (auto& header = found.at(i)) {
      headers[i] = *std::move(header);
    } else if (const auto start = co_await mail->ReadMessage(mailbox, uids[i], 0, kBytesMax)) {
      headers[i] = start->substr(0, mail::HeaderSize(*start));
    } else if (start.error().code() != base::Errc::kNotFound && start.error().code() != base::Errc::kCorrupt) {
      co_return base::Error(start.error());
    }
  }
  co_return headers;
}

}  // namespace console
