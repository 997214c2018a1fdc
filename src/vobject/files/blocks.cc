#include "vobject/files/blocks.h"

#include <algorithm>
#include <optional>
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
constexpr std::string_view kIdentifying[] = {"RECURRENCE-ID", "SEQUENCE", "TZID", "UID"};
constexpr std::string_view kOfCalendar[] = {"METHOD",       "PRODID",       "VERSION", "X-APPLE-CALENDAR-COLOR",
                                            "X-WR-CALNAME", "X-WR-TIMEZONE"};

// vCard 2.1 allows a parameter's value without its name.
bool HasEncoding(const Property& property, std::string_view encoding) {
  return property.HasParameter("ENCODING", encoding) || property.FindParameter(encoding) != nullptr;
}

// Reads the properties of a text, and counts its lines.
class LineReader {
 public:
  LineReader(std::string_view text, std::uint32_t first_line) : rest_(text), next_line_(first_line) {}

  std::string_view rest() const { return rest_; }
  std::uint32_t next_line() const { return next_line_; }

  // Returns the next line, unfolded. The text must not have ended.
  std::string Take() {
    const std::string_view before = rest_;
    std::string line = TakeContentLine(&rest_);
    // A soft line break of quoted-printable continues the value without the indent of a folded line.
    if (line.contains('=') && IsQuotedPrintable(line)) {
      rest_ = before;
      line = base::TakeUntil(&rest_, '\n');
      while (!rest_.empty() && (EndsWithSoftBreak(line) || mail::IsBlank(rest_.front()))) {
        if (EndsWithSoftBreak(line)) line.resize(line.rfind('='));
        if (mail::StartsWithIgnoreCase(rest_, "END:VCARD")) break;
        line += base::TakeUntil(&rest_, '\n');
      }
    }
    next_line_ += std::ranges::count(before.substr(0, before.size() - rest_.size()), '\n');
    return line;
  }

 private:
  // Blanks may follow it (RFC 2045 §6.7). Only the end is looked at, so that many blank lines take linear time.
  static bool EndsWithSoftBreak(std::string_view line) {
    return mail::Trim(line.substr(line.size() - std::min<std::size_t>(line.size(), 16))).ends_with('=');
  }
  static bool IsQuotedPrintable(std::string_view line) {
    return mail::UpperAscii(line.substr(0, line.find(':'))).contains("QUOTED-PRINTABLE") &&
           HasEncoding(ParseContentLine(line).value_or(Property()), "QUOTED-PRINTABLE");
  }

  std::string_view rest_;
  std::uint32_t next_line_;
};

// Files that were joined have byte order marks within.
std::optional<Property> ParseLine(std::string_view line) {
  base::TakePrefix(&line, mail::kByteOrderMark);
  std::optional<Property> property = ParseContentLine(line);
  if (property && (property->name == "BEGIN" || property->name == "END"))
    property->value = mail::UpperAscii(mail::Trim(property->value));
  return property;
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

// Returns whether a line that is no property has an explanation.
bool TakeStrayLine(std::string_view line, Component* component, bool* is_in_extension) {
  if (mail::Trim(line).empty()) return true;
  Property* const last = component->properties.empty() ? nullptr : &component->properties.back();
  // Some phones do not indent the lines of a photo.
  if (last != nullptr && HasEncoding(*last, "BASE64")) {
    last->value += line;
    return true;
  }
  // Apple has written the line breaks of an address into a parameter of X-APPLE-STRUCTURED-LOCATION as they were.
  *is_in_extension = *is_in_extension || line.starts_with("X-APPLE-");
  return *is_in_extension;
}

}  // namespace

Result<Blocks> FindBlocks(std::string_view text) {
  Blocks found;
  std::size_t depth = 0;  // Within the last block.
  for (LineReader lines(text, 1); !lines.rest().empty();) {
    const char* const start = lines.rest().data();
    const std::uint32_t line = lines.next_line();
    Property property = ParseLine(lines.Take()).value_or(Property());
    const bool begins = property.name == "BEGIN";
    const bool lacks_begin = depth == 0 && property.name == "END" && property.value != "VCALENDAR";
    if (begins && std::ranges::count(kNeverNested, property.value) > 0) depth = 0;
    if (begins && property.value == "VCALENDAR") {
      found.calendars.emplace_back();
    } else if (begins || lacks_begin) {
      if (depth++ == 0)
        found.blocks.push_back({line, {start, start}, {property.value, {}, {}}, found.calendars.size() - 1});
    }
    if (std::max(found.blocks.size(), found.calendars.size() - 1) > kFileItemsMax)
      return Error(Errc::kLimit, fmt::format("it has more than {} items; export it in parts", kFileItemsMax));
    if (depth == 0) {
      KeepFirst(kOfCalendar, std::move(property), &found.calendars.back());
      continue;
    }
    Block& block = found.blocks.back();
    block.text = {block.text.begin(), lines.rest().begin()};
    if (property.name == "END") depth -= 1;
    if (depth == 1) KeepFirst(kIdentifying, std::move(property), &block.head);
  }
  return found;
}

Result<Component> ReadBlock(const Block& block) {
  // Quoted-printable takes up to three times the bytes.
  if (block.text.size() > 3 * kObjectBytesMax) return Error(Errc::kLimit, "it is larger than 1 MiB");
  std::vector<Component> open(1);
  bool is_in_extension = false;
  for (LineReader lines(block.text, block.line); !lines.rest().empty();) {
    const std::uint32_t number = lines.next_line();
    const std::string line = lines.Take();
    std::optional<Property> property = ParseLine(line);
    if (!property && TakeStrayLine(line, &open.back(), &is_in_extension)) continue;
    if (!property) return Error(Errc::kInvalid, fmt::format("line {} is not of the form NAME:value", number));
    is_in_extension = false;
    if (property->name == "BEGIN") {
      if (open.size() == kDepthMax) return Error(Errc::kLimit, "its components are nested too deeply");
      open.push_back({std::move(property->value), {}, {}});
    } else if (property->name == "END") {
      if (open.size() == 1 || property->value != open.back().name) break;
      open[open.size() - 2].components.push_back(std::move(open.back()));
      open.pop_back();
    } else {
      Decode(&*property);
      open.back().properties.push_back(*std::move(property));
    }
  }
  if (open.front().components.empty())
    return Error(Errc::kInvalid, "its BEGIN or END is missing; is the file cut off?");
  return std::move(open.front().components.front());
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
