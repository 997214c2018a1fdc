// Undeleter: reads an account's deleted mail and carries out an UndeletePlan.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"
#include "retention/returned_mail.h"
#include "retention/undelete_plan.h"
#include "store/deleted/folder_properties.h"

namespace retention {

struct UndeleteReport {
  struct Folder {
    std::uint64_t restored = 0;
    std::uint64_t moved_back = 0;
    bool is_made = false;
  };
  std::map<std::string, Folder> folders;  // By name. Only those in which something has happened.
  std::uint64_t left = 0;                 // Messages of the plan that the limit has left for another run.
};

// For one run. To repeat a run does no harm: what is back already is no longer among the deleted mail.
//
// Thread: that of `read`. Borrows the client. Errors: those of the client; kOverQuota.
class Undeleter {
 public:
  struct Options {
    bool is_dry_run = false;               // It only counts.
    std::uint64_t mails_max = UINT64_MAX;  // It stops after about so many.
  };

  Undeleter(gateway::Client* mail, store::AccountId account, Options options, ReadDeleted read)
      : mail_(mail), account_(account), options_(options), returned_(mail, std::move(read)) {}

  // All items that match. Waits for a folder that is just being deleted. Run() then leaves out those of these messages
  // that their folder has again, and gives the folders that it makes their role and sort order.
  async::Task<base::Result<DeletedItems>> List(store::DeletedQuery query);
  // Snoozed mail whose time has come goes to the INBOX.
  async::Task<base::Result<UndeleteReport>> Run(UndeletePlan plan, base::WallTime now);

 private:
  using Numbers = std::vector<std::uint32_t>;

  // Null: it does not exist.
  const store::Mailbox* FindFolder(const FolderRef& folder) const;
  // Makes it if it does not exist, and subscribes to it, so that mail clients show it.
  async::Task<base::Result<store::Mailbox>> OpenFolder(FolderRef folder);
  async::Task<base::Result<>> Restore(FolderRef folder, Restores restores);
  async::Task<base::Result<>> RestoreProperties(store::Mailbox folder, store::FolderProperties properties);
  async::Task<base::Result<>> MoveBack(store::MailboxId from, FolderRef to, Numbers uids,
                                       base::WallTime arrived_before);
  // False: the limit is reached, and they are left.
  bool Spend(std::size_t mails);

  gateway::Client* mail_;
  store::AccountId account_;
  Options options_;
  ReturnedMail returned_;
  std::map<std::uint32_t, store::FolderProperties> properties_;  // By the number of a deleted folder.
  std::vector<store::Mailbox> folders_;                          // Those that exist.
  std::uint64_t spent_ = 0;
  UndeleteReport report_;
};

}  // namespace retention
