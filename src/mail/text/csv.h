// CSV as spreadsheets save it (RFC 4180), with commas, semicolons or tabs. Pure.
#pragma once

#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"

namespace mail {

struct CsvRow {
  std::uint32_t line = 0;          // Where it begins, from 1.
  std::vector<std::string> cells;  // Without the empty ones at its end.

  friend bool operator==(const CsvRow&, const CsvRow&) = default;
};

// The separator is the first of the three in the first row, or what Excel's line "sep=;" says. Empty rows and
// comment lines are left out, and so are spaces after a separator. Lines end with LF. Takes hostile bytes, and
// borrows them.
class CsvReader {
 public:
  enum class Comments : bool { kNone, kAfterHash };
  explicit CsvReader(std::string_view text, Comments comments = Comments::kAfterHash)
      : rest_(text), comments_(comments) {}

  // Nothing: the text has ended. Errors: kInvalid (a quote is not closed, or the row is wider than any spreadsheet).
  base::Result<std::optional<CsvRow>> Next();

 private:
  base::Result<CsvRow> ReadRow();
  std::string_view Take(std::size_t size);

  std::string_view rest_;
  Comments comments_;
  std::uint32_t line_ = 1;
  char separator_ = '\0';
};

// One row with its CRLF. A cell that a spreadsheet would run as a formula gets a leading apostrophe.
std::string FormatCsvRow(const std::vector<std::string>& cells);

}  // namespace mail
