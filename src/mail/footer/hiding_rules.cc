#include "mail/footer/hiding_rules.h"

#include <algorithm>
#include <array>
#include <utility>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/html/html_style.h"
#include "mail/html/html_tokenizer.h"

namespace mail {
namespace {

// Leaving out the rest of a longer selector or compound only makes it match more.
constexpr std::size_t kSelectorPartsMax = 8;
// No descendant can undo this, and neither can the property `display`.
constexpr std::string_view kTransparent = "opacity:0!important";
// Whether these hide text depends on their values and on the layout.
constexpr auto kDoubtfulProperties = std::to_array<std::string_view>({"color",
                                                                      "background",
                                                                      "background-color",
                                                                      "background-image",
                                                                      "-webkit-text-fill-color",
                                                                      "position",
                                                                      "text-indent",
                                                                      "overflow",
                                                                      "overflow-x",
                                                                      "overflow-y",
                                                                      "clip",
                                                                      "clip-path",
                                                                      "mask",
                                                                      "transform",
                                                                      "scale",
                                                                      "zoom",
                                                                      "filter",
                                                                      "opacity",
                                                                      "content-visibility",
                                                                      "mso-hide"});
constexpr auto kDoubtfulAttributes = std::to_array<std::string_view>({"color", "text", "bgcolor", "background"});

bool HasCssWord(std::string_view words, std::string_view wanted) {
  while (!words.empty()) {
    const std::string_view word(words.begin(), std::ranges::find_if(words, IsSpace));
    if (EqualsIgnoreCase(word, wanted)) return true;
    words.remove_prefix(std::min(word.size() + 1, words.size()));
  }
  return false;
}

// Collects the text of all <style> elements, without CSS comments.
class StyleSheetReader final : public HtmlTokenSink {
 public:
  HtmlContent OnStartTag(const HtmlStartTag& tag) override {
    is_in_style_ = tag.name == "style";
    links_sheet_ = links_sheet_ || (tag.name == "link" && std::ranges::any_of(tag.attributes, NamesSheet));
    return is_in_style_ ? HtmlContent::kRawText : HtmlContent::kMarkup;
  }
  void OnEndTag(std::string_view) override {
    if (std::exchange(is_in_style_, false)) EndSheet();
  }
  void OnCharacters(std::string_view text) override {
    if (is_in_style_) source_ += text;
  }
  bool IsInForeignElement() const override { return false; }

  bool links_sheet() const { return links_sheet_; }
  std::string Finish() {
    EndSheet();
    return std::move(sheets_);
  }

 private:
  static bool NamesSheet(const HtmlAttribute& attribute) {
    return attribute.name == "rel" && HasCssWord(attribute.value, "stylesheet");
  }

  void EndSheet() {
    for (std::string_view rest = source_; !rest.empty();) {
      // Outlook wraps its sheets in the marks of an HTML comment, which CSS ignores.
      if (base::TakePrefix(&rest, "<!--") || base::TakePrefix(&rest, "-->")) continue;
      if (base::TakePrefix(&rest, "/*")) {
        rest.remove_prefix(std::min(rest.find("*/"), rest.size()));
        base::TakePrefix(&rest, "*/");
      } else {
        sheets_ += LowerAscii(rest.front());
        rest.remove_prefix(1);
      }
    }
    sheets_ += '}';  // The end of a sheet closes an open block.
    source_.clear();
  }

  bool is_in_style_ = false;
  bool links_sheet_ = false;
  std::string source_;
  std::string sheets_;
};

HtmlStyle StyleOfBlock(std::string_view declarations, std::string_view further = {}) {
  return HtmlStyle::Of(std::array{HtmlAttribute{.name = "style", .value = declarations},
                                  HtmlAttribute{.name = "style", .value = further}});
}

// Returns one of a few short declarations that hides text as the block does, or an empty one if it hides nothing.
std::string_view HidingDeclarationOf(std::string_view block) {
  const HtmlStyle style = StyleOfBlock(block, "display:block!important");
  std::string_view hiding;
  if (StyleOfBlock(block).removes) hiding = "display:none!important";
  if (style.font_size == HtmlStyle::Shows::kNo) hiding = hiding.empty() ? "font-size:0!important" : kTransparent;
  if (style.visibility == HtmlStyle::Shows::kNo) hiding = hiding.empty() ? "visibility:hidden!important" : kTransparent;
  if (style.removes) hiding = kTransparent;
  return block.contains('!') ? hiding : hiding.substr(0, hiding.find('!'));
}

std::string TakeCssName(std::string_view* text) {
  std::string name;
  for (; !text->empty(); text->remove_prefix(1)) {
    const char c = text->front();
    const bool is_escape = c == '\\' && text->size() > 1;
    if (!is_escape && !IsAsciiAlnum(c) && !IsHighByte(c) && c != '-' && c != '_') break;
    if (is_escape) text->remove_prefix(1);
    name += text->front();
  }
  return name;
}

// Removes all up to and with the parenthesis that closes an open one.
void SkipCssArguments(std::string_view* text) {
  for (std::size_t open = 1; open > 0 && !text->empty(); text->remove_prefix(1)) {
    if (text->front() == '(') open += 1;
    if (text->front() == ')') open -= 1;
  }
}

bool HasDoubtfulDeclaration(std::string_view block, std::string_view trusted_html) {
  while (const auto declaration = TakeCssDeclaration(&block)) {
    const auto is_named = [&](std::string_view name) { return EqualsIgnoreCase(declaration->property, name); };
    if (std::ranges::any_of(kDoubtfulProperties, is_named) && !trusted_html.contains(declaration->value)) return true;
  }
  return false;
}

}  // namespace

HidingRules HidingRules::Of(std::string_view html) {
  HidingRules rules;
  rules.AddSheetsOf(html);
  return rules;
}

HidingRules HidingRules::WithDoubts(std::string_view html, std::string trusted_html) {
  HidingRules rules;
  rules.counts_doubts_ = true;
  rules.trusted_html_ = std::move(trusted_html);
  rules.AddSheetsOf(html);
  return rules;
}

std::vector<HtmlAttribute> HidingRules::Apply(std::string_view name, std::span<const HtmlAttribute> attributes) const {
  std::vector<HtmlAttribute> applied;
  for (const Selector& selector : selectors_) {
    if (selector.matched.size() + 1 < selector.compounds.size() || !selector.compounds.back().Matches(name, attributes))
      continue;
    if (std::ranges::count(applied, selector.declaration, &HtmlAttribute::value) == 0)
      applied.push_back({.name = "style", .value = selector.declaration});
  }
  if (counts_doubts_ && std::ranges::any_of(attributes, [this](const HtmlAttribute& one) { return IsDoubtful(one); }))
    applied.push_back({.name = "style", .value = kTransparent});
  applied.insert(applied.end(), attributes.begin(), attributes.end());
  return applied;
}

void HidingRules::Start(const HtmlElement& element) {
  depth_ += 1;
  // These two end at once for a visitor, but contain the whole document.
  const bool is_root = element.name == "html" || element.name == "body";
  for (Selector& selector : selectors_) {
    const Compound& next = selector.compounds[selector.matched.size()];
    if (&next != &selector.compounds.back() && next.Matches(element.name, element.attributes))
      selector.matched.push_back(next.is_followed_by_sibling || is_root ? depth_ - 1 : depth_);
  }
}

void HidingRules::End() {
  if (depth_ > 0) depth_ -= 1;
  for (Selector& selector : selectors_) {
    while (!selector.matched.empty() && selector.matched.back() > depth_) selector.matched.pop_back();
  }
}

bool HidingRules::Compound::Matches(std::string_view element, std::span<const HtmlAttribute> given) const {
  if (!name.empty() && name != element) return false;
  const auto find = [given](std::string_view wanted) { return std::ranges::find(given, wanted, &HtmlAttribute::name); };
  const auto value_of = [&](std::string_view wanted) {
    const auto found = find(wanted);
    return found == given.end() ? std::string_view() : found->value;
  };
  return (id.empty() || EqualsIgnoreCase(value_of("id"), id)) &&
         std::ranges::all_of(classes, [&](const std::string& one) { return HasCssWord(value_of("class"), one); }) &&
         std::ranges::all_of(attributes, [&](const std::string& one) { return find(one) != given.end(); });
}

void HidingRules::AddSheetsOf(std::string_view html) {
  StyleSheetReader reader;
  HtmlTokenizer tokenizer(&reader);
  tokenizer.Add(html);
  tokenizer.Finish();
  const std::string sheets = reader.Finish();
  AddSheet(sheets);
  const bool has_unknown_rules = counts_doubts_ && (reader.links_sheet() || sheets.contains("@import"));
  if (has_unknown_rules || selectors_.size() > kSelectorsMax)
    selectors_ = {Selector{.compounds = {Compound()}, .declaration = kTransparent}};
}

bool HidingRules::IsDoubtful(const HtmlAttribute& attribute) const {
  if (attribute.name == "style") return attribute.is_cut || HasDoubtfulDeclaration(attribute.value, trusted_html_);
  return std::ranges::count(kDoubtfulAttributes, attribute.name) > 0 && !trusted_html_.contains(attribute.value);
}

// Only the innermost blocks have declarations, so those of @media and the like need no handling.
void HidingRules::AddSheet(std::string_view sheet) {
  while (!sheet.empty() && selectors_.size() <= kSelectorsMax) {
    const std::string_view rule = base::TakeUntil(&sheet, '}');
    const std::size_t open = rule.rfind('{');
    if (open == std::string_view::npos) continue;
    const std::string_view block = rule.substr(open + 1);
    const std::string_view declaration =
        counts_doubts_ && HasDoubtfulDeclaration(block, {}) ? kTransparent : HidingDeclarationOf(block);
    if (declaration.empty()) continue;
    std::string_view list = rule.substr(0, open);
    list.remove_prefix(list.rfind('{') + 1);
    // A statement such as @import may come first.
    for (list = Trim(list); list.starts_with('@'); list = Trim(list)) base::TakeUntil(&list, ';');
    while (!list.empty() && selectors_.size() <= kSelectorsMax) {
      std::vector<Compound> compounds = TakeSelector(&list);
      if (!compounds.empty()) selectors_.push_back({std::move(compounds), declaration});
    }
  }
}

std::vector<HidingRules::Compound> HidingRules::TakeSelector(std::string_view* list) {
  std::vector<Compound> compounds;
  bool is_in_compound = false;
  bool has_text = true;
  while (!list->empty() && !base::TakePrefix(list, ",")) {
    const char mark = list->front();
    const bool is_sibling = mark == '+' || mark == '~';
    if (is_sibling && !compounds.empty()) compounds.back().is_followed_by_sibling = true;
    if (is_sibling || mark == '>' || IsSpace(mark)) {
      is_in_compound = false;
      list->remove_prefix(1);
      continue;
    }
    if (!std::exchange(is_in_compound, true)) {
      if (compounds.size() == kSelectorPartsMax) compounds.erase(compounds.begin());
      compounds.emplace_back().name = TakeCssName(list);
      continue;
    }
    list->remove_prefix(1);
    const bool is_pseudo_element = mark == ':' && base::TakePrefix(list, ":");
    std::string name = TakeCssName(list);
    Compound& compound = compounds.back();
    if (is_pseudo_element || (mark == ':' && (name == "before" || name == "after"))) has_text = false;
    if (mark == ':' && name == "empty") has_text = false;
    if (mark == '(') SkipCssArguments(list);
    if (mark == '[') base::TakeUntil(list, ']');
    if (name.empty() || compound.classes.size() + compound.attributes.size() == kSelectorPartsMax) continue;
    if (mark == '#') compound.id = name;
    if (mark == '.') compound.classes.push_back(name);
    if (mark == '[') compound.attributes.push_back(name);
  }
  if (!has_text || compounds.empty()) return {};
  // These elements are around their content even if the markup does not say so.
  const auto is_implied = [](const Compound& one) {
    return one.name == "html" || one.name == "body" || one.name == "tbody";
  };
  compounds.erase(std::remove_if(compounds.begin(), compounds.end() - 1, is_implied), compounds.end() - 1);
  return compounds;
}

}  // namespace mail
