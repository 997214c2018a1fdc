// RestoredAccess: which of a backup's credentials, secrets, forwarding and rules an account gets back.
// docs/reference/backup.md, "Account restore"
#pragma once

#include <string>
#include <vector>

#include "admin/accounts/access_digests.h"
#include "app/backup/account/current_account.h"
#include "app/transfer/node.h"
#include "backup/account/account_reader.h"
#include "base/result.h"

namespace app {

// A value.
class RestoredAccess {
 public:
  // What was still in force at its purge. Without a tombstone that is all that the backup has.
  static RestoredAccess OfNewAccount(const backup::SavedAccount& saved, const CurrentAccount& current);
  // The values that the account lacks, without any that may have been revoked. Blocks.
  static base::Result<RestoredAccess> OfExistingAccount(TransferNode* node, const std::string& address,
                                                        const backup::SavedAccount& saved,
                                                        const CurrentAccount& current);

  const store::Credentials& credentials() const { return access_.credentials; }
  const std::vector<store::AccountValue>& values() const { return access_.values; }
  // `user secure` always replaces a password, so one that was still in force at the purge proves that it has not run.
  // Nothing proves that of an account that has none of its own, or that exists.
  bool MayHaveBeenSecured() const;

  // Sentences about what is left out, and what works again although nobody knows whether it should. Blocks.
  std::vector<std::string> Describe(TransferNode* node, const std::string& address) const;

 private:
  explicit RestoredAccess(const backup::SavedAccount& saved) : access_{saved.credentials, saved.values.values} {}
  std::vector<std::string> DescribeUnchecked(TransferNode* node, const std::string& address) const;

  admin::AccountAccess access_;
  admin::RevokedAccess revoked_;
  admin::RevokedSettings revoked_settings_;
  AccountFate fate_ = AccountFate::kPresent;
};

// Whether the account has become a team, or was offboarded, after the backup. Blocks.
base::Result<bool> HasLostOwner(TransferNode* node, const std::string& address, const backup::SavedAccount& saved);

}  // namespace app
