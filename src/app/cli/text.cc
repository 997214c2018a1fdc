#include "app/cli/text.h"

#include <algorithm>
#include <iostream>
#include <utility>

#include <sys/ioctl.h>
#include <unistd.h>

#include "base/check.h"
#include "base/printable.h"
#include "base/text.h"

namespace app {
namespace {

// Code points of UTF-8: all bytes but the continuations.
std::size_t WidthOf(std::string_view text) {
  return static_cast<std::size_t>(std::ranges::count_if(text, [](char c) { return (c & 0xc0) != 0x80; }));
}

// Where the word at `begin` ends. A command in backquotes belongs to one word.
std::size_t EndOfWord(std::string_view line, std::size_t begin) {
  std::size_t at = begin;
  while (at < line.size() && line[at] != ' ') {
    const std::size_t closing = line[at] == '`' ? line.find('`', at + 1) : std::string_view::npos;
    at = (closing == std::string_view::npos ? at : closing) + 1;
  }
  return at;
}

void AddWrapped(std::string_view line, std::size_t columns, std::size_t further_in, std::string* out) {
  line = line.substr(0, line.find_last_not_of(' ') + 1);
  const std::size_t indent = std::min(line.find_first_not_of(' '), line.size()) + further_in;
  std::size_t column = 0;
  while (!line.empty()) {
    const std::size_t begin = line.find_first_not_of(' ');
    const std::size_t end = EndOfWord(line, begin);
    const std::size_t width = WidthOf(line.substr(0, end));
    const bool fits = column == 0 || column + width <= columns;
    if (!fits) out->append("\n").append(indent, ' ');
    out->append(fits ? line.substr(0, end) : line.substr(begin, end - begin));
    column = fits ? column + width : indent + width - begin;
    line.remove_prefix(end);
  }
  out->append("\n");
}

}  // namespace

std::string Printable(std::string_view text) {
  return base::ReplaceUnprintable(text, "?");
}

std::size_t TerminalColumns(const std::ostream& out) {
  if (&out != &std::cout && &out != &std::cerr) return 0;
  winsize size{};
  return ::ioctl(&out == &std::cout ? STDOUT_FILENO : STDERR_FILENO, TIOCGWINSZ, &size) == 0 ? size.ws_col : 0;
}

std::string WrapLines(std::string_view text, std::size_t columns, std::size_t further_in) {
  if (columns == 0) return std::string(text);
  std::string out;
  while (!text.empty()) AddWrapped(base::TakeUntil(&text, '\n'), columns, further_in, &out);
  return out;
}

std::string WrapParagraph(std::string_view text, std::size_t further_in) {
  return WrapLines(Printable(text), kTextColumns, further_in);
}

std::string WrapHelp(std::string_view help, std::size_t columns) {
  if (columns == 0) return std::string(help);
  constexpr std::size_t kDescription = 30;  // Their column, as CLI11 has it.
  std::string out;
  while (!help.empty()) {
    const std::string_view line = base::TakeUntil(&help, '\n');
    const bool is_indented = line.size() > 2 && line.starts_with("  ") && line[2] != ' ';
    const bool has_name = is_indented && line.size() > kDescription && line.substr(kDescription - 2, 2) == "  " &&
                          line[kDescription] != ' ';
    const bool is_example = is_indented && !has_name && line.find("posthorn ") != std::string_view::npos;
    AddWrapped(line, is_example ? line.size() : columns, has_name ? kDescription - 2 : 0, &out);
  }
  return out;
}

void TextTable::AddRow(std::vector<std::string> cells) {
  CHECK(cells.size() == columns_.size());
  for (std::string& cell : cells) cell = Printable(cell);
  rows_.push_back(std::move(cells));
}

std::string TextTable::ToString() const {
  std::vector<std::string> titles;
  for (const Column& column : columns_) titles.push_back(column.title);
  std::vector<std::size_t> widths;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    std::size_t width = WidthOf(titles[i]);
    for (const auto& row : rows_) width = std::max(width, WidthOf(row[i]));
    widths.push_back(width);
  }
  std::string out = Line(titles, widths);
  for (const auto& row : rows_) out += Line(row, widths);
  return out;
}

std::string TextTable::Line(const std::vector<std::string>& cells, const std::vector<std::size_t>& widths) const {
  std::string line;
  for (std::size_t i = 0; i < cells.size(); ++i) {
    const std::string padding(widths[i] - WidthOf(cells[i]), ' ');
    if (i > 0) line += "  ";
    line += columns_[i].align == Align::kRight ? padding + cells[i] : cells[i] + padding;
  }
  line.erase(line.find_last_not_of(' ') + 1);
  return line + "\n";
}

}  // namespace app
