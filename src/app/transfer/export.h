// ExportRun: writes the mail of an account of a running node to a target. docs/reference/migration.md.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "app/transfer/account.h"
#include "app/transfer/node.h"
#include "app/transfer/progress.h"
#include "base/result.h"
#include "transfer/mail_target.h"

namespace app {

struct ExportOptions {
  std::string address;
  std::vector<std::string> mailboxes;  // Only these; empty: all.
};

struct ExportReport {
  std::uint64_t mailboxes = 0;
  std::uint64_t exported = 0;
  std::uint64_t bytes = 0;
  std::uint64_t were_there = 0;  // Written by an earlier run.
  std::uint64_t failed = 0;      // Mails and mailboxes that could not be written, each with its sentence.
};
boost::json::object ToJson(const ExportReport& report);

// Adds the folders of a spread archive's shards that have had mail, as subfolders such as INBOX/shard-17: UIDs are
// unique only within a shard. Those below a selected mailbox are selected too.
base::Result<> AddShardFolders(TransferNode* node, AccountListing* account, ExportOptions* options);

// Thread: one; calls block. Borrows node and target, which outlive it. Memory: about 200 bytes a mail of the mailbox at
// work, and some hundred KiB of mail, or one large mail. While it writes mails another thread asks the node for the
// next ones.
class ExportRun {
 public:
  // Gets a sentence for each thing that could not be written.
  using Tell = std::function<void(const std::string&)>;
  // `account` is what ListAccount gave for the address.
  ExportRun(TransferNode* node, AccountListing account, transfer::MailTarget* target, ExportOptions options,
            TransferProgress* progress, Tell tell)
      : node_(node),
        account_(std::move(account)),
        target_(target),
        options_(std::move(options)),
        progress_(progress),
        tell_(std::move(tell)) {}

  // Errors: what keeps all of it from going on.
  base::Result<ExportReport> Run();

 private:
  base::Result<> KeepChosen();
  void AddUidls(transfer::TargetMailbox* mailbox) const;
  base::Result<> Export(const AccountMailbox& mailbox);
  // Mails that are read together.
  using Group = std::vector<const transfer::TargetMail*>;
  base::Result<> ExportMails(const AccountMailbox& mailbox);
  base::Result<Group> NextGroup(const std::vector<transfer::TargetMail>& mails, std::size_t* at);
  base::Result<> Write(const AccountMailbox& mailbox, const Group& group, base::Result<ReadMails> read);
  base::Result<> WriteMail(const AccountMailbox& mailbox, const transfer::TargetMail& mail, std::string* read);
  void Failed(const std::string& sentence);

  TransferNode* node_;
  AccountListing account_;
  transfer::MailTarget* target_;
  ExportOptions options_;
  TransferProgress* progress_;
  Tell tell_;
  ExportReport report_;
};

}  // namespace app
