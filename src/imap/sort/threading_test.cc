#include "imap/sort/threading.h"

#include <algorithm>
#include <numeric>
#include <sstream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "imap/sort/message_keys.h"

namespace imap {
namespace {

// The messages are numbered from 1, and arrive in that order.
std::string ThreadsOf(const std::vector<std::string>& headers,
                      ThreadAlgorithm algorithm = ThreadAlgorithm::kReferences) {
  std::vector<std::string> keys;
  keys.reserve(headers.size());
  for (const std::string& header : headers) {
    keys.push_back(KeyOf(std::nullopt,
                         {.arrival = std::chrono::sys_seconds(std::chrono::seconds(keys.size())), .header = header}));
  }
  std::vector<std::uint32_t> numbers(keys.size());
  std::iota(numbers.begin(), numbers.end(), 1);
  std::string text;
  MakeThreads(algorithm, std::vector<std::string_view>(keys.begin(), keys.end())).Format(numbers, &text);
  return text;
}

// Each letter of `id` and `references` is a message ID.
std::string Mail(std::string_view id, std::string_view references = "", std::string_view subject = "") {
  std::string header = fmt::format("Message-ID: <{}@x>\r\nSubject: {}\r\nReferences:", id, subject);
  for (const char reference : references) header += fmt::format(" <{}@x>", reference);
  return header + "\r\n";
}

TEST(Threading, FollowsReferences) {
  const std::pair<std::vector<std::string>, std::string_view> rows[] = {
      {{}, ""},
      {{Mail("a"), Mail("b", "a"), Mail("c"), Mail("d", "ab"), Mail("e", "ab")}, "(1 2 (4)(5))(3)"},
      {{Mail("b", "a"), Mail("a")}, "(2 1)"},
      {{Mail("a"), Mail("d", "abc")}, "(1 2)"},
      {{Mail("c", "ab")}, "(1)"},
      {{Mail("c", "ab"), Mail("z"), Mail("d", "a")}, "((1)(3))(2)"},
      {{Mail("a"), Mail("a"), Mail("b", "a")}, "(1 3)(2)"},
      {{Mail("a", "b"), Mail("b", "a"), Mail("c", "c")}, "(2 1)(3)"},
      {{Mail("c", "ab"), Mail("b"), Mail("a")}, "(2 1)(3)"},
      {{Mail("a"), Mail("b"), "References: none\r\nIn-Reply-To: mail <\"a\" @x> of <b@x>\r\n"}, "(1 3)(2)"},
      {{Mail("a") + "Date: 1 Jan 2020 00:30 +0000\r\n", Mail("b") + "Date: 1 Jan 2020 01:00 +0100\r\n"}, "(2)(1)"},
  };
  for (const auto& [headers, threads] : rows) EXPECT_EQ(ThreadsOf(headers), threads);
}

TEST(Threading, GathersThreadsWithTheSameSubject) {
  EXPECT_EQ(ThreadsOf({Mail("a", "", "Re: x"), Mail("b", "", "x"), Mail("c", "", "y")}), "(2 1)(3)");
  EXPECT_EQ(ThreadsOf({Mail("a", "", "x"), Mail("b", "", "X"), Mail("c", "", "Re: x")}), "((1)(2)(3))");
  EXPECT_EQ(ThreadsOf({Mail("a", "", "x"), Mail("b", "y", "x"), Mail("c", "y"), Mail("d", "z", "x"), Mail("e", "z")}),
            "((1)(2)(3)(4)(5))");
}

TEST(Threading, ByOrderedSubjectPutsAllUnderTheFirstOfASubject) {
  EXPECT_EQ(ThreadsOf({Mail("a", "", "Re: x"), Mail("b", "a", "y"), Mail("c", "", "x"), Mail("d", "", "y"),
                       Mail("e", "", "x")},
                      ThreadAlgorithm::kOrderedSubject),
            "(1 (3)(5))(2 4)");
}

// Without an allowance of steps, the search for loops would take 20,000 steps for each of 20,000 messages.
TEST(Threading, StopsLookingForLoopsInAVeryDeepThread) {
  constexpr int kDepth = 20'000;
  std::vector<std::string> headers = {"Message-ID: <0@x>\r\n"};
  for (int i = 1; i < kDepth; ++i)
    headers.push_back(fmt::format("Message-ID: <{}@x>\r\nReferences: <{}@x>\r\n", i, i - 1));
  const auto last_thread_has_its_own_root = [](std::vector<std::string> all) {
    all.emplace_back("References: <parent@x>\r\n");
    all.push_back(fmt::format("Message-ID: <parent@x>\r\nReferences: <{}@x>\r\n", kDepth - 1));
    return ThreadsOf(all).ends_with(fmt::format("({} {})", all.size(), all.size() - 1));
  };
  EXPECT_FALSE(last_thread_has_its_own_root(headers));
  headers.resize(std::size_t{2} * kDepth, fmt::format("References: <{}@x> <0@x>\r\n", kDepth - 1));
  EXPECT_TRUE(last_thread_has_its_own_root(headers));
}

TEST(Threading, NamesEachMessageOnceWhateverTheReferencesAre) {
  base::Random random(base::SeedOfTest());
  const auto letters = [&random](std::uint64_t count) {
    std::string text(count, ' ');
    for (char& c : text) c = static_cast<char>('a' + random.Below(12));
    return text;
  };
  for (int round = 0; round < 500; ++round) {
    std::vector<std::string> headers(random.Below(15));
    for (std::string& header : headers) {
      header = Mail(letters(1), letters(random.Below(4)), (random.Below(2) == 0 ? "Re: " : "") + letters(1));
    }
    std::string text = ThreadsOf(headers);
    ASSERT_EQ(std::ranges::count(text, '('), std::ranges::count(text, ')')) << text;
    std::ranges::replace_if(text, [](char c) { return c == '(' || c == ')'; }, ' ');
    std::istringstream numbers(text);
    std::vector<int> times(headers.size(), 0);
    for (std::size_t number = 0; numbers >> number;) ++times.at(number - 1);
    ASSERT_EQ(times, std::vector<int>(headers.size(), 1)) << text;
  }
}

}  // namespace
}  // namespace imap
