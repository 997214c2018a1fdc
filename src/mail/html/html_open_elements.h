// HtmlOpenElements: the stack of open elements and the list of active formatting elements (HTML §13.2.4).
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "mail/html/html.h"
#include "mail/html/html_style.h"
#include "mail/html/html_tags.h"

namespace mail {

// Knows what is visible inside each element, and tells the visitor when one ends. HtmlNesting decides when that is.
class HtmlOpenElements {
 public:
  struct Element {
    const HtmlTag* tag = nullptr;
    std::string unknown_name{};  // Where the tag has none.
    HtmlStyle style{};
    bool is_foreign = false;  // Of SVG or MathML.
    bool is_implied = false;  // The visitor has not heard of it.

    // Push() sets the rest.
    std::uint32_t sets = 0;                            // Those of its tag that hold in its namespace.
    HtmlTag::Rule table_part = HtmlTag::Rule::kOther;  // The innermost, be it this element. kOther: there is none.
    bool is_source = false;                            // It or an ancestor is a style sheet, a script or the title.
    std::uint64_t formatting_id = 0;                   // 0: it is not in the list of formatting elements.
    HtmlVisibility visibility{};
    // Differs for a table outside its cells: what stands there is shown before the table ("foster parenting").
    HtmlVisibility content_visibility{};

    std::string_view name() const { return tag->name.empty() ? unknown_name : tag->name; }
    bool Is(HtmlTag::Rule rule) const { return !is_foreign && tag->rule == rule; }
  };

  // The visitor must outlive this object.
  explicit HtmlOpenElements(HtmlVisitor* visitor);

  // The document is at index 0, and never ends.
  const Element& current() const { return stack_.back(); }
  std::size_t depth() const { return stack_.size() - 1; }
  // Whether an HTML element with this tag is open anywhere.
  bool Has(const HtmlTag& tag) const { return counts_[tag.index] > 0; }
  // The index of the innermost element that matches, unless one that stops the search lies inside it.
  template <class Matches, class Stops>
  std::optional<std::size_t> Find(Matches matches, Stops stops) {
    for (std::size_t index = depth(); index > 0; --index, ++steps_) {
      if (matches(stack_[index])) return index;
      if (stops(stack_[index])) break;
    }
    return std::nullopt;
  }
  // How many entries all searches have passed.
  std::uint64_t steps() const { return steps_; }

  void StyleDocument(HtmlStyle style);
  void Push(Element element);
  void Pop();
  // Ends the element at `index` and all inside it.
  void PopThrough(std::size_t index);
  // Ends one element. Those inside it stay as visible as they were.
  void Remove(std::size_t index);
  // Ends all elements, and forgets the document's style.
  void Clear();

  // Lists the current element. Elements with equal attributes have equal signatures.
  void AddFormatting(std::size_t signature);
  // Opens the formatting elements again that a block has closed: "<p><b>one<p>two" is all bold.
  void ReopenFormatting();
  // The "adoption agency algorithm", as far as it decides which elements stay open. False: the list has no such
  // element.
  bool EndFormatting(const HtmlTag& tag);

 private:
  struct Formatting {
    const HtmlTag* tag = nullptr;  // Null: a marker.
    HtmlStyle style{};
    std::size_t signature = 0;
    std::uint64_t id = 0;
    bool is_open = true;
  };

  void Inherit(std::size_t index);
  void EndMisnested(std::size_t index);
  // Takes the element out of the list. It ends now unless it is open.
  void Unlist(std::size_t position);
  std::size_t PositionOf(std::uint64_t formatting_id);

  HtmlVisitor* visitor_;
  std::vector<Element> stack_;
  std::array<std::uint16_t, HtmlTag::kKnownMax> counts_{};
  std::vector<Formatting> formatting_;
  std::uint64_t last_id_ = 0;
  std::uint64_t steps_ = 0;
};

}  // namespace mail
