#include "app/cli/accounts/import_file.h"

#include <algorithm>
#include <cerrno>
#include <cstddef>
#include <filesystem>
#include <fstream>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "app/cli/text.h"
#include "mail/text/charset.h"
#include "mail/text/typed_text.h"
#include "routing/limits.h"
#include "routing/virtual_text.h"

namespace app {

using base::Errc;
using base::Error;
using base::Result;

Result<std::string> ReadImportFile(const Invocation& invocation, const std::string& path,
                                   const std::function<Result<>(std::string)>& check_start) {
  constexpr std::size_t kFileBytesMax = 512u << 20;
  const Error too_large(Errc::kInvalid, fmt::format("{} has more than {} MiB; split it", path, kFileBytesMax >> 20));
  std::ifstream file;
  std::uintmax_t size = 0;  // A pipe does not tell its size.
  if (path != "-") {
    std::error_code unknown;
    if (const std::uintmax_t told = std::filesystem::file_size(path, unknown); !unknown) size = told;
    file.open(path, std::ios::binary);
    if (!file.is_open()) return base::ErrnoError("read " + path, errno);
  }
  if (size > kFileBytesMax) return Error(too_large);
  std::istream& in = path == "-" ? *invocation.terminal().in : file;
  std::string bytes;
  std::string piece(64u << 10, '\0');
  while (in.read(piece.data(), std::ssize(piece)), in.gcount() > 0) {
    if (bytes.size() == piece.size()) {
      if (Result<> checked = check_start(bytes); !checked) return std::move(checked).error().In(path);
      bytes.reserve(size);
    }
    if (bytes.size() + static_cast<std::size_t>(in.gcount()) > kFileBytesMax) return Error(too_large);
    bytes.append(piece, 0, static_cast<std::size_t>(in.gcount()));
  }
  if (in.bad()) return base::ErrnoError("read " + path, errno);
  return bytes;
}

Result<LineErrors> ReadTableFile(const Invocation& invocation, const std::string& path,
                                 const std::function<Result<>(std::uint32_t, std::string_view)>& visit) {
  const auto check_start = [](std::string start) { return accounts::CheckIsText(mail::TextOfFile(std::move(start))); };
  ASSIGN_OR_RETURN(std::string bytes, ReadImportFile(invocation, path, check_start));
  const std::string text = mail::AsSeen(mail::TextOfFile(std::move(bytes)));
  Result<> whole = accounts::CheckIsText(text);
  routing::LogicalLines lines(text, routing::Limits().line_bytes_max);
  LineErrors errors;
  for (routing::LogicalLines::Line line; whole && lines.Next(&line);) {
    if (!mail::IsValidUtf8(line.text)) line.problem = "it is not UTF-8";
    Result<> read = routing::CheckEntryLine(line);
    if (read) read = visit(line.number, line.text);
    if (!read) whole = accounts::AddLineError(line.number, read.error(), &errors);
  }
  if (!whole) return std::move(whole).error().In(path);
  return errors;
}

Error ReportLineErrors(const Invocation& invocation, const std::string& path, LineErrors errors,
                       std::string_view consequence) {
  constexpr std::size_t kShownMax = 50;
  std::ranges::sort(errors);
  for (const auto& [line, text] :
       std::span(errors).first(std::min(errors.size(), invocation.is_json() ? SIZE_MAX : kShownMax))) {
    if (invocation.is_json()) {
      invocation.PrintJson({{"line", line}, {"error", Printable(text)}});
    } else {
      invocation.Warn(Printable(fmt::format("{}:{}: {}", path, line, text)) + "\n");
    }
  }
  return Error(Errc::kInvalid,
               fmt::format("{} {}; {}", errors.size(), errors.size() == 1 ? "line has an error" : "lines have errors",
                           consequence));
}

}  // namespace app
