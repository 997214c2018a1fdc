#include "mail/text/csv.h"

#include <algorithm>
#include <array>
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "mail/ascii.h"

namespace mail {
namespace {

// The first one of the first row that is not in quotes.
char FindSeparator(std::string_view text) {
  bool is_quoted = false;
  for (const char c : text) {
    if (c == '"') is_quoted = !is_quoted;
    if (is_quoted) continue;
    if (c == '\n') break;
    if (c == ',' || c == ';' || c == '\t') return c;
  }
  return ',';
}

}  // namespace

base::Result<std::optional<CsvRow>> CsvReader::Next() {
  while (!rest_.empty()) {
    const std::string_view line = rest_.substr(0, rest_.find('\n'));
    const bool names_separator = separator_ == '\0' && line.size() == 5 && StartsWithIgnoreCase(line, "sep=");
    if (names_separator) separator_ = line.back();
    if (names_separator || (comments_ == Comments::kAfterHash && line.starts_with('#')) || Trim(line).empty()) {
      Take(line.size() + 1);
      continue;
    }
    if (separator_ == '\0') separator_ = FindSeparator(rest_);
    ASSIGN_OR_RETURN(CsvRow row, ReadRow());
    while (!row.cells.empty() && Trim(row.cells.back()).empty()) row.cells.pop_back();
    if (!row.cells.empty()) return std::optional(std::move(row));
  }
  return std::optional<CsvRow>();
}

base::Result<CsvRow> CsvReader::ReadRow() {
  constexpr std::size_t kCellsMax = 16'384;  // Excel's.
  CsvRow row{.line = line_, .cells = {}};
  const std::array ends{separator_, '\n'};
  do {
    if (row.cells.size() == kCellsMax)
      return base::Error(base::Errc::kInvalid, fmt::format("line {} has more than {} cells", row.line, kCellsMax));
    Take(rest_.find_first_not_of(' '));
    std::string& cell = row.cells.emplace_back();
    for (bool is_first = true; rest_.starts_with('"'); is_first = false) {
      const std::size_t end = rest_.find('"', 1);
      if (end == std::string_view::npos)
        return base::Error(base::Errc::kInvalid, fmt::format("line {}: a quote is not closed", row.line));
      cell += Take(end + 1).substr(is_first ? 1 : 0, is_first ? end - 1 : end);  // Two quotes stand for one.
    }
    cell += Take(rest_.find_first_of(std::string_view(ends.data(), ends.size())));
  } while (Take(1) == std::string_view(&separator_, 1));
  return row;
}

std::string_view CsvReader::Take(std::size_t size) {
  const std::string_view taken = rest_.substr(0, size);
  rest_.remove_prefix(taken.size());
  line_ += static_cast<std::uint32_t>(std::ranges::count(taken, '\n'));
  return taken;
}

std::string FormatCsvRow(const std::vector<std::string>& cells) {
  // Where the list separator is ';' or a tab, spreadsheets begin a new cell there, even between quotes.
  constexpr std::string_view kCellBoundaries = ";\t\r\n";
  constexpr std::string_view kFormulaStarts = "=+-@";
  std::string row;
  for (const std::string& cell : cells) {
    if (&cell != &cells.front()) row += ',';
    const bool is_quoted = cell.find_first_of("\",;\t\r\n") != std::string::npos;
    if (is_quoted) row += '"';
    bool is_at_start = true;
    for (const char c : cell) {
      if (is_at_start && kFormulaStarts.contains(c)) row += '\'';
      if (c == '"') row += '"';
      row += c;
      is_at_start = kCellBoundaries.contains(c) || (is_at_start && (c == ' ' || c == '"'));
    }
    if (is_quoted) row += '"';
  }
  return row + "\r\n";
}

}  // namespace mail
