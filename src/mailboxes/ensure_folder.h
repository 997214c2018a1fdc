// The folders that Posthorn creates for a user: for a rule, an import, an undelete or a Sent copy.
#pragma once

#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/client.h"

namespace mailboxes {

struct EnsureOptions {
  store::SpecialUse use = store::SpecialUse::kNone;
  bool subscribes = true;  // To a new folder, because many mail clients show only those.
};

struct EnsuredFolder {
  store::Mailbox mailbox;
  std::vector<store::MailboxId> created{};  // Its new parents, and itself. Empty: it was there.
};

// Finds or creates a folder of the account's own. A name that is reserved for shared folders becomes
// mail::PersonalFolderName(). A new folder is hidden from the users from whom a renamed or deleted one was. Borrows the
// client. Errors: those of the store.
async::Task<base::Result<EnsuredFolder>> EnsureFolder(gateway::Client* client, store::AccountId account,
                                                      std::string name, EnsureOptions options = {});

// Returns the folder for mail that was meant for the missing folder `name`, or nothing if the INBOX will do. Nobody may
// read it who could not have read that folder. It is the nearest folder above the name, or else one called "Unfiled".
// Borrows the client. Errors: those of the store.
async::Task<base::Result<std::optional<store::Mailbox>>> EnsureSubstituteFolder(gateway::Client* client,
                                                                                store::AccountId account,
                                                                                std::string name);

}  // namespace mailboxes
