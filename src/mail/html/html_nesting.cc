#include "mail/html/html_nesting.h"

#include <algorithm>
#include <functional>
#include <utility>

#include "mail/ascii.h"
#include "mail/byte_search.h"

namespace mail {
namespace {

using NestingRule = HtmlTag::Rule;

// A tag may search all open elements. Honest markup needs a step or two for each; this bounds the time for the rest.
constexpr std::uint64_t kStepsPerToken = 32;
constexpr std::uint64_t kSpareSteps = 1u << 19;

bool LeavesForeignContent(const HtmlTag& tag, const HtmlStartTag& start) {
  const auto is_of_html = [](const HtmlAttribute& attribute) {
    return attribute.name == "color" || attribute.name == "face" || attribute.name == "size";
  };
  return tag.IsIn(HtmlTag::kLeavesSvg) || (tag.name == "font" && std::ranges::any_of(start.attributes, is_of_html));
}

std::size_t SignatureOf(std::span<const HtmlAttribute> attributes) {
  const std::hash<std::string_view> hash;
  std::size_t signature = 0;
  for (const HtmlAttribute& attribute : attributes) signature += hash(attribute.name) * (hash(attribute.value) | 1);
  return signature;
}

// Of the white space, control character or no-break space with which `text` begins. 0: there is none.
std::size_t SizeOfBlank(std::string_view text) {
  if (text.starts_with("\u00a0")) return 2;
  return !text.empty() && static_cast<unsigned char>(text.front()) <= ' ' ? 1 : 0;
}

// Each run of blanks becomes one space, unless it has only NUL bytes.
std::string_view WithSingleSpaces(std::string_view text, std::string* buffer) {
  const auto needs_change = [](__m128i bytes, __m128i next) {
    const __m128i joins_blank = IsAnyOf<' '>(bytes) & (IsAtMost(next, ' ') | IsAnyOf<'\xc2'>(next));
    return IsAtMost(bytes, '\x1f') | joins_blank | (IsAnyOf<'\xc2'>(bytes) & IsAnyOf<'\xa0'>(next));
  };
  // Most pieces are the indentation between two tags.
  if (std::ranges::all_of(text, IsSpace)) return " ";
  buffer->clear();
  while (!text.empty()) {
    const std::size_t plain = FindFirst(text, needs_change);
    if (plain == text.size() && buffer->empty()) return text;
    buffer->append(text.substr(0, plain));
    text.remove_prefix(plain);
    bool has_space = false;
    for (std::size_t size = 0; (size = SizeOfBlank(text)) > 0; text.remove_prefix(size)) has_space |= text[0] != '\0';
    if (has_space) buffer->push_back(' ');
  }
  return *buffer;
}

}  // namespace

HtmlNesting::HtmlNesting(HtmlVisitor* visitor) : visitor_(visitor), open_(visitor) {
  visitor_->OnText(" ", true);
}

HtmlContent HtmlNesting::OnStartTag(const HtmlStartTag& start) {
  CountToken();
  const HtmlTag& tag = HtmlTag::Named(start.name);
  if (IsInForeignContent()) {
    if (!LeavesForeignContent(tag, start)) {
      Open(tag, start, true);
      return HtmlContent::kMarkup;
    }
    LeaveForeignContent();
  }
  if (tag.rule == NestingRule::kRoot) {
    OpenRoot(tag, start);
  } else if (is_too_deep_ || CloseBefore(tag)) {
    Open(tag, start, tag.rule == NestingRule::kForeign);
  }
  return tag.content;
}

void HtmlNesting::OnEndTag(std::string_view name) {
  CountToken();
  const HtmlTag& tag = HtmlTag::Named(name);
  if (IsInForeignElement()) {
    const std::string_view own_name = tag.name.empty() ? name : tag.name;
    const auto index =
        open_.Find([own_name](const Element& open) { return open.is_foreign && open.name() == own_name; },
                   [](const Element& open) { return !open.is_foreign; });
    if (index) return open_.PopThrough(*index);
    if (tag.rule == NestingRule::kParagraph || tag.rule == NestingRule::kLineBreak) LeaveForeignContent();
  }
  Close(tag, name);
}

void HtmlNesting::OnCharacters(std::string_view text) {
  if (open_.current().tag->content == HtmlContent::kScript) visitor_->OnScript(text);
  if (open_.current().is_source) return;
  CountToken();
  text = WithSingleSpaces(text, &text_);
  if (text.empty()) return;
  const bool is_indentation_of_table = text == " " && IsBetweenCells();
  const bool is_raw = !IsInForeignElement() && open_.current().tag->content != HtmlContent::kMarkup;
  if (!is_indentation_of_table && !is_raw && !IsInForeignContent()) open_.ReopenFormatting();
  visitor_->OnText(text, open_.current().content_visibility.ShowsText());
}

void HtmlNesting::Finish() {
  open_.Clear();
  visitor_->OnText(" ", true);
}

void HtmlNesting::CountToken() {
  tokens_ += 1;
  if (is_too_deep_ || (open_.depth() <= kDepthMax && open_.steps() <= tokens_ * kStepsPerToken + kSpareSteps)) return;
  is_too_deep_ = true;
  visitor_->OnTooDeep();
  open_.Clear();
}

bool HtmlNesting::IsInForeignContent() const {
  return open_.current().is_foreign && (open_.current().sets & HtmlTag::kHoldsHtml) == 0;
}

bool HtmlNesting::IsBetweenCells() const {
  const NestingRule part = open_.current().table_part;
  return part == NestingRule::kTable || part == NestingRule::kSection || part == NestingRule::kRow;
}

void HtmlNesting::LeaveForeignContent() {
  while (IsInForeignContent()) open_.Pop();
}

bool HtmlNesting::CloseBefore(const HtmlTag& tag) {
  if (tag.IsPartOfTable()) return CloseBeforePartOfTable(tag);
  if (tag.rule == NestingRule::kForm && std::exchange(has_form_, true)) return false;
  if (tag.rule == NestingRule::kForm && IsBetweenCells()) return true;
  if (tag.rule == NestingRule::kTable && IsBetweenCells()) CloseInScope(tag, HtmlTag::kTableScope);
  if (tag.rule == NestingRule::kButton) CloseInScope(tag, HtmlTag::kScope);
  if (tag.rule == NestingRule::kAnchor) open_.EndFormatting(tag);
  if (tag.rule == NestingRule::kOption && open_.current().name() == "option") open_.Pop();
  if (tag.rule == NestingRule::kListItem || tag.rule == NestingRule::kDefinition) {
    const auto ends_search = [](const Element& open) {
      return (open.sets & (HtmlTag::kSpecial | HtmlTag::kHoldsItems)) == HtmlTag::kSpecial;
    };
    const auto item = open_.Find([&tag](const Element& open) { return open.Is(tag.rule); }, ends_search);
    if (item) open_.PopThrough(*item);
  }
  if (tag.IsIn(HtmlTag::kClosesP)) {
    CloseInScope(paragraph_, HtmlTag::kScope | HtmlTag::kButtonScope);
    if (tag.rule == NestingRule::kHeading && open_.current().Is(NestingRule::kHeading)) open_.Pop();
  } else if (tag.content == HtmlContent::kMarkup) {
    open_.ReopenFormatting();
  }
  return true;
}

bool HtmlNesting::CloseBeforePartOfTable(const HtmlTag& tag) {
  if (open_.current().table_part == NestingRule::kOther) return false;
  const bool is_cell = tag.rule == NestingRule::kCell;
  const bool needs_section = is_cell || tag.rule == NestingRule::kRow;
  const auto may_hold_it = [&](const Element& open) {
    return open.Is(NestingRule::kTable) || (needs_section && open.Is(NestingRule::kSection)) ||
           (is_cell && open.Is(NestingRule::kRow));
  };
  while (!may_hold_it(open_.current())) open_.Pop();
  if (needs_section && open_.current().Is(NestingRule::kTable)) {
    open_.Push({.tag = &HtmlTag::Named("tbody"), .is_implied = true});
  }
  if (is_cell && open_.current().Is(NestingRule::kSection)) {
    open_.Push({.tag = &HtmlTag::Named("tr"), .is_implied = true});
  }
  return true;
}

void HtmlNesting::Open(const HtmlTag& tag, const HtmlStartTag& start, bool is_foreign) {
  const bool is_empty_form = tag.rule == NestingRule::kForm && IsBetweenCells();
  const bool is_void = is_foreign ? start.closes_itself : tag.IsIn(HtmlTag::kVoid) || is_empty_form;
  HtmlStyle style = is_too_deep_ || start.attributes.empty() ? HtmlStyle() : HtmlStyle::Of(start.attributes);
  style.removes = style.removes || (tag.rule == NestingRule::kTemplate && !is_foreign && !is_too_deep_);
  open_.Push({.tag = &tag,
              .unknown_name = tag.name.empty() ? std::string(start.name) : std::string(),
              .style = style,
              .is_foreign = is_foreign});
  const Element& element = open_.current();
  const bool is_visible = element.visibility.ShowsElement();
  if (tag.IsIn(HtmlTag::kBreaksWord)) visitor_->OnText(" ", is_visible);
  visitor_->OnStart({.name = element.name(), .attributes = start.attributes, .is_visible = is_visible});
  // Raw text has no elements, so it can stay open at any depth.
  if (is_void || (is_too_deep_ && tag.content == HtmlContent::kMarkup)) {
    open_.Pop();
  } else if (element.Is(NestingRule::kFormatting) || element.Is(NestingRule::kAnchor)) {
    open_.AddFormatting(tag.rule == NestingRule::kAnchor ? 0 : SignatureOf(start.attributes));
  }
}

// A browser also applies the style of a <body> that comes late, to text that has been passed on as visible. Then all of
// the text stays so.
void HtmlNesting::OpenRoot(const HtmlTag& tag, const HtmlStartTag& start) {
  if (tag.name != "head" && open_.depth() == 0 && !has_body_ && !is_too_deep_) {
    open_.StyleDocument(HtmlStyle::Of(start.attributes));
  }
  has_body_ = has_body_ || tag.name == "body";
  const bool is_visible = open_.current().visibility.ShowsElement();
  visitor_->OnStart({.name = tag.name, .attributes = start.attributes, .is_visible = is_visible});
  visitor_->OnEnd(tag.name);
}

void HtmlNesting::Close(const HtmlTag& tag, std::string_view name) {
  if (tag.rule == NestingRule::kLineBreak) {
    OnStartTag({.name = tag.name, .attributes = {}});
  } else if (tag.rule == NestingRule::kParagraph) {
    // Without its start tag it makes an empty paragraph.
    const bool was_open = CloseInScope(tag, HtmlTag::kScope | HtmlTag::kButtonScope);
    if (!was_open) visitor_->OnText(" ", open_.current().content_visibility.ShowsElement());
  } else if (tag.rule == NestingRule::kHeading) {
    CloseHeading();
  } else if (tag.rule == NestingRule::kForm) {
    CloseForm();
  } else if (tag.rule == NestingRule::kTemplate) {
    CloseInScope(tag, 0);
  } else if (tag.rule == NestingRule::kTable || tag.IsPartOfTable()) {
    CloseInScope(tag, HtmlTag::kTableScope);
  } else if (tag.rule == NestingRule::kFormatting || tag.rule == NestingRule::kAnchor) {
    if (!open_.EndFormatting(tag)) CloseInScope(tag, HtmlTag::kSpecial);
  } else if (tag.name.empty()) {
    const auto index = open_.Find([name](const Element& open) { return !open.is_foreign && open.name() == name; },
                                  [](const Element& open) { return (open.sets & HtmlTag::kSpecial) != 0; });
    if (index) open_.PopThrough(*index);
  } else if (tag.IsIn(HtmlTag::kBreaksWord) && tag.IsIn(HtmlTag::kSpecial)) {
    CloseInScope(tag, HtmlTag::kScope | (tag.rule == NestingRule::kListItem ? HtmlTag::kListScope : 0));
  } else {
    CloseInScope(tag, HtmlTag::kSpecial);
  }
}

bool HtmlNesting::CloseInScope(const HtmlTag& tag, std::uint32_t scope) {
  if (!open_.Has(tag)) return false;
  const auto index = open_.Find([&tag](const Element& open) { return open.tag == &tag && !open.is_foreign; },
                                [scope](const Element& open) { return (open.sets & scope) != 0; });
  if (index) open_.PopThrough(*index);
  return index.has_value();
}

// "<h1>one</h2>" is closed too.
void HtmlNesting::CloseHeading() {
  const auto index = open_.Find([](const Element& open) { return open.Is(NestingRule::kHeading); },
                                [](const Element& open) { return (open.sets & HtmlTag::kScope) != 0; });
  if (index) open_.PopThrough(*index);
}

// It ends a paragraph or a list item that is still open, but no other element.
void HtmlNesting::CloseForm() {
  if (!std::exchange(has_form_, false)) return;
  const auto index = open_.Find([](const Element& open) { return open.Is(NestingRule::kForm); },
                                [](const Element& open) { return (open.sets & HtmlTag::kScope) != 0; });
  if (!index) return;
  const auto needs_no_end_tag = [](const Element& open) {
    return open.Is(NestingRule::kParagraph) || open.Is(NestingRule::kListItem) || open.Is(NestingRule::kDefinition) ||
           open.Is(NestingRule::kOption);
  };
  while (needs_no_end_tag(open_.current())) open_.Pop();
  open_.Remove(*index);
}

}  // namespace mail
