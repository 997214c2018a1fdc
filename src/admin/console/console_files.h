// The files of the web console and of the webmail. The build makes them from web/, and defines these functions
// (cmake/console.cmake).
#pragma once

#include <span>
#include <string_view>

namespace admin {

struct ConsoleFile {
  std::string_view name;
  std::string_view content;
  std::string_view with_gzip;
  std::string_view with_brotli;  // Empty for a large file.
};

std::span<const ConsoleFile> ConsoleFiles();
std::span<const ConsoleFile> WebmailFiles();

}  // namespace admin
