#include "mail/footer/footer.h"

#include <algorithm>
#include <array>
#include <cstring>
#include <ranges>
#include <span>
#include <utility>

#include "base/text.h"
#include "base/utf8.h"
#include "mail/ascii.h"
#include "mail/footer/shown_text.h"
#include "mail/header/content_fields.h"
#include "mail/header/header.h"
#include "mail/header/parameters.h"
#include "mail/header/verdict_fields.h"
#include "mail/mime/composer.h"

namespace mail {
namespace {

// Bounds the alternatives and fragments, each of which has a copy of the footer or of its parents' boundaries.
constexpr std::size_t kFragmentsMax = 100;

bool IsAttachedFile(const MimePart& part) {
  return part.disposition == "attachment" || !ValueOfParameter(part.disposition_parameters, "filename").empty() ||
         !ValueOfParameter(part.parameters, "name").empty();
}

// RFC 6047 §2.4 requires the method as a parameter. PUBLISH only announces a date (RFC 5546 §3.2.1).
bool IsSchedulingPart(const MimePart& calendar, bool is_body) {
  const std::string_view method = ValueOfParameter(calendar.parameters, "method");
  return method.empty() ? is_body && !IsAttachedFile(calendar) : !EqualsIgnoreCase(method, "PUBLISH");
}

// Returns why a message with this entity must stay as it is.
std::optional<FooterOutcome> ObstacleIn(std::string_view header, const MimePart& part, bool is_body) {
  const std::string type = part.type + '/' + part.subtype;
  if (type == "text/calendar" && IsSchedulingPart(part, is_body)) return FooterOutcome::kInvitation;
  if (type == "application/pgp-encrypted") return FooterOutcome::kSigned;
  if (!is_body) return std::nullopt;
  if (type == "multipart/signed" || type == "multipart/encrypted" || type.ends_with("pkcs7-mime") ||
      FindHeader(header, "DKIM-Signature") || FindHeader(header, "Content-MD5"))
    return FooterOutcome::kSigned;
  if (type == "multipart/report") return FooterOutcome::kReport;
  // RFC 5322 §3.6.6: the text is somebody else's.
  return FindHeader(header, "Resent-From") ? std::optional(FooterOutcome::kResent) : std::nullopt;
}

bool BeginsInlinePgp(const ShownLine& line) {
  return !line.is_quoted && (line.text.starts_with("-----BEGIN PGP SIGNED MESSAGE-----") ||
                             line.text.starts_with("-----BEGIN PGP MESSAGE-----"));
}

// Returns what survives quoting: only letters and digits, and not the link targets that clients write into plain text.
std::string LettersOf(const ShownText& shown) {
  std::string joined;
  for (const ShownLine& line : shown.lines) joined.append(line.begins_paragraph ? " " : "").append(line.text);
  std::string letters;
  bool is_in_link = false;
  for (std::string_view rest = joined; !rest.empty(); rest.remove_prefix(1)) {
    if (rest.starts_with("<http") || rest.starts_with("<mailto:") || rest.starts_with("<tel:")) is_in_link = true;
    if (rest.front() == '>' || rest.front() == ' ') is_in_link = false;
    if (!is_in_link && (IsAsciiAlnum(rest.front()) || IsHighByte(rest.front()))) letters += rest.front();
  }
  return letters;
}

// RFC 3676 §4.2 and §4.4: no line of the footer flows into the next, or counts as quoted.
std::string AsFixedLines(std::string_view text) {
  std::string lines;
  while (!text.empty()) {
    std::string_view line = base::TakeUntil(&text, '\n');
    if (line != "-- ") line = line.substr(0, line.find_last_not_of(' ') + 1);
    if (line.starts_with(' ') || line.starts_with('>') || line.starts_with("From ")) lines += ' ';
    lines.append(line).push_back('\n');
  }
  return lines;
}

// An empty line parts the footer from the text on either side.
std::string PlainAddition(const Footer& footer, const MimePart& fields, std::string_view text, std::size_t offset) {
  const std::string_view before = text.substr(0, offset);
  const bool follows_blank = before.empty() || before.ends_with("\n\r\n") || before.ends_with("\n\n");
  std::string addition(follows_blank ? 0u : before.ends_with('\n') ? 1u : 2u, '\n');
  const bool is_flowed = EqualsIgnoreCase(ValueOfParameter(fields.parameters, "format"), "flowed");
  addition += is_flowed ? AsFixedLines(footer.text) : footer.text + '\n';
  if (offset < text.size()) addition += '\n';
  return WithCrlf(addition);
}

// Character references fit every charset, and cannot contradict a <meta> element.
std::string HtmlAddition(const Footer& footer, std::string_view start_tag) {
  std::string addition = "\n" + std::string(start_tag) + "\n";
  for (std::string_view rest = footer.html; !rest.empty();) {
    const base::Utf8Character character = base::DecodeUtf8(rest);
    addition += IsHighByte(rest.front()) ? "&#" + std::to_string(static_cast<std::uint32_t>(character.code)) + ';'
                                         : std::string(1, rest.front());
    rest.remove_prefix(character.size_bytes);
  }
  return WithCrlf(addition + "\n</div>\n");
}

bool Shows(const ShownText& shown, std::span<const std::string> sought) {
  return std::ranges::any_of(sought, [letters = LettersOf(shown)](const std::string& one) {
    return !one.empty() && memmem(letters.data(), letters.size(), one.data(), one.size()) != nullptr;
  });
}

// Whether the HTML shows the footer only as long as styles that are not evaluated do no harm.
bool IsRestyled(const Footer& footer, std::span<const std::string> sought, std::string_view html) {
  return !Shows(ShownText::OfHtmlUnder(HidingRules::WithDoubts(html, footer.html), html), sought) &&
         Shows(ShownText::OfHtml(html), sought);
}

// Returns the markup that shows the footer at this offset of the HTML, if any can.
std::optional<std::string> ShownHtmlAddition(const Footer& footer, const std::string& html, std::size_t offset) {
  const HidingRules rules = HidingRules::Of(html);
  // An important declaration of the element itself overrides every style sheet.
  const std::string start_tag =
      rules.empty() ? R"(<div style="margin:1em 0">)" : R"(<div style="margin:1em 0;display:block!important">)";
  const std::string before = html.substr(0, offset);
  // HTML that is cut off within a tag or a comment, or shows nothing here, would hide the footer like this letter.
  const std::string probe = before + (rules.empty() ? "\r\n" : "\r\n" + start_tag) + "<hr>x";
  const ShownText probed = ShownText::OfHtmlUnder(rules, probe);
  if (probed.lines.empty() || probed.lines.back().offset != probe.size() - 1) return std::nullopt;
  std::string addition = HtmlAddition(footer, start_tag);
  // A rule may also hide elements of the footer itself.
  if (!rules.empty() &&
      !LettersOf(ShownText::OfHtmlUnder(rules, before + addition)).ends_with(LettersOf(ShownText::OfHtml(addition))))
    return std::nullopt;
  return addition;
}

// Adds the splice for one text: in its first fragment with a quotation, or else in the last one that shows anything.
FooterOutcome PlanText(const Footer& footer, std::span<const std::string> sought, const std::vector<RawPart>& fragments,
                       std::vector<Splice>* splices) {
  const bool is_html = fragments.front().fields.subtype == "html";
  const RawPart* chosen = &fragments.front();
  std::size_t offset = 0;
  bool has_quotation = false;
  for (const RawPart& fragment : fragments) {
    const TextPart part(&fragment);
    const ShownText shown = is_html ? ShownText::OfHtml(part.text()) : ShownText::OfPlain(part.text());
    if (std::ranges::any_of(shown.lines, BeginsInlinePgp)) return FooterOutcome::kSigned;
    if (Shows(shown, sought))
      return is_html && IsRestyled(footer, sought, part.text()) ? FooterOutcome::kRestyled : FooterOutcome::kPresent;
    if (has_quotation || (&fragment != chosen && shown.lines.empty())) continue;
    chosen = &fragment;
    offset = shown.FindEndOfOwnText();
    has_quotation = offset != shown.end;
  }
  if (!is_html && footer.text.empty()) return FooterOutcome::kAdded;  // The footer is only an image.
  const TextPart part(chosen);
  const std::optional<std::string> addition = is_html ? ShownHtmlAddition(footer, part.text(), offset)
                                                      : PlainAddition(footer, chosen->fields, part.text(), offset);
  if (!addition) return FooterOutcome::kMalformed;
  std::optional<std::string> changed = part.WithInsertion(offset, *addition);
  if (!changed) return FooterOutcome::kMalformed;
  splices->push_back({chosen->offset, chosen->header.size() + chosen->body.size(), *std::move(changed)});
  const bool is_restyled = is_html && IsRestyled(footer, sought, std::string(part.text()).insert(offset, *addition));
  return is_restyled ? FooterOutcome::kRestyled : FooterOutcome::kAdded;
}

// The size limit does not count the footer, whose placeholders and copies in the alternatives multiply its template.
bool GrowsTooMuch(std::span<const Splice> splices) {
  std::uint64_t added = 0;
  std::uint64_t removed = 0;
  for (const Splice& splice : splices) {
    added += splice.text.size();
    removed += splice.size;
  }
  return added > removed + FooterSurvey::kHeldBytesMax;
}

}  // namespace

std::string_view NameOf(FooterOutcome outcome) {
  constexpr auto kOutcomeNames =
      std::to_array<std::string_view>({"added", "present", "signed", "invitation", "report", "resent", "no_text",
                                       "too_large", "malformed", "restyled"});
  return kOutcomeNames.at(std::to_underlying(outcome));
}

std::string FooterPlan::EnvelopeField() const {
  return FormatField(kFooterField, NameOf(outcome));
}

void FooterSurvey::Add(std::string_view bytes) {
  if (!obstacle_) cutter_.Add(bytes, [this](const LinePiece& piece) { Take(piece); });
}

FooterPlan FooterSurvey::Finish(const Footer& footer) {
  cutter_.Finish([this](const LinePiece& piece) { Take(piece); });
  if (obstacle_) return {*obstacle_};
  if (!walk_.is_exact()) return {FooterOutcome::kMalformed};
  const std::array sought{LettersOf(ShownText::OfPlain(footer.text)), LettersOf(ShownText::OfHtml(footer.html))};
  FooterPlan plan;
  bool is_present = false;
  for (const Text& text : texts_) {
    // A reader sees only one alternative, so each must show the footer. If one cannot take it, none is changed.
    const FooterOutcome outcome = PlanText(footer, sought, text.fragments, &plan.splices);
    if (outcome == FooterOutcome::kRestyled) {
      plan.outcome = outcome;
    } else if (outcome != FooterOutcome::kAdded && outcome != FooterOutcome::kPresent) {
      return {outcome};
    }
    is_present = is_present || outcome == FooterOutcome::kPresent;
    if (GrowsTooMuch(plan.splices)) return {FooterOutcome::kTooLarge};
  }
  if (plan.splices.empty() && plan.outcome == FooterOutcome::kAdded)
    plan.outcome = is_present ? FooterOutcome::kPresent : FooterOutcome::kNoText;
  return plan;
}

void FooterSurvey::Take(const LinePiece& piece) {
  if (obstacle_) return;
  const EntityWalk::Place place = walk_.Take(piece);
  offset_ += piece.text.size() + piece.line_end.size();
  if (place == EntityWalk::Place::kDelimiter) {
    if (std::exchange(is_in_fragment_, false)) texts_.back().fragments.back().is_delimited = true;
    header_.clear();
  } else if (is_in_fragment_) {
    Hold(piece, &texts_.back().fragments.back().body);
  } else if (!walk_.entity().is_enclosed && place != EntityWalk::Place::kBody && place != EntityWalk::Place::kFiller) {
    Hold(piece, &header_);
    if (place == EntityWalk::Place::kHeaderEnd) BeginBody();
  }
}

void FooterSurvey::Hold(const LinePiece& piece, std::string* held) {
  held->append(piece.text).append(piece.line_end);
  held_bytes_ += piece.text.size() + piece.line_end.size();
  if (held_bytes_ > kHeldBytesMax) obstacle_ = FooterOutcome::kTooLarge;
}

void FooterSurvey::BeginBody() {
  const MimePart& part = walk_.fields();
  open_.resize(walk_.entity().depth - 1);
  const OpenMultipart* const parent = open_.empty() ? nullptr : &open_.back();
  const bool is_body =
      parent == nullptr || (parent->is_body && (parent->subtype == "alternative" || !parent->has_text));
  if (!obstacle_) obstacle_ = ObstacleIn(header_, part, is_body);
  if (part.IsMultipart()) {
    open_.push_back({walk_.entity().index, part.subtype, FindBoundary(part), is_body && !IsAttachedFile(part)});
  } else if (part.type == "text" && (part.subtype == "plain" || part.subtype == "html") && !IsAttachedFile(part)) {
    const bool continues = !is_body && !texts_.empty() && texts_.back().parent == parent->index &&
                           parent->subtype == "mixed" && texts_.back().fragments.back().fields.subtype == part.subtype;
    if (is_body || continues) BeginFragment(/*begins_text=*/is_body);
  }
  header_.clear();
}

void FooterSurvey::BeginFragment(bool begins_text) {
  if (begins_text) texts_.push_back({.parent = open_.empty() ? 0 : open_.back().index});
  RawPart& fragment = texts_.back().fragments.emplace_back(
      RawPart{.offset = offset_ - header_.size(), .header = header_, .fields = walk_.fields()});
  for (OpenMultipart& multipart : open_) {
    multipart.has_text = true;
    fragment.boundaries.push_back(multipart.boundary);
  }
  is_in_fragment_ = true;
  if (++fragment_count_ > kFragmentsMax) obstacle_ = FooterOutcome::kTooLarge;
}

FooterPlan AddFooter(const Footer& footer, std::string* message) {
  FooterSurvey survey;
  survey.Add(*message);
  FooterPlan plan = survey.Finish(footer);
  for (const Splice& splice : plan.splices | std::views::reverse)
    message->replace(splice.offset, splice.size, splice.text);
  return plan;
}

}  // namespace mail
