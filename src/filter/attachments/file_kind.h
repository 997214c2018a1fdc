// What an attached file would do to who opens it, by its bytes first and by its name where these say nothing.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "filter/decoder/archive.h"

namespace filter {

// What speaks against a file. An empty reason: nothing does.
struct FileKind {
  std::string_view reason{};  // "program_attached".
  double points = 0;
  std::string what{};  // For people, behind the file's name: "is a Windows program".
  // A double click runs it, or a file in it. This may be so although `reason` names something with more points.
  bool is_program = false;
  bool hides_files = false;  // The file is a disk image or an archive of a kind that the filter cannot list.
};

// `bytes` are the first ones of the file, as many as there are. Pure functions of hostile bytes, linear.
FileKind KindOfFile(std::string_view name, std::string_view bytes);

// Returns the first program among the files of an archive.
std::optional<FileKind> FindProgramIn(const decoder::Archive& archive);

}  // namespace filter
