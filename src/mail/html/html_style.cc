#include "mail/html/html_style.h"

#include <algorithm>

#include "mail/ascii.h"
#include "mail/byte_search.h"

namespace mail {
namespace {

using Shows = HtmlStyle::Shows;

// Where the first semicolon stands that is not in a string, a comment or brackets; else the size.
std::size_t EndOfCssDeclaration(std::string_view style) {
  const auto behind = [style](std::string_view end, std::size_t from) {
    return std::min(style.find(end, from), style.size()) + end.size();
  };
  for (std::size_t at = 0; at < style.size();) {
    at += FindAnyOf<';', '"', '\'', '(', '/', '\\'>(style.substr(at));
    if (at == style.size() || style[at] == ';') return at;
    if (style[at] == '/') {
      at = style.substr(at).starts_with("/*") ? behind("*/", at + 2) : at + 1;
    } else if (style[at] == '\\') {
      at += 2;
    } else {
      at = behind(style[at] == '(' ? ")" : style.substr(at, 1), at + 1);
    }
  }
  return style.size();
}

// Of several declarations of one property the last counts, unless an earlier one is "!important".
struct CssValue {
  void Declare(std::string_view value) {
    const std::size_t mark = value.find('!');
    if (is_important && mark == std::string_view::npos) return;
    is_important = mark != std::string_view::npos;
    text = Trim(value.substr(0, mark));
  }

  std::string_view text;
  bool is_important = false;
};

struct CssLength {
  bool is_zero = false;
  bool is_one_at_most = false;
  std::string_view unit;
};

std::optional<CssLength> ReadCssLength(std::string_view value) {
  const auto is_of_number = [](char c) { return IsAsciiDigit(c) || c == '.'; };
  std::string_view number(value.begin(), std::ranges::find_if_not(value, is_of_number));
  if (number.empty()) return std::nullopt;
  const std::string_view unit = value.substr(number.size());
  while (number.starts_with('0')) number.remove_prefix(1);
  if (number.contains('.')) number = number.substr(0, number.find_last_not_of('0') + 1);
  const bool is_zero = number.empty() || number == ".";
  return CssLength{is_zero, is_zero || number.front() == '.' || number == "1" || number == "1.", unit};
}

bool IsCssZero(std::string_view value) {
  const std::optional<CssLength> length = ReadCssLength(value);
  return length && length->is_zero;
}

Shows ShowsByFontSize(std::string_view value) {
  if (value.empty()) return Shows::kAsParent;
  const std::optional<CssLength> size = ReadCssLength(value);
  if (!size) return Shows::kYes;
  const bool is_small_unit = StartsWithIgnoreCase(size->unit, "px") || StartsWithIgnoreCase(size->unit, "pt");
  if (size->is_zero || (size->is_one_at_most && is_small_unit)) return Shows::kNo;
  return size->unit.starts_with('%') || StartsWithIgnoreCase(size->unit, "em") ? Shows::kAsParent : Shows::kYes;
}

// The properties that can hide something.
struct HidingProperties {
  void Declare(const CssDeclaration& declaration) {
    const auto is = [&declaration](std::string_view name) {
      return declaration.property.size() == name.size() && EqualsIgnoreCase(declaration.property, name);
    };
    if (is("display")) {
      display.Declare(declaration.value);
    } else if (is("font-size") || is("font")) {
      font_size.Declare(declaration.value);
    } else if (is("opacity")) {
      opacity.Declare(declaration.value);
    } else if (is("max-height")) {
      max_height.Declare(declaration.value);
    } else if (is("overflow") || is("overflow-y")) {
      overflow.Declare(declaration.value);
    } else if (is("visibility")) {
      visibility.Declare(declaration.value);
    }
  }

  CssValue display;
  CssValue font_size;
  CssValue opacity;
  CssValue max_height;
  CssValue overflow;
  CssValue visibility;
};

}  // namespace

std::optional<CssDeclaration> TakeCssDeclaration(std::string_view* style) {
  while (!style->empty()) {
    const std::size_t colon = FindAnyOf<':', ';'>(*style);
    const std::string_view declaration = style->substr(0, EndOfCssDeclaration(*style));
    style->remove_prefix(std::min(declaration.size() + 1, style->size()));
    if (colon < declaration.size() && declaration[colon] == ':') {
      return CssDeclaration{Trim(declaration.substr(0, colon)), Trim(declaration.substr(colon + 1))};
    }
  }
  return std::nullopt;
}

HtmlStyle HtmlStyle::Of(std::span<const HtmlAttribute> attributes) {
  HidingProperties declared;
  bool is_hidden = false;
  for (const HtmlAttribute& attribute : attributes) {
    is_hidden = is_hidden || attribute.name == "hidden";
    // What is cut off may undo the rest.
    if (attribute.name != "style" || attribute.is_cut) continue;
    std::string_view style = attribute.value;
    while (const auto declaration = TakeCssDeclaration(&style)) declared.Declare(*declaration);
  }
  if (!declared.display.text.empty()) is_hidden = EqualsIgnoreCase(declared.display.text, "none");
  // Otherwise the text flows out of its box, and shows.
  const bool is_clipped = IsCssZero(declared.max_height.text) && EqualsIgnoreCase(declared.overflow.text, "hidden");
  HtmlStyle own{.removes = is_hidden || IsCssZero(declared.opacity.text) || is_clipped,
                .font_size = ShowsByFontSize(declared.font_size.text)};
  if (!declared.visibility.text.empty()) {
    own.visibility = EqualsIgnoreCase(declared.visibility.text, "hidden") ? Shows::kNo : Shows::kYes;
  }
  return own;
}

}  // namespace mail
