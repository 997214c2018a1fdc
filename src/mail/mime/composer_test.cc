#include "mail/mime/composer.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/mime/mime.h"
#include "mail/text/text.h"

namespace mail {
namespace {

using ::testing::ElementsAre;
using ::testing::EndsWith;
using ::testing::HasSubstr;
using ::testing::SizeIs;

MessageHeader AnnToBob() {
  return {.from = {"Ann", "ann@a.test"}, .to = {{.address = "bob@b.test"}}, .subject = "Hi", .message_id = "1@a.test"};
}

std::vector<std::string> FieldNamesOf(std::string_view entity) {
  std::vector<std::string> names;
  HeaderReader reader(entity);
  while (const auto field = reader.Next()) names.emplace_back(field->name);
  return names;
}

std::size_t LongestLineOf(std::string_view message) {
  std::size_t longest = 0;
  for (; !message.empty(); message.remove_prefix(message.find('\n') + 1))
    longest = std::max(longest, message.find('\r'));
  return longest;
}

TEST(Composer, WritesAPlainMessage) {
  MessageHeader header = AnnToBob();
  header.cc = {{"C, D", "c@b.test"}, {"", "e@b.test"}};
  header.references = {"<x@b.test>", "<y@b.test>"};
  header.other_fields = {{"Importance", "high"}};
  EXPECT_EQ(ComposeMessage(header, {.content = "one\ntwo"}),
            "From: Ann <ann@a.test>\r\n"
            "To: <bob@b.test>\r\n"
            "Cc: \"C, D\" <c@b.test>, <e@b.test>\r\n"
            "Subject: Hi\r\n"
            "Date: Thu, 1 Jan 1970 00:00:00 +0000\r\n"
            "Message-ID: <1@a.test>\r\n"
            "In-Reply-To: <y@b.test>\r\n"
            "References: <x@b.test> <y@b.test>\r\n"
            "Importance: high\r\n"
            "MIME-Version: 1.0\r\n"
            "Content-Type: text/plain; charset=utf-8\r\n"
            "\r\n"
            "one\r\ntwo\r\n");
}

TEST(Composer, SubjectsAreReadBackAsTheyWereGiven) {
  std::string japanese;
  for (int i = 0; i < 100; ++i) japanese += "日本語";
  for (const std::string& subject :
       std::vector<std::string>{"", "Grüße", "a =?utf-8?q?x?= b", japanese, std::string(2000, 'x')}) {
    MessageHeader header = AnnToBob();
    header.subject = subject;
    const std::string message = ComposeMessage(header, {});
    EXPECT_EQ(DecodeHeaderText(*FindHeader(message, "Subject")), subject);
    EXPECT_TRUE(IsAscii(message));
    EXPECT_LE(LongestLineOf(message), 81u) << message;
  }
}

TEST(Composer, NestsTextHtmlAndAttachments) {
  std::string binary;
  for (int i = 0; i < 1000; ++i) binary += static_cast<char>(i);
  const std::string text = "Grüße \r\n" + std::string(2000, '-') + "\r\n";
  const BodyPart alternative{.type = "multipart/alternative",
                             .parts = {{.content = text, .encoding = PartEncoding::kQuotedPrintable},
                                       {"text/html; charset=utf-8", "<p>ü\r\n", PartEncoding::kQuotedPrintable}}};
  const BodyPart body{.type = "multipart/mixed",
                      .parts = {alternative, {"image/png", binary, PartEncoding::kBase64, "日本.png"}}};
  const std::string message = ComposeMessage(AnnToBob(), body);
  EXPECT_TRUE(IsAscii(message));
  EXPECT_LE(LongestLineOf(message), 78u);
  const MimePart root = ScanMime(message);
  ASSERT_THAT(root.children, SizeIs(2)) << message;
  ASSERT_THAT(root.children[0].children, SizeIs(2)) << message;
  EXPECT_EQ(DecodePartText(message, root.children[0].children[0]), text);
  EXPECT_EQ(DecodePartText(message, root.children[0].children[1]), "<p>ü\r\n");
  EXPECT_EQ(DecodePartBytes(message, root.children[1]), binary);
  EXPECT_THAT(message, HasSubstr("Content-Disposition: attachment; filename*=UTF-8''%E6%97%A5%E6%9C%AC.png\r\n"));
  EXPECT_EQ(ComposeMessage(AnnToBob(), body), message) << "a retry writes the same bytes";
}

TEST(Composer, KeepsALongAsciiFileNameInOnePiece) {
  const std::string name = std::string(100, 'a') + ".gz";
  EXPECT_THAT(ComposeMessage(AnnToBob(), {"application/gzip", "x", PartEncoding::kBase64, name}),
              HasSubstr("\r\nContent-Disposition: attachment;\r\n filename=\"" + name + "\"\r\n"));
}

TEST(Composer, LeavesAnEnclosedMessageAsItIs) {
  std::string original = "subject:odd  \r\n\t \xe4\r\nContent-Type: multipart/mixed\r\n\r\nFrom x \r\n.\r\n\r\n";
  // GMime writes in blocks, and some of these line ends lie across two.
  for (int i = 0; i < 10'000; ++i) original += "x\r\n";
  EXPECT_THAT(ComposeMessage(AnnToBob(), {"message/rfc822", original}),
              EndsWith("Content-Type: message/rfc822\r\nContent-Transfer-Encoding: 8bit\r\n\r\n" + original));
}

TEST(Composer, NoValueAddsAFieldOrAPart) {
  const std::uint64_t seed = base::SeedOfTest();
  base::Random random(seed);
  const auto noise = [&random] {
    const std::string pieces[] = {"\r", "\n", "\r\n", {'\0'}, " ", "\"", "\\", "Bcc: x", "--", "=?", "\x80", "ä", ";"};
    std::string text = "a";
    for (std::uint64_t left = random.Below(60); left > 0; --left) text += pieces[random.Below(std::size(pieces))];
    return text;
  };
  for (int round = 0; round < 300; ++round) {
    const MessageHeader header{.from = {noise(), noise()},
                               .to = {{noise(), noise()}},
                               .subject = noise(),
                               .message_id = noise(),
                               .references = {noise()},
                               .other_fields = {{"X-Other", noise()}}};
    const BodyPart file{"text/plain; x=\"" + noise() + "\"", noise(), PartEncoding::kBase64, noise()};
    const std::string message =
        ComposeMessage(header, {.type = "multipart/mixed", .parts = {{.content = noise()}, file}});
    SCOPED_TRACE(testing::Message() << "seed " << seed << "\n" << message);
    ASSERT_THAT(FieldNamesOf(message), ElementsAre("From", "To", "Subject", "Date", "Message-ID", "In-Reply-To",
                                                   "References", "X-Other", "MIME-Version", "Content-Type"));
    const MimePart root = ScanMime(message);
    ASSERT_THAT(root.children, SizeIs(2));
    ASSERT_THAT(FieldNamesOf(std::string_view(message).substr(root.children[1].header.offset)),
                testing::UnorderedElementsAre("Content-Type", "Content-Transfer-Encoding", "Content-Disposition"));
  }
}

}  // namespace
}  // namespace mail
