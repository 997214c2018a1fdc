// The part of a message that carries an invitation (RFC 6047 §2.4). These are pure functions of hostile bytes.
#pragma once

#include <cstddef>
#include <optional>
#include <span>
#include <string>
#include <string_view>

namespace mail {

// Of a longer message only this much is read.
inline constexpr std::size_t kCalendarMessageBytesMax = 2u << 20;

// A quick search for the media type, which runs for every message. False: no such part begins in these pieces, which
// follow each other.
bool MayHaveCalendarPart(std::span<const std::string_view> pieces);

// Returns the first text/calendar part in UTF-8. A part of an enclosed message does not count, because it is not from
// this message's author.
std::optional<std::string> FindCalendarPart(std::string_view message);

}  // namespace mail
