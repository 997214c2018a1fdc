// Lines that are longer than SMTP allows, which many servers refuse: docs/design/mail-flow.md, "Message conversion"
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "smtp/client/testing.h"

namespace smtp {
namespace {

using ::testing::ElementsAre;
using ::testing::HasSubstr;

const std::string kOurs = "Received: from app by mx.own.test\r\n";

// What the server gets.
std::string Sent(const std::string& mail, const std::vector<std::string>& extensions) {
  ClientBed bed;
  const bool is_8bit = !extensions.empty() && mail.find('\xe9') != std::string::npos;
  const auto session = bed.OpenWith(
      extensions, {is_8bit ? "C: MAIL FROM:<a@b.test> BODY=8BITMIME" : "C: MAIL FROM:<a@b.test>", "S: 250 ok",
                   "C: RCPT TO:<c@d.test>", "S: 250 ok", "C: DATA", "S: 354 go", "Data", "S: 250 ok"});
  const mail::Envelope envelope{.sender = "a@b.test", .recipients = {{.address = "c@d.test"}}};
  EXPECT_THAT(bed.Send(session.get(), envelope, mail), ElementsAre("0 accepted 250 2.0.0 ok"));
  EXPECT_EQ(bed.server().problem, "");
  return bed.server().mails.empty() ? "" : bed.server().mails.back();
}

std::size_t LongestLine(std::string_view mail) {
  std::size_t longest = 0;
  for (std::size_t at = 0; at < mail.size();) {
    const std::size_t end = std::min(mail.find("\r\n", at), mail.size());
    longest = std::max(longest, end - at);
    at = end + 2;
  }
  return longest;
}

TEST(ClientLongLines, AreMadeShortInMailThatBeginsHere) {
  const std::string html = "Content-Type: text/html\r\n\r\n<p>" + std::string(3000, 'x') + "</p>\r\n";
  // The long line may come late in a large mail.
  std::string large = "Subject: x\r\n\r\n";
  while (large.size() < 200'000) large += "a line of text\r\n";
  large += std::string(3000, 'y') + "\r\n";
  for (const std::string& mail : {html, large, "\r\n\xe9" + std::string(3000, 'x') + "\r\n"}) {
    for (const std::vector<std::string>& extensions : {std::vector<std::string>{}, {"8BITMIME"}}) {
      const std::string sent = Sent(kOurs + mail, extensions);
      EXPECT_LE(LongestLine(sent), 998u);
      EXPECT_THAT(sent, HasSubstr("Content-Transfer-Encoding: quoted-printable\r\n"));
    }
  }
}

TEST(ClientLongLines, StayInMailOfOthers) {
  const std::string html = "Content-Type: text/html\r\n\r\n<p>" + std::string(3000, 'x') + "</p>\r\n";
  for (const std::string& header : {kOurs + kOurs, kOurs + "DKIM-Signature: v=1\r\n"}) {
    EXPECT_EQ(Sent(header + html, {"8BITMIME"}), header + html);
  }
  const std::string short_lines = kOurs + "\r\n" + std::string(998, 'x') + "\r\n";
  EXPECT_EQ(Sent(short_lines, {"8BITMIME"}), short_lines);
}

}  // namespace
}  // namespace smtp
