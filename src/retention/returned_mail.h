// ReturnedMail: finds the deleted messages that a folder has again, as after a restore from a backup.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"
#include "store/deleted/deleted_item.h"

namespace retention {

// Some bytes of the deleted message with this number, from that offset on.
using ReadDeleted = std::function<async::Task<base::Result<std::string>>(std::uint32_t number, std::uint64_t offset)>;

// A message is back if the folder has one with its date and its bytes. Each there stands for one deleted message, and
// one that cannot be read equals no other. One that was undeleted or moved there stands only for itself.
//
// Thread: that of `read`. Borrows the client. Errors: temporary ones of both.
class ReturnedMail {
 public:
  ReturnedMail(gateway::Client* mail, ReadDeleted read) : mail_(mail), read_(std::move(read)) {}

  // Only these messages are looked for, and only these moves are known.
  void Add(const store::DeletedItem& item);
  // The numbers of those that are not back in the folder, in the same order.
  async::Task<base::Result<std::vector<std::uint32_t>>> KeepMissing(store::MailboxId folder,
                                                                    std::vector<std::uint32_t> numbers);

 private:
  // The date and the size. An export keeps no more of a date than the second.
  using Shape = std::pair<std::chrono::seconds, std::uint64_t>;
  struct Deleted {
    Shape shape;
    store::MailboxId folder;
    std::uint32_t uid = 0;
  };
  // The messages of the folder that have one shape.
  struct Candidates {
    std::vector<std::uint32_t> unread;
    std::multimap<std::string, std::uint32_t> by_digest;
  };

  async::Task<base::Result<std::map<Shape, Candidates>>> ListCandidates(store::MailboxId folder);
  async::Task<base::Result<bool>> Take(store::MailboxId folder, std::uint32_t number, Candidates* candidates);

  gateway::Client* mail_;
  ReadDeleted read_;
  std::map<std::uint32_t, Deleted> deleted_;  // By number.
  std::set<std::pair<store::MailboxId, std::uint32_t>> moved_in_;
};

}  // namespace retention
