// ReadpstMending: replaces the mail that readpst composed for an earlier import by the same mail from the PST file.
// docs/design/storage.md, "Import and export"
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "app/transfer/account.h"
#include "app/transfer/import_report.h"
#include "app/transfer/node.h"
#include "base/result.h"
#include "transfer/mail_source.h"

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
    std::string mailbox_id;                // Where its mail is imported.
  };

  ReadpstMending(TransferNode* node, transfer::MailSource* source, ImportReport* report)
      : node_(node), source_(source), report_(report) {}

  // Reads the beginning of every mail of the account. Returns a sentence for each mail whose replacement the node has
  // refused. Errors: those of the node and the source.
  base::Result<std::vector<std::string>> Run(const std::string& address, const std::vector<Folder>& folders);
  // Returns whether the account has the mail from a mending, and counts one of an earlier run. Once for each mail.
  bool Take(const transfer::SourceFolder& folder, const transfer::SourceMail& mail);

 private:
  struct OldMail {
    std::string mailbox_id;
    transfer::TargetMail mail;
  };
  struct NewMail {
    const Folder* folder;
    transfer::SourceMail mail;
    std::string mark;
    std::vector<transfer::Origin> keys{};
  };

  base::Result<> Scan(const std::string& address);
  base::Result<std::vector<NewMail>> ListNewMails(const std::vector<Folder>& folders);
  base::Result<> ReplaceOne(const NewMail& mail, bool may_have_moved);
  base::Result<> Replace(const OldMail& old, const NewMail& mail);

  TransferNode* node_;
  transfer::MailSource* source_;
  ImportReport* report_;
  std::multimap<transfer::Origin, OldMail> old_mails_;  // By the first of transfer::KeysOfOutlookMail().
  std::set<std::string> marks_before_;
  std::set<std::string> marks_now_;
  std::vector<std::string> refusals_;
};

}  // namespace app
