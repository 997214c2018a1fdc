// The log entries that keep an account's Emails and change log, and their applies. docs/format/store.md, "Emails"
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "base/bytes.h"
#include "base/fields.h"
#include "base/result.h"
#include "store/emails/email_types.h"

namespace store {

class Changeset;

// The most messages, and the most orphans or tombstones, that one entry deals with.
inline constexpr std::size_t kIndexedAtOnce = 1000;

// Enables the account, logs its names, and indexes these messages. A second time it changes nothing more.
struct IndexEmailsEntry {
  struct Message {
    std::uint32_t uid = 0;
    std::vector<std::uint64_t> thread_keys{};  // See ThreadKeysOf(). The apply cannot read a header.
    friend auto Fields(base::Of<Message> auto& v) { return std::tie(v.uid, v.thread_keys); }
  };
  // All messages that a mailbox had with UIDs in [first, end).
  struct Range {
    std::uint32_t mailbox = 0;
    std::uint32_t first = 0;
    std::uint32_t end = 0;
    std::vector<Message> messages{};
    friend auto Fields(base::Of<Range> auto& v) { return std::tie(v.mailbox, v.first, v.end, v.messages); }
  };

  std::uint32_t account = 0;
  std::uint64_t era = 0;  // Random and not 0. The account takes it if it has none.
  std::vector<Range> ranges{};
  std::vector<EmailId> orphans{};  // Emails with copies in mailboxes that were deleted.

  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
  friend auto Fields(base::Of<IndexEmailsEntry> auto& v) { return std::tie(v.account, v.era, v.ranges, v.orphans); }
};

struct ExpireEmailsEntry {
  std::uint32_t account = 0;
  std::optional<base::WallTime> now{};  // Becomes a LogRow::Mark.
  std::uint64_t up_to = 0;              // The tombstones up to this number go, as many as one entry removes.

  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
  friend auto Fields(base::Of<ExpireEmailsEntry> auto& v) { return std::tie(v.account, v.now, v.up_to); }
};

struct AdvanceLogEntry {
  std::uint32_t account = 0;
  std::uint64_t id = 0;  // Random; the same in a retry.
  LogAdvance advance{};

  void Write(base::Encoder& out) const;
  bool Read(base::Decoder& in);
  friend auto Fields(base::Of<AdvanceLogEntry> auto& v) { return std::tie(v.account, v.id, v.advance); }
};

bool IsWithinLimits(const LogAdvance& advance);

// The text is not empty if one of the messages was gone: it may have moved to where the proposer has not looked.
base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const IndexEmailsEntry& entry);
base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const ExpireEmailsEntry& entry);
base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const AdvanceLogEntry& entry);

}  // namespace store
