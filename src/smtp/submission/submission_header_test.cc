#include "smtp/submission/submission_header.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"

namespace smtp {
namespace {

const MissingFields kMissing{.date = "2 Feb 26 9:00", .message_id = "<m@x.test>"};

TEST(SubmissionHeader, IsMendedOnceItIsWhole) {
  struct Row {
    std::string_view mail;
    bool is_whole;
    std::string_view mended;
  };
  for (const Row& row : {
           Row{"Subject: s\r\n\r\nb", true, "Date: 2 Feb 26 9:00\r\nMessage-ID: <m@x.test>\r\nSubject: s\r\n\r\nb"},
           Row{"date:1 Jan 26 9:00\r\nmessage-id : <i>\r\n\r\n", true,
               "date:1 Jan 26 9:00\r\nmessage-id : <i>\r\n\r\n"},
           Row{"Date: 1 Jan 26 9:00\r\n\r\n", true, "Message-ID: <m@x.test>\r\nDate: 1 Jan 26 9:00\r\n\r\n"},
           Row{"Date: 1 Jan 26 9:00\r\nBcc: a\r\n b\r\n\tc\r\nMessage-ID: <i>\r\n\r\nBcc: a\r\n", true,
               "Date: 1 Jan 26 9:00\r\nMessage-ID: <i>\r\n\r\nBcc: a\r\n"},
           Row{"Date: 1 Jan 26 9:00\r\nMessage-ID: <i>\r\nBCC : a\r\nResent-Bcc:\r\nBcc-List: b\r\n\r\n", true,
               "Date: 1 Jan 26 9:00\r\nMessage-ID: <i>\r\nBcc-List: b\r\n\r\n"},
           Row{"Bcc: a\r\n\r\n", true, "Date: 2 Feb 26 9:00\r\nMessage-ID: <m@x.test>\r\n\r\n"},
           Row{"\r\nb", true, "Date: 2 Feb 26 9:00\r\nMessage-ID: <m@x.test>\r\n\r\nb"},
           Row{"Date: 1 Jan 26 9:00\r\nMessage-ID: <i>\r\nno field\r\n\r\n", true,
               "Date: 1 Jan 26 9:00\r\nMessage-ID: <i>\r\n\r\nno field\r\n\r\n"},
           Row{"Done.\r\nDate: 1 Jan 26 9:00\r\n", true,
               "Date: 2 Feb 26 9:00\r\nMessage-ID: <m@x.test>\r\n\r\nDone.\r\nDate: 1 Jan 26 9:00\r\n"},
           Row{" 3 disks\r\n", true, "Date: 2 Feb 26 9:00\r\nMessage-ID: <m@x.test>\r\n\r\n 3 disks\r\n"},
           Row{"Date: 1 Jan 26 9:00\r\n e\r\nDisk 2: bad\r\n", true,
               "Message-ID: <m@x.test>\r\nDate: 1 Jan 26 9:00\r\n e\r\n\r\nDisk 2: bad\r\n"},
           Row{"From now on\r\nall is well\r\n", true,
               "Date: 2 Feb 26 9:00\r\nMessage-ID: <m@x.test>\r\n\r\nFrom now on\r\nall is well\r\n"},
           Row{"From a Mon\r\nDate: 1 Jan 26 9:00\r\n\r\n", true,
               "Message-ID: <m@x.test>\r\nX-Mailbox-Line: From a Mon\r\nDate: 1 Jan 26 9:00\r\n\r\n"},
           Row{"DKIM-Signature: v=1\r\nno field\r\nDate: 1 Jan 26 9:00\r\n\r\n", true,
               "Message-ID: <m@x.test>\r\nDKIM-Signature: v=1\r\nno field\r\nDate: 1 Jan 26 9:00\r\n\r\n"},
           Row{"Subject: s\r\n", false, "Date: 2 Feb 26 9:00\r\nMessage-ID: <m@x.test>\r\nSubject: s\r\n"},
           Row{"", false, "Date: 2 Feb 26 9:00\r\nMessage-ID: <m@x.test>\r\n"},
       }) {
    SubmissionHeader header(kMissing);
    header.Add(row.mail);
    EXPECT_EQ(header.is_whole(), row.is_whole) << row.mail;
    EXPECT_EQ(header.Mend(), row.mended) << row.mail;
  }
}

TEST(SubmissionHeader, GetsAnAuthorAndWholeAddresses) {
  const struct {
    std::string_view label;
    std::string_view fields;
    std::string_view mended;
  } rows[] = {
      {"cron", "From: root (Cron Daemon)\r\nTo: root\r\n",
       "From: root@own.test (Cron Daemon)\r\nTo: root@own.test\r\n"},
      {"no author", "Subject: s\r\n", "From: app@own.test\r\nSubject: s\r\n"},
      {"an author without a name", "From: \r\nSubject: s\r\n", "From: app@own.test\r\nSubject: s\r\n"},
      {"a name without an address", "From: My Shop\r\n", "From: My Shop <app@own.test>\r\n"},
      {"names with commas", "From: Shop, Inc. <a@b.test>\r\nTo: Roe, Ann <c@d.test>\r\n",
       "From: \"Shop, Inc.\" <a@b.test>\r\nTo: \"Roe, Ann\" <c@d.test>\r\n"},
      {"a byte order mark",
       "\xef\xbb\xbf"
       "From: a@b.test\r\nSubject: s\r\n",
       "From: a@b.test\r\nSubject: s\r\n"},
      {"signed", "DKIM-Signature: v=1\r\nFrom: a@b.test\r\nTo: root\r\n",
       "DKIM-Signature: v=1\r\nFrom: a@b.test\r\nTo: root\r\n"},
  };
  for (const auto& row : rows) {
    SubmissionHeader header(
        {.date = "2 Feb 26 9:00", .message_id = "<m>", .author = "app@own.test", .domain = "own.test"});
    header.Add(fmt::format("{}Date: 1 Jan 26 9:00\r\nMessage-ID: <i>\r\n\r\nTo: root\r\n", row.fields));
    EXPECT_EQ(header.Mend(), fmt::format("{}Date: 1 Jan 26 9:00\r\nMessage-ID: <i>\r\n\r\nTo: root\r\n", row.mended))
        << row.label;
    EXPECT_TRUE(header.names_authors()) << row.label;
  }
}

TEST(SubmissionHeader, IsRepairedUnlessItIsSignedOrValid) {
  const auto mend = [](const std::string& mail, bool allows_utf8) {
    MissingFields missing = kMissing;
    missing.allows_utf8 = allows_utf8;
    SubmissionHeader header(missing);
    header.Add(mail);
    return header.Mend();
  };
  const std::string added = "Date: 2 Feb 26 9:00\r\nMessage-ID: <m@x.test>\r\n";
  const std::string mail = "Date:\r\nMessage-ID:\r\nSubject: Köln\r\n\r\nKöln";
  EXPECT_EQ(mend(mail, false), added + "Subject: =?UTF-8?B?S8O2bG4=?=\r\n\r\nKöln");
  EXPECT_EQ(mend(mail, true), added + "Subject: Köln\r\n\r\nKöln");
  EXPECT_EQ(mend("DKIM-Signature: v=1\r\n" + mail, false), "DKIM-Signature: v=1\r\n" + mail);
  std::string too_long_if_encoded = added + "Subject:";
  while (too_long_if_encoded.size() < SubmissionHeader::kBytesMax - 100) too_long_if_encoded += " öööööööööö\r\n";
  EXPECT_TRUE(mend(too_long_if_encoded, false) == too_long_if_encoded);
}

TEST(SubmissionHeader, IsTheSameHoweverItIsCut) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(fmt::format("seed {}", seed));
  base::Random random(seed);
  const std::string mails[] = {"Subject: s\r\nBcc: a,\r\n b\r\nFrom: x@y.test\r\n\r\nbody\r\n\r\nmore",
                               "From a Mon\r\nSubject: s\r\n t\r\nsome text\r\n more\r\nDKIM-Signature: x\r\n",
                               "From now on\r\ntext\r\nBcc: a\r\n"};
  for (std::size_t round = 0; round < 300; ++round) {
    const std::string& mail = mails[round % std::size(mails)];
    SubmissionHeader whole(kMissing);
    whole.Add(mail);
    const std::string expected = whole.Mend();
    SubmissionHeader header(kMissing);
    std::string_view rest = mail;
    while (!header.is_whole()) {
      ASSERT_FALSE(rest.empty());
      const std::size_t size = 1 + random.Next() % std::min<std::size_t>(rest.size(), 8);
      header.Add(rest.substr(0, size));
      rest.remove_prefix(size);
    }
    EXPECT_EQ(header.Mend() + std::string(rest), expected);
  }
}

TEST(SubmissionHeader, NamesItsAuthors) {
  struct Row {
    std::string_view fields;
    bool names;
    std::vector<std::string> authors;
  };
  for (const Row& row : std::vector<Row>{
           {"From: a@x.test\r\n", true, {"a@x.test"}},
           {"FROM: \"b@y.test\" <a@X.test>, c@z.test\r\n", true, {"a@x.test", "c@z.test"}},
           {"From: a@x.test\r\nfrom: b@x.test\r\n", true, {"a@x.test", "b@x.test"}},
           {"From: team: a@x.test, b@x.test;\r\n", true, {"a@x.test", "b@x.test"}},
           {"Subject: s\r\n", false, {}},
           {"From:\r\n", false, {}},
           {"From: undisclosed:;\r\n", false, {}},
           {"From: alice\r\n", false, {}},
           {"From: a@x.test, bob\r\n", false, {"a@x.test"}},
       }) {
    SubmissionHeader header(kMissing);
    header.Add(fmt::format("{}\r\n", row.fields));
    header.Mend();
    std::vector<std::string> authors;
    for (const mail::Address& author : header.authors()) authors.push_back(author.ToString());
    EXPECT_EQ(header.names_authors(), row.names) << row.fields;
    EXPECT_EQ(authors, row.authors) << row.fields;
  }
}

TEST(SubmissionHeader, HasAnEnd) {
  SubmissionHeader header(kMissing);
  header.Add("X: " + std::string(SubmissionHeader::kBytesMax - 3, 'x'));
  EXPECT_FALSE(header.is_too_long());
  header.Add("x\r\n\r\n");
  EXPECT_TRUE(header.is_too_long());
  EXPECT_TRUE(header.is_whole());
}

TEST(SubmissionHeader, HasNoLimitForTheBodyThatComesWithIt) {
  SubmissionHeader header(kMissing);
  header.Add("X: x\r\n\r\n" + std::string(SubmissionHeader::kBytesMax, 'x'));
  EXPECT_FALSE(header.is_too_long());
}

TEST(SubmissionHeader, HasNoLimitForALongLineOfText) {
  SubmissionHeader header(kMissing);
  header.Add("Subject: s\r\n" + std::string(SubmissionHeader::kBytesMax, 'x'));
  EXPECT_TRUE(header.is_whole());
  EXPECT_FALSE(header.is_too_long());
}

TEST(SubmissionHeader, TakesNoFieldForTextThatTheLimitCuts) {
  SubmissionHeader header(kMissing);
  header.Add("X: " + std::string(SubmissionHeader::kBytesMax - 7, 'x') + "\r\nSubj");
  EXPECT_FALSE(header.is_whole());
  EXPECT_TRUE(header.is_too_long());
}

}  // namespace
}  // namespace smtp
