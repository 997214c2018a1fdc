// What becomes of a submitted body that is not valid.
#include <string>
#include <string_view>

#include <fmt/format.h>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "mail/mime/seven_bit_check.h"
#include "smtp/server/testing.h"

namespace smtp {
namespace {

class SessionMending : public ::testing::Test {
 protected:
  static TestBedOptions Options() {
    TestBedOptions options;
    options.settings.plaintext_auth_on_loopback = true;
    options.connection = {};
    return options;
  }

  // Returns the copy that carol gets of a mail that alice submits.
  std::string Submit(std::string_view text) {
    TestClient& client = bed_.Connect();
    client.Ask("EHLO c");
    EXPECT_THAT(client.Ask("AUTH PLAIN " + kAlicePlain), ::testing::StartsWith("235"));
    client.Ask(fmt::format("MAIL FROM:<{}>", kAlice));
    client.Ask(fmt::format("RCPT TO:<{}>", kCarol));
    client.Ask("DATA");
    EXPECT_THAT(client.Ask(fmt::format("From: {}\r\n{}.", kAlice, text)), ::testing::StartsWith("250"));
    return bed_.Mails(kCarol).at(sent_++);
  }

  TestBed bed_{Options()};
  std::size_t sent_ = 0;
};

TEST_F(SessionMending, EncodesLongLinesAndNulWithoutChangingTheContent) {
  const std::string with_nul = std::string("one") + '\0' + "two\r\n";
  const std::string texts[] = {"\r\n" + std::string(999, 'x') + "\r\n", "\r\n" + std::string(900'000, 'x') + "\r\n",
                               "\r\n" + with_nul, "Content-Transfer-Encoding: quoted-printable\r\n\r\n" + with_nul};
  for (const std::string& text : texts) {
    SCOPED_TRACE(text.size());
    const std::string stored = Submit(text);
    mail::UnfitLineWatch unfit_lines;
    unfit_lines.Add(stored);
    EXPECT_FALSE(unfit_lines.found());
    EXPECT_TRUE(mail::ContentOf(stored) == mail::ContentOf(text));
  }
}

TEST_F(SessionMending, CompletesBareLineEnds) {
  EXPECT_THAT(Submit("\r\none\ntwo\rthree\r\n"), ::testing::EndsWith("\r\n\r\none\r\ntwo\r\nthree\r\n"));
}

TEST_F(SessionMending, LeavesValidAndSignedBodiesAlone) {
  const std::string long_line = std::string(999, 'x') + "\r\n";
  const std::string texts[] = {
      "Subject: valid\r\n\r\n\xc3\xa9" + std::string(996, 'x') + "\r\n", "DKIM-Signature: v=1\r\n\r\n" + long_line,
      "Content-Type: multipart/signed; boundary=b\r\n\r\n--b\r\n\r\n" + long_line + "--b\r\n\r\nproof\r\n--b--\r\n"};
  for (const std::string& text : texts) EXPECT_THAT(Submit(text), ::testing::EndsWith(text));
}

}  // namespace
}  // namespace smtp
