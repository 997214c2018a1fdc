#include "mail/envelope/spool_file.h"

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace mail {
namespace {

using base::Errc;

const LocalMail kMail{.user_id = 1000,
                      .date = "Tue, 14 Nov 2023 23:13:20 +0100",
                      .sender = "alice@example.test",
                      .recipients = {"bob@example.test", "\"c d\"@example.test"},
                      .notify = "FAILURE,DELAY",
                      .dsn_return = "HDRS",
                      .envelope_id = "QQ1",
                      .message = "Subject: x\r\n\r\nText.\r\n"};

// docs/format/spool.md. A node reads what an older `sendmail` has left: this text stays readable.
constexpr std::string_view kFile =
    "Posthorn spool file 1\n"
    "user 1000\n"
    "date Tue, 14 Nov 2023 23:13:20 +0100\n"
    "from alice@example.test\n"
    "to bob@example.test\n"
    "to \"c d\"@example.test\n"
    "notify FAILURE,DELAY\n"
    "return HDRS\n"
    "envelope-id QQ1\n"
    "bytes 21\n"
    "Subject: x\r\n\r\nText.\r\n";

TEST(SpoolFile, HasTheFormOfItsFirstVersion) {
  EXPECT_EQ(EncodeSpoolFile(kMail), kFile);
  const auto mail = DecodeSpoolFile(std::string(kFile));
  ASSERT_TRUE(mail) << mail.error().message();
  EXPECT_EQ(*mail, kMail);
  const LocalMail least{.date = kMail.date, .recipients = {"bob@example.test"}};
  EXPECT_EQ(*DecodeSpoolFile(EncodeSpoolFile(least)), least);
}

TEST(SpoolFile, IsRefusedWhereItIsNotWhole) {
  for (std::size_t size = 0; size < kFile.size(); ++size) {
    EXPECT_FALSE(DecodeSpoolFile(std::string(kFile.substr(0, size)))) << size;
  }
  EXPECT_EQ(DecodeSpoolFile(std::string(kFile) + "x").error().code(), Errc::kCorrupt);
}

TEST(SpoolFile, HoldsNothingThatSmtpWouldMisread) {
  const struct {
    std::string_view from;
    std::string_view to;
  } rows[] = {
      {"bob@example.test\n", "bob@example.test> NOTIFY=NEVER\n"},
      {"bob@example.test\n", "bob\n"},
      {"bob@example.test\n", "bob@example.test\rDATA\n"},
      {"notify FAILURE,DELAY", "notify NEVER RET=FULL"},
      {"envelope-id", "colour"},
      {"13:20 +0100", "13:20 +0100 x"},
      {"user 1000", "user -1"},
      {"file 1\n", "file 2\n"},
      {"bytes 21", "bytes 99999999999999999999"},
  };
  for (const auto& row : rows) {
    std::string file(kFile);
    file.replace(file.find(row.from), row.from.size(), row.to);
    EXPECT_FALSE(DecodeSpoolFile(file)) << row.to;
  }
}

}  // namespace
}  // namespace mail
