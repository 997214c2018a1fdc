// SharingCommands: team.add, team.list, acl.list, acl.grant, acl.revoke, acl.grant_group, acl.revoke_group: team
// mailboxes, and the rights on any account's folders. docs/guide/shared-mailboxes.md
#pragma once

#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "admin/commands/user_commands.h"
#include "admin/control/command_table.h"
#include "base/result.h"
#include "gateway/client.h"
#include "store/sharing/access_list.h"

namespace admin {

// Thread: the node's shard. Borrows both parts, which outlive it.
class SharingCommands {
 public:
  SharingCommands(const accounts::Site* site, UserCommands* users) : site_(site), mail_(site->mail), users_(users) {}

  void AddTo(CommandTable* table);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;
  // Whose rights on what a command is about.
  struct Subject {
    store::Account owner;
    std::string user;
    std::string folder;                   // Empty: all folders, also future ones.
    std::vector<store::Mailbox> folders;  // That one and those below it, or all.
  };

  Answer AddTeam(Arguments arguments);
  Answer ListTeams(Arguments arguments);
  Answer List(Arguments arguments);
  Answer Grant(Arguments arguments);
  Answer Revoke(Arguments arguments);
  Answer SetGroupRights(bool grants, Arguments arguments);

  async::Task<base::Result<Subject>> FindSubject(Arguments arguments);
  async::Task<base::Result<>> SetRights(const Subject* subject, store::Rights rights);
  async::Task<base::Result<>> AdjustSubscriptions(const Subject* subject);

  const accounts::Site* site_;
  gateway::Client* mail_;
  UserCommands* users_;
};

}  // namespace admin
