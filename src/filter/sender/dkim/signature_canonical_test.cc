#include "filter/sender/dkim/signature_canonical.h"

#include <array>
#include <utility>
#include <vector>

#include <gtest/gtest.h>

#include "filter/sender/dkim/signature_canonical_check.h"

namespace filter::sender {
namespace {

std::string Field(Canonical form, std::string_view raw) {
  std::string out;
  AppendField(form, raw, &out);
  return out;
}

// RFC 6376 §3.4.5, and what its rules say of other texts.
TEST(CanonicalField, HasTheFormsOfTheRfc) {
  struct Case {
    std::string_view raw, simple, relaxed;
  };
  for (const Case& c : std::to_array<Case>({
           {"A: X\r\n", "A: X\r\n", "a:X\r\n"},
           {"B : Y\t\r\n\tZ  \r\n", "B : Y\t\r\n\tZ  \r\n", "b:Y Z\r\n"},
           {"Subject:\r\n", "Subject:\r\n", "subject:\r\n"},
           {"SubJect:  \r\n \r\n", "SubJect:  \r\n \r\n", "subject:\r\n"},
           {"C: no line end", "C: no line end\r\n", "c:no line end\r\n"},
           {"D: a:b", "D: a:b\r\n", "d:a:b\r\n"},
       })) {
    EXPECT_EQ(Field(Canonical::kSimple, c.raw), c.simple);
    EXPECT_EQ(Field(Canonical::kRelaxed, c.raw), c.relaxed);
  }
}

TEST(CanonicalBody, HasTheFormsOfTheRfc) {
  struct Case {
    std::string_view body, simple, relaxed;
  };
  for (const Case& c : std::to_array<Case>({
           {" C \r\nD \t E\r\n\r\n\r\n", " C \r\nD \t E\r\n", " C\r\nD E\r\n"},
           {"", "\r\n", ""},
           {"\r\n\r\n", "\r\n", ""},
           {" \t\r\n\r\n", " \t\r\n", ""},
           {"a", "a\r\n", "a\r\n"},
           {"a ", "a \r\n", "a\r\n"},
           {"\r\n\r\na", "\r\n\r\na\r\n", "\r\n\r\na\r\n"},
           {"a\tb\r\n", "a\tb\r\n", "a b\r\n"},
           {"a\r\n \r\n\r\nb\r\n", "a\r\n \r\n\r\nb\r\n", "a\r\n\r\n\r\nb\r\n"},
       })) {
    EXPECT_EQ(CanonicalOf<SimpleBody>(c.body, c.body.size()), c.simple);
    EXPECT_EQ(CanonicalOf<RelaxedBody>(c.body, c.body.size()), c.relaxed);
  }
}

TEST(CanonicalBody, IsTheSameHoweverItIsCut) {
  constexpr std::uint64_t kSeed = 6376;
  base::Random random(kSeed);
  for (int round = 0; round < 3000; ++round) {
    const std::string body = RandomBody(&random);
    SCOPED_TRACE(testing::Message() << "seed " << kSeed << ", round " << round);
    CheckCanonicalBody(body, 1 + random.Below(100));
  }
}

TEST(CanonicalBody, IsTheSameInOneLargePiece) {
  for (std::uint64_t seed = 1; seed <= 20; ++seed) {
    SCOPED_TRACE(testing::Message() << "seed " << seed);
    base::Random random(seed);
    const std::string_view words[] = {" ", " ", "\t", "\r\n", "<td>", "a line without any odd space in it"};
    std::string body;
    while (body.size() < 40'000) body += words[random.Below(std::size(words))];
    EXPECT_EQ(CanonicalOf<RelaxedBody>(body, body.size()), CanonicalOf<RelaxedBody>(body, 1));
  }
}

TEST(CanonicalBody, HoldsEmptyLinesAsANumber) {
  SimpleBody body;
  std::size_t largest = 0;
  std::size_t bytes = 0;
  const CanonicalSink sink = [&](std::string_view piece) {
    largest = std::max(largest, piece.size());
    bytes += piece.size();
  };
  for (int i = 0; i < 100'000; ++i) body.Append("\r\n", sink);
  EXPECT_EQ(bytes, 0U);
  body.Append("x", sink);
  body.Finish(sink);
  EXPECT_EQ(bytes, 200'003U);
  EXPECT_LE(largest, 1024U);
}

}  // namespace
}  // namespace filter::sender
