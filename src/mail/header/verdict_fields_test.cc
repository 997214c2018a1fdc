#include "mail/header/verdict_fields.h"

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mail/header/header.h"

namespace mail {
namespace {

using ::testing::HasSubstr;
using ::testing::Not;
using ::testing::SizeIs;

Verdict Spam() {
  return {.score = 7.5,
          .cls = Class::kSuspect,
          .reasons = {{.name = "no_date", .weight = 1, .detail = ""},
                      {.name = "spf_fail", .weight = 6.5, .detail = "example.org does not allow 192.0.2.1"}}};
}

TEST(PointsText, HasOneDecimalWhetherThePointsWereRoundedOrNot) {
  for (int tenths = -2000; tenths <= 2000; ++tenths) {
    ASSERT_EQ(PointsText(tenths / 10.0), fmt::format("{:.1f}", tenths / 10.0));
    ASSERT_EQ(PointsText(tenths / 10.0 + 0.01), PointsText(tenths / 10.0));
  }
  EXPECT_EQ(PointsText(-0.0), "0.0");
  EXPECT_EQ(PointsText(-0.04), "0.0");
  EXPECT_EQ(PointsText(1e10), "10000000000.0");
}

TEST(VerdictFields, TellScoreClassAndReasonsTheWeightiestFirst) {
  EXPECT_EQ(MakeVerdictFields(Spam(), 6),
            "X-Posthorn-Verdict: suspect; score 7.5; spf_fail 6.5 (example.org does not\r\n"
            " allow 192.0.2.1); no_date 1.0\r\n"
            "X-Spam-Flag: YES\r\n"
            "X-Spam-Status: Yes, score=7.5 required=6.0 tests=spf_fail, no_date\r\n");
}

TEST(VerdictFields, FlagNoGoodMail) {
  const std::string fields = MakeVerdictFields({}, 6);
  EXPECT_EQ(fields,
            "X-Posthorn-Verdict: normal; score 0.0\r\n"
            "X-Spam-Status: No, score=0.0 required=6.0 tests=none\r\n");
}

TEST(VerdictFields, AreReadAsTheyWereWritten) {
  const auto read = ReadVerdict(FindVerdict("Subject: s\r\n" + MakeVerdictFields(Spam(), 6)));
  ASSERT_TRUE(read.has_value());
  EXPECT_EQ(read->cls, Class::kSuspect);
  EXPECT_EQ(read->score, 7.5);
  ASSERT_THAT(read->reasons, SizeIs(2));
  EXPECT_EQ(read->reasons[0].name, "spf_fail");
  EXPECT_EQ(read->reasons[0].weight, 6.5);
  EXPECT_EQ(read->reasons[0].detail, "example.org does not allow 192.0.2.1");
  EXPECT_EQ(read->reasons[1].name, "no_date");
}

TEST(VerdictFields, HoldNoByteOfAReasonThatCouldEndThem) {
  Verdict verdict = Spam();
  verdict.reasons[1].detail = "x\r\nBcc: all@x.test\r\n\r\nbody) ; (\\ \xc3\xa9\0";
  verdict.reasons[0].name = "a b:\r\n";
  verdict.reasons[0].detail = "a" + std::string(100, ' ') + "b";
  const std::string fields = MakeVerdictFields(verdict, 6) + "\r\n";
  EXPECT_EQ(HeaderSize(fields), fields.size());
  HeaderReader reader(fields);
  int count = 0;
  while (const auto field = reader.Next()) {
    EXPECT_TRUE(IsVerdictField(field->name)) << field->raw;
    EXPECT_THAT(std::string(field->raw), Not(HasSubstr(" \r\n"))) << "a line of spaces";
    count += 1;
  }
  EXPECT_EQ(count, 3);
  EXPECT_TRUE(ReadVerdict(FindVerdict(fields)).has_value());
}

TEST(VerdictFields, StaySmallHoweverManyReasonsThereAre) {
  Verdict verdict;
  for (int i = 0; i < 5000; ++i) verdict.reasons.push_back({"r" + std::to_string(i), 0.1, std::string(5000, 'x')});
  verdict.reasons.push_back({"weighty", -9, ""});
  const std::string fields = MakeVerdictFields(verdict, 6);
  EXPECT_LT(fields.size(), 4u << 10);
  EXPECT_THAT(fields, HasSubstr("; weighty -9.0"));
  double sum = 0;
  for (const Reason& reason : ReadVerdict(FindVerdict(fields))->reasons) sum += reason.weight;
  EXPECT_NEAR(sum, 5000 * 0.1 - 9, 0.01) << "the weights add up all the same";
}

TEST(VerdictFields, OfReleasedMailDoNotCallItSpam) {
  const std::string results = "Authentication-Results: mx.test; spf=fail\r\n";
  const std::string fields = results + MakeVerdictFields(Spam(), 6);
  EXPECT_EQ(FieldsForClass(fields, Class::kSuspect), fields);
  const std::string released = FieldsForClass(fields, Class::kHeld);
  EXPECT_THAT(released, ::testing::StartsWith(results + "X-Posthorn-Verdict: suspect;"));
  EXPECT_THAT(released, Not(HasSubstr("X-Spam")));
  EXPECT_EQ(FieldsForClass("", Class::kNormal), "");
}

TEST(VerdictFields, AreFoundWhateverTheirCase) {
  EXPECT_TRUE(IsVerdictField("x-spam-FLAG"));
  EXPECT_TRUE(IsVerdictField("X-POSTHORN-VERDICT"));
  EXPECT_FALSE(IsVerdictField("X-Spam-Flags"));
  EXPECT_FALSE(IsVerdictField("Subject"));
}

TEST(VerdictFields, AreNotReadFromOtherText) {
  for (const char* const text : {"", "suspect", "suspect;", "strange; score 1", "suspect; points 3", "suspect; score x",
                                 "suspect; score 3; spf_fail", "suspect; score 3; a b"}) {
    EXPECT_FALSE(ReadVerdict(text).has_value()) << text;
  }
}

TEST(VerdictFields, CopiesShareOnlyTheReasonsThatAllHave) {
  const std::vector<std::string> lines{"known; score -3.0; correspondent -4.0 (a friend); no_date 1.0",
                                       "normal; score 3.0; bad_reputation 2.0; no_date 1.0"};
  EXPECT_EQ(SharedVerdictOf(lines), "normal; score 1.0; no_date 1.0");
  EXPECT_EQ(SharedVerdictOf(std::span(lines).first(1)), lines.front());
}

}  // namespace
}  // namespace mail
