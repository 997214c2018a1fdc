// The mailboxes that clients keep sent mail, drafts and so on in, when mail moves in from another server.
#pragma once

#include <string>
#include <vector>

#include "app/transfer/account.h"
#include "transfer/mail_source.h"

namespace app {

// "Sent Items" or "Gesendet" there is "Sent" here: folders of a use go into the account's mailbox of that use, with all
// that lies below them, so that clients find one place for it and not two. A folder stays as it is called if a mailbox
// here has its name already, or another folder that of the use, or the mailbox of the use has other UIDs and no
// `new_uids` may be given. Returns a sentence for each that is called otherwise.
std::vector<std::string> AdoptSpecialFolders(const AccountListing& account, bool new_uids,
                                             std::vector<transfer::SourceFolder>* folders);

}  // namespace app
