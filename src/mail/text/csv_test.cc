#include "mail/text/csv.h"

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"

namespace mail {
namespace {

std::string RandomCell(base::Random* random) {
  constexpr std::string_view kCharacters = "ab ,;\t\"\n#=";
  std::string cell(1 + random->Below(6), ' ');
  for (char& c : cell) c = kCharacters[random->Below(kCharacters.size())];
  return cell + "z";
}

std::string QuoteCell(std::string_view cell) {
  std::string quoted = "\"";
  for (const char c : cell) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

base::Result<std::vector<CsvRow>> ParseCsv(std::string_view text) {
  std::vector<CsvRow> rows;
  for (CsvReader reader(text);;) {
    ASSIGN_OR_RETURN(std::optional<CsvRow> row, reader.Next());
    if (!row) return rows;
    rows.push_back(*std::move(row));
  }
}

TEST(ParseCsv, ReadsWhatASpreadsheetWrites) {
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 2000; ++round) {
    const char separator = std::string_view(",;\t")[random.Below(3)];
    std::vector<std::vector<std::string>> cells(1 + random.Below(4));
    std::string text;
    for (std::vector<std::string>& row : cells) {
      row = {RandomCell(&random), RandomCell(&random)};
      text += QuoteCell(row[0]) + separator + QuoteCell(row[1]) + "\n";
    }
    const auto rows = ParseCsv(text);
    ASSERT_TRUE(rows) << text;
    std::vector<std::vector<std::string>> read;
    for (const CsvRow& row : *rows) read.push_back(row.cells);
    ASSERT_EQ(read, cells) << text;
  }
}

TEST(ParseCsv, CountsLinesAsAnEditorDoes) {
  const std::vector<CsvRow> expected = {{3, {"a,b", "c\nd"}}, {6, {"e"}}};
  EXPECT_EQ(ParseCsv("sep=;\n# comment\na,b;\"c\nd\"\n;;\ne;;").value(), expected);
  EXPECT_FALSE(ParseCsv("a,\"b\n"));
}

TEST(FormatCsvRow, QuotesCellsAndDefusesFormulas) {
  EXPECT_EQ(FormatCsvRow({"a-b@example.test", "", "Lee, \"Ann\""}), "a-b@example.test,,\"Lee, \"\"Ann\"\"\"\r\n");
  EXPECT_EQ(FormatCsvRow({"=1+1", " @SUM(A1)", "-2", "x;+3"}), "'=1+1, '@SUM(A1),'-2,\"x;'+3\"\r\n");
}

}  // namespace
}  // namespace mail
