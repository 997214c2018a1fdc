// The Envelope of RFC 8621 §7 as JSON, and as the SMTP commands that it stands for. Pure.
#pragma once

#include <chrono>
#include <string>
#include <string_view>
#include <vector>

#include "accounts/outbox.h"
#include "jmap/proto/failure.h"
#include "smtp/proto/command.h"

namespace jmap {

inline constexpr std::chrono::days kSendDelayMax{366};

struct Envelope {
  accounts::EnvelopeAddress sender{};
  std::vector<accounts::EnvelopeAddress> recipients{};
};

// Checks the parameters, but not the addresses. Errors: invalidProperties.
Outcome<Envelope> ReadEnvelope(const json::object& envelope);
json::object EnvelopeOf(const accounts::SubmittedMail& mail);

// By HOLDFOR or HOLDUNTIL (RFC 4865), or else `now`. Errors: invalidProperties.
Outcome<base::WallTime> ReleaseTimeOf(const accounts::EnvelopeAddress& sender, base::WallTime now);

// It has SIZE, BODY and SMTPUTF8 as the mail needs them. Errors of both: kInvalid (the address).
base::Result<smtp::MailFrom> MailFromOf(const accounts::SubmittedMail& mail);
base::Result<smtp::RcptTo> RcptToOf(const accounts::EnvelopeAddress& recipient);

// Of all fields with this name, in the form of RFC 5321. What is no such address is given as it was written.
std::vector<std::string> AddressesInFields(std::string_view header, std::string_view name);
// Equal for two spellings of one address.
std::string KeyOfAddress(std::string_view address);

}  // namespace jmap
