// CollectionRestore: brings back the calendars and address books of an account in a backup.
// docs/design/calendars.md, "Account events"
#pragma once

#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "app/transfer/import.h"
#include "app/transfer/node.h"
#include "backup/account/account_reader.h"
#include "base/result.h"
#include "collections/recovery.h"

namespace app {

// It adds what is missing, as collections::Recover() does, and can be repeated.
//
// Thread: one; calls block. Borrows node and reader. Memory: the UIDs of all objects.
class CollectionRestore {
 public:
  CollectionRestore(TransferNode* node, std::string address, backup::AccountReader* reader, ImportRun::Listener tell)
      : node_(node), address_(std::move(address)), reader_(reader), tell_(std::move(tell)) {}

  // With `replaces`, an object that has changed gets the backup's version, as by scheduling::RevertObject().
  // Errors: those of the node and of the backup's target. What is damaged in the backup is told and counted.
  base::Result<> Run(bool replaces);

  const collections::Recovered& counts() const { return counts_; }
  // Of each collection that the node has now: its UIDVALIDITY in the backup, and the one there.
  const std::map<std::uint32_t, std::uint32_t>& uid_validities() const { return uid_validities_; }

 private:
  using Message = backup::AccountReader::Message;

  base::Result<> UndeleteNewerVersions(const std::set<std::string>& uids);
  base::Result<> Restore(const store::Mailbox& mailbox, const std::vector<Message>& messages);
  base::Result<> Send(const store::Mailbox& mailbox, collections::LostObjects* batch);

  TransferNode* node_;
  std::string address_;
  backup::AccountReader* reader_;
  ImportRun::Listener tell_;
  bool replaces_ = false;
  std::set<std::string> sent_uids_;
  collections::Recovered counts_;
  std::map<std::uint32_t, std::uint32_t> uid_validities_;
};

}  // namespace app
