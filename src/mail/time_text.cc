#include "mail/time_text.h"

#include <string>

#include <cctz/time_zone.h>

namespace mail {

std::optional<std::chrono::sys_seconds> ParseTimeAs(std::string_view text, const char* format) {
  std::chrono::sys_seconds time;
  // cctz would ignore all that follows a NUL.
  if (text.contains('\0') || !cctz::parse(format, std::string(text), cctz::utc_time_zone(), &time)) return std::nullopt;
  return time;
}

}  // namespace mail
