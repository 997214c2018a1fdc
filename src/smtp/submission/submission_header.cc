#include "smtp/submission/submission_header.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/submitted_field.h"
#include "mail/header/valid_header.h"
#include "mail/long_line_watch.h"
#include "mail/text/charset.h"
#include "smtp/submission/client_fields.h"

namespace smtp {
namespace {

constexpr std::size_t kAuthorsMax = 100;
constexpr std::string_view kLineEnd = "\r\n";

std::string_view WithoutByteOrderMark(std::string_view text) {
  return text.substr(text.starts_with(mail::kByteOrderMark) ? mail::kByteOrderMark.size() : 0);
}

void RepairInvalidFields(const MissingFields& missing, std::string& fields) {
  std::optional<std::string> repaired = mail::RepairHeader(
      fields, {.date = missing.date, .message_id = missing.message_id, .allows_utf8 = missing.allows_utf8});
  // Encoding makes a header longer, and those who read it later have limits too.
  if (repaired && repaired->size() <= SubmissionHeader::kBytesMax) fields = *std::move(repaired);
}

}  // namespace

void SubmissionHeader::Add(std::string_view bytes) {
  std::size_t searched = bytes_.size();
  bytes_.append(bytes);
  while (!is_whole_ && searched < bytes_.size()) {
    const std::size_t newline = bytes_.find('\n', searched);
    // A line is judged when it has ended, unless it is overlong and waiting for its end would exceed the limit.
    const bool cannot_wait = bytes_.size() > kBytesMax && bytes_.size() - line_begin_ > mail::kLineBytesMax;
    if (newline == std::string::npos && !cannot_wait) break;
    searched = newline == std::string::npos ? bytes_.size() : newline + 1;
    is_whole_ = EndsHeader(std::string_view(bytes_).substr(line_begin_, searched - line_begin_));
    if (!is_whole_ && newline != std::string::npos) line_begin_ = searched;
  }
  header_bytes_ = is_whole_ ? line_begin_ - std::min(line_begin_, kLineEnd.size()) : bytes_.size();
}

bool SubmissionHeader::EndsHeader(std::string_view line) {
  const bool is_first = line_begin_ == 0;
  if (is_first) line = WithoutByteOrderMark(line);
  const std::optional<mail::HeaderField> field = mail::HeaderReader(line).Next();
  if (!field) return true;
  if (!field->name.empty()) {
    is_signed_ = is_signed_ || mail::EqualsIgnoreCase(field->name, "DKIM-Signature");
    return false;
  }
  // The line of an mbox file is told from text by the line after it, which Mend() looks at.
  if (is_first) return !line.ends_with('\n') || !(line.starts_with("From ") || line.starts_with(">From "));
  // Where its signer saw the end of a signed header is not known.
  return !is_signed_ && !mail::IsBlank(line.front());
}

std::string SubmissionHeader::Mend() {
  const std::string held = std::exchange(bytes_, {});
  std::string_view bytes = WithoutByteOrderMark(held);
  std::string fields;
  fields.reserve(bytes.size() + 200);
  if (const std::size_t size = mail::SizeOfMboxLine(bytes); size > 0) {
    fields.append("X-Mailbox-Line: ").append(bytes.substr(0, size));  // As Postfix keeps it.
    bytes.remove_prefix(size);
  }
  const mail::Completion completion{.domain = is_signed_ ? std::string_view() : missing_.domain,
                                    .author = missing_.author};
  bool has_from = missing_.author.empty();
  bool has_date = false;
  bool has_message_id = false;
  mail::HeaderReader reader(bytes);
  std::size_t header_end = 0;
  while (const auto field = reader.Next()) {
    if (field->name.empty() && !is_signed_) break;
    header_end = reader.position();
    if (mail::EqualsIgnoreCase(field->name, "Bcc") || mail::EqualsIgnoreCase(field->name, "Resent-Bcc")) continue;
    has_date = has_date || mail::EqualsIgnoreCase(field->name, "Date");
    has_message_id = has_message_id || mail::EqualsIgnoreCase(field->name, "Message-ID");
    const bool is_from = mail::EqualsIgnoreCase(field->name, "From");
    if (is_from && !missing_.author.empty() && mail::NamesNobody(field->body)) continue;
    has_from = has_from || is_from;
    const std::size_t begin = fields.size();
    if (is_signed_) {
      fields.append(field->raw);
    } else {
      mail::AppendSubmitted(*field, completion, fields);
    }
    // The authors are those of the field as it leaves.
    if (is_from && missing_.reads_authors) ReadAuthors(std::string_view(fields).substr(fields.find(':', begin) + 1));
  }
  if (missing_.hides_client) fields = WithoutClientFields(fields);
  std::string mended;
  if (!has_from) {
    mended += fmt::format("From: {}\r\n", missing_.author);
    if (missing_.reads_authors) ReadAuthors(missing_.author);
  }
  if (!has_date) mended += fmt::format("Date: {}\r\n", missing_.date);
  if (!has_message_id) mended += fmt::format("Message-ID: {}\r\n", missing_.message_id);
  mended.append(fields);
  if (!is_signed_) RepairInvalidFields(missing_, mended);
  const std::string_view rest = bytes.substr(header_end);
  if (!rest.empty() && !rest.starts_with(kLineEnd)) mended.append(kLineEnd);
  mended.append(rest);
  return mended;
}

void SubmissionHeader::ReadAuthors(std::string_view body) {
  for (const mail::ListedAddress& listed : mail::ParseAddressList(body, kAuthorsMax + 1)) {
    if (listed.IsGroupStart() || listed.IsGroupEnd()) continue;
    auto domain = mail::CanonicalDomain(listed.host.value_or(""), {.utf8 = true});
    if (!domain || !listed.mailbox || authors_.size() >= kAuthorsMax) {
      names_authors_ = false;
      return;
    }
    authors_.push_back({.local = *listed.mailbox, .domain = *std::move(domain)});
  }
}

}  // namespace smtp
