// HidingRules: the rules of an HTML document's <style> elements that hide something, and the elements that they affect.
#pragma once

#include <cstddef>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "mail/html/html.h"

namespace mail {

// In doubt, text counts as hidden. A rule counts under any media query and pseudo-class, for any value of an attribute,
// and even if another rule overrides it. A child or sibling combinator reaches as far as its loose form.
//
// The caller passes each element of the document to Start() and End(). A value. Pure, and linear for hostile bytes.
class HidingRules {
 public:
  // With more selectors, all elements count as hidden.
  static constexpr std::size_t kSelectorsMax = 128;

  // Counts only the declarations that certainly hide.
  static HidingRules Of(std::string_view html);
  // Also counts whatever could hide text, without evaluating it: colours, positions and clipping, in sheets and in
  // attributes, and any linked sheet. Attributes whose values occur in `trusted_html` are exempt.
  static HidingRules WithDoubts(std::string_view html, std::string trusted_html);

  bool empty() const { return selectors_.empty(); }
  // Returns the attributes of the element that starts next, behind `style` attributes for the rules that hide it.
  std::vector<HtmlAttribute> Apply(std::string_view name, std::span<const HtmlAttribute> attributes) const;
  void Start(const HtmlElement& element);
  void End();

 private:
  // Such as "div.note[hidden]". All of it is in lower case.
  struct Compound {
    bool Matches(std::string_view element, std::span<const HtmlAttribute> given) const;

    std::string name{};  // Empty: any element.
    std::string id{};
    std::vector<std::string> classes{};
    std::vector<std::string> attributes{};
    bool is_followed_by_sibling = false;
  };
  struct Selector {
    std::vector<Compound> compounds{};
    std::string_view declaration{};  // Of a string literal.
    // For each leading compound that has matched, the depth below which it stops applying.
    std::vector<std::size_t> matched{};
  };

  void AddSheetsOf(std::string_view html);
  bool IsDoubtful(const HtmlAttribute& attribute) const;
  void AddSheet(std::string_view sheet);
  // Takes one selector and its comma from the front of a list. Returns no compound if it cannot hide text.
  static std::vector<Compound> TakeSelector(std::string_view* list);

  std::vector<Selector> selectors_;
  std::size_t depth_ = 0;
  bool counts_doubts_ = false;
  std::string trusted_html_;
};

}  // namespace mail
