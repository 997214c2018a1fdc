#include "mail/footer/shown_text.h"

#include <algorithm>
#include <array>
#include <optional>
#include <span>
#include <utility>

#include "base/text.h"
#include "mail/ascii.h"
#include "mail/html/html_nesting.h"
#include "mail/html/html_tags.h"
#include "mail/html/html_tokenizer.h"

namespace mail {
namespace {

constexpr std::string_view kWideColon = "：";
// Outlook's replies and all inline forwards begin with header fields, whose names are in the user's language.
constexpr auto kFromLabels = std::to_array<std::string_view>(
    {"From", "Von", "De", "Van", "Da", "Od", "Fra", "Från", "От", "发件人", "寄件者", "差出人", "보낸 사람"});
constexpr auto kSubjectLabels =
    std::to_array<std::string_view>({"Subject", "Betreff", "Objet", "Sujet", "Asunto", "Assunto", "Onderwerp",
                                     "Oggetto", "Temat", "Emne", "Ämne", "Тема", "主题", "主旨", "件名", "제목"});
constexpr std::size_t kQuotedHeaderLinesMax = 12;

void AppendShownWords(std::string_view text, std::string* line) {
  while (!text.empty()) {
    const bool is_no_break_space = base::TakePrefix(&text, "\xc2\xa0");
    if (!is_no_break_space && !IsSpace(text.front())) {
      *line += text.front();
    } else if (!line->empty() && !line->ends_with(' ')) {
      *line += ' ';
    }
    if (!is_no_break_space) text.remove_prefix(1);
  }
}

// A blockquote without any of these marks only indents.
bool MarksQuotation(const HtmlAttribute& attribute) {
  return (attribute.name == "type" && attribute.value == "cite") ||
         (attribute.name == "class" && attribute.value.contains("quote")) ||
         (attribute.name == "style" && attribute.value.contains("border-left"));
}

// A line's offset lies before all elements that open with it, so that nothing is inserted into a quotation's wrapper.
// Hidden text is left out, and an offset in a hidden element moves back to the last place that is shown.
class HtmlLineReader final : private HtmlTokenSink, private HtmlVisitor {
 public:
  HtmlLineReader(std::string_view html, HidingRules rules) : html_(html), rules_(std::move(rules)) {}

  ShownText Read() {
    // Both elements exist even without their tags. Only the first <body> counts, so <html> stands in for it.
    for (const std::string_view root : {"html", "body"})
      nesting_.OnStartTag({.name = "html", .attributes = rules_.Apply(root, {})});
    tokenizer_.Add(html_);
    tokenizer_.Finish();
    EndLine(html_.size());
    return {.lines = std::move(lines_), .end = end_of_body_.value_or(ShownOffset(html_.size()))};
  }

 private:
  HtmlContent OnStartTag(const HtmlStartTag& start) override {
    const HtmlTag& tag = HtmlTag::Named(start.name);
    is_in_source_ = tag.IsIn(HtmlTag::kSource);
    if (BreaksLine(tag) && !line_.text.empty()) EndLine(tag_begin());
    if (nesting_.ShowsText()) last_shown_offset_ = tag_begin();
    const std::vector<HtmlAttribute> styled = rules_.Apply(start.name, start.attributes);
    const HtmlContent content = nesting_.OnStartTag({start.name, styled, start.closes_itself});
    // The style of <body> also applies to what stands before that tag.
    if (tag.rule == HtmlTag::Rule::kRoot && !nesting_.ShowsText()) last_shown_offset_.reset();
    if (tag.name == "hr" && nesting_.ShowsText()) line_.text = ShownText::kRule;
    if (tag.name == "hr" || tag.name == "br" || tag.rule == HtmlTag::Rule::kRoot) EndLine(tag_end());
    if (tag.rule == HtmlTag::Rule::kCell) AppendShownWords(" ", &line_.text);
    if (tag.name == "blockquote" && (quote_depth_ > 0 || std::ranges::any_of(start.attributes, MarksQuotation))) {
      quote_depth_ += 1;
      if (nesting_.ShowsText()) lines_.push_back({.offset = line_.offset, .is_quoted = true});
    }
    return content;
  }

  void OnEndTag(std::string_view name) override {
    const HtmlTag& tag = HtmlTag::Named(name);
    const bool ends_source = std::exchange(is_in_source_, false);
    if (nesting_.ShowsText()) last_shown_offset_ = tag_begin();
    nesting_.OnEndTag(name);
    if (BreaksLine(tag) || tag.rule == HtmlTag::Rule::kRoot || (ends_source && line_.text.empty())) EndLine(tag_end());
    if (name == "blockquote" && quote_depth_ > 0) quote_depth_ -= 1;
    if ((name == "body" || name == "html") && !end_of_body_) end_of_body_ = ShownOffset(tag_begin());
  }

  void OnCharacters(std::string_view text) override {
    nesting_.OnCharacters(text);
    if (is_in_source_ || !nesting_.ShowsText()) return;
    AppendShownWords(text, &line_.text);
    if (!line_.text.empty()) end_of_body_.reset();
  }

  bool IsInForeignElement() const override { return nesting_.IsInForeignElement(); }

  void OnStart(const HtmlElement& element) override { rules_.Start(element); }
  void OnEnd(std::string_view) override { rules_.End(); }
  // The lines are built from the tokens, which have offsets. `nesting_` is only asked what is shown.
  void OnText(std::string_view, bool) override {}

  static bool BreaksLine(const HtmlTag& tag) { return tag.IsIn(HtmlTag::kClosesP) || tag.rule == HtmlTag::Rule::kRow; }
  std::size_t tag_begin() const { return html_.size() - tokenizer_.bytes_from_tag(); }
  std::size_t tag_end() const { return html_.size() - tokenizer_.bytes_after_tag(); }
  std::size_t ShownOffset(std::size_t here) const {
    return nesting_.ShowsText() ? here : last_shown_offset_.value_or(here);
  }

  void EndLine(std::size_t next_offset) {
    if (line_.text.ends_with(' ')) line_.text.pop_back();
    line_.is_quoted = quote_depth_ > 0;
    if (!line_.text.empty()) lines_.push_back(std::move(line_));
    line_ = {.offset = ShownOffset(next_offset)};
  }

  const std::string_view html_;
  HidingRules rules_;
  HtmlTokenizer tokenizer_{this};
  HtmlNesting nesting_{this};
  std::vector<ShownLine> lines_;
  ShownLine line_;
  std::size_t quote_depth_ = 0;
  bool is_in_source_ = false;
  std::optional<std::size_t> end_of_body_;
  std::optional<std::size_t> last_shown_offset_;
};

bool HasLabel(const ShownLine& line, std::span<const std::string_view> labels) {
  return !line.is_quoted && std::ranges::any_of(labels, [&line](std::string_view label) {
    std::string_view text = line.text;
    base::TakePrefix(&text, "*");  // Gmail writes bold text like this.
    if (!base::TakePrefix(&text, label)) return false;
    base::TakePrefix(&text, " ");
    return text.starts_with(':') || text.starts_with(kWideColon);
  });
}

bool BeginsWithHeader(std::span<const ShownLine> lines) {
  const bool has_from = HasLabel(lines.front(), kFromLabels);
  if (!has_from && !HasLabel(lines.front(), kSubjectLabels)) return false;
  return std::ranges::any_of(lines.first(std::min(lines.size(), kQuotedHeaderLinesMax)), [has_from](const auto& line) {
    return has_from ? HasLabel(line, kSubjectLabels) : HasLabel(line, kFromLabels);
  });
}

// Whether it has a year or a time of day.
bool MentionsDate(std::string_view text) {
  for (std::size_t at = 0; at + 4 <= text.size(); ++at) {
    const bool is_like_date = IsAsciiDigit(text[at]) && (IsAsciiDigit(text[at + 1]) || text[at + 1] == ':');
    if (is_like_date && IsAsciiDigit(text[at + 2]) && IsAsciiDigit(text[at + 3])) return true;
  }
  return false;
}

// Returns the lines without those at their end that introduce a quotation, such as "On 4 May 2026, Bob wrote:".
std::span<const ShownLine> WithoutAttribution(std::span<const ShownLine> lines) {
  if (lines.empty() || lines.back().is_quoted) return lines;
  const std::string& text = lines.back().text;
  if (!text.ends_with(':') && !text.ends_with(kWideColon)) return lines;
  const std::span<const ShownLine> before = lines.first(lines.size() - 1);
  if (MentionsDate(text)) return before;
  const bool is_wrapped = !lines.back().begins_paragraph && !before.empty() && !before.back().is_quoted;
  if (is_wrapped && MentionsDate(before.back().text)) return before.first(before.size() - 1);
  // The author's own "Please see below:" has none of these.
  const bool names_author = text.contains('@') || text.ends_with("wrote:") || text.ends_with("writes:");
  return names_author || text.ends_with("forwarded message:") ? before : lines;
}

bool IsRuledLine(const ShownLine& line) {
  return !line.is_quoted && (line.text.starts_with("---") || line.text.starts_with("___"));
}

// Returns the lines above a forwarded mail, or above a signature that stands below the quotation.
std::span<const ShownLine> LinesAboveForwardOrSignature(std::span<const ShownLine> lines) {
  for (std::size_t at = 0; at < lines.size(); ++at) {
    if (!BeginsWithHeader(lines.subspan(at))) continue;
    while (at > 0 && IsRuledLine(lines[at - 1])) --at;
    return WithoutAttribution(lines.first(at));
  }
  for (std::size_t at = lines.size(); at-- > 1;) {
    if (!lines[at].is_quoted && lines[at - 1].is_quoted) return lines[at].text == "--" ? lines.first(at) : lines;
  }
  return lines;
}

}  // namespace

ShownText ShownText::OfPlain(std::string_view text) {
  ShownText shown{.end = text.size()};
  bool follows_blank = true;
  while (!text.empty()) {
    ShownLine line{.offset = shown.end - text.size(), .begins_paragraph = follows_blank};
    std::string_view source = base::TakeUntil(&text, '\n');
    line.is_quoted = source.starts_with('>');
    if (line.is_quoted) source.remove_prefix(std::min(source.find_first_not_of("> "), source.size()));
    AppendShownWords(source, &line.text);
    if (line.text.ends_with(' ')) line.text.pop_back();
    follows_blank = line.text.empty();
    if (line.is_quoted || !follows_blank) shown.lines.push_back(std::move(line));
  }
  return shown;
}

ShownText ShownText::OfHtml(std::string_view html) {
  return OfHtmlUnder(HidingRules::Of(html), html);
}

ShownText ShownText::OfHtmlUnder(HidingRules rules, std::string_view html) {
  return HtmlLineReader(html, std::move(rules)).Read();
}

std::size_t ShownText::FindEndOfOwnText() const {
  std::span<const ShownLine> own = LinesAboveForwardOrSignature(lines);
  if (!own.empty() && own.back().is_quoted) {
    while (!own.empty() && own.back().is_quoted) own = own.first(own.size() - 1);
    own = WithoutAttribution(own);
  }
  return own.size() == lines.size() ? end : lines[own.size()].offset;
}

}  // namespace mail
