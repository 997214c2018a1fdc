// FolderCopy: compares a folder of a source with its mailbox here, and copies what is missing. Every import, restore
// and migration moves its mail with it. docs/design/accounts.md, "Migration"
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <vector>

#include "base/result.h"
#include "transfer/equal_mails.h"
#include "transfer/folder_report.h"
#include "transfer/label_copies.h"
#include "transfer/mail_matches.h"
#include "transfer/mail_source.h"

namespace transfer {

using MailList = std::vector<const SourceMail*>;

// Each keeps the order of the page. The rest needs no copy: it was deleted or moved here, or came another way.
struct SortedMails {
  MailList known;                          // By an import, and still here: they may have other flags there now.
  MailList missing;                        // To be copied, unless `mailbox` has their content.
  store::MailboxId mailbox{};              // 0: no content is compared.
  std::vector<std::uint32_t> uids_here{};  // Of its mails that stand for others than the missing ones.
};

struct MailBatch {
  MailList mails{};
  std::vector<std::string> bytes{};
  std::uint64_t size_bytes = 0;
  bool keeps_uids = true;  // If the target keeps any.
};

struct CopyPosition {
  std::uint32_t next_uid = 0;  // The report counts exactly the mails below it.
  store::Usage done{};         // Of the missing mails.
  store::Usage expected{};     // All of them, with an estimate for later pages.
};

// The mailbox that a folder is copied into, as the command or the node reaches it. Thread: one; calls block.
class CopyTarget {
 public:
  virtual ~CopyTarget() = default;

  // It may give mails the origin under which they are to be stored.
  virtual base::Result<SortedMails> Sort(std::vector<SourceMail>* mails) = 0;
  virtual base::Result<> StoreFlags(const MailList& mails) = 0;
  // An outcome for each mail, which is durable if that is a success. kExists: its UID is taken.
  virtual base::Result<std::vector<base::Result<>>> Store(MailBatch batch) = 0;
  // A missing mail is not stored, because the mailbox has an equal one.
  virtual void NoteRecognised() {}
  // A mail or a keyword is left behind. kBusy: the source calls that temporary.
  virtual void Fault(const base::Error& error) = 0;
  // After each batch and each page. False: the copy stops here.
  virtual base::Result<bool> Advance(const CopyPosition& position) = 0;
};

struct CopyOptions {
  bool is_dry_run = false;  // It compares, and reads no mail.
  std::uint64_t mail_bytes_max = UINT64_MAX;
  std::size_t batch_mails_max = 64;
  std::uint64_t batch_bytes_max = 1u << 20;  // A larger mail goes alone.
};

// A mail counts as copied only if the target has it, by its origin or its content, or has just taken it. One that fails
// is named in the report, and stops no other. While the target stores a batch, the source is already working on the
// next.
//
// Thread: one; calls block. Borrows all of Parts. Errors: those of the target, of listing the folder, and those of the
// source for which IsOfConnection() holds. The report and the matches are then only valid as they were at the last
// Advance().
class FolderCopy {
 public:
  struct Parts {
    MailSource* source;
    const SourceFolder* folder;
    CopyTarget* target;
    StoredAccount* account;
    FolderReport* report;  // Its counts are continued.
    MailMatches* matches;  // The same. Who keeps them for a later copy adds the UIDs of the mails that are stored.
  };
  FolderCopy(Parts parts, CopyOptions options) : parts_(parts), options_(options), labels_(parts.account) {}

  // From that UID to the end of the folder, or until the target stops it.
  base::Result<> Run(std::uint32_t first_uid);
  // Only these mails, in their order.
  base::Result<> CopyPage(MailPage page);

 private:
  base::Result<> PrepareComparing(const SortedMails& sorted);
  base::Result<> TakeKnownOrigins(store::MailboxId mailbox);
  base::Result<> CopyMissing(const MailPage& page, std::span<const SourceMail* const> missing);
  base::Result<MailList> AnnounceBatch(const MailPage& page, std::span<const SourceMail* const>* rest);
  base::Result<> CheckCanBeRead(const MailPage& page, const SourceMail& mail) const;
  base::Result<> ReadInto(const MailPage& page, const SourceMail* mail, MailBatch* batch);
  base::Result<> Store(MailBatch* batch);
  base::Result<> CopyWithNewUids();
  void Recognise(const SourceMail& mail);
  void LeaveBehind(const SourceMail& mail, const base::Error& error);

  Parts parts_;
  CopyOptions options_;
  LabelCopies labels_;
  std::optional<EqualMails> equal_;  // From the first missing mail on.
  CopyPosition position_;
  bool is_stopped_ = false;
  std::set<std::string> foreign_keywords_;
  std::vector<SourceMail> uid_taken_;  // They get new UIDs at the end, where they take none from another mail.
};

}  // namespace transfer
