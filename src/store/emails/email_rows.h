// The rows of an account's Emails, threads, folders and change log. docs/format/store.md, "Emails"
//
// They are derived from messages and names. An account without its LogRow has none of them, and is indexed anew.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "store/emails/email_types.h"
#include "store/index/keys.h"
#include "store/index/rows.h"

namespace store {

// The byte after the account's number; a key without it is that of the LogRow. On disk: never renumber.
enum class EmailRowKind : char {
  kChange = 'C',  // number -> ChangeRow
  kEmail = 'E',   // date, digest -> NumberRow
  kFolder = 'F',  // slot -> FolderRow
  kThread = 'T',  // thread key -> ThreadRow
};
inline constexpr std::size_t kEmailFieldsOffset = kFieldsOffset + 4 + 1;

// Also the prefix of all these rows of the account.
RowKey LogKey(AccountId account);
// The prefix of the rows of one kind.
RowKey LogKey(AccountId account, EmailRowKind kind);
RowKey EmailKey(AccountId account, const EmailId& id);

// Whether it is a valid row of RowKind::kEmails. The key has no partition in front.
bool IsEmailRow(std::string_view key, std::string_view value);

struct LogRow {
  // The log had reached `number` at `time`. Most entries carry no time, so these tell how old a tombstone is at least.
  struct Mark {
    std::uint64_t number = 0;
    base::WallTime time{};
    friend auto Fields(base::Of<Mark> auto& v) { return std::tie(v.number, v.time); }
  };

  LogState state{};                       // Era 0: it has ended, and the next IndexEmailsEntry starts another.
  std::uint64_t floor = 0;                // See LogCursor.
  std::uint64_t folders_forgotten = 0;    // See LogPage.
  std::uint64_t expired = 0;              // No tombstone is left up to this number.
  std::vector<Mark> marks{};              // Ascending.
  std::vector<std::uint64_t> advances{};  // The ids of the last AdvanceLogEntries.

  void EncodeTo(std::string& out) const;
  bool DecodeFrom(std::string_view in);
  friend auto Fields(base::Of<LogRow> auto& v) {
    return std::tie(v.state, v.floor, v.folders_forgotten, v.expired, v.marks, v.advances);
  }
};

// As store::Email.
struct EmailRow {
  struct Copy {
    std::uint32_t mailbox = 0;
    std::uint32_t uid = 0;
    std::uint8_t system = 0;
    std::vector<std::uint16_t> keywords{};  // As in the MessageRow.
    friend auto Fields(base::Of<Copy> auto& v) { return std::tie(v.mailbox, v.uid, v.system, v.keywords); }
  };

  EmailId id{};
  ThreadId thread{};
  std::uint64_t size_bytes = 0;
  std::uint64_t created = 0;
  std::vector<Copy> copies{};
  std::vector<Stay> stays{};
  std::vector<std::uint64_t> thread_keys{};  // It holds a reference to the ThreadRow of each.

  // Null: there is none.
  Copy* FindCopy(std::uint32_t mailbox, std::uint32_t uid);
  friend auto Fields(base::Of<EmailRow> auto& v) {
    return std::tie(v.id, v.thread, v.size_bytes, v.created, v.copies, v.stays, v.thread_keys);
  }
};

// On disk: never renumber.
enum class ObjectType : std::uint8_t { kEmail = 0, kMailbox = 1 };
constexpr auto LastOf(ObjectType /*any*/) {
  return ObjectType::kMailbox;
}

// The object whose last change has this number. An Email lies here whole, so that a reader needs only one scan.
struct ChangeRow {
  ObjectType type = ObjectType::kEmail;
  EmailRow email{};
  std::uint64_t folder_slot = 0;

  void EncodeTo(std::string& out) const;
  bool DecodeFrom(std::string_view in);
};

// Where an Email's ChangeRow is.
struct NumberRow {
  std::uint64_t number = 0;

  void EncodeTo(std::string& out) const;
  bool DecodeFrom(std::string_view in);
};

struct FolderRow {
  LoggedFolder folder{};
  std::uint32_t indexed_below = 1;  // Each message with a smaller UID is a copy of an Email.
  std::uint32_t copies = 0;

  void EncodeTo(std::string& out) const;
  bool DecodeFrom(std::string_view in);
  friend auto Fields(base::Of<FolderRow> auto& v) { return std::tie(v.folder, v.indexed_below, v.copies); }
};

// Copies and stays name a mailbox by its number alone, so that finds its row.
constexpr std::uint64_t SlotOfMailbox(std::uint32_t mailbox) {
  return std::uint64_t{mailbox} << 32;
}
// For a folder that no copy names: a mere parent, or the id that an empty mailbox had with an earlier UIDVALIDITY.
inline std::uint64_t SlotWithoutMail(const FolderId& id) {
  return SlotOfMailbox(NumberOf(id.mailbox)) | id.uid_validity;
}

// A thread's id is usually the key of its first message, so one row serves both purposes.
struct ThreadRow {
  ThreadId thread{};             // That an Email with this key joins.
  std::uint32_t references = 0;  // Emails that have this key.
  std::uint32_t members = 0;     // Emails of the thread that has this id.

  void EncodeTo(std::string& out) const;
  bool DecodeFrom(std::string_view in);
  friend auto Fields(base::Of<ThreadRow> auto& v) { return std::tie(v.thread, v.references, v.members); }
};

EmailId EmailIdOf(const MessageRow& message);
// Of a copy that came when its Email had kCopiesPerEmailMax.
EmailId IdOfExtraCopy(const EmailId& id, std::uint32_t mailbox, std::uint32_t uid);

// Digests of the base subject with each Message-ID that the header names, the oldest ancestor first. Two messages
// belong to one thread if they share one (RFC 8621 §3).
inline constexpr std::size_t kThreadKeysMax = 8;
std::vector<std::uint64_t> ThreadKeysOf(std::string_view header);

// The first 64 bits of SHA-256. Ids are made of it, so it never changes.
std::uint64_t ShortDigestOf(std::string_view bytes);

}  // namespace store
