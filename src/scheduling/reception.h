// Reception: what a mailed invitation does to the calendars of its recipients. docs/design/calendars.md, "Scheduling"
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "scheduling/own_calendars.h"
#include "scheduling/roster.h"
#include "vobject/itip/incoming.h"

namespace scheduling {

// Who has sent a mail, as far as the server has found out.
struct Provenance {
  std::string account{};          // It has logged in. Empty: nobody has.
  bool is_author_proven = false;  // By SPF or DKIM.
  bool is_author_known = false;   // The recipients have written to the author, or have allowlisted the address.
};

// A user's request about an invitation. It takes the place of authentication, but somebody other than the organizer or
// the attendee gets a say only if it names them.
struct Click {
  enum class Action { kShow, kApply, kAnswer, kTakeProposal, kRefuseProposal };

  // This calendar gets a new meeting. If another one of its account has the meeting, the call fails with kExists.
  collections::IndexPtr calendar;
  Action action = Action::kShow;
  bool names_author = false;
  // An answer without keys is for what the message is about. A refusal takes only its comment.
  vobject::itip::Answer answer{};
  std::string client_ip{};
  std::string user{};  // The address.
};

struct Receipt {
  struct Sent {
    std::string method;
    std::vector<std::string> to;
  };

  // These five are as in Applied. A mail that is refused before it meets the calendar has no code.
  vobject::itip::Applied::State state = vobject::itip::Applied::State::kRefused;
  std::string_view code{};
  std::string note{};
  vobject::itip::Doubt doubt = vobject::itip::Doubt::kNone;
  std::optional<vobject::itip::Proposal> proposal{};
  // These three describe the object after the call, and are empty if there is none.
  std::string name{};
  std::string organizer{};
  std::string answer{};  // The owner's PARTSTAT.
  std::vector<Sent> sent{};
};

// One object serves all recipients of a mail, also at the same time. Each call can be repeated.
//
// Thread: any one. Borrows the world. Errors: those of Collections, of the outbox and of MakeObject().
class Reception {
 public:
  // Reads the start of a message. Errors: kNotFound (it has no calendar part), and those of ReadIncoming().
  static base::Result<Reception> Read(const World* world, std::string_view message);
  // Serves a click on a stored meeting. The message has that UID, and no method and no parts.
  static Reception WithoutMail(const World* world, std::string uid);

  const std::string& author() const { return author_; }
  const std::string& text() const { return text_; }
  const vobject::itip::Incoming& message() const { return message_; }

  // For a mail that is being delivered to the account with that address.
  async::Task<base::Result<Receipt>> Deliver(Provenance provenance, std::string account);
  // One attempt of collections::RetryOnConflict.
  async::Task<base::Result<Receipt>> Take(Click click);

 private:
  class Attempt;

  Reception(const World* world, vobject::itip::Incoming message)
      : world_(world), roster_(world), message_(std::move(message)) {}

  async::Task<base::Result<>> LookUpAddresses();
  async::Task<base::Result<bool>> IsAuthentic(const Provenance* provenance);

  const World* world_;
  Roster roster_;
  vobject::itip::Incoming message_;
  std::string text_;
  std::string author_;  // Empty: the From field does not have exactly one address.
  std::string mail_id_;
  bool has_addresses_ = false;  // The roster has those of the message.
};

// Deletes the meetings that these mails have added to the account's calendars, and tells nobody.
async::Task<base::Result<>> RemoveMeetingsOfMails(const World* world, store::AccountId account,
                                                  std::vector<std::string> mail_ids);

// A withdrawal finds the meeting by this name, even if the user has deleted the mail.
inline std::string NameOfMailedObject(const std::string& mail_id) {
  return mail_id + ".ics";
}

}  // namespace scheduling
