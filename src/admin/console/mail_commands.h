// MailCommands: mail.find, mail.move_to_inbox, trace.queued: finding an account's mail wherever it is.
#pragma once

#include <string>

#include "admin/accounts/parts.h"
#include "admin/console/whereabouts.h"
#include "admin/operations/mail.h"
#include "admin/operations/queue.h"
#include "console/activity.h"
#include "mailboxes/services.h"

namespace admin {

// Thread: the node's shard. Borrows all; `labels` may be null.
class MailCommands {
 public:
  MailCommands(const accounts::Site* site, const UserCommands* users, console::Activity* activity,
               filter::Labels* labels)
      : site_(site), users_(users), activity_(activity), mail_{.client = site->mail, .labels = labels} {}

  // These commands run others of the same table.
  void AddTo(CommandTable* table);

 private:
  Answer Find(op::MailFind request);
  Answer MoveToInbox(op::MailMoveToInbox request) const;

  struct Listing {
    boost::json::array rows;
    bool is_whole = false;
    bool lacks_partitions = false;  // Some queues have no leader.
  };

  // False: a node has not answered.
  async::Task<base::Result<bool>> AddTraces(std::string account, std::string text, bool is_narrowed,
                                            Whereabouts* found) const;
  // The member `rows` of the first few pages, until there are `wanted`.
  async::Task<base::Result<Listing>> ReadPages(std::string command, boost::json::object arguments, std::string rows,
                                               std::size_t wanted) const;

  const accounts::Site* site_;
  const UserCommands* users_;
  console::Activity* activity_;
  mailboxes::Services mail_;
  const CommandTable* table_ = nullptr;
  std::multiset<store::AccountId> searching_;
};

}  // namespace admin
