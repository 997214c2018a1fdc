#include "vobject/files/blocks.h"

#include <algorithm>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/mime/quoted_printable.h"
#include "mail/text/charset.h"
#include "vobject/files/import_file.h"
#include "vobject/limits.h"

namespace vobject {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::string_view kNeverNested[] = {"VCALENDAR", "VCARD", "VEVENT", "VJOURNAL", "VTIMEZONE", "VTODO"};
constexpr std::string_view kIdentifying[] = {"DTSTAMP", "RECURRENCE-ID", "SEQUENCE", "TZID", "UID"};
constexpr std::string_view kOfCalendar[] = {"METHOD",       "PRODID",       "VERSION", "X-APPLE-CALENDAR-COLOR",
                                            "X-WR-CALNAME", "X-WR-TIMEZONE"};

// vCard 2.1 allows a parameter's value without its name.
bool HasEncoding(const Property& property, std::string_view encoding) {
  return property.HasParameter("ENCODING", encoding) || property.FindParameter(encoding) != nullptr;
}

// Blanks may follow a soft break (RFC 2045 §6.7). Only the end is looked at, so that many blank lines take linear time.
bool EndsWithSoftBreak(std::string_view line) {
  return mail::Trim(line.substr(line.size() - std::min<std::size_t>(line.size(), 16))).ends_with('=');
}

bool IsQuotedPrintable(std::string_view line) {
  return mail::UpperAscii(line.substr(0, line.find(':'))).contains("QUOTED-PRINTABLE") &&
         HasEncoding(ParseContentLine(line).value_or(Property()), "QUOTED-PRINTABLE");
}

// Takes a line as TakeContentLine() does, but a soft line break of quoted-printable also continues it.
std::string TakeLineOfFile(std::string_view* rest) {
  base::TakePrefix(rest, mail::kByteOrderMark);  // Files that were joined have such marks within.
  const std::string_view before = *rest;
  std::string line = TakeContentLine(rest);
  if (!line.contains('=') || !IsQuotedPrintable(line)) return line;
  *rest = before;
  line = base::TakeUntil(rest, '\n');
  while (!rest->empty() && (EndsWithSoftBreak(line) || mail::IsBlank(rest->front()))) {
    if (EndsWithSoftBreak(line)) line.resize(line.rfind('='));
    if (mail::StartsWithIgnoreCase(*rest, "END:VCARD")) break;
    line += base::TakeUntil(rest, '\n');
  }
  return line;
}

void Decode(Property* property) {
  const bool is_quoted = HasEncoding(*property, "QUOTED-PRINTABLE");
  if (is_quoted) property->value = mail::QuotedPrintableDecoder().Add(property->value);
  property->value = DecodeText(property->value, property->ParameterValue("CHARSET"));
  std::erase(property->value, '\r');
  std::ranges::replace_if(
      property->value, [](unsigned char c) { return (c < ' ' && c != '\n' && c != '\t') || c == 127; }, ' ');
  for (Parameter& parameter : property->parameters) {
    for (std::string& value : parameter.values) value = DecodeText(value);
  }
  property->RemoveParameter("CHARSET");
  property->RemoveParameter("QUOTED-PRINTABLE");
  if (is_quoted || HasEncoding(*property, "8BIT")) property->RemoveParameter("ENCODING");
  if (!is_quoted) return;
  std::string escaped;
  for (const char c : property->value) escaped += c == '\n' ? std::string_view("\\n") : std::string_view(&c, 1);
  property->value = std::move(escaped);
}

void KeepFirst(std::span<const std::string_view> names, Property property, Component* component) {
  if (std::ranges::count(names, property.name) == 0 || component->Find(property.name) != nullptr) return;
  Decode(&property);
  component->Add(property.name, mail::Trim(property.value));
}

void DecodeAll(Component* component) {
  for (Property& property : component->properties) Decode(&property);
  for (Component& child : component->components) DecodeAll(&child);
}

}  // namespace

Result<Blocks> FindBlocks(std::string_view text) {
  Blocks found;
  std::size_t depth = 0;  // Within the last block.
  std::uint32_t next_line = 1;
  for (std::string_view rest = text; !rest.empty();) {
    const std::string_view unread = rest;
    const std::uint32_t line = next_line;
    Property property = ParseContentLine(TakeLineOfFile(&rest)).value_or(Property());
    next_line += std::ranges::count(unread.substr(0, unread.size() - rest.size()), '\n');
    const bool begins = property.name == "BEGIN";
    if (begins || property.name == "END") property.value = mail::UpperAscii(mail::Trim(property.value));
    const bool lacks_begin = depth == 0 && property.name == "END" && property.value != "VCALENDAR";
    if (begins && std::ranges::count(kNeverNested, property.value) > 0) depth = 0;
    if (begins && property.value == "VCALENDAR") {
      found.calendars.emplace_back();
    } else if (begins || lacks_begin) {
      if (depth++ == 0)
        found.blocks.push_back({line, unread.substr(0, 0), {property.value, {}, {}}, found.calendars.size() - 1});
    }
    if (std::max(found.blocks.size(), found.calendars.size() - 1) > kFileItemsMax)
      return Error(Errc::kLimit, fmt::format("it has more than {} items; export it in parts", kFileItemsMax));
    if (depth == 0) {
      KeepFirst(kOfCalendar, std::move(property), &found.calendars.back());
      continue;
    }
    Block& block = found.blocks.back();
    block.text = {block.text.begin(), rest.begin()};
    if (property.name == "END") depth -= 1;
    if (depth == 1) KeepFirst(kIdentifying, std::move(property), &block.head);
  }
  return found;
}

Result<Component> ReadBlock(const Block& block) {
  constexpr std::size_t kBytesMax = 3 * kObjectBytesMax;  // Quoted-printable takes up to three times the bytes.
  if (block.text.size() > kBytesMax) return Error(Errc::kLimit, "it is larger than 1 MiB");
  const ParseOptions options{.bytes_max = kBytesMax, .first_line = block.line, .take_line = TakeLineOfFile};
  ASSIGN_OR_RETURN(Component component, Parse(block.text, options));
  DecodeAll(&component);
  return component;
}

std::string DecodeText(std::string_view bytes, std::string_view charset) {
  // An editor that saves a file as UTF-8 does not correct its CHARSET parameters.
  const bool is_utf8 = mail::IsValidUtf8(bytes) && (charset.empty() || !mail::IsAscii(bytes));
  return is_utf8 ? std::string(bytes) : mail::ToUtf8(bytes, charset);
}

std::string DeriveUid(Component component) {
  for (const std::string_view name : {"UID", "DTSTAMP", "PRODID", "REV"}) component.Remove(name);
  return "import-" + mail::HexDigestOf(Write(component));
}

Error RepeatsUid(std::uint32_t first_line) {
  return {Errc::kInvalid,
          fmt::format("it has the UID of the item in line {}; remove its UID to import both", first_line)};
}

}  // namespace vobject
