// Keeps what names a folder in step with it: filing rules, and the subscriptions of a team's members, whose mail
// clients show only subscribed folders. docs/design/mail-service.md, "What follows a folder"
#pragma once

#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/mail_access.h"
#include "mailboxes/services.h"

namespace mailboxes {

// These three are called after the change, with names within the account. They cannot undo it, so they only log a
// failure. The client and the editor outlive the task.
async::Task<void> FollowCreation(gateway::AccountAccess account, std::string name);
async::Task<void> FollowDeletion(gateway::AccountAccess account, std::string name);
// The rules of the owner follow, and those of users who may see the folder. None follows it into the Trash, since that
// is how many mail clients delete a folder.
async::Task<void> FollowRename(gateway::AccountAccess account, const RuleEditor* edit_rules, std::string from,
                               std::string to);

// Returns the account's rules that file into the folder `name` or one below it. The editor outlives the task.
// Errors: kInvalid (the name), and those of the editor.
async::Task<base::Result<std::vector<FilingRule>>> ListRulesInto(const RuleEditor* edit_rules, store::Account account,
                                                                 std::string name);

}  // namespace mailboxes
