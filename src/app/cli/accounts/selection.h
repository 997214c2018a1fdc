// The subcommands that work on a selection of accounts: `user list` with its criteria, and `user change-many`.
#pragma once

#include "app/cli/subcommand.h"

namespace app {

// Without an option that needs the names, `user list` runs `by_address`, whose output scripts rely on.
Subcommand UserListSubcommand(Subcommand::Run by_address);
Subcommand ChangeManySubcommand();
// Invites those of these op::kInvitee that have neither a password nor an open invitation, and prints a line for each.
base::Result<> InviteNewUsers(CommandCall* call, const boost::json::array& invitees);

// Prints the warning with which a bulk step names a leaver that it leaves out.
void NameSkippedLeaver(const Invocation& invocation, const std::string& address);

}  // namespace app
