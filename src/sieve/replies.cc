#include "sieve/replies.h"

#include <ranges>
#include <vector>

#include <fmt/format.h>

#include "base/printable.h"
#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/mime/composer.h"
#include "mail/text/text.h"
#include "sieve/lexer.h"

namespace sieve {
namespace {

constexpr std::size_t kLineBytesMax = 900;  // Below the 998 of RFC 5322 §2.1.1, with the name of a field.
constexpr std::size_t kReferencesMax = 10;

// Filter editors write encoded words into scripts (RFC 5230 §4.3). The composer takes text, and encodes that again.
std::string TextOfScript(const std::string& text) {
  return text.contains("=?") ? mail::DecodeHeaderText(text) : text;
}

mail::MessageHeader ReplyHeader(const Letterhead& head, std::string_view subject) {
  return {.from = {TextOfScript(head.from.name), head.from.address.ToString()},
          .subject = OneLine(subject),
          .date = head.now,
          .message_id = fmt::format("sieve-{}@{}", head.id, head.from.address.domain)};
}

std::string ComposeText(const mail::MessageHeader& header, std::string text) {
  return mail::ComposeMessage(header, {.content = std::move(text), .encoding = mail::PartEncoding::kQuotedPrintable});
}

// Only the entity's Content fields are taken: others would let a script forge the author or the recipients.
std::string ComposeWithEntity(const mail::MessageHeader& header, std::string_view entity) {
  const std::string lines = mail::WithCrlf(entity);
  std::string fields = mail::ComposeHeader(header);
  mail::HeaderReader reader(lines);
  while (const auto field = reader.Next()) {
    if (field->name.empty()) return ComposeText(header, lines);
    if (mail::StartsWithIgnoreCase(field->name, "Content-")) fields += field->raw;
  }
  return fields + "\r\n" + lines.substr(mail::HeaderSize(lines));
}

// RFC 5322 §3.6.4.
std::vector<std::string> ReferencesOfReply(Message* original) {
  const std::vector<std::string> own = mail::MessageIdsIn(original->TextOf("Message-ID"));
  if (own.empty()) return {};
  std::vector<std::string> earlier = mail::MessageIdsIn(original->TextOf("References"));
  if (earlier.size() > kReferencesMax) earlier.erase(earlier.begin() + 1, earlier.end() - (kReferencesMax - 1));
  earlier.push_back(own.front());
  return earlier;
}

std::string Summary(Message* original) {
  return fmt::format("  From: {}\n  Subject: {}\n", OneLine(original->TextOf("From")),
                     OneLine(original->TextOf("Subject")));
}

}  // namespace

std::string OneLine(std::string_view text) {
  std::string line;
  for (const auto piece : std::views::split(base::CutText(text, kLineBytesMax), '\n')) {
    if (const std::string_view words = mail::Trim({piece.begin(), piece.end()}); !words.empty())
      line.append(words) += ' ';
  }
  return base::ReplaceUnprintable(mail::Trim(line), " ");
}

std::string ComposeVacation(const Letterhead& head, const Vacation& vacation, const mail::Address& to,
                            Message* original) {
  std::string subject = TextOfScript(vacation.subject);
  if (subject.empty()) {
    subject = original->TextOf("Subject");
    subject = subject.empty() ? "Automated reply" : "Auto: " + subject;
  }
  mail::MessageHeader header = ReplyHeader(head, subject);
  header.to = {{.address = to.ToString()}};
  header.references = ReferencesOfReply(original);
  header.other_fields = {{"Auto-Submitted", "auto-replied"}, {"X-Auto-Response-Suppress", "All"}};
  return vacation.is_mime ? ComposeWithEntity(header, vacation.text) : ComposeText(header, vacation.text);
}

std::string ComposeNotification(const Letterhead& head, const Notify& notify, const std::string& account,
                                Message* original) {
  const Mailto& mailto = notify.mailto;
  std::string subject = TextOfScript(notify.message.empty() ? mailto.subject : notify.message);
  if (subject.empty()) subject = original->TextOf("Subject");
  mail::MessageHeader header = ReplyHeader(head, subject);
  for (const mail::Address& to : mailto.to) header.to.push_back({.address = to.ToString()});
  for (const mail::Address& cc : mailto.cc) header.cc.push_back({.address = cc.ToString()});
  std::string owner = account;
  std::erase_if(owner, [](char c) { return c == '"' || c == '\\'; });
  header.other_fields = {{"Auto-Submitted", fmt::format("auto-notified; owner-email=\"{}\"", owner)},
                         {"X-Auto-Response-Suppress", "All"}};
  if (notify.importance == "1") header.other_fields.emplace_back("Importance", "high");
  if (notify.importance == "3") header.other_fields.emplace_back("Importance", "low");
  if (!mailto.body.empty()) return ComposeText(header, mailto.body);
  return ComposeText(header, fmt::format("{} has a new message.\n\n{}", account, Summary(original)));
}

std::string ComposeFailureReport(const Letterhead& head, const Failure& failure, const std::string& account,
                                 Message* original) {
  mail::MessageHeader header = ReplyHeader(head, "Your mail filter has failed");
  header.to = {{.address = account}};
  header.other_fields = {{"Auto-Submitted", "auto-generated"}, {"Precedence", "bulk"}};
  return ComposeText(header, fmt::format("Your mail filter (Sieve script) has failed on this message:\n\n{}\n"
                                         "The reason is:\n\n  {}\n\n"
                                         "The message is not lost. It is in your inbox, or in your junk folder if it\n"
                                         "is spam. Please correct the filter. Until you change it, you get at most\n"
                                         "one such report a day.\n",
                                         Summary(original), Describe(failure)));
}

}  // namespace sieve
