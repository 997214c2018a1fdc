// MailCommands: mail.find, mail.move_to_inbox, trace.queued: finding an account's mail wherever it is.
#pragma once

#include <string>

#include "admin/accounts/parts.h"
#include "admin/console/whereabouts.h"
#include "console/activity.h"
#include "filter/training/learn_labels.h"

namespace admin {

// Thread: the node's shard. Borrows all; `labels` may be null.
class MailCommands {
 public:
  MailCommands(const AccountParts* parts, console::Activity* activity, filter::Labels* labels)
      : parts_(parts), activity_(activity), labels_(labels) {}

  // These commands run others of the same table.
  void AddTo(CommandTable* table);

 private:
  CommandAnswer Find(Arguments arguments);
  CommandAnswer MoveToInbox(Arguments arguments) const;
  CommandAnswer TraceQueued(Arguments arguments) const;

  async::Task<base::Result<>> AddTraces(std::string account, std::string text, Whereabouts* found) const;
  // The member `rows` of the first few pages.
  async::Task<base::Result<boost::json::array>> ReadPages(std::string command, boost::json::object arguments,
                                                          std::string rows) const;

  const AccountParts* parts_;
  console::Activity* activity_;
  filter::Labels* labels_;
  const CommandTable* table_ = nullptr;
  std::multiset<store::AccountId> searching_;
};

}  // namespace admin
