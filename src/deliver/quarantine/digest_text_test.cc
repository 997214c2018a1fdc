#include "deliver/quarantine/digest_text.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "deliver/quarantine/reasons.h"
#include "mail/mime/mime.h"
#include "mail/text/charset.h"

namespace deliver::held {
namespace {

using std::chrono::seconds;
using ::testing::HasSubstr;
using ::testing::Not;

Digest DigestOf(std::vector<DigestItem> items) {
  return {.account = "alice@example.test",
          .id = "0123456789abcdef",
          .now = base::WallTime(seconds(1'800'000'000)),
          .zone = std::chrono::minutes(60),
          .items = std::move(items)};
}

DigestItem ItemOf(std::string subject) {
  return {.name = "Ann Example",
          .address = "ann@remote.test",
          .subject = std::move(subject),
          .why = "A program is attached.",
          .release_address = "held-80000001-2a-0-k7y3bqf2m5xw4tza6hd2nrcvje@example.test",
          .came = base::WallTime(seconds(1'799'990'000))};
}

TEST(DigestText, SaysWhatIsHeldAndHowToGetIt) {
  DigestItem item = ItemOf("Your letter");
  item.kept_until = base::WallTime(seconds(1'802'000'000));
  const std::string text = ComposeDigest(DigestOf({item, ItemOf("")}));
  EXPECT_THAT(text, HasSubstr("Subject: 2 mails for you are in quarantine\r\n"));
  EXPECT_THAT(text, HasSubstr("1. Your letter\r\n"
                              "   From:  Ann Example <ann@\xe2\x81\xa0remote.\xe2\x81\xa0test>\r\n"
                              "   Date:  Fri, 15 Jan 2027 06:13:20 +0100\r\n"
                              "   Why:   A program is attached.\r\n"
                              "   Kept:  until Sun, 7 Feb 2027 12:33:20 +0100\r\n"
                              "   To release it, write to\r\n"
                              "   held-80000001-2a-0-k7y3bqf2m5xw4tza6hd2nrcvje@example.test\r\n"));
  EXPECT_THAT(text, HasSubstr("2. (no subject)\r\n"));
  EXPECT_THAT(text, HasSubstr("<a href=\"mailto:held-80000001-2a-0-k7y3bqf2m5xw4tza6hd2nrcvje@example.test?"));
  EXPECT_THAT(text, Not(HasSubstr("Reply-To:")));
}

TEST(DigestText, OfOneMailIsAnsweredToGetIt) {
  const std::string text = ComposeDigest(DigestOf({ItemOf("Your letter")}));
  EXPECT_THAT(text, HasSubstr("Subject: A mail for you is in quarantine\r\n"));
  EXPECT_THAT(text, HasSubstr("\r\nReply-To: <held-80000001-2a-0-k7y3bqf2m5xw4tza6hd2nrcvje@example.test>\r\n"));
}

// Whatever strangers write: two parts, the plain one within 80 columns, no markup and no link of theirs.
TEST(DigestText, ShowsWhatStrangersWriteAsText) {
  const std::string hostile[] = {"<img src=x onerror=alert(1)> & \"quotes\"",
                                 "line\r\n--held-0123456789abcdef--\r\nX: y",
                                 "\xe2\x80\xae"
                                 "txt.exe",
                                 "go to https://evil.test/login now, or www.evil.test",
                                 std::string(5000, 'x'),
                                 std::string(3000, ' '),
                                 std::string("a\0b\x1b[31mc", 9)};
  for (const std::string& words : hostile) {
    SCOPED_TRACE(words.substr(0, 60));
    DigestItem item = ItemOf(words);
    item.name = item.address = words;
    const std::string text = ComposeDigest(DigestOf({item}));
    EXPECT_TRUE(mail::IsValidUtf8(text));
    EXPECT_THAT(text.substr(text.find("text/html")), Not(HasSubstr("<img")));
    EXPECT_THAT(text, Not(HasSubstr("https://evil")));
    EXPECT_THAT(text, Not(HasSubstr("evil.test")));
    EXPECT_THAT(text, Not(HasSubstr("\xe2\x80\xae")));
    EXPECT_THAT(text, Not(HasSubstr("\x1b")));
    EXPECT_THAT(mail::ScanMime(text).children, testing::SizeIs(2));
    EXPECT_THAT(text, Not(HasSubstr("\n--held")));
    for (std::size_t at = 0; at < text.size(); at = text.find("\r\n", at) + 2) {
      EXPECT_LE(text.find("\r\n", at) - at, 998u);
    }
  }
}

TEST(DigestText, KeepsToTheLines) {
  const std::string text =
      ComposeDigest(DigestOf({ItemOf(std::string(30, 'a') + " " + std::string(40, 'b') + " c d")}));
  const std::string plain = text.substr(0, text.find("text/html"));
  for (std::size_t at = 0; at < plain.size();) {
    const std::size_t end = std::min(plain.find("\r\n", at), plain.size());
    EXPECT_LE(end - at, 80u) << plain.substr(at, end - at);
    at = end + 2;
  }
}

TEST(WhyHeld, SaysTheFirstReasonsOnceAndInPlainWords) {
  const mail::Verdict verdict{.score = 25,
                              .cls = mail::Class::kHeld,
                              .reasons = {{"program_attached", 5, "\"letter.exe\" is a program"},
                                          {"looks_good", -4, ""},
                                          {"spf_fail", 3, "x"},
                                          {"spf_broken", 2.5, ""},
                                          {"my_own_rule", 2, "evil"},
                                          {"no_date", 1, ""}}};
  EXPECT_EQ(WhyHeld(verdict),
            "A program is attached. It was not sent by one of its sender's mail servers. "
            "It matches the rule \"my own rule\".");
  EXPECT_EQ(WhyHeld({}), "It looks like spam.");
}

}  // namespace
}  // namespace deliver::held
