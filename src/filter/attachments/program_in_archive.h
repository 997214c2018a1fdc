// The finding for a program in an archive, whether its name or its bytes have shown it.
#pragma once

#include <string_view>

#include <fmt/format.h>

#include "filter/attachments/file_kind.h"

namespace filter {

inline constexpr double kPointsOfProgram = 5;

inline FileKind ProgramInArchive(std::string_view name) {
  return {"program_in_archive", kPointsOfProgram, fmt::format("has \"{}\" in it", name), true};
}

}  // namespace filter
