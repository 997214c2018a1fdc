#include "mail/delivery_status.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/hex.h"
#include "mail/ascii.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/mime/composer.h"
#include "mail/text/charset.h"
#include "mail/text/text.h"

namespace mail {
namespace {

constexpr std::size_t kFieldBytesMax = 800;  // One word of that size still fits a line of RFC 5322.

// In the order of DsnAction.
constexpr std::string_view kActionNames[] = {"failed", "delayed", "delivered", "relayed", "expanded"};

// One line: no control character, of bounded length, and in ASCII or valid UTF-8.
std::string OneLine(std::string_view text, bool utf8) {
  std::string line(text.substr(0, kFieldBytesMax));
  const bool keeps_utf8 = utf8 && IsValidUtf8(line);
  for (char& c : line) {
    if (static_cast<unsigned char>(c) < 0x20 || c == 0x7f) c = ' ';
    if (IsHighByte(c) && !keeps_utf8) c = '?';
  }
  return std::string(Trim(line));
}

void AddField(std::string_view name, std::string_view value, bool utf8, std::string* out) {
  out->append(FormatField(name, OneLine(value, utf8)));
}

bool NeedsUtf8(const DeliveryStatus& status) {
  return !IsAscii(status.to) || std::ranges::any_of(status.recipients, [](const DsnRecipient& recipient) {
    return !IsAscii(recipient.address) || !IsAscii(FromXtext(recipient.original));
  });
}

void AddRecipient(const DeliveryStatus& status, const DsnRecipient& recipient, bool utf8, std::string* out) {
  out->append("\r\n");
  if (!recipient.original.empty()) AddField("Original-Recipient", FromXtext(recipient.original), utf8, out);
  const std::string_view address_type = IsAscii(recipient.address) ? "rfc822; " : "utf-8; ";
  AddField("Final-Recipient", std::string(address_type) + recipient.address, utf8, out);
  AddField("Action", kActionNames[static_cast<std::size_t>(recipient.action)], utf8, out);
  AddField("Status", StatusCodeOf(recipient), utf8, out);
  if (!recipient.remote_mta.empty()) AddField("Remote-MTA", "dns; " + recipient.remote_mta, utf8, out);
  if (!recipient.answer.empty()) {
    const std::string_view words_of = recipient.remote_mta.empty() ? "x-posthorn; " : "smtp; ";
    AddField("Diagnostic-Code", std::string(words_of) + recipient.answer, utf8, out);
  }
  AddField("Last-Attempt-Date", FormatDate(status.now), utf8, out);
  if (recipient.action == DsnAction::kDelayed) {
    AddField("Will-Retry-Until", FormatDate(status.retry_until), utf8, out);
  }
}

// RFC 3464 §2.1.
BodyPart PartForPrograms(const DeliveryStatus& status) {
  const bool utf8 = NeedsUtf8(status);
  std::string fields;
  if (!status.envelope_id.empty()) AddField("Original-Envelope-Id", FromXtext(status.envelope_id), utf8, &fields);
  AddField("Reporting-MTA", "dns; " + status.hostname, utf8, &fields);
  AddField("Arrival-Date", FormatDate(status.arrival), utf8, &fields);
  AddField("X-Posthorn-ID", status.mail_id, utf8, &fields);
  for (const DsnRecipient& recipient : status.recipients) AddRecipient(status, recipient, utf8, &fields);
  return {utf8 ? "message/global-delivery-status" : "message/delivery-status", std::move(fields)};
}

// RFC 6522 §3: the mail, or its header.
BodyPart PartOfOriginal(const DeliveryStatus& status) {
  const bool is_whole = status.is_whole && !status.original.contains('\0');
  const std::size_t size = is_whole ? status.original.size() : HeaderSize(status.original);
  std::string bytes(status.original.substr(0, size));
  // UTF-8 in a header is a matter of RFC 6532, other bytes are what old programs send.
  const bool global = !IsAscii(status.original.substr(0, HeaderSize(status.original))) && NeedsUtf8(status);
  if (is_whole) return {global ? "message/global" : "message/rfc822", std::move(bytes)};
  return {global ? "message/global-headers" : "text/rfc822-headers", std::move(bytes)};
}

std::string_view SubjectOf(const DeliveryStatus& status) {
  if (status.to_postmaster) return "Undeliverable mail with no sender to notify";
  const auto has = [&status](DsnAction action) {
    return std::ranges::any_of(status.recipients, [action](const auto& one) { return one.action == action; });
  };
  if (has(DsnAction::kFailed)) return "Your mail could not be delivered";
  if (has(DsnAction::kDelayed)) return "Your mail is delayed";
  return has(DsnAction::kDelivered) ? "Your mail was delivered" : "Your mail was relayed";
}

MessageHeader HeaderOf(const DeliveryStatus& status) {
  std::vector<std::string> replied_to = MessageIdsIn(FindHeader(status.original, "Message-ID").value_or(""));
  if (replied_to.size() > 1) replied_to.resize(1);
  return {.from = {"Mail Delivery System", OneLine("MAILER-DAEMON@" + status.hostname, false)},
          .to = {{.address = OneLine(status.to, true)}},
          .subject = std::string(SubjectOf(status)),
          .date = status.now,
          .message_id = OneLine(status.id + "@" + status.hostname, false),
          .references = std::move(replied_to),
          .other_fields = {{"Auto-Submitted", "auto-replied"}}};  // RFC 3834 §5: no program shall answer.
}

// RFC 3463 §2: class, subject, detail.
bool IsStatusCode(std::string_view text) {
  if (text.size() < 5 || text[1] != '.' || !std::string_view("245").contains(text[0])) return false;
  const std::size_t dot = text.find('.', 2);
  if (dot == std::string_view::npos) return false;
  const auto is_number = [](std::string_view digits) {
    return !digits.empty() && digits.size() <= 3 && std::ranges::all_of(digits, IsAsciiDigit);
  };
  return is_number(text.substr(2, dot - 2)) && is_number(text.substr(dot + 1));
}

// "550 5.1.1 no such user", "5.1.1 no such user".
std::string_view StatusCodeIn(std::string_view answer) {
  const bool has_reply_code = answer.size() > 4 && std::ranges::all_of(answer.substr(0, 3), IsAsciiDigit);
  if (has_reply_code) answer.remove_prefix(4);
  return answer.substr(0, answer.find_first_of(" \t\r\n"));
}

}  // namespace

std::string StatusCodeOf(const DsnRecipient& recipient) {
  const bool failed = recipient.action == DsnAction::kFailed;
  const char wanted = failed ? '5' : recipient.action == DsnAction::kDelayed ? '4' : '2';
  for (const std::string_view code : {std::string_view(recipient.status), StatusCodeIn(recipient.answer)}) {
    if (!IsStatusCode(code)) continue;
    // Given up after failures that might have passed: RFC 3464 §2.3.4 lets that stand.
    if (code[0] == wanted || (failed && code[0] == '4')) return std::string(code);
  }
  return fmt::format("{}.0.0", wanted);
}

std::string FromXtext(std::string_view text) {
  return base::UnescapeHex(text, '+');
}

std::string ComposeNotice(const DeliveryStatus& status) {
  const auto subject = FindHeader(status.original, "Subject");
  BodyPart report{.type = "multipart/report; report-type=delivery-status"};
  report.parts.push_back({.content = TextForPeople(status, DecodeHeaderText(subject.value_or("")))});
  report.parts.push_back(PartForPrograms(status));
  if (!status.original.empty()) report.parts.push_back(PartOfOriginal(status));
  return ComposeMessage(HeaderOf(status), report);
}

}  // namespace mail
