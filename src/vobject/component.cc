#include "vobject/component.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/text/charset.h"

namespace vobject {
namespace {

using base::Errc;
using base::Error;

std::size_t CountItems(const Property& property) {
  std::size_t count = 1;
  for (const Parameter& parameter : property.parameters) count += 1 + parameter.values.size();
  return count;
}

Error Unbalanced() {
  return {Errc::kInvalid, "its BEGIN or END is missing; is it cut off?"};
}

// `open` holds the components that have begun and not ended, below a nameless one that collects the result. Returns
// where the line is stored until the next call, or null for BEGIN and END.
base::Result<Property*> AddLine(Property line, std::vector<Component>* open) {
  if (line.name == "BEGIN") {
    if (open->size() > kDepthMax) return Error(Errc::kLimit, fmt::format("components nest over {} deep", kDepthMax));
    open->push_back({.name = mail::UpperAscii(mail::Trim(line.value))});
    return nullptr;
  }
  if (open->size() == 1) return Unbalanced();
  if (line.name != "END") return &open->back().properties.emplace_back(std::move(line));
  Component ended = std::move(open->back());
  open->pop_back();
  if (!mail::EqualsIgnoreCase(mail::Trim(line.value), ended.name)) return Unbalanced();
  open->back().components.push_back(std::move(ended));
  return nullptr;
}

// Programs write the names of properties in capitals, which tells such a line from the rest of a text.
bool BeginsWithPropertyName(std::string_view line) {
  const std::size_t end = line.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-");
  return end != std::string_view::npos && mail::IsAsciiAlpha(line.front()) && (line[end] == ';' || line[end] == ':');
}

bool BeginsWithParameters(std::string_view line) {
  return BeginsWithPropertyName(line) && line.contains('=');
}

// Joins lines until the property has a value, but never takes another property for it. iCloud writes a postal address
// into a parameter in this way, and its last line may be "USA:geo:37.3,-122.0".
std::optional<Property> CompleteParameters(std::string line, std::string_view* rest) {
  constexpr int kJoinedLinesMax = 16;
  for (int count = 0; count < kJoinedLinesMax && !rest->empty(); ++count) {
    const std::string next = TakeContentLine(rest);
    if (BeginsWithPropertyName(next) && !next.contains(":geo:")) break;
    line.append("\n").append(next);
    if (std::optional<Property> property = ParseContentLine(line)) return property;
  }
  return std::nullopt;
}

// Adds a line that is no property to the value before it, unless that could change a time, an address or the like.
bool ContinueValue(std::string_view line, std::size_t line_breaks, Property* last) {
  constexpr std::string_view kTexts[] = {"ADR",      "COMMENT", "CONTACT", "DESCRIPTION", "FN",   "LABEL",   "LOCATION",
                                         "NICKNAME", "N",       "NOTE",    "ORG",         "ROLE", "SUMMARY", "TITLE"};
  constexpr std::size_t kParametersMax = 16;  // The parameters are searched for each line.
  if (last == nullptr || last->parameters.size() > kParametersMax) return false;
  // Some phones do not indent the lines of a photo.
  const bool is_base64 = last->HasParameter("ENCODING", "BASE64") || last->HasParameter("ENCODING", "B") ||
                         last->FindParameter("BASE64") != nullptr;
  if (!is_base64 && !last->name.starts_with("X-") && std::ranges::count(kTexts, last->name) == 0) return false;
  for (std::size_t count = 0; !is_base64 && count < line_breaks; ++count) last->value += "\\n";
  last->value += line;
  return true;
}

void AppendComponent(const Component& component, std::string* out) {
  AppendContentLine({.name = "BEGIN", .value = component.name}, out);
  for (const Property& property : component.properties) AppendContentLine(property, out);
  for (const Component& child : component.components) AppendComponent(child, out);
  AppendContentLine({.name = "END", .value = component.name}, out);
}

template <class Properties>
auto PropertiesNamed(Properties& properties, std::string_view name) {
  std::vector<decltype(properties.data())> found;
  for (auto& property : properties) {
    if (property.name == name) found.push_back(&property);
  }
  return found;
}

}  // namespace

const Property* Component::Find(std::string_view property) const {
  const auto found = std::ranges::find(properties, property, &Property::name);
  return found == properties.end() ? nullptr : &*found;
}

Property* Component::Find(std::string_view property) {
  return const_cast<Property*>(std::as_const(*this).Find(property));
}

std::vector<const Property*> Component::FindAll(std::string_view property) const {
  return PropertiesNamed(properties, property);
}

std::vector<Property*> Component::FindAll(std::string_view property) {
  return PropertiesNamed(properties, property);
}

std::string_view Component::Value(std::string_view property) const {
  const Property* const found = Find(property);
  return found == nullptr ? std::string_view() : found->value;
}

std::string Component::Text(std::string_view property) const {
  return UnescapeText(Value(property));
}

bool Component::Has(std::string_view property, std::string_view expected) const {
  return mail::EqualsIgnoreCase(Value(property), expected);
}

Property& Component::Add(std::string_view property, std::string_view value) {
  return properties.emplace_back(Property{.name = std::string(property), .value = std::string(value)});
}

Property& Component::Set(std::string_view property, std::string_view value) {
  return Set({.name = std::string(property), .value = std::string(value)});
}

Property& Component::Set(Property property) {
  const auto place = std::ranges::find(properties, property.name, &Property::name) - properties.begin();
  Remove(property.name);
  return *properties.insert(properties.begin() + place, std::move(property));
}

void Component::Remove(std::string_view property) {
  std::erase_if(properties, [&](const Property& each) { return each.name == property; });
}

base::Result<Component> Parse(std::string_view text, const ParseOptions& options) {
  if (text.size() > options.bytes_max) {
    return Error(Errc::kLimit, fmt::format("the object has over {} bytes", options.bytes_max));
  }
  base::TakePrefix(&text, mail::kByteOrderMark);
  std::vector<Component> open(1);
  Property* last = nullptr;
  std::size_t items = 0;
  std::size_t empty_lines = 0;
  for (std::string_view rest = text; !rest.empty();) {
    const std::size_t offset = text.size() - rest.size();
    const std::string line = options.take_line(&rest);
    if (mail::Trim(line).empty()) {
      empty_lines += 1;
      continue;
    }
    const std::size_t line_breaks = 1 + std::exchange(empty_lines, 0);
    std::optional<Property> property = ParseContentLine(line);
    if (!property.has_value() && options.mends) {
      if (BeginsWithParameters(line)) {
        property = CompleteParameters(line, &rest);
      } else if (ContinueValue(line, line_breaks, last)) {
        continue;
      }
    }
    if (!property.has_value()) {
      const auto number = options.first_line + std::ranges::count(text.substr(0, offset), '\n');
      return Error(Errc::kInvalid, fmt::format("line {} is not of the form NAME:value", number));
    }
    items += CountItems(*property);
    if (items > kItemsMax) {
      return Error(Errc::kLimit, fmt::format("the object has over {} properties and parameters", kItemsMax));
    }
    ASSIGN_OR_RETURN(last, AddLine(*std::move(property), &open));
  }
  if (open.size() != 1) return Unbalanced();
  if (open.front().components.size() != 1) return Error(Errc::kInvalid, "the text must hold exactly one object");
  return std::move(open.front().components.front());
}

std::string Write(const Component& component) {
  std::string text;
  AppendComponent(component, &text);
  return text;
}

Component NewCalendar() {
  Component calendar{.name = "VCALENDAR"};
  calendar.Add("VERSION", "2.0");
  calendar.Add("PRODID", "-//Posthorn//Posthorn//EN");
  return calendar;
}

}  // namespace vobject
