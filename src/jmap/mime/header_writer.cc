#include "jmap/mime/header_writer.h"

#include <algorithm>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "base/hex.h"
#include "base/utf8.h"
#include "jmap/proto/object_reader.h"
#include "jmap/proto/values.h"
#include "mail/ascii.h"
#include "mail/header/date.h"
#include "mail/header/quoted_string.h"
#include "mail/long_line_watch.h"
#include "mail/mime/composer.h"

namespace jmap {
namespace {

using base::Result;

// What has no place to fold must be shorter than this, to fit into a line behind the name of its field.
constexpr std::size_t kUnfoldedBytesMax = 900;

base::Error UnfitValue(std::string why) {
  return {base::Errc::kInvalid, std::move(why)};
}

bool IsAsciiControl(char c) {
  return static_cast<unsigned char>(c) < ' ' || c == 0x7f;
}

bool HasLongLine(std::string_view fields) {
  mail::LongLineWatch long_line;
  long_line.Add(fields);
  return long_line.found();
}

// RFC 5322 §2.2.3: a line break only folds. A received field with a blank or a long line is folded anew.
Result<std::string> WriteRawField(std::string_view name, std::string_view body) {
  bool has_blank_line = false;
  for (std::size_t at = body.find_first_of("\r\n"); at != std::string_view::npos;
       at = body.find_first_of("\r\n", at + 2)) {
    const std::string_view fold = body.substr(at, 3);
    if (fold != "\r\n " && fold != "\r\n\t") return UnfitValue("has a line break that does not fold the field");
    const std::size_t word = body.find_first_not_of(" \t", at + 2);
    has_blank_line = has_blank_line || word == std::string_view::npos || body[word] == '\r';
  }
  if (body.contains('\0')) return UnfitValue("must not have NUL");
  const std::string field = fmt::format("{}:{}\r\n", name, body);
  return has_blank_line || HasLongLine(field) ? mail::FormatField(name, body) : field;
}

Result<std::string> WriteTextField(std::string_view name, std::string_view text) {
  // Once a name is decoded, a comma in it would make another recipient.
  if (IsAddressField(name)) return UnfitValue("cannot be given as text");
  ASSIGN_OR_RETURN(const std::string line, OneLineOf(text));
  const bool is_plain = mail::IsAscii(line) && !line.contains("=?") && mail::Trim(line).size() == line.size();
  return is_plain ? mail::FormatTextField(name, line) : mail::FormatField(name, mail::EncodedWords(line));
}

Result<std::string> WriteDisplayName(std::string_view name) {
  ASSIGN_OR_RETURN(const std::string line, OneLineOf(name));
  // Quoting can double the size.
  const bool needs_encoding = line.contains("=?") || (line.size() > kUnfoldedBytesMax / 2);
  return needs_encoding ? mail::EncodedWords(mail::Trim(line)) : mail::FormatPhrase(mail::Trim(line));
}

bool IsQuotedString(std::string_view text) {
  if (text.size() < 2 || !text.starts_with('"')) return false;
  std::size_t at = 1;
  while (at < text.size() && text[at] != '"') at += text[at] == '\\' ? 2 : 1;
  return at == text.size() - 1;
}

bool IsDomainText(std::string_view domain) {
  if (domain.size() > 2 && domain.starts_with('[') && domain.ends_with(']')) {
    const std::string_view literal = domain.substr(1, domain.size() - 2);
    return std::ranges::all_of(literal, [](char c) { return mail::IsAsciiAlnum(c) || c == '.' || c == ':'; });
  }
  return !domain.empty() && QuotedLocalPart(domain) == domain;
}

// The address of a draft may be anything. It is quoted so that it stays one element of the list.
std::string WriteAddrSpec(std::string_view email) {
  const std::size_t at = email.rfind('@');
  if (at == 0 || at == std::string_view::npos || !IsDomainText(email.substr(at + 1))) return QuotedLocalPart(email);
  const std::string_view local = email.substr(0, at);
  return (IsQuotedString(local) ? std::string(local) : QuotedLocalPart(local)).append(email.substr(at));
}

Result<std::string> WriteMailbox(const json::value& value) {
  if (!value.is_object()) return UnfitValue("must have EmailAddress objects");
  ObjectReader reader(&value.get_object());
  reader.Require("email");
  const std::string name = reader.String("name").value_or("");
  const std::string email = reader.String("email").value_or("");
  if (!reader.Finish().has_value()) return UnfitValue("must have EmailAddress objects");
  ASSIGN_OR_RETURN(const std::string address, OneLineOf(email));
  ASSIGN_OR_RETURN(const std::string phrase, WriteDisplayName(name));
  return phrase + (phrase.empty() ? "<" : " <") + WriteAddrSpec(address) + ">";
}

Result<std::string> WriteElements(const json::value& value, std::string_view separator,
                                  Result<std::string> (*write)(const json::value&)) {
  if (!value.is_array()) return UnfitValue("must be an array");
  std::string list;
  for (const json::value& element : value.get_array()) {
    ASSIGN_OR_RETURN(const std::string text, write(element));
    if (!text.empty()) list.append(list.empty() ? "" : separator).append(text);
  }
  return list;
}

Result<std::string> WriteGroup(const json::value& value) {
  if (!value.is_object()) return UnfitValue("must have EmailAddressGroup objects");
  ObjectReader reader(&value.get_object());
  reader.Require("addresses");
  const std::string name = reader.String("name").value_or("");
  const json::value* const addresses = reader.Value("addresses");
  if (!reader.Finish().has_value()) return UnfitValue("must have EmailAddressGroup objects");
  ASSIGN_OR_RETURN(const std::string phrase, WriteDisplayName(name));
  ASSIGN_OR_RETURN(std::string members, WriteElements(*addresses, ", ", WriteMailbox));
  // RFC 2047 §5: white space separates an encoded word from the colon.
  return phrase.empty() ? std::move(members) : phrase + (phrase.ends_with("?=") ? " : " : ": ") + members + ";";
}

// A message id or a URL. Readers drop white space between the brackets (RFC 2369 §2), so a long one can be folded.
Result<std::string> WriteBracketed(const json::value& value) {
  if (!value.is_string() || value.get_string().empty() || value.get_string().find_first_of(" <>") != json::string::npos)
    return UnfitValue("must have strings without white space and angle brackets");
  ASSIGN_OR_RETURN(std::string line, OneLineOf(value.get_string()));
  std::erase(line, ' ');
  std::string text;
  for (std::string_view rest = line; !rest.empty();) {
    const std::string_view piece = base::CutText(rest, kUnfoldedBytesMax);
    text.append(text.empty() ? "<" : " ").append(piece);
    rest.remove_prefix(piece.size());
  }
  return text.empty() ? text : text + ">";
}

Result<std::string> WriteListField(std::string_view name, const json::value& value, std::string_view separator,
                                   Result<std::string> (*write)(const json::value&)) {
  ASSIGN_OR_RETURN(const std::string list, WriteElements(value, separator, write));
  return list.empty() ? std::string() : mail::FormatField(name, list);
}

Result<std::string> WriteFieldInForm(std::string_view name, HeaderForm form, const json::value& value) {
  if (form == HeaderForm::kAddresses) return WriteListField(name, value, ", ", WriteMailbox);
  if (form == HeaderForm::kGroupedAddresses) return WriteListField(name, value, ", ", WriteGroup);
  if (form == HeaderForm::kMessageIds) return WriteListField(name, value, " ", WriteBracketed);
  if (form == HeaderForm::kUrls) return WriteListField(name, value, ", ", WriteBracketed);
  if (!value.is_string()) return UnfitValue("must be a string");
  const std::string_view text = value.get_string();
  if (form == HeaderForm::kRaw) return WriteRawField(name, text);
  if (form == HeaderForm::kText) return WriteTextField(name, text);
  const std::optional<Date> date = ParseDate(text);
  if (!date.has_value()) return UnfitValue("must be a Date");
  return mail::FormatField(name, mail::FormatDate(date->time, date->offset));
}

// RFC 2231 §3 and §4. Sections hold whole characters, since some readers decode each by itself.
std::string WriteEncodedParameter(std::string_view name, std::string_view value) {
  constexpr std::size_t kSectionBytesMax = 60;
  if (value.size() <= kSectionBytesMax) return fmt::format("; {}*=utf-8''{}", name, base::PercentEncode(value));
  std::string sections;
  for (std::size_t index = 0; !value.empty(); ++index) {
    const std::string_view section = base::CutText(value, kSectionBytesMax);
    sections += fmt::format("; {}*{}*={}{}", name, index, index == 0 ? "utf-8''" : "", base::PercentEncode(section));
    value.remove_prefix(section.size());
  }
  return sections;
}

}  // namespace

Result<std::string> OneLineOf(std::string_view text) {
  if (text.find_first_of(std::string_view("\r\n\0", 3)) != std::string_view::npos) {
    return UnfitValue("must not have a line break or NUL");
  }
  std::string line(text);
  std::ranges::replace_if(line, IsAsciiControl, ' ');
  return line;
}

Result<std::string> FormatHeaderProperty(const HeaderProperty& property, const json::value& value) {
  if (property.is_all && !value.is_array()) return UnfitValue("must be an array");
  std::string fields;
  using Values = std::span<const json::value>;
  for (const json::value& one : property.is_all ? Values(value.get_array()) : Values(&value, 1)) {
    if (one.is_null()) continue;
    ASSIGN_OR_RETURN(const std::string field, WriteFieldInForm(property.field, property.form, one));
    fields += field;
  }
  if (HasLongLine(fields)) return UnfitValue("does not fit into lines of 998 bytes");
  return fields;
}

std::string FormatParameterField(std::string_view name, std::string_view value, const mail::Parameters& parameters) {
  constexpr std::size_t kQuotedBytesMax = 400;
  std::string body(value);
  for (const auto& [parameter, text] : parameters) {
    // Mail clients decode what looks like an encoded word between quotes, and would show another file name.
    const bool is_plain = text.size() <= kQuotedBytesMax && mail::IsAscii(text) && !text.contains("=?");
    body += is_plain ? "; " + parameter + "=" + mail::QuotedString(text) : WriteEncodedParameter(parameter, text);
  }
  return mail::FormatField(name, body);
}

}  // namespace jmap
