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

// `open` holds the components that have begun and not ended, below a nameless one that collects the result.
base::Result<> AddLine(Property line, std::vector<Component>* open) {
  if (line.name == "BEGIN") {
    if (open->size() > kDepthMax) return Error(Errc::kLimit, fmt::format("components nest over {} deep", kDepthMax));
    open->push_back({.name = mail::UpperAscii(mail::Trim(line.value))});
  } else if (open->size() == 1) {
    return Error(Errc::kInvalid, "it stands outside BEGIN and END");
  } else if (line.name == "END") {
    Component ended = std::move(open->back());
    open->pop_back();
    if (!mail::EqualsIgnoreCase(mail::Trim(line.value), ended.name)) {
      return Error(Errc::kInvalid, "END does not match BEGIN");
    }
    open->back().components.push_back(std::move(ended));
  } else {
    open->back().properties.push_back(std::move(line));
  }
  return {};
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

base::Result<Component> Parse(std::string_view text, std::size_t bytes_max) {
  if (text.size() > bytes_max) {
    return Error(Errc::kLimit, fmt::format("the object has over {} bytes", bytes_max));
  }
  base::TakePrefix(&text, mail::kByteOrderMark);
  std::vector<Component> open(1);
  for (std::size_t number = 1, items = 0; !text.empty(); ++number) {
    const std::string line = TakeContentLine(&text);
    if (mail::Trim(line).empty()) continue;
    std::optional<Property> property = ParseContentLine(line);
    if (!property.has_value()) return Error(Errc::kInvalid, fmt::format("content line {} is not NAME:value", number));
    items += CountItems(*property);
    if (items > kItemsMax) {
      return Error(Errc::kLimit, fmt::format("the object has over {} properties and parameters", kItemsMax));
    }
    if (auto added = AddLine(*std::move(property), &open); !added.has_value()) {
      return std::move(added).error().In(fmt::format("content line {}", number));
    }
  }
  if (open.size() != 1) return Error(Errc::kInvalid, "an END is missing");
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
