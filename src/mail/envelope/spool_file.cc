#include "mail/envelope/spool_file.h"

#include <algorithm>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "mail/header/date.h"

namespace mail {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kBegin = "Posthorn spool file ";
constexpr std::string_view kFormatVersion = "1";
constexpr std::size_t kParameterBytesMax = 500;
constexpr std::size_t kRecipientsMax = 100'000;

// What may stand behind a parameter of MAIL and RCPT.
bool IsWord(std::string_view text) {
  return text.size() <= kParameterBytesMax && std::ranges::all_of(text, [](char c) { return c > ' ' && c < 0x7f; });
}

bool IsAddress(std::string_view text) {
  const auto address = Address::Parse(text, {.utf8 = true});
  return address.has_value() && address->ToString() == text;
}

// Takes one line of the envelope. False: it is not right.
bool TakeLine(std::string_view name, std::string_view value, LocalMail* mail) {
  if (name == "to") {
    mail->recipients.emplace_back(value);
    return mail->recipients.size() <= kRecipientsMax && IsAddress(value);
  }
  if (name == "from") {
    mail->sender = value;
    return value.empty() || IsAddress(value);
  }
  if (name == "user") {
    mail->user_id = base::ParseNumber<std::uint32_t>(value);
    return mail->user_id.has_value();
  }
  if (name == "date") {
    mail->date = value;
    const auto date = ParseDate(value);
    return date.has_value() && FormatDate(date->time, date->zone) == value;
  }
  std::string* const word = name == "notify"        ? &mail->notify
                            : name == "return"      ? &mail->dsn_return
                            : name == "envelope-id" ? &mail->envelope_id
                                                    : nullptr;
  if (word == nullptr || !IsWord(value)) return false;
  *word = value;
  return true;
}

Error NoMail(std::string_view line) {
  return Error(Errc::kInvalid, fmt::format("it is no mail that sendmail left: \"{}\"", line.substr(0, 80)));
}

}  // namespace

std::string EncodeSpoolFile(const LocalMail& mail) {
  std::string bytes = fmt::format("{}{}\n", kBegin, kFormatVersion);
  bytes.reserve(mail.message.size() + 500 + mail.recipients.size() * 50);
  if (mail.user_id) bytes += fmt::format("user {}\n", *mail.user_id);
  bytes += fmt::format("date {}\nfrom {}\n", mail.date, mail.sender);
  for (const std::string& recipient : mail.recipients) bytes.append("to ").append(recipient).append("\n");
  if (!mail.notify.empty()) bytes += fmt::format("notify {}\n", mail.notify);
  if (!mail.dsn_return.empty()) bytes += fmt::format("return {}\n", mail.dsn_return);
  if (!mail.envelope_id.empty()) bytes += fmt::format("envelope-id {}\n", mail.envelope_id);
  bytes += fmt::format("bytes {}\n", mail.message.size());
  return bytes += mail.message;
}

Result<LocalMail> DecodeSpoolFile(std::string bytes) {
  LocalMail mail;
  std::size_t at = 0;
  for (bool is_first = true;; is_first = false) {
    const std::size_t end = bytes.find('\n', at);
    if (end == std::string::npos) return Error(Errc::kCorrupt, "it ends before the mail does");
    const std::string_view line = std::string_view(bytes).substr(at, end - at);
    at = end + 1;
    if (is_first) {
      if (!line.starts_with(kBegin)) return NoMail(line);
      if (line.substr(kBegin.size()) == kFormatVersion) continue;
      return Error(Errc::kUnsupported, "it is of another version of Posthorn: " + std::string(line.substr(0, 80)));
    }
    const std::size_t space = line.find(' ');
    if (space == std::string_view::npos) return NoMail(line);
    const std::string_view value = line.substr(space + 1);
    if (line.substr(0, space) != "bytes") {
      if (!TakeLine(line.substr(0, space), value, &mail)) return NoMail(line);
      continue;
    }
    // The last line of the envelope.
    const auto size = base::ParseNumber<std::uint64_t>(value);
    if (!size) return NoMail(line);
    if (bytes.size() - at != *size) return Error(Errc::kCorrupt, "it ends before the mail does, or goes on behind it");
    break;
  }
  if (mail.recipients.empty() || mail.date.empty()) return Error(Errc::kInvalid, "it names no recipient, or no date");
  bytes.erase(0, at);
  mail.message = std::move(bytes);
  return mail;
}

}  // namespace mail
