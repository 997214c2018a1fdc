#include "app/cli/accounts/import_file.h"

#include <algorithm>
#include <cstddef>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "app/cli/text.h"
#include "base/read_file.h"
#include "mail/text/typed_text.h"
#include "routing/limits.h"
#include "routing/virtual_text.h"

namespace app {

using base::Errc;
using base::Error;
using base::Result;

Result<std::string> ReadImportFile(const Invocation& invocation, const std::string& path,
                                   const std::function<Result<>(std::string)>& check_start) {
  const base::ReadFileOptions options{
      .bytes_max = 512u << 20, .pipes = base::Pipes::kAccepted, .name = path, .check_start = check_start};
  return path == "-" ? base::ReadStream(invocation.terminal().in, options) : base::ReadFile(path, options);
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
