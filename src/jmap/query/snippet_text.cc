#include "jmap/query/snippet_text.h"

#include <algorithm>
#include <ranges>
#include <vector>

#include "mail/text/search_text.h"
#include "search/words.h"

namespace jmap {
namespace {

constexpr std::string_view kMarkStart = "<mark>";
constexpr std::string_view kMarkEnd = "</mark>";
constexpr std::string_view kEllipsis = "\u2026";
constexpr std::size_t kMarksMax = 32;
constexpr std::size_t kBytesBeforeMatch = 40;  // Escaped, they still leave room for the mark.

struct MarkedRange {
  std::size_t begin = 0;
  std::size_t end = 0;
};

std::size_t StartOfCharacterAt(std::string_view text, std::size_t at) {
  while (at > 0 && at < text.size() && (static_cast<unsigned char>(text[at]) & 0xC0) == 0x80) --at;
  return at;
}

// Where a place of the folded text lies in the text itself. Folding a longer prefix never gives a shorter result.
std::size_t UnfoldedOffset(std::string_view text, std::size_t folded_offset) {
  const auto ends = std::views::iota(std::size_t{1}, text.size() + 1);
  const auto first_beyond = std::ranges::partition_point(ends, [&](std::size_t end) {
    return mail::FoldForSearch(text.substr(0, StartOfCharacterAt(text, end))).size() <= folded_offset;
  });
  return StartOfCharacterAt(text, static_cast<std::size_t>(first_beyond - ends.begin()));
}

// The first match from `from` on; of several at one place, the longest.
std::optional<MarkedRange> FindNextTerm(std::string_view folded, std::span<const SearchTerm> terms, std::size_t from) {
  std::optional<MarkedRange> first;
  for (const SearchTerm& term : terms) {
    const std::size_t at =
        term.is_phrase ? search::FindWholeWords(folded, term.text, from) : folded.find(term.text, from);
    if (at == std::string_view::npos) continue;
    const MarkedRange range{at, at + term.text.size()};
    if (!first || range.begin < first->begin || (range.begin == first->begin && range.end > first->end)) first = range;
  }
  return first;
}

// Ascending and apart from each other, in the text itself.
std::vector<MarkedRange> RangesToMark(std::string_view text, std::span<const SearchTerm> terms, std::size_t from) {
  const std::string folded = mail::FoldForSearch(text);
  std::vector<MarkedRange> ranges;
  for (std::size_t count = 0; count < kMarksMax; ++count) {
    const std::optional<MarkedRange> match = FindNextTerm(folded, terms, from);
    if (!match) break;
    from = match->begin + 1;
    const MarkedRange range{UnfoldedOffset(text, match->begin), UnfoldedOffset(text, match->end)};
    if (!ranges.empty() && range.begin <= ranges.back().end) {
      ranges.back().end = std::max(ranges.back().end, range.end);
    } else if (range.begin < range.end) {
      ranges.push_back(range);
    }
  }
  return ranges;
}

std::string_view EscapedCharacter(std::string_view character) {
  if (character == "&") return "&amp;";
  if (character == "<") return "&lt;";
  return character == ">" ? "&gt;" : character;
}

// Cuts between characters, and never within an entity or an element. Returns how much of the text it has taken.
std::size_t AppendMarked(std::string_view text, std::span<const MarkedRange> ranges, std::size_t bytes_max,
                         std::string* html) {
  bool is_open = false;
  std::size_t at = 0;
  while (at < text.size()) {
    std::size_t end = at + 1;
    while (StartOfCharacterAt(text, end) != end) ++end;
    const bool opens = !is_open && !ranges.empty() && at >= ranges.front().begin;
    const std::string_view shown = EscapedCharacter(text.substr(at, end - at));
    const std::size_t tags_bytes = (opens ? kMarkStart.size() : 0) + (opens || is_open ? kMarkEnd.size() : 0);
    if (html->size() + shown.size() + tags_bytes > bytes_max) break;
    html->append(opens ? kMarkStart : "").append(shown);
    is_open = is_open || opens;
    at = end;
    if (is_open && at >= ranges.front().end) {
      html->append(kMarkEnd);
      is_open = false;
      ranges = ranges.subspan(1);
    }
  }
  if (is_open) html->append(kMarkEnd);
  return at;
}

std::string OnOneLine(std::string_view text) {
  std::string line;
  line.reserve(text.size());
  for (const char c : text) {
    const bool is_space = static_cast<unsigned char>(c) <= ' ';
    if (!is_space || (!line.empty() && line.back() != ' ')) line += is_space ? ' ' : c;
  }
  if (line.ends_with(' ')) line.pop_back();
  return line;
}

}  // namespace

std::optional<std::string> MarkSubject(std::string_view subject, std::span<const SearchTerm> terms) {
  const std::vector<MarkedRange> ranges = RangesToMark(subject, terms, 0);
  if (ranges.empty()) return std::nullopt;
  std::string html;
  AppendMarked(subject, ranges, SIZE_MAX, &html);
  return html;
}

std::optional<std::string> MarkPreview(std::string_view text, std::span<const SearchTerm> terms) {
  const std::string whole = OnOneLine(text);
  const std::string_view line = whole;
  const std::optional<MarkedRange> first = FindNextTerm(mail::FoldForSearch(line), terms, 0);
  if (!first) return std::nullopt;
  const std::size_t match = UnfoldedOffset(line, first->begin);
  std::size_t begin = StartOfCharacterAt(line, match - std::min(match, kBytesBeforeMatch));
  if (const std::size_t space = line.find(' ', begin); begin > 0 && space < match) begin = space + 1;
  // What is cut off lies too far behind the shown part to change a match there, even after a long phrase.
  const std::size_t size = 4 * (first->end - first->begin) + 4 * kSnippetPreviewBytesMax;
  const std::string_view section = line.substr(begin, StartOfCharacterAt(line, begin + size) - begin);
  const std::size_t from = mail::FoldForSearch(section.substr(0, match - begin)).size();
  std::string html(begin > 0 ? kEllipsis : "");
  const std::size_t taken =
      AppendMarked(section, RangesToMark(section, terms, from), kSnippetPreviewBytesMax - kEllipsis.size(), &html);
  if (begin + taken < line.size()) html += kEllipsis;
  return html;
}

}  // namespace jmap
