#include "mail/html/html_open_elements.h"

#include <utility>

namespace mail {
namespace {

constexpr std::size_t kUsualDepth = 64;
constexpr std::size_t kEqualFormattingMax = 3;  // The standard's "Noah's Ark clause".
constexpr std::size_t kListedFormattingMax = 1024;
constexpr std::uint64_t kStepsOfReopening = 16;  // It takes as long as passing so many entries.

}  // namespace

HtmlOpenElements::HtmlOpenElements(HtmlVisitor* visitor) : visitor_(visitor) {
  stack_.reserve(kUsualDepth);
  stack_.push_back({.tag = &HtmlTag::Named("html")});
}

void HtmlOpenElements::StyleDocument(HtmlStyle style) {
  Element& document = stack_.front();
  document.visibility = document.content_visibility = document.visibility.OfChild(style);
}

void HtmlOpenElements::Push(Element element) {
  const HtmlTag& tag = *element.tag;
  element.sets = tag.sets;
  if (element.is_foreign) {
    element.sets &= HtmlTag::kSource | HtmlTag::kHoldsHtml | HtmlTag::kBreaksWord;
    if (tag.IsIn(HtmlTag::kHoldsHtml)) element.sets |= HtmlTag::kSpecial | HtmlTag::kScope;
  } else {
    counts_[tag.index] += 1;
  }
  if ((element.sets & HtmlTag::kMarker) != 0) formatting_.emplace_back();
  stack_.push_back(std::move(element));
  Inherit(depth());
}

void HtmlOpenElements::Inherit(std::size_t index) {
  using enum HtmlTag::Rule;
  const Element& parent = stack_[index - 1];
  Element& element = stack_[index];
  const bool is_part = !element.is_foreign && element.tag->IsPartOfTable();
  const bool is_frame = element.Is(kTable) || element.Is(kSection) || element.Is(kRow);
  element.table_part = is_part || is_frame ? element.tag->rule : element.Is(kTemplate) ? kOther : parent.table_part;
  element.is_source = parent.is_source || (element.sets & HtmlTag::kSource) != 0;
  element.visibility = (is_part ? parent.visibility : parent.content_visibility).OfChild(element.style);
  element.content_visibility = is_frame ? parent.content_visibility : element.visibility;
}

void HtmlOpenElements::Pop() {
  Remove(depth());
}

void HtmlOpenElements::PopThrough(std::size_t index) {
  while (depth() >= index) Pop();
}

void HtmlOpenElements::Remove(std::size_t index) {
  const Element& element = stack_[index];
  if (!element.is_foreign) counts_[element.tag->index] -= 1;
  if ((element.sets & HtmlTag::kMarker) != 0) {
    while (formatting_.back().tag != nullptr) Unlist(formatting_.size() - 1);
    formatting_.pop_back();
  }
  if (element.formatting_id != 0) {
    formatting_[PositionOf(element.formatting_id)].is_open = false;
  } else if (!element.is_implied) {
    visitor_->OnEnd(element.name());
  }
  if ((element.sets & HtmlTag::kBreaksWord) != 0) visitor_->OnText(" ", element.visibility.ShowsElement());
  steps_ += depth() - index;
  stack_.erase(stack_.begin() + static_cast<std::ptrdiff_t>(index));
}

void HtmlOpenElements::Clear() {
  PopThrough(1);
  while (!formatting_.empty()) Unlist(formatting_.size() - 1);
  stack_.front() = {.tag = stack_.front().tag};
}

void HtmlOpenElements::AddFormatting(std::size_t signature) {
  Element& element = stack_.back();
  std::size_t equal = 0;
  for (std::size_t position = formatting_.size(); position-- > 0 && formatting_[position].tag != nullptr; ++steps_) {
    equal += formatting_[position].tag == element.tag && formatting_[position].signature == signature ? 1 : 0;
    if (equal < kEqualFormattingMax) continue;
    Unlist(position);
    break;
  }
  if (formatting_.size() >= kListedFormattingMax) return;
  element.formatting_id = ++last_id_;
  formatting_.push_back({.tag = element.tag, .style = element.style, .signature = signature, .id = last_id_});
}

void HtmlOpenElements::ReopenFormatting() {
  std::size_t position = formatting_.size();
  while (position > 0 && !formatting_[position - 1].is_open) --position;
  for (; position < formatting_.size(); ++position) {
    Formatting& closed = formatting_[position];
    closed.is_open = true;
    steps_ += kStepsOfReopening;
    Push({.tag = closed.tag, .style = closed.style, .formatting_id = closed.id});
  }
}

bool HtmlOpenElements::EndFormatting(const HtmlTag& tag) {
  std::size_t position = formatting_.size();
  for (; position > 0 && formatting_[position - 1].tag != &tag; --position, ++steps_) {
    if (formatting_[position - 1].tag == nullptr) return false;
  }
  if (position-- == 0) return false;
  if (!formatting_[position].is_open) {
    Unlist(position);
    return true;
  }
  const std::uint64_t id = formatting_[position].id;
  const auto index = Find([id](const Element& element) { return element.formatting_id == id; },
                          [](const Element& element) { return (element.sets & HtmlTag::kScope) != 0; });
  if (!index) return true;
  stack_[*index].formatting_id = 0;
  formatting_.erase(formatting_.begin() + static_cast<std::ptrdiff_t>(position));
  EndMisnested(*index);
  return true;
}

// In "<b><span><p>one</b>two" the paragraph goes on, outside of both.
void HtmlOpenElements::EndMisnested(std::size_t index) {
  const auto is_special = [this](std::size_t at) { return (stack_[at].sets & HtmlTag::kSpecial) != 0; };
  while (depth() > index && !is_special(depth())) Pop();
  for (std::size_t inner = depth(); inner > index; --inner) {
    if (!is_special(inner) && stack_[inner].formatting_id == 0) Remove(inner);
  }
  Remove(index);
  for (; index <= depth(); ++index) Inherit(index);
}

void HtmlOpenElements::Unlist(std::size_t position) {
  const Formatting listed = formatting_[position];
  formatting_.erase(formatting_.begin() + static_cast<std::ptrdiff_t>(position));
  if (!listed.is_open) return visitor_->OnEnd(listed.tag->name);
  const auto index = Find([&listed](const Element& element) { return element.formatting_id == listed.id; },
                          [](const Element&) { return false; });
  if (index) stack_[*index].formatting_id = 0;
}

std::size_t HtmlOpenElements::PositionOf(std::uint64_t formatting_id) {
  std::size_t position = formatting_.size() - 1;
  for (; formatting_[position].id != formatting_id; --position) ++steps_;
  return position;
}

}  // namespace mail
