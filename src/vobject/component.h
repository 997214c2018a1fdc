// Component: an iCalendar object or a vCard as a tree. Parsing and writing keep every component, property and
// parameter, known or not, and their order. They normalise only folding, line ends, quotes and the case of names, and
// put a component's properties before its children.
#pragma once

#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "vobject/content_line.h"
#include "vobject/limits.h"

namespace vobject {

// Every function that takes a name expects it in upper case. Pointers are valid until the component changes.
struct Component {
  std::string name;  // In upper case, such as "VEVENT".
  std::vector<Property> properties;
  std::vector<Component> components;

  // Returns the first property of that name, or null.
  const Property* Find(std::string_view property) const;
  Property* Find(std::string_view property);
  std::vector<const Property*> FindAll(std::string_view property) const;
  std::vector<Property*> FindAll(std::string_view property);
  // Return the first such property's value as it was written, or unescaped. Both are empty if there is none.
  std::string_view Value(std::string_view property) const;
  std::string Text(std::string_view property) const;
  // Compares the value without regard to case.
  bool Has(std::string_view property, std::string_view expected) const;

  // `value` is taken as it is, so plain text needs EscapeText().
  Property& Add(std::string_view property, std::string_view value);
  // Replaces all properties of that name, with their parameters, at the place of the first.
  Property& Set(std::string_view property, std::string_view value);
  Property& Set(Property property);
  void Remove(std::string_view property);

  bool operator==(const Component&) const = default;
};

struct ParseOptions {
  std::size_t bytes_max = kObjectBytesMax;
  // Whether a line break that was not escaped is read as a part of the text or the parameter that it interrupts.
  bool mends = true;
  std::uint32_t first_line = 1;  // The number that errors give the first line.
  std::string (*take_line)(std::string_view* text) = TakeContentLine;
};

// Parses hostile text that holds exactly one component. It accepts a byte order mark, bare LF and empty lines, and does
// not look at values. Errors: kInvalid, kLimit (`bytes_max`, kDepthMax, kItemsMax).
base::Result<Component> Parse(std::string_view text, const ParseOptions& options = {});

std::string Write(const Component& component);

// Returns a VCALENDAR that has only VERSION and Posthorn's PRODID.
Component NewCalendar();

}  // namespace vobject
