// What the `style` attributes of an HTML element and of its ancestors say about whether a reader sees it.
#pragma once

#include <cstdint>
#include <optional>
#include <span>
#include <string_view>

#include "mail/html/html.h"

namespace mail {

// "color: red !important", without white space at the ends of its parts.
struct CssDeclaration {
  std::string_view property;
  std::string_view value;
};

// Removes the first declaration from the front of a `style` attribute. Nothing: no other is left. Linear.
std::optional<CssDeclaration> TakeCssDeclaration(std::string_view* style);

// What one element says of itself.
struct HtmlStyle {
  enum class Shows : std::uint8_t { kAsParent, kYes, kNo };

  // Of the attributes `style` and `hidden`.
  static HtmlStyle Of(std::span<const HtmlAttribute> attributes);

  bool removes = false;  // No descendant can undo it.
  // A descendant can undo these. Newsletters set a font size of 0 on layout cells, and a real one on the text in them.
  Shows visibility = Shows::kAsParent;
  Shows font_size = Shows::kAsParent;
};

// The styles of an element and of its ancestors together. A value.
class HtmlVisibility {
 public:
  HtmlVisibility OfChild(HtmlStyle style) const {
    HtmlVisibility child = *this;
    child.is_removed_ = is_removed_ || style.removes;
    if (style.visibility != HtmlStyle::Shows::kAsParent) child.is_hidden_ = style.visibility == HtmlStyle::Shows::kNo;
    if (style.font_size != HtmlStyle::Shows::kAsParent) child.has_tiny_font_ = style.font_size == HtmlStyle::Shows::kNo;
    return child;
  }

  bool ShowsElement() const { return !is_removed_ && !is_hidden_; }
  bool ShowsText() const { return ShowsElement() && !has_tiny_font_; }

 private:
  bool is_removed_ = false;
  bool is_hidden_ = false;
  bool has_tiny_font_ = false;
};

}  // namespace mail
