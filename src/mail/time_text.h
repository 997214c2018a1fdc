// Reads times that protocols and commands write in one fixed format. Header fields are read by mail/header/date.h.
#pragma once

#include <chrono>
#include <optional>
#include <string_view>

namespace mail {

// `format` is that of cctz::parse. A time without an offset is in UTC, a fraction of a second is dropped, and a leap
// second counts as the second after it. White space around the text and numbers without leading zeros are accepted.
// Returns nothing if the text has another form, or if the day or time does not exist.
std::optional<std::chrono::sys_seconds> ParseTimeAs(std::string_view text, const char* format);

}  // namespace mail
