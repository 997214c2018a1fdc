// Times in UTC as text. fmt 9 formats a std::chrono::sys_time in the local time zone, so it must not be given one.
#pragma once

#include <chrono>
#include <string>

namespace base {

// `format` is that of strftime, and gives at most 63 characters. The default is RFC 3339: "2026-12-24T03:30:00Z".
std::string FormatUtc(std::chrono::sys_seconds time, const char* format = "%Y-%m-%dT%H:%M:%SZ");

}  // namespace base
