// The rows of deleted mail, and how applies change them. docs/format/store.md, "Deleted mail"
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "store/deleted/deleted_item.h"
#include "store/index/keys.h"
#include "store/index/rows.h"
#include "store/log/changeset.h"

namespace store {

struct DeletedRow {
  DeletedItem item;
  std::uint64_t body = 0;  // The row holds a reference to it. 0: none.
  std::string prefix{};

  void EncodeTo(std::string& out) const;
  bool DecodeFrom(std::string_view in);
};

// One for each account that ever had such a row.
struct DeletedSummaryRow {
  std::uint32_t number_next = 1;
  Usage usage;  // Of the messages.

  void EncodeTo(std::string& out) const;
  bool DecodeFrom(std::string_view in);
};

// The value of the G row of a deleted mailbox whose messages are kept.
struct KeptMailboxRow {
  std::uint32_t account = 0;
  base::WallTime deleted_at;
  std::string name;

  void EncodeTo(std::string& out) const;
  bool DecodeFrom(std::string_view in);
};

// The key of an account's summary row, and the prefix of its other rows.
inline RowKey DeletedKey(replog::PartitionId partition, std::uint32_t account) {
  return RowKey(partition, RowKind::kDeleted).U32(account);
}
inline constexpr std::size_t kDeletedNumberOffset = kFieldsOffset + 4;

// Whether it is a valid row of this kind. The key has no partition in front.
bool IsDeletedRow(std::string_view key, std::string_view value);

// `place` with all that the message's row says. `keywords` are those of its mailbox.
DeletedRow DeletedRowOf(DeletedItem place, std::uint32_t uid, const MessageRow& message,
                        const std::vector<std::string>& keywords);

// The deleted mail of one account during the apply of one entry, which has flushed the changeset.
//
// Thread: the apply worker. Borrows the changeset. References to bodies move with the rows: the caller neither adds nor
// drops one for a row that it adds or takes.
class DeletedRows {
 public:
  DeletedRows(Changeset* changes, replog::PartitionId partition, std::uint32_t account);

  // Returns the row's number.
  std::uint32_t Add(DeletedRow row);
  // Sees the rows as they were before the entry.
  std::optional<DeletedRow> Find(std::uint32_t number);
  void Take(const DeletedRow& row);
  // Takes the row and drops its reference.
  void Forget(const DeletedRow& row);
  // Writes the summary: once, at the end.
  void Write();

 private:
  Changeset* changes_;
  replog::PartitionId partition_;
  RowKey key_;
  DeletedSummaryRow summary_;
  bool is_changed_ = false;
};

// For an account that was removed: forgets up to kPurgeStep rows. False: more are left.
bool PurgeDeletedRows(Changeset& changes, replog::PartitionId partition, std::uint32_t account);

}  // namespace store
