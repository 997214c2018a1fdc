#include "mail/mime/calendar_part.h"

#include <array>

#include <gtest/gtest.h>

namespace mail {
namespace {

TEST(MayHaveCalendarPart, FindsTheTypeInAnyCaseWhereverThePiecesAreCut) {
  const std::string text = "a/cat b/Cow Content-Type: TEXT/Calendar; method=REQUEST";
  for (std::size_t cut = 0; cut <= text.size(); ++cut) {
    const std::array pieces{std::string_view(text).substr(0, cut), std::string_view(text).substr(cut)};
    EXPECT_TRUE(MayHaveCalendarPart(pieces)) << cut;
  }
  for (const std::string_view other : {"", "/c", "text/calenda", "https://a.test/calendar/1", "text/css"})
    EXPECT_FALSE(MayHaveCalendarPart({&other, 1})) << other;
}

TEST(FindCalendarPart, DecodesTheFirstOneOutsideEnclosedMessages) {
  const std::string enclosed =
      "Content-Type: multipart/mixed; boundary=b\r\n\r\n"
      "--b\r\nContent-Type: message/rfc822\r\n\r\nContent-Type: text/calendar\r\n\r\nforwarded\r\n";
  EXPECT_EQ(FindCalendarPart(enclosed + "--b--\r\n"), std::nullopt);
  EXPECT_EQ(FindCalendarPart(enclosed + "--b\r\nContent-Type: text/calendar; charset=iso-8859-1\r\n"
                                        "Content-Transfer-Encoding: quoted-printable\r\n\r\nB=FCro\r\n"
                                        "--b\r\nContent-Type: text/calendar\r\n\r\nsecond\r\n--b--\r\n"),
            "Büro");
}

TEST(FindCalendarPart, RemovesOnlyTheFoldsWithinACharacter) {
  EXPECT_EQ(FindCalendarPart("Content-Type: text/calendar; charset=utf-8\r\n\r\n"
                             "A:\xe2\r\n \x82\n\t\xac\r\n é\r\n x\r\n"),
            "A:€\r\n é\r\n x\r\n");
}

}  // namespace
}  // namespace mail
