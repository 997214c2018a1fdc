// Answer: the 250 to one mail, from the mail's last byte until its client has it.
// docs/design/mail-flow.md, "Deduplication"
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/result.h"
#include "net/connection.h"
#include "replog/types.h"
#include "smtp/intake/mail_mark.h"

namespace smtp {

// By which the entry of a mail is found, beside its mark.
struct StoreAttempt {
  static constexpr replog::PartitionId kAnyPartition{UINT32_MAX};

  replog::PartitionId partition;  // Of the queue's the first stands for all.
  base::WallTime date;
};

// What a mail that comes again has taken from the earlier attempts.
struct Repetition {
  std::vector<std::uint32_t> recipients{};
  std::vector<base::WallTime> dates{};  // Of those attempts.
};

// Without Arrived() the answer counts as lost when this ends; if nothing was stored, nothing is open.
//
// Thread: that of its connection, before which it ends.
class Answer {
 public:
  virtual ~Answer() = default;

  // Whether it is known at once that no older mail with an open answer has its digest and one of its recipients. If
  // not, TakeRepeated() is due before the mail is stored.
  virtual bool IsFirst() const = 0;
  // The recipients who have the mail already, since it comes again (MailMark::ChecksumOf, ascending). Its mark loses
  // them. Waits while that is being found out. Errors: kBusy (who knows cannot be asked).
  virtual async::Task<base::Result<std::vector<std::uint32_t>>> TakeRepeated() = 0;
  // After that, as in Repetition. Only the table itself knows.
  virtual std::vector<base::WallTime> RepeatedDates() const { return {}; }

  // MailMark::Encode, of the recipients that are left to store the mail for.
  virtual std::string EncodedMark() const = 0;
  // That the mail's entry must have, to be found if this node dies before Stored(). Nothing: any.
  virtual std::optional<base::WallTime> date() const = 0;
  // It was accepted with this entry.
  virtual void Stored(replog::PartitionId partition, replog::Index entry) = 0;
  // It is refused for now, though the attempt may have taken effect. That is found out when it comes again.
  virtual void MayBeStored(StoreAttempt attempt) = 0;
  virtual void Arrived() = 0;
};

// Thread: any. Outlives its answers.
class Answers {
 public:
  virtual ~Answers() = default;
  // A mail has come, and is about to be stored.
  virtual std::unique_ptr<Answer> Begin(MailMark mark, net::Connection* client) = 0;
};

}  // namespace smtp
