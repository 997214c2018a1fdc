#include "filter/learn/text/style_sheet.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <utility>
#include <vector>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/byte_search.h"
#include "mail/html/html_style.h"

namespace filter::learn {
namespace {

constexpr std::size_t kSheetsBytesMax = 64u << 10;

enum HidingWay : std::uint8_t { kByRemoval = 1, kByVisibility = 2, kByFontSize = 4 };

mail::HtmlStyle StyleOfDeclarations(std::string_view block) {
  return mail::HtmlStyle::Of(std::array{mail::HtmlAttribute{.name = "style", .value = block}});
}

unsigned WaysThatSay(mail::HtmlStyle::Shows shows, const mail::HtmlStyle& style) {
  return (style.visibility == shows ? kByVisibility : 0) | (style.font_size == shows ? kByFontSize : 0);
}

bool DeclaresWayOfRemoval(std::string_view block) {
  const std::string lower = mail::LowerAscii(block);
  return lower.contains("display") || lower.contains("opacity") || lower.contains("max-height") ||
         lower.contains("overflow");
}

// An element's own `style` comes behind these, and so overrides them.
std::string DeclarationsOf(unsigned hides, unsigned shows) {
  std::string style;
  if ((hides & ~shows & kByRemoval) != 0) style += "display:none;";
  if (((hides | shows) & kByVisibility) != 0)
    style += (shows & kByVisibility) != 0 ? "visibility:visible;" : "visibility:hidden;";
  if (((hides | shows) & kByFontSize) != 0) style += (shows & kByFontSize) != 0 ? "font-size:medium" : "font-size:0";
  return style;
}

bool LimitsSheet(const mail::HtmlAttribute& attribute) {
  if (attribute.name == "type") return attribute.value != "text/css";
  return attribute.name == "media" && attribute.value != "all" && attribute.value != "screen";
}

bool IsOfCssName(char c) {
  return mail::IsAsciiAlnum(c) || mail::IsHighByte(c) || c == '-' || c == '_';
}

// Whether it is the name of an element, a class or an id, or an element's name with one of the other two.
bool IsSimpleSelector(std::string_view selector) {
  const auto* const mark = std::ranges::find_if_not(selector, IsOfCssName);
  return mark == selector.end() ||
         ((*mark == '.' || *mark == '#') && std::all_of(mark + 1, selector.end(), IsOfCssName));
}

// Returns a simple selector that matches at least as much: ".b" of "div > p.b:hover". Empty: that needs all elements.
std::string_view LooseSelectorOf(std::string_view selector) {
  selector.remove_prefix(selector.find_last_of(" \t\r\n>+~") + 1);
  selector = selector.substr(0, selector.find_first_of(":["));
  const std::size_t mark = selector.find_last_of(".#");
  if (mark != std::string_view::npos) selector.remove_prefix(mark);
  return IsSimpleSelector(selector) ? selector : std::string_view();
}

std::string WithoutCssComments(std::string_view sheet) {
  std::string plain;
  // Outlook wraps its sheets in the marks of an HTML comment, which CSS ignores.
  sheet = mail::Trim(sheet);
  base::TakePrefix(&sheet, "<!--");
  for (std::size_t at = 0; (at = sheet.find("/*")) != std::string_view::npos;) {
    plain += sheet.substr(0, at);
    sheet.remove_prefix(std::min(sheet.find("*/", at + 2), sheet.size() - 2) + 2);
  }
  return plain += sheet;
}

}  // namespace

void StyledHtmlReader::Finish() {
  tokenizer_.Finish();
  EndSheet();
  nesting_.Finish();
}

mail::HtmlContent StyledHtmlReader::OnStartTag(const mail::HtmlStartTag& tag) {
  is_in_sheet_ = tag.name == "style";
  is_sheet_conditional_ = is_in_sheet_ && (!nesting_.ShowsText() || std::ranges::any_of(tag.attributes, LimitsSheet));
  if (hiding_.empty()) return nesting_.OnStartTag(tag);
  const unsigned hides = WaysOf(hiding_, tag, false);
  // A descendant can undo all ways but removal.
  const unsigned open_ways = hides | (applied_ways_ & ~unsigned{kByRemoval});
  const unsigned shows = open_ways == 0 ? 0 : WaysOf(showing_, tag, true) & open_ways;
  const std::string style = DeclarationsOf(hides, shows);
  if (style.empty()) return nesting_.OnStartTag(tag);
  applied_ways_ |= hides & ~shows;
  std::vector<mail::HtmlAttribute> attributes{{.name = "style", .value = style}};
  attributes.insert(attributes.end(), tag.attributes.begin(), tag.attributes.end());
  return nesting_.OnStartTag({.name = tag.name, .attributes = attributes, .closes_itself = tag.closes_itself});
}

void StyledHtmlReader::OnEndTag(std::string_view name) {
  EndSheet();
  nesting_.OnEndTag(name);
}

void StyledHtmlReader::EndSheet() {
  if (!std::exchange(is_in_sheet_, false)) return;
  // The end of a sheet closes an open block.
  AddSheet(WithoutCssComments(std::exchange(sheet_, {})) + '}');
  if (sheet_bytes_ <= kSheetsBytesMax) return;
  // What was not read may show anything.
  has_hidden_too_much_ = has_hidden_too_much_ || applied_ways_ != 0;
  hiding_.clear();
}

void StyledHtmlReader::OnCharacters(std::string_view text) {
  if (is_in_sheet_) sheet_bytes_ += text.size();
  if (is_in_sheet_ && sheet_bytes_ <= kSheetsBytesMax) sheet_ += text;
  nesting_.OnCharacters(text);
}

void StyledHtmlReader::AddSheet(std::string_view sheet) {
  std::size_t depth = 0;
  std::string_view selectors;  // The innermost block's selectors, until that block ends.
  while (!sheet.empty()) {
    const std::size_t brace = mail::FindAnyOf<'{', '}'>(sheet);
    const std::string_view before = sheet.substr(0, brace);
    if (brace < sheet.size() && sheet[brace] == '{') {
      selectors = before.substr(before.rfind(';') + 1);  // A statement such as @import may come first.
      depth += 1;
    } else if (depth > 0) {
      AddRule(std::exchange(selectors, {}), before, is_sheet_conditional_ || depth > 1);
      depth -= 1;
    }
    sheet.remove_prefix(std::min(brace + 1, sheet.size()));
  }
}

void StyledHtmlReader::AddRule(std::string_view selectors, std::string_view block, bool is_conditional) {
  using Shows = mail::HtmlStyle::Shows;
  const mail::HtmlStyle style = StyleOfDeclarations(block);
  const unsigned hides = is_conditional ? 0 : WaysThatSay(Shows::kNo, style) | (style.removes ? kByRemoval : 0);
  const bool undoes_removal = !style.removes && DeclaresWayOfRemoval(block);
  const unsigned shows = WaysThatSay(Shows::kYes, style) | (undoes_removal ? kByRemoval : 0);
  has_hidden_too_much_ = has_hidden_too_much_ || (shows & applied_ways_) != 0;
  while ((hides | shows) != 0 && !selectors.empty()) {
    const std::string_view selector = mail::Trim(base::TakeUntil(&selectors, ','));
    if (selector.empty() || selector.starts_with('@')) continue;
    if (shows != 0) showing_[mail::LowerAscii(LooseSelectorOf(selector))] |= shows;
    if (hides != 0 && IsSimpleSelector(selector)) hiding_[std::string(selector)] |= hides;
  }
}

unsigned StyledHtmlReader::WaysOf(const Rules& rules, const mail::HtmlStartTag& tag, bool in_lower_case) {
  const auto ways_of = [&rules](std::string_view selector) {
    const auto found = rules.find(selector);
    return found == rules.end() ? 0 : found->second;
  };
  unsigned ways = ways_of({}) | ways_of(tag.name);
  for (const mail::HtmlAttribute& attribute : tag.attributes) {
    if (attribute.name != "class" && attribute.name != "id") continue;
    for (std::string_view names = attribute.value; !names.empty();) {
      const std::string_view name(names.begin(), std::ranges::find_if(names, mail::IsSpace));
      names.remove_prefix(std::min(name.size() + 1, names.size()));
      std::string selector(tag.name);
      (selector += attribute.name == "id" ? '#' : '.') += name;
      if (in_lower_case) selector = mail::LowerAscii(selector);
      ways |= ways_of(selector) | ways_of(std::string_view(selector).substr(tag.name.size()));
    }
  }
  return ways;
}

}  // namespace filter::learn
