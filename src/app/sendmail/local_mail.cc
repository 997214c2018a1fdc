#include "app/sendmail/local_mail.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "mail/address/address.h"
#include "mail/address/address_list.h"
#include "mail/address/display_name.h"
#include "mail/ascii.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/header/submitted_field.h"
#include "mail/line_ends.h"
#include "mail/mime/composer.h"
#include "mail/text/charset.h"
#include "mail/text/typed_text.h"

namespace app {
namespace {

using base::Errc;
using base::Error;
using base::Result;

// What the header has, and what of it is sent on.
struct ReadHeader {
  std::string kept;  // Its addresses completed.
  bool has_from = false;
  bool has_date = false;
  bool has_message_id = false;
  bool is_resent = false;
  std::vector<std::string> recipients;         // Bodies of To, Cc, Bcc.
  std::vector<std::string> resent_recipients;  // Bodies of Resent-To, ...
  std::string_view body;                       // After the empty line.
};

bool Is(std::string_view name, std::string_view wanted) {
  return mail::EqualsIgnoreCase(name, wanted);
}

bool IsAny(std::string_view name, std::initializer_list<std::string_view> wanted) {
  return std::ranges::any_of(wanted, [&](std::string_view one) { return Is(name, one); });
}

// The mail ends before a line that is a dot and nothing else.
std::string_view UntilDot(std::string_view text) {
  if (text.starts_with(".\r\n")) return {};
  const std::size_t dot = text.find("\r\n.\r\n");
  return dot == std::string_view::npos ? text : text.substr(0, dot + 2);
}

std::string RecipientListOf(const mail::HeaderField& field) {
  return mail::QuoteDisplayNames(mail::Unfold(field.body), mail::AddressRole::kRecipient);
}

// The first line that is no field ends the header, as if an empty line stood before it: `echo hello | sendmail you`.
ReadHeader ReadFields(std::string_view text, const LocalWriter& writer, const std::string& sender) {
  ReadHeader read;
  if (text.starts_with(mail::kByteOrderMark)) text.remove_prefix(mail::kByteOrderMark.size());
  text.remove_prefix(mail::SizeOfMboxLine(text));
  const bool is_signed = mail::IsSigned(text);
  const mail::Completion completion{.domain = writer.domain, .author = sender};
  mail::HeaderReader reader(text);
  std::size_t end = 0;
  while (const auto field = reader.Next()) {
    if (field->name.empty()) break;
    end = static_cast<std::size_t>(field->offset) + field->raw.size();
    if (Is(field->name, "From")) {
      if (mail::NamesNobody(field->body)) continue;
      read.has_from = true;
    }
    if (Is(field->name, "Date")) read.has_date = true;
    if (Is(field->name, "Message-ID")) read.has_message_id = true;
    if (IsAny(field->name, {"To", "Cc", "Bcc"})) read.recipients.push_back(RecipientListOf(*field));
    if (IsAny(field->name, {"Resent-To", "Resent-Cc", "Resent-Bcc"})) {
      read.is_resent = true;
      read.resent_recipients.push_back(RecipientListOf(*field));
    }
    if (IsAny(field->name, {"Bcc", "Resent-Bcc"})) continue;
    if (is_signed) {
      read.kept += field->raw;
    } else {
      mail::AppendSubmitted(*field, completion, read.kept);
    }
  }
  read.body = text.substr(end);
  if (read.body.starts_with("\r\n")) read.body.remove_prefix(2);
  return read;
}

// The address that was meant, completed. Quotes that a shell or a word processor has left around it are no part of it,
// nor is the dot at the end of a whole domain name.
mail::Address Meant(const mail::ListedAddress& listed, const LocalWriter& writer) {
  mail::Address address{.local = listed.mailbox.value_or(""),
                        .domain = *listed.host == mail::kMissingHost ? std::string() : *listed.host};
  const std::size_t at = address.domain.empty() ? address.local.rfind('@') : std::string::npos;
  if (at != std::string::npos) {
    address.domain = address.local.substr(at + 1);
    address.local.resize(at);
  }
  std::string& last = address.domain.empty() ? address.local : address.domain;
  if (address.local.size() > 1 && address.local.starts_with('\'') && last.ends_with('\'')) {
    last.pop_back();
    address.local.erase(0, 1);
  }
  if (address.domain.ends_with('.')) address.domain.pop_back();
  if (address.domain.empty()) address.domain = writer.domain;
  return address;
}

// "alice", "Alice <alice@example.test>, bob": the addresses, completed.
Result<> AddAddresses(std::string_view list, const LocalWriter& writer, std::vector<std::string>* addresses) {
  for (const mail::ListedAddress& listed : mail::ParseAddressList(mail::AsSeen(std::string(list)))) {
    if (!listed.host) continue;  // The begin or the end of a group.
    const mail::Address written = Meant(listed, writer);
    auto address = mail::Address::Parse(written.ToString(), {.utf8 = true});
    if (!address) return std::move(address).error().In(fmt::format("the recipient \"{}\"", written.ToString()));
    std::string text = address->ToString();
    if (std::ranges::find(*addresses, text) == addresses->end()) addresses->push_back(std::move(text));
  }
  return {};
}

Result<std::string> SenderOf(const SendmailOptions& options, const LocalWriter& writer) {
  if (options.sender && options.sender->empty()) return std::string();
  std::vector<std::string> senders;
  auto added = AddAddresses(options.sender.value_or(writer.login), writer, &senders);
  if (!added || senders.size() != 1) {
    return Error(Errc::kInvalid,
                 fmt::format("\"{}\" is not a valid sender address", options.sender.value_or(writer.login)));
  }
  return std::move(senders.front());
}

std::string MissingFields(const ReadHeader& header, const SendmailOptions& options, const LocalWriter& writer,
                          const std::string& sender) {
  std::string added;
  if (!header.has_from) {
    const std::string& name = options.full_name.empty() ? writer.full_name : options.full_name;
    const std::string address = sender.empty() ? writer.login + "@" + writer.domain : sender;
    added += "From: " + mail::FormatAddress({name, address}) + "\r\n";
  }
  if (!header.has_date) added += "Date: " + mail::FormatDate(writer.now, writer.zone) + "\r\n";
  if (!header.has_message_id) added += fmt::format("Message-ID: <{}@{}>\r\n", writer.unique, writer.hostname);
  return added;
}

std::string WhyNobody(std::string_view text, const SendmailOptions& options) {
  if (!options.recipients_in_header) {
    return "the mail has no recipient: name recipients, or give -t to read them from the header";
  }
  if (text.starts_with("\r\n")) {
    return "the mail begins with an empty line, and so has no header that names a recipient: take that line out";
  }
  return "the mail names no recipient in To, Cc or Bcc";
}

}  // namespace

Result<mail::LocalMail> MakeLocalMail(std::string_view text, const SendmailOptions& options,
                                      const LocalWriter& writer) {
  std::string normal;
  mail::LineEndNormalizer normalizer;
  normalizer.Append(text, normal);
  normalizer.Finish(normal);
  mail::LocalMail mail{.user_id = writer.user_id,
                       .date = mail::FormatDate(writer.now, writer.zone),
                       .notify = options.notify,
                       .dsn_return = options.dsn_return,
                       .envelope_id = options.envelope_id};
  ASSIGN_OR_RETURN(mail.sender, SenderOf(options, writer));
  const ReadHeader header =
      ReadFields(options.dot_is_text ? std::string_view(normal) : UntilDot(normal), writer, mail.sender);
  for (const std::string& argument : options.recipients) {
    RETURN_IF_ERROR(AddAddresses(argument, writer, &mail.recipients));
  }
  if (options.recipients_in_header) {
    for (const std::string& body : header.is_resent ? header.resent_recipients : header.recipients) {
      RETURN_IF_ERROR(AddAddresses(body, writer, &mail.recipients));
    }
  }
  if (mail.recipients.empty()) return Error(Errc::kNotFound, WhyNobody(normal, options));
  mail.message = MissingFields(header, options, writer, mail.sender);
  mail.message += header.kept;
  mail.message += "\r\n";
  mail.message += header.body;
  return mail;
}

std::string TraceOf(const mail::LocalMail& mail, std::string_view hostname) {
  return fmt::format("Received: by {} {}from userid {});\r\n\t{}\r\n", hostname, mail::kSendmailMark,
                     mail.user_id.value_or(0), mail.date);
}

}  // namespace app
