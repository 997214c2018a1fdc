#include "app/cli/filter/mail_files.h"

#include <sstream>
#include <string>
#include <vector>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "transfer/compress_testing.h"

namespace app {
namespace {

// The mails, or the error.
std::vector<std::string> MailsOfInput(const std::string& bytes) {
  std::istringstream input(bytes);
  auto reader = MailFileReader::Open("-", &input);
  std::vector<std::string> mails;
  auto mail = reader ? reader->NextMail() : std::unexpected(reader.error());
  for (; mail && *mail; mail = reader->NextMail()) mails.push_back(**mail);
  if (!mail) mails.push_back(mail.error().message());
  return mails;
}

TEST(MailFileReader, GivesEachMailOfAnMboxCompressedOrNot) {
  std::vector<std::string> mails;
  std::string mbox;
  for (std::size_t i = 0; i < 40; ++i) {
    mails.push_back(fmt::format("Subject: {}\n\n{}\n", i, std::string(i * i * 101, 'x')));
    mbox += "From ann@far.test Thu Dec 24 06:00:00 2026\n" + mails.back() + "\n";
  }
  EXPECT_TRUE(MailsOfInput(mbox) == mails);
  EXPECT_TRUE(MailsOfInput(transfer::Gzipped(mbox)) == mails);
  EXPECT_TRUE(MailsOfInput(mails.back()) == std::vector{mails.back()});
}

TEST(MailFileReader, SaysWhatAFileIsThatIsNoMail) {
  const std::pair<std::string, std::string> rows[] = {{"", "- is empty"},
                                                      {"%PDF-1.7\nSubject: x\n", "it is a PDF"},
                                                      {"\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1", "Outlook .msg"},
                                                      {"!BDN....", "Outlook .pst"},
                                                      {"Dear friend,\nwin money.\n", "it has no header"},
                                                      {"\x89PNG\r\n\x1a\n", "it has no header"}};
  for (const auto& [bytes, sentence] : rows) {
    EXPECT_THAT(MailsOfInput(bytes), testing::ElementsAre(testing::HasSubstr(sentence)));
  }
}

}  // namespace
}  // namespace app
