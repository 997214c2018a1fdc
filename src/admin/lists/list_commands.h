// The commands with which owners run their lists, and the parts of list.add and list.remove that concern posts.
#pragma once

#include <string>

#include "accounts/aliases.h"
#include "admin/accounts/parts.h"
#include "admin/operations/addresses.h"

namespace admin {

// The handlers of member_commands.cc and post_commands.cc.
void AddListMemberCommands(const AccountParts* parts, CommandTable* table);
void AddListPostCommands(const AccountParts* parts, CommandTable* table);

// As op::kMailingList.
boost::json::object ListJson(const std::string& address, const accounts::MailingList& list);

// Applies the arguments about owners, moderation and list fields. Both pointers outlive the task.
// Errors: kInvalid, kNotFound (an owner has no account).
async::Task<base::Result<>> ReadPostSettings(const AccountParts* parts, const op::ListAdd* request,
                                             accounts::MailingList* list);
// Checks that a list can be removed, which would leave its queued posts to nobody. Errors: kBusy.
async::Task<base::Result<>> CheckNoPostWaits(const AccountParts* parts, std::string address);

}  // namespace admin
