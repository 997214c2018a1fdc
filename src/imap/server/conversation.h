// Conversation: what the commands of one session share.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include "async/turn.h"
#include "budget/command_lease.h"
#include "imap/server/mailbox_view.h"
#include "imap/server/output.h"
#include "imap/server/settings.h"
#include "mailboxes/change_feed.h"
#include "mailboxes/mailboxes.h"
#include "mailboxes/read/decoded_part.h"
#include "mailboxes/read/message_reader.h"
#include "mailboxes/read/snapshot.h"
#include "store/types.h"

namespace imap {

// The mailbox that is selected.
struct Selected {
  mailboxes::Folder mail;
  std::uint32_t uid_validity = 0;
  bool read_only = false;
  bool gone = false;  // Somebody deleted it, or the right to read it: the session has to end (RFC 2180 §3).
  MailboxView view;
  std::optional<mailboxes::FoundSection> last_found{};   // A message never changes: it stays true.
  std::optional<mailboxes::DecodedPart> last_decoded{};  // The same for BINARY.
};

// Owned by the session; commands get a pointer that is never null and outlives them. One command runs at a time, so
// nothing here changes behind a command's back but what it calls itself.
struct Conversation {
  Conversation(net::Connection* connection, const Settings* settings_in, const Services* services_in)
      : out(connection, settings_in->transfer_timeout), settings(settings_in), services(services_in) {}

  bool logged_in() const { return mail != nullptr; }
  // After the login.
  budget::CommandLease NewLease() const { return {services->memory, mail->actor().account.value()}; }
  void BeginCommand() const {
    if (logged_in()) mail->BeginRequest();
  }
  // Whether the client wants to hear of this in the selected mailbox. Before its first NOTIFY it wants all.
  bool Wants(Notify::Events event) const { return notify == nullptr || (notify->selected & event) != 0; }
  // These two are for the selected mailbox.
  mailboxes::Snapshot snapshot() { return {&selected->mail, &selected->view.uids(), &turn}; }
  mailboxes::MessageReader ReaderOf(const store::MessageState& message) {
    return {&selected->mail, &turn, message.uid, message.size_bytes};
  }

  Output out;
  const Settings* settings;
  const Services* services;
  std::unique_ptr<mailboxes::Mailboxes> mail;  // From the login on.
  std::string_view tag;                        // Of the command that runs, and only while it does.
  budget::CommandLease memory;                 // Of that command's work, until its response has been sent.
  std::optional<Selected> selected;
  bool condstore = false;                // The client is told MODSEQs (RFC 7162 §3.1).
  bool qresync = false;                  // RFC 7162 §3.2. It implies `condstore`.
  bool rev2 = false;                     // IMAP4rev2 (RFC 9051), which has no \Recent and answers SEARCH with ESEARCH.
  std::unique_ptr<const Notify> notify;  // The last that has succeeded.
  NameEncoding names = NameEncoding::kUtf7;
  async::Turn turn;                           // Passed on by commands that compute for long.
  std::optional<mailboxes::ChangeFeed> feed;  // There while the session runs.
};

// Whether the error says that a mailbox is gone, or the right to read it.
bool IsOutOfReach(const base::Error& error);

// For a command that will end by telling the changes of the selected mailbox: a follower's one RPC claims \Recent too.
void AskAlongForSelected(Conversation* c);

// Between two steps of a long answer: sends what has gathered, and passes the turn on when it is over. False: the
// client is gone, and nobody waits for the rest.
async::Task<bool> MayGoOn(Conversation* c);

// As Folder::FirstRecent, but IMAP4rev2 has no \Recent.
async::Task<std::uint32_t> FirstRecent(const Conversation* c, const mailboxes::Folder* folder,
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
