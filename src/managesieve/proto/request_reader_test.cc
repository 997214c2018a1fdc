#include "managesieve/proto/request_reader.h"

#include <algorithm>

#include <gtest/gtest.h>

#include "base/seed_testing.h"

namespace managesieve {
namespace {

using Fault = Request::Fault;

std::vector<Request> ReadAll(std::string_view bytes, std::size_t piece_bytes, const RequestLimits& limits = {}) {
  base::LineBuffer input;
  RequestReader reader;
  std::vector<Request> requests;
  while (!bytes.empty()) {
    const std::span<char> space = input.Space();
    const std::size_t size = bytes.copy(space.data(), std::min(space.size(), piece_bytes));
    input.Commit(size);
    bytes.remove_prefix(size);
    while (auto request = reader.Read(&input, limits)) {
      requests.push_back(*std::move(request));
      if (requests.back().fault == Fault::kFatal) return requests;
    }
  }
  return requests;
}

TEST(ManageSieveReader, ReadsBackAnyStringsHoweverTheyAreCut) {
  base::Random random(base::SeedOfTest());
  constexpr std::string_view kBytes("a \"\\{1+}\r\n\0\xc3\xa4", 13);
  for (int round = 0; round < 2000; ++round) {
    std::vector<Word> words{{"PUTSCRIPT"}};
    std::string line = "PUTSCRIPT";
    for (std::uint64_t count = random.Below(4); count > 0; --count) {
      std::string text(random.Below(8), ' ');
      for (char& c : text) c = kBytes[random.Below(kBytes.size())];
      line += " " + FormatString(text);
      words.push_back({text, true});
    }
    const std::vector<Request> requests = ReadAll(line + "\r\nNOOP\r\n", 1 + random.Below(20));
    ASSERT_EQ(requests.size(), 2u) << line;
    ASSERT_EQ(requests[0].words, words) << line;
  }
}

TEST(ManageSieveReader, NeverTakesTheTextOfALiteralForACommand) {
  const std::pair<std::string, Fault> rows[] = {
      {"X \"open {8+}\r\nLOGOUT\r\n\r\n", Fault::kSyntax},
      {"X a b c {8+}\r\nLOGOUT\r\n\r\n", Fault::kSyntax},
      {"X {8+}\r\nLOGOUT\r\n {8+}\r\nLOGOUT\r\n\r\n", Fault::kTooLarge},
      {"X {99999999999999999999+}\r\nLOGOUT\r\n", Fault::kFatal},
      {std::string(200, 'X') + " {8+}\r\nLOGOUT\r\n\r\n", Fault::kFatal},
  };
  for (const auto& [bytes, fault] : rows) {
    const auto requests = ReadAll(bytes, 7, {.line_bytes_max = 100, .literal_bytes_max = 10, .dropped_bytes_max = 50});
    ASSERT_EQ(requests.size(), 1u) << bytes;
    EXPECT_EQ(requests[0].fault, fault) << bytes;
  }
}

TEST(ManageSieveCommand, ChecksItsArguments) {
  const std::pair<std::string, Verb> rows[] = {
      {"noop", Verb::kNoop},
      {R"(Authenticate "PLAIN" "AA==")", Verb::kAuthenticate},
      {R"(HAVESPACE "a" 12)", Verb::kHaveSpace},
      {R"(HAVESPACE "a" "12")", Verb::kBad},
      {R"(HAVESPACE "a" -1)", Verb::kBad},
      {"GETSCRIPT a", Verb::kBad},
      {R"(PUTSCRIPT "a")", Verb::kBad},
      {R"(LOGOUT "a")", Verb::kBad},
      {R"("LOGOUT")", Verb::kBad},
      {"", Verb::kBad},
  };
  for (const auto& [line, verb] : rows)
    EXPECT_EQ(ParseCommand(ReadAll(line + "\r\n", 99).at(0).words).verb, verb) << line;
}

}  // namespace
}  // namespace managesieve
