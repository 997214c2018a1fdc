// The files of the web console. The build makes them from web/, and defines this function (cmake/console.cmake).
#pragma once

#include <span>
#include <string_view>

namespace admin {

struct ConsoleFile {
  std::string_view name;
  std::string_view content;
};

std::span<const ConsoleFile> ConsoleFiles();

}  // namespace admin
