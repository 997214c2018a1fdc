// What a reader gets from the change log of an account. docs/design/storage.md, "Emails and the change log"
//
// Each change of an object takes the next number of its account, and the log holds each object once, at the number of
// its last change. So the log from 0 on is the whole account, and the log from any other number on is what has changed.
// The structs travel between nodes: a released field list never changes.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "store/emails/email_ids.h"
#include "store/sharing/access_list.h"
#include "store/types.h"

namespace store {

// A further copy of a message is an Email of its own.
inline constexpr std::size_t kCopiesPerEmailMax = 100;
// A further reply starts another thread.
inline constexpr std::size_t kEmailsPerThreadMax = 100;

constexpr auto LastOf(SpecialUse /*any*/) {
  return kLastSpecialUse;
}

// Numbers can be compared only within an era. A restore or a repair starts another one.
struct LogState {
  std::uint64_t era = 0;  // Random, and never 0 in a state that was read.
  std::uint64_t number = 0;

  friend bool operator==(const LogState&, const LogState&) = default;
  friend auto Fields(base::Of<LogState> auto& v) { return std::tie(v.era, v.number); }
};

// A message row of an Email. A mailbox may have several.
struct EmailCopy {
  MailboxId mailbox{};
  std::uint32_t uid = 0;
  Flags flags{};  // As stored: with \Deleted, and with the seen marks of all users (sharing/user_view.h).

  friend bool operator==(const EmailCopy&, const EmailCopy&) = default;
  friend auto Fields(base::Of<EmailCopy> auto& v) { return std::tie(v.mailbox, v.uid, v.flags); }
};

// A time during which a mailbox had a copy without \Deleted.
struct Stay {
  MailboxId mailbox{};
  std::uint64_t entered = 0;
  std::uint64_t left = 0;     // 0: it still has one. A move leaves and enters at the same number.
  std::uint64_t changed = 0;  // The last change of the copies in this mailbox, from `entered` to `left`.

  bool Covers(std::uint64_t number) const { return entered <= number && (left == 0 || number < left); }
  friend bool operator==(const Stay&, const Stay&) = default;
  friend auto Fields(base::Of<Stay> auto& v) { return std::tie(v.mailbox, v.entered, v.left, v.changed); }
};

// Without copies it is a tombstone, which an undelete may bring back to life. A thread changes exactly when one of its
// Emails enters or leaves a mailbox, so its changes follow from the stays, for each user's own set of folders.
struct Email {
  EmailId id{};
  ThreadId thread{};  // Never changes.
  std::uint64_t size_bytes = 0;
  std::uint64_t created = 0;
  std::uint64_t changed = 0;
  std::vector<EmailCopy> copies{};  // By mailbox and UID.
  std::vector<Stay> stays{};        // By `entered`. See LoggedFolder::forgotten.

  friend bool operator==(const Email&, const Email&) = default;
  friend auto Fields(base::Of<Email> auto& v) {
    return std::tie(v.id, v.thread, v.size_bytes, v.created, v.changed, v.copies, v.stays);
  }
};

// A mailbox, or a name that is only a parent. The hidden folders of withdrawn mail are not among them.
struct LoggedFolder {
  FolderId id{};
  std::optional<FolderId> parent{};
  std::string name{};  // The whole path, as Mailbox::name. Empty in a tombstone.
  SpecialUse use = SpecialUse::kNone;
  bool subscribed = false;  // By the owner.
  std::uint32_t sort_order = 0;
  std::uint64_t created = 0;
  std::uint64_t changed = 0;  // Of the fields above.

  // About its mail. Nothing that happens in another folder changes them.
  std::uint64_t last_change = 0;           // The greatest Stay::changed, or a later LogAdvance.
  std::uint64_t last_entered_or_left = 0;  // The greatest Stay::entered or Stay::left.
  std::uint64_t last_new = 0;              // An Email was created in it.
  std::uint64_t forgotten = 0;             // The greatest Stay::left of the stays that were dropped.

  // Then `changed` is the number of its deletion.
  bool is_destroyed() const { return name.empty(); }
  friend bool operator==(const LoggedFolder&, const LoggedFolder&) = default;
  friend auto Fields(base::Of<LoggedFolder> auto& v) {
    return std::tie(v.id, v.parent, v.name, v.use, v.subscribed, v.sort_order, v.created, v.changed, v.last_change,
                    v.last_entered_or_left, v.last_new, v.forgotten);
  }
};

// How far a reader has come. The default is that of a reader who has nothing.
struct LogCursor {
  LogState state{};
  std::uint64_t floor = 0;  // The tombstones that changed up to this number are gone. The reader may drop them too.
  std::uint64_t values_revision = 0;

  friend bool operator==(const LogCursor&, const LogCursor&) = default;
  friend auto Fields(base::Of<LogCursor> auto& v) { return std::tie(v.state, v.floor, v.values_revision); }
};

// A reader replaces the objects that it has by those of each page. After a page without `has_more` it has the account
// exactly as it was at `next.state`, whatever changed between the pages.
struct LogPage {
  LogCursor next{};
  bool is_reset = false;  // The reader drops all that it has first: the page starts from the beginning.
  bool has_more = false;
  std::vector<Email> emails{};  // By `changed`, with tombstones.
  // All of them, by id and with tombstones, unless the log is still at the cursor's state.
  std::optional<std::vector<LoggedFolder>> folders{};
  std::uint64_t folders_forgotten = 0;  // The greatest `changed` of the folders whose tombstones are gone.
  Account account{};                    // Address, usage, own quota and the revision of its values, as of this page.
  std::optional<AccessList> access{};   // After a reset, and whenever any value of the account has changed.

  friend auto Fields(base::Of<LogPage> auto& v) {
    return std::tie(v.next, v.is_reset, v.has_more, v.emails, v.folders, v.folders_forgotten, v.account, v.access);
  }
};

// A summary has no Emails, and its cursor is at the end of the log.
enum class LogDetail : std::uint8_t { kSummary, kEmails };
constexpr auto LastOf(LogDetail /*any*/) {
  return LogDetail::kEmails;
}

// Takes new numbers although no message or mailbox changes.
struct LogAdvance {
  static constexpr std::size_t kObjectsMax = 1000;  // In each list.

  std::optional<LogState> expected{};  // Compare-and-advance, for ifInState: only if the log is still at this state.
  std::vector<FolderId> folders{};     // They get a new `last_change`.
  std::vector<FolderId> renumbered_folders{};  // They get a new `changed`.
  std::vector<EmailId> emails{};  // They count as changed, in all their mailboxes. Unknown ones are passed over.

  friend auto Fields(base::Of<LogAdvance> auto& v) {
    return std::tie(v.expected, v.folders, v.renumbered_folders, v.emails);
  }
};

// The ids of one message of a mailbox.
struct MessageIds {
  std::uint32_t uid = 0;
  EmailId email{};
  std::optional<ThreadId> thread{};

  friend bool operator==(const MessageIds&, const MessageIds&) = default;
  friend auto Fields(base::Of<MessageIds> auto& v) { return std::tie(v.uid, v.email, v.thread); }
};

}  // namespace store
