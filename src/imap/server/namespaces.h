// The three namespaces of a session (RFC 2342): the user's own mailboxes, those of other users, and those of teams.
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "gateway/mail_access.h"
#include "imap/server/conversation.h"

namespace imap {

// What a mailbox name of the client stands for. The mailbox need not exist.
struct Location {
  gateway::AccountAccess account;
  std::string owner;   // The account's address.
  std::string prefix;  // "Shared/info@example.org/"; empty for the user's own account.
  std::string name;    // Within the account.
};

// A name is personal unless it looks shared and its owner has shared something with the user.
async::Task<base::Result<Location>> Locate(const Conversation* c, std::string name);

struct FoundMailbox {
  gateway::MailboxAccess mail;
  std::string owner;
  store::MailboxListing listing;  // The mailbox has the name that the client knows it by.
  std::string name;               // Within its account.
};
// Errors: kNotFound, kDenied.
async::Task<base::Result<FoundMailbox>> FindMailbox(const Conversation* c, std::string name,
                                                    store::MailboxDetail detail);
// The same for a command whose next call changes the mailbox. A follower takes it from its replica, and the leader
// checks that with the change. The command has to begin again if ReadFence::TakeWrongGuess() says so.
async::Task<base::Result<FoundMailbox>> FindMailboxToChange(Conversation* c, std::string name);
// Before a mailbox is looked up whose \Recent will be needed, so that a follower's one RPC brings both.
async::Task<void> AskAlongForRecent(Conversation* c, std::string name, bool claims);

// Older versions let rules and imports create personal mailboxes with reserved names, which may be impossible to open.
// This first renames those by mail::PersonalFolderName().
async::Task<base::Result<std::vector<store::Mailbox>>> ListOwnMailboxes(const Conversation* c);
// Whether a LIST pattern can match a name outside the personal namespace.
bool MayMatchShared(std::string_view pattern);
// Adds the shared mailboxes that the user may look up to the user's own, which hold their subscriptions.
async::Task<base::Result<>> AddSharedMailboxes(const Conversation* c, std::vector<store::Mailbox>* mailboxes);

}  // namespace imap
