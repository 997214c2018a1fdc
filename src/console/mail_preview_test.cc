#include "console/mail_preview.h"

#include <string>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <gtest/gtest.h>

#include "base/printable.h"
#include "base/random.h"
#include "base/seed_testing.h"
#include "console/reports.h"

namespace console {
namespace {

const std::string kPreviewedMail =
    "From: =?utf-8?q?J=C3=BCrgen=E2=80=AE?= <j@a.test>\r\nSubject: Report Domain: a.test\r\nContent-Type: multipart/mixed; boundary=b\r\n\r\n"
    "--b\r\n\r\nharmless\r\n"
    "--b\r\nContent-Type: text/html; charset=iso-8859-1\r\n\r\n<script>run()</script><p>Gr\xfc\xdf  <b>dich</b></p>"
    "<p hidden>secret</p><a href='https://thief.test/'>bank.test</a><img src='https://thief.test/seen'>\r\n"
    "--b\r\nContent-Type: application/zip; name=\"=?utf-8?q?a.zip?=\"\r\n\r\nPK\x03\x04 no archive, but long enough for a header\r\n--b--\r\n";

TEST(MailPreview, HasWhatAMailClientWouldShowAndWhereItsLinksLead) {
  const MailPreview preview = PreviewOf(kPreviewedMail);
  EXPECT_EQ(preview.from, "Jürgen <j@a.test>");
  EXPECT_EQ(preview.text, "Grüß dich\nbank.test");
  EXPECT_EQ(preview.links, std::vector<std::string>{"https://thief.test/"});
  EXPECT_EQ(preview.attachments, std::vector<std::string>{"a.zip"});
  EXPECT_EQ(PreviewOf("Subject: plain\r\n\r\none\r\n\r\ntwo\r\n").text, "one\n\ntwo");
}

TEST(MailPreview, IsPrintableAndHasNoReportWhateverIsDamaged) {
  base::Random random(base::SeedOfTest());
  for (int round = 0; round < 1000; ++round) {
    std::string message = kPreviewedMail;
    for (int i = 0; i < 5; ++i) message[random.Below(message.size())] = static_cast<char>(random.Next());
    if (random.OneIn(3)) message.resize(random.Below(message.size()));
    const MailPreview preview = PreviewOf(message);
    const std::string all = fmt::format("{}{}{}{}{}", preview.from, preview.subject, preview.text,
                                        fmt::join(preview.links, ""), fmt::join(preview.attachments, ""));
    ASSERT_EQ(base::ReplaceUnprintable(all, "", "\n\t"), all);
    ASSERT_TRUE(ReadReports(message).value_or(std::vector<DomainReport>()).empty());
  }
}

}  // namespace
}  // namespace console
