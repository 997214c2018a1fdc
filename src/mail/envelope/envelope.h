// Envelope: what SMTP said about a mail beside the mail: from whom, to whom, from where, how urgent.
// Stored with each queued mail. Format: docs/format/envelope.md.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/clock.h"
#include "base/id.h"
#include "base/result.h"
#include "mail/envelope/class.h"
#include "mail/envelope/role.h"

namespace store {
struct AccountIdTag;
}  // namespace store

namespace mail {

// RFC 6152, RFC 3030: what the body may contain. Stored as one byte: never renumber.
enum class BodyType : std::uint8_t { k7Bit = 0, k8BitMime = 1, kBinary = 2 };

// RFC 3461 §4.1: when the sender wants to hear of this recipient. Bits, stored as one byte: never renumber.
inline constexpr std::uint8_t kNotifyNever = 1;
inline constexpr std::uint8_t kNotifySuccess = 2;
inline constexpr std::uint8_t kNotifyFailure = 4;
inline constexpr std::uint8_t kNotifyDelay = 8;

// RFC 3461 §4.3: what a DSN returns of the mail. Stored as one byte: never renumber.
enum class DsnReturn : std::uint8_t { kUnspecified = 0, kFull = 1, kHeaders = 2 };

// How a mail has come to be. A redirect, an alias and a list's copy for this site keep the origin of their cause.
// Stored as one byte: never renumber.
enum class Origin : std::uint8_t {
  kSmtp = 0,        // From a client that has not logged in.
  kSubmission = 1,  // By SMTP, from a user.
  kLmtp = 2,
  kJmap = 3,
  kCalendar = 4,          // An invitation or its answer, which the server sends for a user.
  kRule = 5,              // A script's vacation reply or notification.
  kRuleReport = 6,        // Tells a user of a failed script. No script runs for it, since it might fail again.
  kList = 7,              // A list's copy for other sites.
  kNotice = 8,            // A bounce, a digest or a warning.
  kPostmasterNotice = 9,  // A bounce that has nobody else to go to. If it fails too, it is held.
  kDmarcReport = 10,
  kTlsReport = 11,  // A TLS report ignores its domain's TLS policy, since it may report a fault there (RFC 8460 §3).
};
inline constexpr Origin kLastOrigin = Origin::kTlsReport;
std::string_view NameOf(Origin origin);  // In commands and the API.

// How envelopes and attempts are stored, and sent between nodes. Programs before cluster version 7 know only kOld.
enum class Form : std::uint8_t { kOld, kTyped };

// The account that answers for a mail: the user who has sent it, or whose rule has chosen its recipients.
struct Owner {
  base::Id<store::AccountIdTag> id{};  // 0: there is no owner, or its id is not known, as in Form::kOld.
  std::string address{};               // When the mail was queued. Empty: there is no owner.

  friend bool operator==(const Owner&, const Owner&) = default;
};

struct Recipient {
  std::string address{};
  std::uint8_t notify = 0;  // kNotify... bits; 0 = not asked: failure and delay.
  std::string original{};   // ORCPT as given ("rfc822;user@example.com"); empty when absent.
  // The address of ours that has led to this mailbox: an alias, a list, or what a catch-all takes. Empty: its own.
  std::string sent_to{};
  Role role = Role::kAddressee;
  // The members who have no copy yet (Role::kListRest), or the header fields of only this copy (Role::kListMember).
  std::string list_note{};
  std::string shard{};  // The address of the shard that gets an archive's copy. Empty: there are no shards.

  friend bool operator==(const Recipient&, const Recipient&) = default;
};

// The address under which the mail reached this recipient.
inline const std::string& SentTo(const Recipient& recipient) {
  return recipient.sent_to.empty() ? recipient.address : recipient.sent_to;
}

// The header fields that only this recipient's copy gets, with their CRLFs.
inline std::string_view OwnFieldsOf(const Recipient& recipient) {
  return recipient.role == Role::kListMember ? std::string_view(recipient.list_note) : std::string_view();
}

struct Envelope {
  std::string id{};      // Ours, given at MAIL FROM: it stands in Received and in each log line about the mail.
  std::string sender{};  // Empty: the null reverse-path <>.
  std::vector<Recipient> recipients{};
  // Other addresses that the client gave for them, with RCPT (an alias, another name of the domain, what a catch-all
  // takes) or ORCPT: the history finds the mail by these too. An alias that leads to another server is among them even
  // if a recipient is called so.
  std::vector<std::string> aliases{};
  // Header fields of ours that stand before the mail wherever it goes: what the filter has found out. With their CRLFs.
  std::string fields{};
  bool smtputf8 = false;
  BodyType body = BodyType::k7Bit;
  Class cls = Class::kNormal;
  DsnReturn dsn_return = DsnReturn::kUnspecified;
  std::string envelope_id{};  // ENVID as given.

  // Where it came from.
  std::string client_ip{};  // "192.0.2.1" or "2001:db8::1"; empty for mail of our own.
  std::string helo{};
  std::string auth_account{};  // Empty: not authenticated.
  std::string protocol{};      // "ESMTPSA" and the like (RFC 3848).
  base::WallTime received{};
  Origin origin = Origin::kSmtp;
  Owner owner{};
  std::vector<std::string> redirectors{};  // The accounts whose scripts have redirected the mail, the earliest first.

  // Encode() writes this form, so a queued mail stays in the form of its entry on every replica and in every snapshot.
  Form form = Form::kTyped;

  friend bool operator==(const Envelope&, const Envelope&) = default;
};

// Whether a script of the owner has chosen the recipients.
inline bool IsSentByRule(const Envelope& envelope) {
  return envelope.origin == Origin::kRule || !envelope.redirectors.empty();
}

// Such a mail may use the volume's reserve, because it may be the warning that the volume is full.
inline bool IsNotice(Origin origin) {
  return origin == Origin::kNotice || origin == Origin::kPostmasterNotice;
}

// Appends the encoded envelope. It does not carry its own end: store it with its length.
void Encode(const Envelope& envelope, std::string& out);

// Reads one envelope that fills `in`. Errors: kUnsupported (a version of the future), kCorrupt.
base::Result<Envelope> DecodeEnvelope(std::string_view in);
// The same over an envelope that was used before, whose memory serves again; after an error it is of no use.
base::Result<> DecodeEnvelope(std::string_view in, Envelope* envelope);

}  // namespace mail
