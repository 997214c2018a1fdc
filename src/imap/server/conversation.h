// Conversation: what the commands of one session share.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "async/turn.h"
#include "gateway/mail_access.h"
#include "imap/server/change_feed.h"
#include "imap/server/decoded_part.h"
#include "imap/server/mailbox_view.h"
#include "imap/server/output.h"
#include "imap/server/settings.h"
#include "mail/section.h"
#include "store/types.h"

namespace imap {

// Where a section of a message lies. Clients fetch a large attachment in pieces, with a command for each, and the
// message is taken apart for the first of them only.
struct FoundSection {
  std::uint32_t uid = 0;
  mail::Section section;
  mail::Range range;
};

// The mailbox that is selected.
struct Selected {
  gateway::MailboxAccess mail;
  std::uint32_t uid_validity = 0;
  filter::FolderRole role = filter::FolderRole::kOrdinary;
  bool read_only = false;
  bool gone = false;  // Somebody deleted it, or the right to read it: the session has to end (RFC 2180 §3).
  MailboxView view;
  std::optional<FoundSection> last_found{};   // A message never changes: it stays true.
  std::optional<DecodedPart> last_decoded{};  // The same for BINARY.
};

// Owned by the session; commands get a pointer that is never null and outlives them. One command runs at a time, so
// nothing here changes behind a command's back but what it calls itself.
struct Conversation {
  Conversation(net::Connection* connection, const Settings* settings_in, const Services* services_in)
      : out(connection, settings_in->transfer_timeout),
        settings(settings_in),
        services(services_in),
        client(*services_in->mail, &fence) {}

  gateway::Client* store() const { return &client; }
  bool logged_in() const { return !address.empty(); }

  Output out;
  const Settings* settings;
  const Services* services;
  gateway::ReadFence fence;
  mutable gateway::Client client;
  std::string_view tag;  // Of the command that runs, and only while it does.
  std::string address;   // Of the account; empty: not logged in.
  store::AccountId account;
  std::optional<Selected> selected;
  bool condstore = false;  // The client is told MODSEQs (RFC 7162 §3.1).
  bool qresync = false;    // RFC 7162 §3.2. It implies `condstore`.
  bool rev2 = false;       // IMAP4rev2 (RFC 9051), which has no \Recent and answers SEARCH with ESEARCH.
  NameEncoding names = NameEncoding::kUtf7;
  async::Turn turn;                // Passed on by commands that compute for long.
  std::optional<ChangeFeed> feed;  // There while the session runs.
};

// For a command that will end by telling the changes of the selected mailbox: a follower's one RPC claims \Recent too.
void AskAlongForSelected(Conversation* c);

// Between two steps of a long answer: sends what has gathered, and passes the turn on when it is over. False: the
// client is gone, and nobody waits for the rest.
async::Task<bool> MayGoOn(Conversation* c);

// As RecentTracker::First, for the sessions of all nodes.
async::Task<std::uint32_t> FirstRecent(const Conversation* c, const gateway::MailboxAccess* access,
                                       std::optional<std::uint32_t> claimed_below);

// Before a command on a selected mailbox of another account, since some are answered from the view alone. Errors:
// kNotFound, kDenied (the mailbox counts as gone then); those of the store.
async::Task<base::Result<>> ConfirmRightToRead(Conversation* c);

// From now on the client is told MODSEQs; how far it knows the selected mailbox, at once. Any number of times.
void EnableCondstore(Conversation* c);

// Takes over what has changed in the selected mailbox and tells the client (into the output buffer). Does nothing
// without a selected mailbox. When the store fails the changes stay for the next time.
async::Task<void> TellChanges(Conversation* c, MailboxView::Expunges expunges);
// The same for commands that must be answered whatever the store does: it is waited for a moment only.
async::Task<void> TellChangesInTime(Conversation* c, MailboxView::Expunges expunges);
// One of the two, for commands whose OK tells the client that it has missed nothing. In a cluster only the mailbox's
// leader can say that, so it is waited for. Errors: why no leader has answered.
async::Task<base::Result<>> TellChangesOrFail(Conversation* c, MailboxView::Expunges expunges, bool in_time);

}  // namespace imap
