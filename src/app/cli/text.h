// How the commands print for people: tables, sizes, durations.
#pragma once

#include <cstdint>
#include <ostream>
#include <string>
#include <string_view>
#include <vector>

#include "admin/readable.h"

namespace app {

using admin::ReadableBytes;
using admin::ReadableDuration;

// Bytes that mail or another server chose, safe for a terminal: what is not printable (base/printable.h) becomes '?'.
std::string Printable(std::string_view text);

// For paragraphs that have line ends of their own, also in a file.
inline constexpr std::size_t kTextColumns = 80;

// Columns of the terminal that `out` writes to; 0 when it is none: then lines are not wrapped.
std::size_t TerminalColumns(const std::ostream& out);

// `text` (lines) with each line that is wider than `columns` broken between words; what follows stands `further_in`
// columns further in than the line. A word stays whole, however long it is, and so does a command in backquotes: both
// are there to be copied. 0 columns: as it is.
std::string WrapLines(std::string_view text, std::size_t columns, std::size_t further_in = 4);

// One for people to read, in lines of kTextColumns also in a file. Made printable here.
std::string WrapParagraph(std::string_view text, std::size_t further_in = 0);

// As WrapLines, for what --help prints: descriptions go on in their column, and examples stay whole.
std::string WrapHelp(std::string_view help, std::size_t columns);

// Rows under a header, columns aligned by their widest cell (in code points).
class TextTable {
 public:
  enum class Align : std::uint8_t { kLeft, kRight };
  struct Column {
    std::string title;
    Align align = Align::kLeft;
  };
  explicit TextTable(std::vector<Column> columns) : columns_(std::move(columns)) {}

  // As many cells as there are columns; made printable here.
  void AddRow(std::vector<std::string> cells);
  std::size_t size() const { return rows_.size(); }
  // Each line ends with a line end and has no spaces before it.
  std::string ToString() const;

 private:
  std::string Line(const std::vector<std::string>& cells, const std::vector<std::size_t>& widths) const;

  std::vector<Column> columns_;
  std::vector<std::vector<std::string>> rows_;
};

}  // namespace app
