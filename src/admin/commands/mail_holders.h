// Whose a mail is that the disk has harmed: a body does not know its messages, so all mailboxes are looked through.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "replog/types.h"
#include "store/mail_store.h"

namespace admin {

struct MailHolder {
  std::string address;
  std::string mailbox;
  std::uint32_t uid = 0;
};

// A record of the volume that cannot be read, by the names that the disk has for it.
struct HarmedRecord {
  static constexpr std::size_t kHoldersMax = 10;

  replog::PartitionId partition;
  std::uint64_t index = 0;    // Of the log entry that brought the mail; of a part: the mail's body id.
  std::uint32_t segment = 0;  // Told apart by it: records that bring no mail have such names, too.
  std::vector<MailHolder> holders{};
  std::uint64_t more_holders = 0;  // Past kHoldersMax.

  bool IsPart() const { return replog::IsInParts(replog::BodyId(index)); }
};

// Fills in who holds each. Takes some seconds for ten million messages; other reads get their turns. Borrows both.
// Errors: kBusy, kIo, kCorrupt (the index).
async::Task<base::Result<>> FindHolders(store::MailStore* store, std::vector<HarmedRecord>* records);

}  // namespace admin
