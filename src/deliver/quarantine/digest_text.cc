#include "deliver/quarantine/digest_text.h"

#include <string_view>

#include <fmt/format.h>

#include "base/markup.h"
#include "base/printable.h"
#include "mail/ascii.h"
#include "mail/header/date.h"
#include "mail/mime/composer.h"

namespace deliver::held {
namespace {

using mail::Paragraph;

constexpr std::size_t kCharactersMax = 100;
constexpr std::string_view kWordJoiner = "\xe2\x81\xa0";  // U+2060: nobody sees it.
constexpr std::string_view kCut = "\xe2\x80\xa6";         // U+2026, an ellipsis.

// How many bytes of UTF-8 begin with this one.
std::size_t LengthAt(char first) {
  const auto byte = static_cast<unsigned char>(first);
  if (byte < 0xc0) return 1;
  return byte < 0xe0 ? 2 : byte < 0xf0 ? 3 : 4;
}

// What is not printable, and marks without a shape: soft hyphens, joiners, spaces without width. `character` is in
// UTF-8.
bool IsUnseen(std::string_view character) {
  return base::PrintableBytes(character) == 0 || character == "\xc2\xad" || character == "\xef\xbb\xbf" ||
         (character >= "\xe2\x80\x8b" && character <= "\xe2\x80\x8d") ||
         (character >= "\xe2\x81\xa0" && character <= "\xe2\x81\xa5");
}

// What mail programs know a link by.
bool MayBeginLink(char c) {
  return c == '.' || c == ':' || c == '@';
}

std::string SubjectOf(const DigestItem& item) {
  const std::string subject = AsPlainText(item.subject);
  return subject.empty() ? "(no subject)" : subject;
}

std::string AuthorOf(const DigestItem& item) {
  const std::string name = AsPlainText(item.name);
  const std::string address = item.address.empty() ? "(nobody)" : AsPlainText(item.address);
  return name.empty() || name == address ? address : fmt::format("{} <{}>", name, address);
}

struct Words {
  std::string title;
  std::string lead;
  std::string rest;
};

Words WordsOf(const Digest& digest) {
  const bool is_one = digest.items.size() == 1;
  Words words;
  words.title = is_one ? "A mail for you is in quarantine"
                       : fmt::format("{} mails for you are in quarantine", digest.items.size());
  words.lead = is_one ? "This mail looks like spam, and was not delivered to your mailbox. To release it, reply to "
                        "this message, or write to the address below. An empty mail is enough."
                      : "These mails look like spam, and were not delivered to your mailbox. To release one of them, "
                        "write to the address below it. An empty mail is enough.";
  words.rest =
      is_one ? "If you do not want it, you need not do anything." : "You need not do anything about the others.";
  return words;
}

std::string TextPart(const Digest& digest, const Words& words) {
  std::string text = Paragraph("", words.lead) + "\r\n" + Paragraph("", words.rest);
  std::size_t number = 0;
  for (const DigestItem& item : digest.items) {
    text += "\r\n" + Paragraph(fmt::format("{}. ", ++number), SubjectOf(item));
    text += Paragraph("   From:  ", AuthorOf(item));
    text += Paragraph("   Date:  ", mail::FormatDate(item.came, digest.zone));
    text += Paragraph("   Why:   ", item.why);
    if (item.kept_until != base::WallTime()) {
      text += Paragraph("   Kept:  ", "until " + mail::FormatDate(item.kept_until, digest.zone));
    }
    text += "   To release it, write to\r\n   " + item.release_address + "\r\n";
  }
  return text;
}

// Without colours, so that it is as light or dark as the program that shows it.
std::string HtmlPart(const Digest& digest, const Words& words) {
  std::string html = fmt::format(
      "<!doctype html>\r\n<html lang=\"en\"><head><meta charset=\"utf-8\">\r\n"
      "<meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\r\n<title>{}</title></head>\r\n"
      "<body style=\"margin:0 auto;padding:12px;max-width:40em;font:16px/1.5 sans-serif;overflow-wrap:anywhere\">\r\n"
      "<p>{}</p>\r\n<p>{}</p>\r\n",
      words.title, words.lead, words.rest);
  for (const DigestItem& item : digest.items) {
    html += "<div style=\"border-top:1px solid #888;padding:12px 0\">\r\n";
    html += fmt::format("<b><bdi>{}</bdi></b><br>\r\n", base::EscapeMarkup(SubjectOf(item)));
    html += fmt::format("From <bdi>{}</bdi><br>\r\n", base::EscapeMarkup(AuthorOf(item)));
    html += fmt::format("Received {}<br>\r\n{}<br>\r\n", mail::FormatDate(item.came, digest.zone),
                        base::EscapeMarkup(item.why));
    if (item.kept_until != base::WallTime()) {
      html += fmt::format("Kept until {}<br>\r\n", mail::FormatDate(item.kept_until, digest.zone));
    }
    html += fmt::format(
        "<a href=\"mailto:{}?subject=Release\"\r\n"
        " style=\"display:inline-block;margin-top:8px;padding:8px 16px;border:1px solid;border-radius:6px\">Release "
        "this mail</a>\r\n"
        "</div>\r\n",
        base::EscapeMarkup(item.release_address));
  }
  return html + "</body></html>\r\n";
}

}  // namespace

std::string AsPlainText(std::string_view text) {
  std::string shown;
  std::size_t characters = 0;
  bool is_after_space = true;
  while (!text.empty()) {
    const std::string_view character = text.substr(0, LengthAt(text.front()));
    text.remove_prefix(character.size());
    const bool is_space = character.size() == 1 && mail::IsSpace(character[0]);
    if ((is_space && is_after_space) || (!is_space && IsUnseen(character))) continue;
    if (characters == kCharactersMax) {
      shown += kCut;
      break;
    }
    characters += 1;
    shown += is_space ? " " : character;
    if (MayBeginLink(character.front())) shown += kWordJoiner;
    is_after_space = is_space;
  }
  return std::string(mail::Trim(shown));
}

std::string ComposeDigest(const Digest& digest) {
  const Words words = WordsOf(digest);
  mail::MessageHeader header = mail::NoticeHeader(digest.account, words.title, "held-" + digest.id, digest.now);
  header.zone = digest.zone;
  if (digest.items.size() == 1) header.reply_to = {{.address = digest.items.front().release_address}};
  const mail::BodyPart text{.content = TextPart(digest, words)};
  const mail::BodyPart html{.type = "text/html; charset=utf-8", .content = HtmlPart(digest, words)};
  return mail::ComposeMessage(header, {.type = "multipart/alternative", .parts = {text, html}});
}

}  // namespace deliver::held
