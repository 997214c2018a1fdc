// ReadpstMending: replaces the mail that readpst composed for an earlier import by the same mail from the PST file.
// docs/design/storage.md, "Import and export"
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "app/transfer/account.h"
#include "app/transfer/import_report.h"
#include "app/transfer/node.h"
#include "base/result.h"
#include "transfer/mail_source.h"
#include "transfer/readpst_output.h"

namespace app {

// A mail is replaced in the mailbox where it lies now, and keeps the flags that it has there. The replacement begins
// with a field that names its mail in the source, by which later runs know it wherever it is moved.
//
// Durability: the old mail is expunged after the new one is stored, and a run that was cut short between the two is
// completed by the next. Thread: one; calls block. Borrows node, source and report.
class ReadpstMending {
 public:
  struct Folder {
    const transfer::SourceFolder* source;  // Outlives Run().
    std::string mailbox_id;                // Where its mail is imported. Empty: a dry run has not made the mailbox.
  };

  // A dry run counts the same, and changes nothing.
  ReadpstMending(TransferNode* node, transfer::MailSource* source, ImportReport* report, bool is_dry_run)
      : node_(node), source_(source), report_(report), is_dry_run_(is_dry_run) {}

  // Reads the beginning of every mail of the account. Returns a sentence for each mail that stays, because its
  // replacement is incomplete or the node has refused it. Errors: those of the node and the source.
  base::Result<std::vector<std::string>> Run(const AccountListing& account, const std::vector<Folder>& folders);
  // Returns whether the account has the mail from a mending, and counts one of an earlier run. Once for each mail.
  bool Take(const transfer::SourceFolder& folder, const transfer::SourceMail& mail);

 private:
  struct OldMail {
    std::string mailbox_id;
    transfer::TargetMail mail;
    transfer::OutlookMailTraits traits;
  };
  struct NewMail {
    const Folder* folder;
    transfer::SourceMail mail;
    std::string mark;
    transfer::OutlookMailTraits traits;
  };

  struct Pass {
    transfer::Likeness likeness;
    bool may_have_moved;
  };

  base::Result<> Scan(const std::string& mailbox_id);
  base::Result<> AddOldMails(const std::string& mailbox_id, std::vector<OldMail> mails);
  base::Result<std::vector<NewMail>> ListNewMails(const std::vector<Folder>& folders);
  base::Result<> ReplaceOne(const NewMail& mail, Pass pass);
  base::Result<> Replace(const OldMail& old, const NewMail& mail);
  void Refuse(const NewMail& mail, std::string_view reason);

  TransferNode* node_;
  transfer::MailSource* source_;
  ImportReport* report_;
  bool is_dry_run_;
  // By the name and the second of their traits.
  std::multimap<std::pair<transfer::Origin, std::optional<std::int64_t>>, OldMail> old_mails_;
  std::set<std::string> marks_before_;
  std::set<std::string> marks_now_;
  std::vector<std::string> refusals_;
};

}  // namespace app
