// FolderProgress: how far one folder of the old server has been copied. docs/format/accounts.md, "Migration"
#pragma once

#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "base/fields.h"
#include "store/types.h"
#include "transfer/folder_report.h"
#include "transfer/mail_matches.h"

namespace migration {

// An account record, by a digest of the folder's name at the old server. The counts are those of the messages below
// `uids_counted`, so a turn can continue them.
struct FolderProgress {
  static constexpr std::string_view kName = "migration/";
  static constexpr std::uint8_t kRecordVersion = 1;

  store::MailboxId mailbox{};  // Where its mail goes, also after the user has renamed that.
  std::uint32_t uid_validity = 0;
  std::uint32_t uids_done = 0;  // Some round has copied or left out each message below this UID.
  std::uint64_t mails = 0;      // That are copied.
  std::uint64_t mails_left_out = 0;
  std::string name{};  // At the old server.
  // Those that `mails_left_out` counts, and then those of earlier rounds that have not been tried again yet.
  std::vector<std::uint32_t> uids_left_out{};
  std::string why_left_out{};  // For the last one that is counted.

  std::uint32_t round = 0;         // The accounts::Migration::round that the counts belong to. 0: count again.
  std::uint32_t uids_counted = 0;  // Where that round continues.
  bool is_complete = false;
  std::uint64_t bytes = 0;  // That are copied.
  std::uint64_t source_mails = 0;
  std::uint64_t source_bytes = 0;
  std::string mailbox_name{};  // Until there is a `mailbox`.
  transfer::Skipped skipped = transfer::Skipped::kNo;
  bool is_view = false;
  std::string trouble{};
  std::vector<transfer::LeftBehind> described{};  // The first of those that are left out.
  std::uint32_t uids_deleted = 0;                 // The mailbox that had the mail below this UID is gone.
  bool has_newest = false;                        // The newest messages have been copied ahead of the others.
  std::vector<store::Origin> newest{};            // Those, until they are moved behind the others.
  std::string login{};  // At the old server. Another one can have a folder with the same name and UIDVALIDITY.
  transfer::MailMatches matches{};
  bool lacks_matches = false;  // Some recognised or copied UIDs had no room, so the next round compares again.
  // Those that some round has copied or recognised. A source may hide a message, and show it later.
  transfer::UidSet uids_copied{};
  bool has_uids_copied = false;  // False: an older release has written the record, and kept only `uids_done`.

  bool has_mailbox() const { return mailbox != store::MailboxId(); }
  std::span<const std::uint32_t> counted_left_out() const;
  // Its mailbox was deleted, or purged and restored as `successor`. The origins went with it, so only the UIDs can
  // still tell what has been copied.
  void ReplaceMailbox(store::MailboxId successor);
  // Whether the message was in a mailbox that is gone.
  bool WasDeletedWithMailbox(std::uint32_t uid) const;
  // Before a round continues the record.
  void AdoptOlderRecord();
  // Leaves as many as the record has room for.
  void CutMatches();
  // Without `mails_here`.
  transfer::FolderReport ToReport() const;
  void SetReport(const transfer::FolderReport& report);

  friend bool operator==(const FolderProgress&, const FolderProgress&) = default;
  friend auto Fields(base::Of<FolderProgress> auto& v) {
    return std::tie(v.mailbox, v.uid_validity, v.uids_done, v.mails, v.mails_left_out, v.name, v.uids_left_out,
                    v.why_left_out, v.round, v.uids_counted, v.is_complete, v.bytes, v.source_mails, v.source_bytes,
                    v.mailbox_name, v.skipped, v.is_view, v.trouble, v.described, v.uids_deleted, v.has_newest,
                    v.newest, v.login, v.matches, v.lacks_matches, v.uids_copied, v.has_uids_copied);
  }
};

}  // namespace migration
