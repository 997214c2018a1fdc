// For tests: checks an account record against its golden sample and its format page.
#pragma once

#include <algorithm>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/hex.h"
#include "gateway/account_records.h"

namespace gateway {

struct GoldenRecordPlaces {
  std::filesystem::path samples = "test/golden/records";
  std::filesystem::path page = "docs/format/account-values.md";
};

// `sample` should have a value other than the default in every field. Its golden file is named after kName, with '-'
// for '/', and has a line of hexadecimal digits for each form that the record ever had, the newest last. This fails
// unless the last line is `sample`, each earlier line can still be read, and the format page has a heading for the
// record.
//
//   TEST(Vacation, MatchesItsGoldenSample) { EXPECT_TRUE(MatchesGoldenSample(Vacation{.subject = "away"})); }
template <AccountRecord T>
testing::AssertionResult MatchesGoldenSample(const T& sample, const GoldenRecordPlaces& places = {}) {
  std::string name(T::kName.substr(0, T::kName.find_last_not_of('/') + 1));
  std::ranges::replace(name, '/', '-');
  const std::filesystem::path path = places.samples / (name + ".hex");
  std::ifstream file(path);
  const std::vector<std::string> lines(std::istream_iterator<std::string>{file}, {});
  const std::string newest = base::ToHex(base::AsBytes(base::EncodeRecord(sample)));
  if (lines.empty() || lines.back() != newest) {
    return testing::AssertionFailure() << "if the record is new or has grown, append this line to " << path << ": "
                                       << newest;
  }
  constexpr std::size_t kVersionDigits = 2;
  for (const std::string& line : lines) {
    base::Bytes bytes(line.size() / 2);
    const bool is_readable = base::FromHex(line, bytes) && base::DecodeRecord<T>(base::AsText(bytes));
    if (!is_readable || !newest.substr(kVersionDigits).starts_with(line.substr(kVersionDigits))) {
      return testing::AssertionFailure() << "fields may only be appended, but the record does not begin as " << line;
    }
  }
  const std::string heading = "### `" + std::string(T::kName) + "`";
  std::ifstream page(places.page);
  for (std::string line; std::getline(page, line);) {
    if (line == heading) return testing::AssertionSuccess();
  }
  return testing::AssertionFailure() << places.page << " lacks the heading " << heading;
}

}  // namespace gateway
