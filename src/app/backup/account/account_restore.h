// AccountRestore: brings an account of a backup, or a part of it, back into a running node. docs/reference/storage.md
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>

#include "app/backup/account/backup_source.h"
#include "app/backup/account/current_account.h"
#include "app/backup/account/restored_access.h"
#include "app/transfer/account.h"
#include "app/transfer/import.h"
#include "base/result.h"
#include "collections/recovery.h"

namespace app {

struct RestoreReport {
  ImportReport mail;  // Its `failed` also counts settings that could not be restored.
  bool account_created = false;
  bool account_undeleted = false;
  std::vector<std::string> mailboxes_created;
  std::uint64_t subscriptions = 0;
  bool quota_restored = false;
  std::uint64_t senders = 0;
  std::uint64_t values = 0;
  std::uint64_t repaired = 0;  // Damaged messages that were replaced.
  collections::Recovered collections;

  bool HasChanges() const;
};
boost::json::object ToJson(const RestoreReport& report);

struct RestorePlan {
  std::string address;  // Of the node's account, which is created if it is missing.
  CurrentAccount current;
  bool may_merge = false;
  bool confirms_erased = false;
  bool replaces_objects = false;  // Events and cards that have changed get the backup's version.
};

// Adds what is missing, and replaces only damaged mail and what the plan asks for. Every step may be repeated, so a run
// that was interrupted is simply started again.
//
// Thread: one; calls block. Borrows node, source and progress, which outlive it.
class AccountRestore {
 public:
  AccountRestore(TransferNode* node, RestorePlan plan, BackupSource* source, TransferProgress* progress,
                 ImportRun::Listener tell)
      : node_(node), plan_(std::move(plan)), source_(source), progress_(progress), tell_(std::move(tell)) {}

  // Errors: what stops the whole restore. A single mail or setting that fails is told and counted. kExists: the account
  // may be another person's, and `may_merge` is false. kDenied: it was erased, and that is not confirmed.
  base::Result<RestoreReport> Run();
  // Only the mail, into a shard that exists.
  base::Result<RestoreReport> RunForShard();

 private:
  base::Result<RestoreReport> Restore();
  // True: it existed, with another password hash than the backup's.
  base::Result<bool> CreateAccount(const store::Credentials& credentials);
  // The same, with the second factor. The account is locked until the restore ends.
  base::Result<bool> CreateGuardedAccount(const RestoredAccess& access);
  base::Result<> CheckMerge();
  // Binds the account to the directory's user of the backup. Errors: kExists (it is bound to another one).
  base::Result<> RestoreBinding(const RestoredAccess& access);
  base::Result<> RestoreValues(const RestoredAccess& access);
  base::Result<> RestoreDueWork(const RestoredAccess& access);
  base::Result<> RestoreScheduledMail(const store::AccountValue& value);
  base::Result<> RestoreValue(const store::AccountValue& value);
  base::Result<> RestoreMigrationProgress(const AccountListing& account);
  base::Result<> RestoreContents(const AccountListing& before, Relation relation);
  base::Result<> RestoreCollections();
  // Records the restore, and returns the rights that are in force then.
  base::Result<boost::json::object> Finish(const AccountListing& account);
  base::Result<> RestoreSpecialUse(const store::Mailbox& saved, Relation relation);
  base::Result<> RepairMail(const AccountListing& account);
  base::Result<> RestoreMail(const AccountListing& account, Relation relation);
  base::Result<> RestoreJmapProperties(const AccountListing& before, Relation relation);
  base::Result<> RestoreSubscriptions();
  base::Result<> Subscribe(const std::string& mailbox, bool is_subscribed);
  base::Result<> RestoreQuota(Relation relation);
  base::Result<> RestoreSenders(const RestoredAccess& access);
  // Tells and counts the failure of a setting. Only a lost connection is returned.
  base::Result<> Tolerate(std::string_view what, base::Result<> outcome);
  void CountChanges(const AccountListing& before, const AccountListing& after);

  const backup::SavedAccount& saved() const { return source_->account(); }
  const std::string& address() const { return plan_.address; }

  TransferNode* node_;
  const RestorePlan plan_;
  BackupSource* source_;
  TransferProgress* progress_;
  ImportRun::Listener tell_;
  RestoreReport report_;
  std::map<std::uint32_t, std::uint32_t> restored_collections_;  // As CollectionRestore::uid_validities().
  bool is_locked_for_restore_ = false;
};

}  // namespace app
