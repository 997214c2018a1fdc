// AccountPresence: whether an account still has a mail that its own export brings back, in its old place or another.
#pragma once

#include <cstdint>
#include <string>
#include <unordered_map>
#include <vector>

#include "app/transfer/account.h"
#include "app/transfer/node.h"
#include "base/result.h"
#include "transfer/mail_source.h"

namespace app {

// A mail of the account's own backup is where it was if the mailbox with that UIDVALIDITY has its UID and date. Another
// source may have given these to another mail, so its mail needs the same bytes too. One that was moved, or restored
// before, has another UID but the same date and bytes; each mail here stands for one of the source only. Thread: one;
// calls block. Borrows node and source. Memory: about 100 bytes a mail that was added.
class AccountPresence {
 public:
  AccountPresence(TransferNode* node, transfer::MailSource* source, bool is_own_backup)
      : node_(node), source_(source), is_own_backup_(is_own_backup) {}

  // The mails of a mailbox here. Once for each.
  base::Result<> Add(const AccountMailbox& mailbox);
  bool Has(const std::string& mailbox_id) const;

  // Of a message that was imported: the same date is needed, since equal mails of two dates are two.
  bool HasDate(const std::string& mailbox_id, std::uint32_t uid, std::int64_t date_us) const;
  // The mails that are in place stand for themselves, and for no mail that was moved.
  void Claim(const transfer::SourceFolder& folder, const std::vector<transfer::SourceMail>& mails);
  // The same for those that are known by their origins.
  void Claim(const std::string& mailbox_id, const std::vector<std::uint32_t>& uids);
  // Whether the mail is here, in any place. After Claim of all folders. Errors: those of the node's connection.
  base::Result<bool> Take(const transfer::SourceFolder& folder, const transfer::SourceMail& mail);
  // The UIDs of the mails that stand for one of the source.
  void AppendTaken(const std::string& mailbox_id, std::vector<std::uint32_t>* uids) const;

 private:
  struct Mail {
    std::uint32_t mailbox = 0;  // Of ids_.
    std::uint32_t uid = 0;
    std::int64_t date_us = 0;
    std::uint64_t size_bytes = 0;
    bool is_taken = false;
  };
  std::uint32_t NumberOf(const std::string& mailbox_id) const;
  const Mail* Find(std::uint32_t mailbox, std::uint32_t uid) const;
  const Mail* FindInPlace(const transfer::SourceFolder& folder, const transfer::SourceMail& mail) const;
  // `wanted` is a transfer::ComparableText().
  base::Result<bool> HasText(const Mail& here, const std::string& wanted) const;

  TransferNode* node_;
  transfer::MailSource* source_;
  bool is_own_backup_;
  std::vector<std::string> ids_;
  std::unordered_map<std::uint32_t, std::uint32_t> by_validity_;  // UIDVALIDITY -> mailbox.
  std::vector<Mail> mails_;                                       // By mailbox and UID.
  std::unordered_multimap<std::int64_t, std::size_t> by_second_;  // Of their dates -> mails_.
};

}  // namespace app
