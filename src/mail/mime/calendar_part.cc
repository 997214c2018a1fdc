#include "mail/mime/calendar_part.h"

#include <algorithm>

#include "mail/ascii.h"
#include "mail/byte_search.h"
#include "mail/mime/mime.h"
#include "mail/text/charset.h"
#include "mail/text/split_characters.h"
#include "mail/text/text.h"

namespace mail {
namespace {

constexpr std::string_view kCalendarType = "text/calendar";

bool NamesCalendarType(std::string_view text) {
  constexpr std::size_t kSlashAt = kCalendarType.find('/');
  const auto begins_subtype = [](__m128i bytes, __m128i next) {
    return _mm_and_si128(IsAnyOf<'/'>(bytes), IsAnyOf<'c', 'C'>(next));
  };
  for (std::size_t at = kSlashAt; at < text.size(); ++at) {
    at += FindFirst(text.substr(at), begins_subtype);
    if (StartsWithIgnoreCase(text.substr(at - kSlashAt), kCalendarType)) return true;
  }
  return false;
}

const MimePart* FirstCalendarIn(const MimePart& part) {
  if (part.type == "text" && part.subtype == "calendar") return &part;
  if (!part.IsMultipart()) return nullptr;
  for (const MimePart& child : part.children) {
    if (const MimePart* const found = FirstCalendarIn(child)) return found;
  }
  return nullptr;
}

}  // namespace

bool MayHaveCalendarPart(std::span<const std::string_view> pieces) {
  std::string_view end;  // Of the piece before.
  for (const std::string_view piece : pieces) {
    if (NamesCalendarType(piece)) return true;
    if (!end.empty() && NamesCalendarType(std::string(end).append(piece.substr(0, kCalendarType.size())))) return true;
    end = piece.substr(piece.size() - std::min(piece.size(), kCalendarType.size()));
  }
  return false;
}

std::optional<std::string> FindCalendarPart(std::string_view message) {
  message = message.substr(0, kCalendarMessageBytesMax);
  const MimePart root = ScanMime(message);
  const MimePart* const part = FirstCalendarIn(root);
  if (part == nullptr) return std::nullopt;
  // The conversion from its charset would replace the halves of a character.
  const std::string bytes = DecodePartBytes(message, *part);
  if (std::string joined = JoinSplitCharacters(bytes); joined != bytes && IsValidUtf8(joined)) return joined;
  return DecodePartText(message, *part);
}

}  // namespace mail
