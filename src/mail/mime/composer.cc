#include "mail/mime/composer.h"

#include <algorithm>
#include <memory>
#include <ranges>
#include <span>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/base64.h"
#include "base/hex.h"
#include "base/printable.h"
#include "base/utf8.h"
#include "mail/address/address_domain.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/gmime.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/header/quoted_string.h"
#include "mail/line_ends.h"
#include "mail/text/charset.h"

namespace mail {
namespace {

constexpr std::size_t kFoldedColumns = 78;      // RFC 5322 §2.1.1.
constexpr std::size_t kUnbrokenBytesMax = 900;  // Below the 998 of RFC 5322 §2.1.1, with the name of a field.

using Unref = decltype([](void* object) { g_object_unref(object); });
template <class Object>
using Owned = std::unique_ptr<Object, Unref>;

bool IsPlainText(std::string_view text) {
  return text.size() <= kUnbrokenBytesMax && std::ranges::all_of(text, [](char c) { return c >= ' ' && c < 0x7f; });
}

std::string FormatAddressField(std::string_view name, const std::vector<NamedAddress>& mailboxes) {
  std::string list;
  for (const NamedAddress& mailbox : mailboxes) list += (list.empty() ? "" : ", ") + FormatAddress(mailbox);
  return list.empty() ? "" : FormatField(name, list);
}

void AddToDigest(const BodyPart& part, Digest* digest) {
  digest->Update(part.type);
  digest->Update(part.content);
  for (const BodyPart& child : part.parts) AddToDigest(child, digest);
}

// No text contains its own hash, and neither base64 nor quoted-printable contains "=_".
std::string BoundaryOf(const BodyPart& multipart) {
  Digest digest;
  AddToDigest(multipart, &digest);
  const auto hash = digest.Finish();
  return "=_" + base::ToHex(std::as_bytes(std::span(hash)));
}

void SetFileName(GMimeObject* part, const std::string& name) {
  g_mime_object_set_content_disposition_parameter(part, "filename", base::ReplaceUnprintable(name, " ").c_str());
  if (!IsPlainText(name)) return;
  // GMime splits a long name as RFC 2231 allows, which not every program that reads DMARC or TLS reports joins again.
  g_mime_header_set_raw_value(g_mime_header_list_get_header(part->headers, "Content-Disposition"),
                              fmt::format(" attachment;\n filename={}\n", QuotedString(name)).c_str());
}

void SetContent(GMimePart* leaf, const BodyPart& part) {
  const bool is_binary = part.encoding == PartEncoding::kBase64;
  const std::string bytes = is_binary ? part.content : WithCrlf(part.content);
  const Owned<GMimeStream> stream(g_mime_stream_mem_new_with_buffer(bytes.data(), bytes.size()));
  const Owned<GMimeDataWrapper> content(
      g_mime_data_wrapper_new_with_stream(stream.get(), GMIME_CONTENT_ENCODING_DEFAULT));
  g_mime_part_set_content(leaf, content.get());
  if (part.encoding != PartEncoding::kNone) {
    g_mime_part_set_content_encoding(
        leaf, is_binary ? GMIME_CONTENT_ENCODING_BASE64 : GMIME_CONTENT_ENCODING_QUOTEDPRINTABLE);
  } else if (!IsAscii(bytes)) {
    g_mime_part_set_content_encoding(leaf, GMIME_CONTENT_ENCODING_8BIT);
  }
}

// An enclosed message is a leaf too, since GMime would otherwise parse it and write it anew.
Owned<GMimeObject> MakeEntity(const BodyPart& part) {
  Owned<GMimeObject> entity(part.parts.empty() ? GMIME_OBJECT(g_mime_part_new())
                                               : GMIME_OBJECT(g_mime_multipart_new()));
  const Owned<GMimeContentType> type(
      g_mime_content_type_parse(nullptr, base::ReplaceUnprintable(part.type, " ").c_str()));
  g_mime_object_set_content_type(entity.get(), type.get());
  if (part.parts.empty()) {
    SetContent(GMIME_PART(entity.get()), part);
    if (!part.file_name.empty()) SetFileName(entity.get(), part.file_name);
    return entity;
  }
  GMimeMultipart* const multipart = GMIME_MULTIPART(entity.get());
  g_mime_multipart_set_boundary(multipart, BoundaryOf(part).c_str());
  for (const BodyPart& child : part.parts) g_mime_multipart_add(multipart, MakeEntity(child).get());
  return entity;
}

}  // namespace

std::string ComposeMessage(const MessageHeader& header, const BodyPart& body) {
  SetUpGMime();
  const std::unique_ptr<GMimeFormatOptions, decltype(&g_mime_format_options_free)> options(g_mime_format_options_new(),
                                                                                           g_mime_format_options_free);
  g_mime_format_options_set_newline_format(options.get(), GMIME_NEWLINE_FORMAT_DOS);
  const std::unique_ptr<char, decltype(&g_free)> entity(g_mime_object_to_string(MakeEntity(body).get(), options.get()),
                                                        g_free);
  return ComposeHeader(header) + entity.get();
}

std::string ComposeHeader(const MessageHeader& header) {
  const std::string subject = base::ReplaceUnprintable(header.subject, " ");
  std::string fields = FormatAddressField("From", {header.from}) + FormatAddressField("To", header.to) +
                       FormatAddressField("Cc", header.cc) + FormatAddressField("Reply-To", header.reply_to);
  fields += FormatField("Subject", IsPlainText(subject) && !subject.contains("=?") ? subject : EncodedWords(subject));
  fields += FormatField("Date", FormatDate(header.date, header.zone));
  fields += FormatField("Message-ID", "<" + header.message_id + ">");
  if (!header.references.empty()) {
    fields += FormatField("In-Reply-To", header.references.back());
    fields += FormatField("References", fmt::to_string(fmt::join(header.references, " ")));
  }
  for (const auto& [name, value] : header.other_fields) fields += FormatField(name, value);
  return fields + "MIME-Version: 1.0\r\n";
}

MessageHeader NoticeHeader(const std::string& account, std::string subject, std::string_view id, base::WallTime now) {
  return {.from = {"Mail system", fmt::format("postmaster@{}", DomainOf(account))},
          .to = {{.address = account}},
          .subject = std::move(subject),
          .date = now,
          .message_id = fmt::format("{}@{}", id, DomainOf(account)),
          .other_fields = {{"Auto-Submitted", "auto-generated"}, {"Precedence", "bulk"}}};
}

std::string FormatField(std::string_view name, std::string_view value) {
  std::string line = Unfold(value);
  std::ranges::replace_if(line, [](unsigned char c) { return c < ' ' || c == 0x7f; }, ' ');
  line = " " + std::string(Trim(line));
  std::string field = std::string(name) + ":";
  for (std::size_t at = 0, column = field.size(); at < line.size();) {
    const std::size_t end = std::min(line.find(' ', line.find_first_not_of(' ', at)), line.size());
    if (at > 0 && column + end - at > kFoldedColumns) {
      field += "\r\n";
      column = 0;
    }
    field.append(line, at, end - at);
    column += end - at;
    at = end;
  }
  return field + "\r\n";
}

std::string FormatTextField(std::string_view name, std::string_view text) {
  const std::string line = base::ReplaceUnprintable(Unfold(text), " ");
  const auto is_plain = [](const auto& word) { return IsPlainText({word.begin(), word.end()}); };
  // FormatField() keeps a run of spaces on the line of the word that follows it.
  const bool fits = std::ranges::all_of(std::views::split(line, ' '), is_plain) && !line.contains("        ");
  return FormatField(name, fits || IsPlainText(line) ? line : EncodedWords(line));
}

// RFC 2047 §2: a word has 75 characters at most, and whole characters of the text.
std::string EncodedWords(std::string_view text) {
  constexpr std::size_t kEncodedBytesMax = 45;
  std::string words;
  while (!text.empty()) {
    const std::size_t size = base::CutText(text, kEncodedBytesMax).size();
    words += (words.empty() ? "=?UTF-8?B?" : "\r\n =?UTF-8?B?") + base::EncodeBase64(text.substr(0, size)) + "?=";
    text.remove_prefix(size);
  }
  return words;
}

std::string FormatPhrase(std::string_view name) {
  const bool is_atoms = std::ranges::all_of(name, [](char c) { return c == ' ' || c == '-' || IsAsciiAlnum(c); });
  return is_atoms ? std::string(name) : IsPlainText(name) ? QuotedString(name) : EncodedWords(name);
}

// Names from the user database and from older scripts may be in Latin-1.
std::string FormatAddress(const NamedAddress& mailbox) {
  constexpr std::size_t kNameBytesMax = 300;
  const std::string name = ToUtf8(Trim(mailbox.name), {});
  if (name.empty() || name.size() > kNameBytesMax) return "<" + mailbox.address + ">";
  return FormatPhrase(name) + " <" + mailbox.address + ">";
}

std::vector<std::string> MessageIdsIn(std::string_view body) {
  std::vector<std::string> ids;
  for (std::size_t begin = body.find('<'); begin != std::string_view::npos; begin = body.find('<', begin + 1)) {
    const std::string_view id = body.substr(begin, body.find_first_of("<>", begin + 1) - begin + 1);
    if (id.ends_with('>') && IsPlainText(id) && !id.contains(' ')) ids.emplace_back(id);
  }
  return ids;
}

std::string Paragraph(std::string_view prefix, std::string_view words) {
  constexpr std::size_t kTextColumns = 76;
  std::string text(prefix);
  std::size_t column = prefix.size();
  for (const auto word : std::views::split(words, ' ')) {
    const std::size_t width = std::ranges::count_if(word, [](char c) { return (c & 0xc0) != 0x80; });
    if (width == 0) continue;
    if (column > prefix.size()) {
      const bool fits = column + 1 + width <= kTextColumns;
      text += fits ? " " : "\r\n" + std::string(prefix.size(), ' ');
      column = fits ? column + 1 : prefix.size();
    }
    text.append(word.begin(), word.end());
    column += width;
  }
  return text + "\r\n";
}

std::string WithCrlf(std::string_view text) {
  LineEndNormalizer normalizer;
  std::string lines;
  normalizer.Append(text, lines);
  normalizer.Finish(lines);
  std::erase(lines, '\0');
  return lines;
}

}  // namespace mail
