// The elements that the HTML parser treats in some way of their own (HTML §13.2.4.2 and §13.2.6.4).
#pragma once

#include <cstddef>
#include <cstdint>
#include <string_view>

#include "mail/html/html_tokenizer.h"

namespace mail {

struct HtmlTag {
  static constexpr std::size_t kKnownMax = 128;

  // Sets of elements.
  static constexpr std::uint32_t kSpecial = 1u << 0;      // The end tag of an inline element does not close it.
  static constexpr std::uint32_t kScope = 1u << 1;        // End tags inside it close nothing outside.
  static constexpr std::uint32_t kButtonScope = 1u << 2;  // The same for </p>.
  static constexpr std::uint32_t kListScope = 1u << 3;    // The same for </li>.
  static constexpr std::uint32_t kTableScope = 1u << 4;   // The same for the end tags of a table's parts.
  static constexpr std::uint32_t kMarker = 1u << 5;       // Formatting elements are not carried into it or out of it.
  static constexpr std::uint32_t kClosesP = 1u << 6;      // Its start ends a paragraph.
  static constexpr std::uint32_t kVoid = 1u << 7;         // It has no content.
  static constexpr std::uint32_t kBreaksWord = 1u << 8;   // Unlike <b> in "V<b></b>iagra".
  static constexpr std::uint32_t kLeavesSvg = 1u << 9;    // Its start ends SVG and MathML.
  static constexpr std::uint32_t kSource = 1u << 10;      // Its content is no text for the reader.
  static constexpr std::uint32_t kHoldsItems = 1u << 11;  // A new list item ends the one before, even from inside it.
  static constexpr std::uint32_t kHoldsHtml = 1u << 12;   // In SVG or MathML: its content is HTML again.

  // Which rule of the standard handles its tags.
  enum class Rule : std::uint8_t {
    kOther,
    kRoot,  // html, head, body
    kFormatting,
    kAnchor,
    kParagraph,
    kHeading,
    kListItem,
    kDefinition,  // dd, dt
    kOption,
    kButton,
    kForm,
    kLineBreak,
    kTemplate,
    kForeign,  // svg, math
    kTable,
    kSection,  // thead, tbody, tfoot
    kRow,
    kCell,
    kCaption,
    kColumn,
  };

  // For a name that has no entry, one with an empty name and no sets. `name` is in lower case.
  static const HtmlTag& Named(std::string_view name);

  bool IsIn(std::uint32_t any_of) const { return (sets & any_of) != 0; }
  bool IsPartOfTable() const { return rule > Rule::kTable; }

  std::string_view name{};
  std::uint32_t sets = 0;
  Rule rule = Rule::kOther;
  HtmlContent content = HtmlContent::kMarkup;
  std::uint8_t index = 0;  // Below kKnownMax, and different for each entry.
};

}  // namespace mail
