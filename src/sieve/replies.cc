#include "sieve/replies.h"

#include <algorithm>
#include <ranges>
#include <vector>

#include <fmt/format.h>

#include "base/printable.h"
#include "mail/ascii.h"
#include "mail/date.h"
#include "mail/header.h"
#include "mail/line_ends.h"
#include "mail/transfer_encoder.h"
#include "mail/written_fields.h"
#include "sieve/lexer.h"

namespace sieve {
namespace {

constexpr std::size_t kLineBytesMax = 900;  // Below the 998 of RFC 5322 §2.1.1, with the name of a field.
constexpr std::size_t kReferencesMax = 10;

std::string WithCrlf(std::string_view text) {
  mail::LineEndNormalizer normalizer;
  std::string lines;
  normalizer.Append(text, lines);
  normalizer.Finish(lines);
  std::erase(lines, '\0');
  return lines;
}

std::string FirstFields(const Letterhead& head, std::string_view subject) {
  const std::string line = OneLine(subject);
  const bool is_plain = mail::IsAscii(line) && !line.contains("=?");
  return fmt::format("From: {}<{}>\r\nSubject: {}\r\nDate: {}\r\nMessage-ID: <sieve-{}@{}>\r\nMIME-Version: 1.0\r\n",
                     mail::DisplayName(head.from.name), head.from.address.ToString(),
                     is_plain ? line : mail::EncodedWords(line), mail::FormatDate(head.now), head.id,
                     head.from.address.domain);
}

std::string AddressField(std::string_view name, const std::vector<mail::Address>& addresses) {
  std::string list;
  for (const mail::Address& address : addresses) list += (list.empty() ? "<" : ",\r\n <") + address.ToString() + ">";
  return list.empty() ? "" : fmt::format("{}: {}\r\n", name, list);
}

// The last fields of the header, the empty line and the body.
std::string TextEntity(std::string_view text) {
  std::string entity = "Content-Type: text/plain; charset=utf-8\r\nContent-Transfer-Encoding: quoted-printable\r\n\r\n";
  mail::QuotedPrintableEncoder encoder;
  const std::string lines = WithCrlf(text);
  for (std::string_view rest = lines; !rest.empty(); rest.remove_prefix(rest.find('\n') + 1)) {
    encoder.Append(rest.substr(0, rest.find('\r')), "\r\n", entity);
  }
  encoder.Finish(entity);
  return entity;
}

// Only its Content fields are taken: others would let a script forge the author or the recipients.
std::string MimeEntity(std::string_view text) {
  const std::string lines = WithCrlf(text);
  std::string entity;
  mail::HeaderReader reader(lines);
  while (const auto field = reader.Next()) {
    if (field->name.empty()) return TextEntity(text);
    if (mail::StartsWithIgnoreCase(field->name, "Content-")) entity += field->raw;
  }
  return entity + "\r\n" + lines.substr(mail::HeaderSize(lines));
}

// The well-formed message ids of a field of the original.
std::vector<std::string> MessageIds(Message* original, std::string_view name) {
  const std::string text = original->TextOf(name);
  const auto is_visible = [](char c) { return c > ' ' && c < 0x7f; };
  std::vector<std::string> ids;
  for (std::size_t begin = text.find('<'); begin != std::string::npos; begin = text.find('<', begin + 1)) {
    const std::string id = text.substr(begin, text.find_first_of("<>", begin + 1) - begin + 1);
    if (id.ends_with('>') && id.size() <= kLineBytesMax && std::ranges::all_of(id, is_visible)) ids.push_back(id);
  }
  return ids;
}

// RFC 5322 §3.6.4.
std::string ThreadFields(Message* original) {
  const std::vector<std::string> own = MessageIds(original, "Message-ID");
  if (own.empty()) return {};
  std::vector<std::string> earlier = MessageIds(original, "References");
  if (earlier.size() > kReferencesMax) earlier.erase(earlier.begin() + 1, earlier.end() - (kReferencesMax - 1));
  std::string fields = fmt::format("In-Reply-To: {}\r\nReferences:", own.front());
  for (const std::string& id : earlier) fields += " " + id + "\r\n";
  return fields + " " + own.front() + "\r\n";
}

std::string Summary(Message* original) {
  return fmt::format("  From: {}\n  Subject: {}\n", OneLine(original->TextOf("From")),
                     OneLine(original->TextOf("Subject")));
}

}  // namespace

std::string OneLine(std::string_view text) {
  std::string line;
  for (const auto piece : std::views::split(CutText(text, kLineBytesMax), '\n')) {
    if (const std::string_view words = mail::Trim({piece.begin(), piece.end()}); !words.empty())
      line.append(words) += ' ';
  }
  return base::ReplaceUnprintable(mail::Trim(line), " ");
}

std::string ComposeVacation(const Letterhead& head, const Vacation& vacation, const mail::Address& to,
                            Message* original) {
  std::string subject = vacation.subject;
  if (subject.empty()) {
    subject = original->TextOf("Subject");
    subject = subject.empty() ? "Automated reply" : "Auto: " + subject;
  }
  return FirstFields(head, subject) + AddressField("To", {to}) + ThreadFields(original) +
         "Auto-Submitted: auto-replied\r\nX-Auto-Response-Suppress: All\r\n" +
         (vacation.is_mime ? MimeEntity(vacation.text) : TextEntity(vacation.text));
}

std::string ComposeNotification(const Letterhead& head, const Notify& notify, const std::string& account,
                                Message* original) {
  const Mailto& mailto = notify.mailto;
  std::string subject = notify.message.empty() ? mailto.subject : notify.message;
  if (subject.empty()) subject = original->TextOf("Subject");
  std::string text = FirstFields(head, subject) + AddressField("To", mailto.to) + AddressField("Cc", mailto.cc);
  std::string owner = account;
  std::erase_if(owner, [](char c) { return c == '"' || c == '\\'; });
  text += fmt::format("Auto-Submitted: auto-notified; owner-email=\"{}\"\r\nX-Auto-Response-Suppress: All\r\n", owner);
  if (notify.importance == "1") text += "Importance: high\r\n";
  if (notify.importance == "3") text += "Importance: low\r\n";
  return text + TextEntity(mailto.body.empty() ? fmt::format("{} has a new message.\n\n{}", account, Summary(original))
                                               : mailto.body);
}

std::string ComposeFailureReport(const Letterhead& head, const Failure& failure, const std::string& account,
                                 Message* original) {
  return FirstFields(head, "Your mail filter has failed") +
         fmt::format("To: <{}>\r\nAuto-Submitted: auto-generated\r\nPrecedence: bulk\r\n", account) +
         TextEntity(fmt::format("Your mail filter (Sieve script) has failed on this message:\n\n{}\n"
                                "The reason is:\n\n  {}\n\n"
                                "The message is not lost. It is in your inbox, or in your junk folder if it\n"
                                "is spam. Please correct the filter. Until you change it, you get at most\n"
                                "one such report a day.\n",
                                Summary(original), Describe(failure)));
}

}  // namespace sieve
