// AppendFormat: formatted text at the end of a string.
#pragma once

#include <string>

#include <fmt/format.h>

namespace base {

void AppendFormatted(std::string* text, fmt::string_view format, fmt::format_args values);

// Instead of fmt::format_to, with which the compiler makes all of fmt anew for each file: three seconds.
template <class... T>
void AppendFormat(std::string* text, fmt::format_string<T...> format, T&&... values) {
  AppendFormatted(text, format, fmt::make_format_args(values...));
}

}  // namespace base
