#include "jmap/submission/envelope.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"
#include "jmap/proto/object_reader.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "smtp/proto/parameters.h"

namespace jmap {

using accounts::EnvelopeAddress;

namespace {

constexpr mail::AddressSyntax kEnvelopeSyntax{.utf8 = true, .underscores = true};
constexpr std::size_t kEnvelopeParametersMax = 10;
constexpr std::size_t kEnvelopeValueBytesMax = 500;

Failure BadEnvelope(std::string why) {
  return InvalidProperties({"envelope"}, std::move(why));
}

bool IsHoldParameter(std::string_view name) {
  return mail::EqualsIgnoreCase(name, "HOLDFOR") || mail::EqualsIgnoreCase(name, "HOLDUNTIL");
}

// JMAP gives values without xtext (RFC 3461 §4). A byte that is encoded here makes any other kind of value invalid.
// UTF-8 is left to the parser, which knows where it is allowed.
std::string ParametersAsSmtp(const EnvelopeAddress& address, bool leaves_out_hold) {
  std::string text;
  for (const auto& [name, value] : address.parameters) {
    if (leaves_out_hold && IsHoldParameter(name)) continue;
    text += ' ' + name + (value ? "=" : "");
    for (const char c : value.value_or("")) {
      const auto byte = static_cast<unsigned char>(c);
      text += byte <= ' ' || byte == 0x7f || c == '+' || c == '=' ? fmt::format("+{:02X}", byte) : std::string(1, c);
    }
  }
  return text;
}

Outcome<EnvelopeAddress> ReadEnvelopeAddress(const json::value& given) {
  if (!given.is_object()) return BadEnvelope("an address of the envelope must be an object");
  ObjectReader reader(&given.get_object());
  reader.Require("email");
  EnvelopeAddress address{.email = reader.String("email").value_or("")};
  const json::object* const parameters = reader.Object("parameters");
  if (const Outcome<> read = reader.Finish(); !read) return BadEnvelope(read.error().description());
  if (parameters == nullptr) return address;
  if (parameters->size() > kEnvelopeParametersMax) return BadEnvelope("an address has too many parameters");
  for (const auto& [name, value] : *parameters) {
    const auto is_keyword = [](char c) { return c > ' ' && c < 0x7f && c != '='; };
    const auto is_same = [&name](const auto& earlier) { return mail::EqualsIgnoreCase(earlier.first, name); };
    if (name.empty() || !std::ranges::all_of(name, is_keyword) || std::ranges::any_of(address.parameters, is_same))
      return BadEnvelope("the name of a parameter is invalid, or is given twice");
    if (!value.is_null() && (!value.is_string() || value.get_string().size() > kEnvelopeValueBytesMax))
      return BadEnvelope("the value of a parameter must be a short string, or null");
    address.parameters.emplace_back(name,
                                    value.is_null() ? std::nullopt : std::optional<std::string>(value.get_string()));
  }
  return address;
}

json::object JsonOfEnvelopeAddress(const EnvelopeAddress& address) {
  json::value parameters;
  if (!address.parameters.empty()) parameters.emplace_object();
  for (const auto& [name, value] : address.parameters)
    parameters.get_object()[name] = value ? json::value(*value) : json::value();
  json::object out;
  out["email"] = address.email;
  out["parameters"] = std::move(parameters);
  return out;
}

std::optional<base::WallTime> TimeOfHoldParameter(const EnvelopeAddress::Parameter& parameter, base::WallTime now) {
  const std::string value = parameter.second.value_or("");
  if (mail::EqualsIgnoreCase(parameter.first, "HOLDFOR")) {
    const auto seconds = base::ParseNumber<std::uint32_t>(value);
    if (seconds.value_or(0) == 0) return std::nullopt;
    return now + std::chrono::seconds(*seconds);
  }
  // RFC 3339 allows the fraction of zero that JMAP's dates forbid, and JavaScript writes it.
  const std::size_t dot = value.find('.');
  const std::size_t zone = value.find_first_not_of("0123456789", dot + 1);
  const bool has_fraction = dot != std::string::npos && zone != std::string::npos && zone > dot + 1;
  const std::optional<Date> date = ParseDate(has_fraction ? value.substr(0, dot) + value.substr(zone) : value);
  if (!date) return std::nullopt;
  const bool is_rounded_up = has_fraction && value.find_first_not_of('0', dot + 1) < zone;
  return std::max<base::WallTime>(date->time + std::chrono::seconds(is_rounded_up ? 1 : 0), now);
}

}  // namespace

Outcome<Envelope> ReadEnvelope(const json::object& envelope) {
  ObjectReader reader(&envelope);
  // aerc 0.20 writes this name in lower case.
  const std::string_view sender_name = envelope.contains("mailfrom") ? "mailfrom" : "mailFrom";
  reader.Require(sender_name);
  reader.Require("rcptTo");
  const json::value* const sender = reader.Value(sender_name);
  const json::array* const recipients = reader.Array("rcptTo");
  if (const Outcome<> read = reader.Finish(); !read) return BadEnvelope(read.error().description());
  Envelope read;
  ASSIGN_OR_RETURN(read.sender, ReadEnvelopeAddress(*sender));
  smtp::MailFrom from;
  if (auto bad = smtp::ParseMailParameters(ParametersAsSmtp(read.sender, true), from)) return BadEnvelope(bad->text);
  for (const json::value& given : *recipients) {
    ASSIGN_OR_RETURN(read.recipients.emplace_back(), ReadEnvelopeAddress(given));
    smtp::RcptTo rcpt;
    if (auto bad = smtp::ParseRcptParameters(ParametersAsSmtp(read.recipients.back(), false), rcpt))
      return BadEnvelope(bad->text);
  }
  return read;
}

json::object EnvelopeOf(const accounts::SubmittedMail& mail) {
  json::array recipients;
  for (const auto& recipient : mail.recipients) recipients.push_back(JsonOfEnvelopeAddress(recipient.address));
  return {{"mailFrom", JsonOfEnvelopeAddress(mail.sender)}, {"rcptTo", std::move(recipients)}};
}

Outcome<base::WallTime> ReleaseTimeOf(const EnvelopeAddress& sender, base::WallTime now) {
  std::optional<base::WallTime> time;
  for (const EnvelopeAddress::Parameter& parameter : sender.parameters) {
    if (!IsHoldParameter(parameter.first)) continue;
    if (time) return BadEnvelope("give either HOLDFOR or HOLDUNTIL");
    time = TimeOfHoldParameter(parameter, now);
    if (!time) return BadEnvelope("HOLDFOR takes a positive number of seconds, and HOLDUNTIL a date and time");
    if (*time > now + kSendDelayMax)
      return BadEnvelope(fmt::format("a mail can wait {} days at most", kSendDelayMax.count()));
  }
  return time.value_or(now);
}

base::Result<smtp::MailFrom> MailFromOf(const accounts::SubmittedMail& mail) {
  smtp::MailFrom from;
  if (auto bad = smtp::ParseMailParameters(ParametersAsSmtp(mail.sender, true), from))
    return base::Error(base::Errc::kInvalid, bad->text);
  from.null_path = mail.sender.email.empty();
  if (!from.null_path) {
    ASSIGN_OR_RETURN(from.sender, mail::Address::Parse(mail.sender.email, kEnvelopeSyntax));
  }
  from.size_bytes = mail.size_bytes;
  if (mail.is_8bit) from.body = mail::BodyType::k8BitMime;
  from.smtputf8 = from.smtputf8 || !mail::IsAscii(from.sender.local);
  for (const accounts::SubmittedRecipient& recipient : mail.recipients) {
    const std::string_view email = recipient.address.email;
    from.smtputf8 = from.smtputf8 || !mail::IsAscii(email.substr(0, email.rfind('@')));
  }
  return from;
}

base::Result<smtp::RcptTo> RcptToOf(const EnvelopeAddress& recipient) {
  smtp::RcptTo rcpt;
  if (auto bad = smtp::ParseRcptParameters(ParametersAsSmtp(recipient, false), rcpt))
    return base::Error(base::Errc::kInvalid, bad->text);
  ASSIGN_OR_RETURN(rcpt.recipient,
                   mail::Address::Parse(recipient.email, {.utf8 = true, .underscores = true, .misplaced_dots = true}));
  return rcpt;
}

std::vector<std::string> AddressesInFields(std::string_view header, std::string_view name) {
  std::vector<std::string> addresses;
  for (const std::string_view body : mail::FindHeaders(header, name)) {
    for (const mail::ListedAddress& listed : mail::ParseAddressList(body)) {
      if (listed.IsGroupStart() || listed.IsGroupEnd()) continue;
      const std::string local = listed.mailbox == mail::kMissingMailbox ? "" : listed.mailbox.value_or("");
      const std::string domain = listed.host == mail::kMissingHost ? "" : listed.host.value_or("");
      addresses.push_back(local.empty() || domain.empty()
                              ? fmt::format("{}{}{}", local, domain.empty() ? "" : "@", domain)
                              : mail::Address{local, domain}.ToString());
    }
  }
  return addresses;
}

std::string KeyOfAddress(std::string_view address) {
  const base::Result<mail::Address> parsed = mail::Address::Parse(address, kEnvelopeSyntax);
  return parsed ? parsed->CanonicalKey() : std::string(address);
}

}  // namespace jmap
