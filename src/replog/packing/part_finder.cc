#include "replog/packing/part_finder.h"

#include <algorithm>
#include <utility>

#include "mail/byte_search.h"
#include "mail/header/content_fields.h"
#include "mail/header/header.h"
#include "mail/mime/mime.h"

namespace replog {
namespace {

constexpr std::size_t kPartHeaderBytesMax = 256u << 10;
constexpr std::size_t kDelimiterLineBytesMax = 1000;  // RFC 5322 §2.1.1.
constexpr std::size_t kOpenMultipartsMax = 100;
// CR, LF and a dash may be the beginning of a delimiter.
constexpr std::size_t kUndecidedBytes = 3;

// Where the line break before `line` begins. It belongs to the delimiter (RFC 2046 §5.1.1).
std::size_t BreakBefore(std::string_view text, std::size_t line) {
  if (line == 0) return 0;
  return line >= 2 && text[line - 2] == '\r' ? line - 2 : line - 1;
}

// Where the next line after `from` begins with two dashes.
std::size_t FindDashes(std::string_view text, std::size_t from) {
  const auto ends_line_before_dash = [](__m128i bytes, __m128i next) {
    return mail::IsAnyOf<'\n'>(bytes) & mail::IsAnyOf<'-'>(next);
  };
  while ((from += mail::FindFirst(text.substr(from), ends_line_before_dash) + 1) < text.size()) {
    if (text.substr(from).starts_with("--")) return from;
  }
  return std::string_view::npos;
}

bool IsMessageText(const mail::MimePart& part) {
  const bool is_file = part.disposition == "attachment" || !part.disposition_parameters.empty() ||
                       std::ranges::count(part.parameters, "name", &mail::Parameters::value_type::first) > 0;
  return part.type == "text" && (part.subtype == "plain" || part.subtype == "html") && !is_file;
}

}  // namespace

std::optional<PartFinder::Stretch> PartFinder::Next(std::string_view unread, bool reaches_end) {
  return state_ == State::kHeader ? ReadHeader(unread, reaches_end) : ReadBody(unread, reaches_end);
}

std::optional<PartFinder::Stretch> PartFinder::ReadHeader(std::string_view unread, bool reaches_end) {
  const std::size_t size = mail::HeaderSize(unread.substr(0, kPartHeaderBytesMax));
  if (unread.empty() || (size == unread.size() && !reaches_end)) return std::nullopt;
  mail::MimePart part;
  mail::ReadContentFields(
      unread.substr(0, size),
      std::exchange(is_in_digest_, false) ? mail::DefaultType::kMessage : mail::DefaultType::kTextPlain,
      mail::MimeLimits(), part);
  std::string boundary = mail::FindBoundary(part);
  if (!boundary.empty() && boundary.size() < kDelimiterLineBytesMax && open_.size() < kOpenMultipartsMax) {
    open_.push_back({.boundary = std::move(boundary), .is_digest = part.subtype == "digest"});
    state_ = State::kBetweenParts;
  } else if (!mail::IsMessageType(part) || mail::IsEncoded(part)) {
    state_ = State::kLeaf;
    is_message_text_ = IsMessageText(part);
  }
  is_at_body_start_ = true;
  return Stretch{.size = size};
}

std::optional<PartFinder::Stretch> PartFinder::ReadBody(std::string_view unread, bool reaches_end) {
  std::size_t at = is_at_body_start_ && unread.starts_with("--") ? 0 : FindDashes(unread, 0);
  for (; !open_.empty() && at != std::string_view::npos; at = FindDashes(unread, at)) {
    const std::string_view rest = unread.substr(at, kDelimiterLineBytesMax);
    const std::size_t line_size = rest.find('\n');
    if (line_size == std::string_view::npos && rest.size() < kDelimiterLineBytesMax && !reaches_end) {
      return Pass(BreakBefore(unread, at));
    }
    const std::optional<Delimiter> delimiter = DelimiterIn(rest.substr(0, line_size));
    if (!delimiter.has_value()) continue;
    if (state_ == State::kLeaf) {
      state_ = State::kBetweenParts;
      return Stretch{.size = BreakBefore(unread, at), .is_in_leaf = true, .ends_leaf = true};
    }
    Enter(*delimiter);
    return Stretch{.size = at + (line_size == std::string_view::npos ? rest.size() : line_size + 1)};
  }
  if (!reaches_end) return Pass(unread.size() - std::min(unread.size(), kUndecidedBytes));
  if (state_ != State::kLeaf) return Pass(unread.size());
  state_ = State::kBetweenParts;
  return Stretch{.size = unread.size(), .is_in_leaf = true, .ends_leaf = true};
}

std::optional<PartFinder::Delimiter> PartFinder::DelimiterIn(std::string_view line) const {
  line.remove_prefix(2);
  for (std::size_t level = open_.size(); level-- > 0;) {
    if (!line.starts_with(open_[level].boundary)) continue;
    const std::string_view rest = line.substr(open_[level].boundary.size());
    const bool closes = rest.starts_with("--");
    if (rest.find_first_not_of(" \t\r", closes ? 2 : 0) == std::string_view::npos) return Delimiter{level, closes};
  }
  return std::nullopt;
}

std::optional<PartFinder::Stretch> PartFinder::Pass(std::size_t size) {
  if (size == 0) return std::nullopt;
  is_at_body_start_ = false;
  return Stretch{.size = size, .is_in_leaf = state_ == State::kLeaf};
}

void PartFinder::Enter(Delimiter delimiter) {
  is_in_digest_ = !delimiter.closes && open_[delimiter.level].is_digest;
  open_.resize(delimiter.closes ? delimiter.level : delimiter.level + 1);
  state_ = delimiter.closes ? State::kBetweenParts : State::kHeader;
  is_at_body_start_ = true;
}

}  // namespace replog
