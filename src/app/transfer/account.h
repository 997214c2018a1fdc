// What a running node has in an account, as imports and exports ask for it.
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "app/transfer/node.h"
#include "base/result.h"
#include "transfer/mail_source.h"
#include "transfer/mail_target.h"
#include "transfer/stored_account.h"

namespace app {

struct AccountMailbox {
  std::string id;
  std::string use;  // As transfer::SourceFolder::use.
  std::uint32_t messages = 0;
  transfer::TargetMailbox target;  // Its mails only after ListMails.
};

struct AccountListing {
  std::vector<AccountMailbox> mailboxes;
  std::set<std::string> subscriptions;  // Also of names that are no mailboxes.
  std::string uidl_format;              // Of the node's POP3 server.
  std::string export_id;                // As in transfer::ExportScope.
  std::uint64_t era = 0;                // The same.
};

// Those that can have mail. Errors: kNotFound (no such account), as of TransferNode::Call.
base::Result<AccountListing> ListAccount(TransferNode* node, const std::string& address);

// Their ids, names, uses and UIDs.
std::vector<store::Mailbox> MailboxesOf(const AccountListing& account);

// An account of the running node. Borrows the node.
class NodeAccount final : public transfer::StoredAccount {
 public:
  NodeAccount(TransferNode* node, std::string address) : node_(node), address_(std::move(address)) {}

  base::Result<std::vector<store::Mailbox>> ListMailboxes() override;
  base::Result<std::vector<store::KnownOrigin>> FindOrigins(store::MailboxId mailbox,
                                                            const std::vector<transfer::Origin>& origins) override;
  base::Result<std::vector<transfer::StoredMail>> ListSome(store::MailboxId mailbox, std::uint32_t first_uid) override;
  base::Result<std::string> ReadPiece(store::MailboxId mailbox, std::uint32_t uid, std::uint64_t offset) override;

 private:
  TransferNode* node_;
  std::string address_;
};

base::Result<std::vector<store::KnownOrigin>> FindOrigins(TransferNode* node, const std::string& mailbox_id,
                                                          const std::vector<transfer::Origin>& origins);

struct ListedValue {
  std::uint64_t revision = 0;
  std::uint64_t size_bytes = 0;
};
using AccountValues = std::map<std::string, ListedValue>;
base::Result<AccountValues> ListValues(TransferNode* node, const std::string& address);

// By UID.
base::Result<std::vector<transfer::TargetMail>> ListMails(TransferNode* node, const std::string& mailbox_id);
// Some of these mails, by UID: in few requests, which take the disk as much time as one. The others are to be read by
// ReadMail.
using ReadMails = std::map<std::uint32_t, std::string>;
base::Result<ReadMails> ReadSmallMails(TransferNode* node, const std::string& mailbox_id,
                                       const std::vector<const transfer::TargetMail*>& mails);
// All its bytes. Errors: kNotFound (expunged since), kCorrupt.
base::Result<std::string> ReadMail(TransferNode* node, const std::string& mailbox_id, const transfer::TargetMail& mail);

}  // namespace app
