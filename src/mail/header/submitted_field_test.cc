#include "mail/header/submitted_field.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/header/submitted_field_check.h"

namespace mail {
namespace {

TEST(CompleteAddresses, GivesADomainToNamesWithoutOne) {
  const struct {
    std::string_view body;
    std::string_view completed;
  } rows[] = {
      {" root (Cron Daemon)", " root@own.test (Cron Daemon)"},
      {" \"(Cron Daemon)\" <root>", " \"(Cron Daemon)\" <root@own.test>"},
      {" mdadm monitoring <root>", " mdadm monitoring <root@own.test>"},
      {" root", " root@own.test"},
      {" root@", " root@own.test"},
      {" <root@>", " <root@own.test>"},
      {" \"a b\"", " \"a b\"@own.test"},
      {" alice, bob@x.test,carol", " alice@own.test, bob@x.test,carol@own.test"},
      {" alice,\r\n\tbob\r\n , c@x", " alice@own.test,\r\n\tbob@own.test\r\n , c@x"},
      {" Team: alice, <b@x>;, carol", " Team: alice@own.test, <b@x>;, carol@own.test"},
      {" roe, ann <ann@x>, carol", " roe, ann <ann@x>, carol@own.test"},
      {" J\xc3\xb6rg <joerg>", " J\xc3\xb6rg <joerg@own.test>"},
      {" J\xf6rg <joerg>", " J\xf6rg <joerg@own.test>"},
      {" =?utf-8?q?J=C3=B6rg?= <joerg>", " =?utf-8?q?J=C3=B6rg?= <joerg@own.test>"},
      {" Ann Smith", " \"Ann Smith\"@own.test"},
  };
  for (const auto& row : rows) EXPECT_EQ(CheckCompletion(row.body), row.completed);
}

TEST(CompleteAddresses, TouchesNothingThatIsComplete) {
  for (const std::string_view body : {
           "",
           " ",
           " root@x",
           " Root  <root@x> (x)",
           " undisclosed-recipients:;",
           " Team: a@b, \"C, D\" <c@d>;",
           " <>",
           " Bounce <>",
           " \"root\" <a@b>",
           " a@b c@d",
           " <@a,@b:c@d>",
           " a@[192.0.2.1]",
           " (only a comment)",
           " a . b @ c . d",
           "\r\n =?iso-8859-1?q?J=F6rg?=\r\n <j@x>",
           " a@b;c@d",
           " \"Bob <bob@x>",
           " \"\"",
           " Cron (x) Daemon",
           " root (x) @",
           " J\xf6rg <j@x>,",
           "a@b\"\xff\"@,(c)",
           "=?utf-8?q?=C3=B6?=@\"\xff\xff\"@;",
           "a@b\"=?utf-8?q?=C3=B6?=\"@\"",
           "root J\xc3\xb6=?utf-8?q?=C3=B6?=@\"=?utf-8?q?=C3=B6?=\"@(",
       }) {
    EXPECT_EQ(CheckCompletion(body), body);
  }
  EXPECT_EQ(CompleteAddresses(" root", {}), " root");
}

TEST(IsOneFullAddress, IsSureOfWhatMostFieldsAre) {
  for (const std::string_view body :
       {" a@b.test", "a.b-c+d@x-y.test\r\n", " Ann B. <a@b>", " \"Ann B\" <a@b>", "<a@b>"}) {
    EXPECT_TRUE(IsOneFullAddress(body)) << body;
    EXPECT_EQ(CheckCompletion(body), body);
  }
  for (const std::string_view body :
       {"", " root", "a@", "@b", "a@b, c", "Ann a@b", "a b@c", "<a>", "a@b>", "x, <a@b>", "a@b@c"}) {
    EXPECT_FALSE(IsOneFullAddress(body)) << body;
  }
}

TEST(CompleteAddresses, GivesAnAuthorsNameTheAddressThatItLacks) {
  const Completion completion{.domain = "own.test", .author = "www@own.test"};
  EXPECT_EQ(CompleteAddresses(" My Shop", completion), " My Shop <www@own.test>");
  EXPECT_EQ(CompleteAddresses(" =?utf-8?q?J=C3=B6rg?=", completion), " =?utf-8?q?J=C3=B6rg?= <www@own.test>");
  EXPECT_EQ(CompleteAddresses(" root", completion), " root@own.test");
}

// Lists of all that address fields are made of, in any order.
TEST(CompleteAddresses, LeavesATextWithNulsAlone) {
  const std::string_view bodies[] = {{"root@\r\n\0\0@d, bob", 16}, {"Fr E \0 .Q@, bob", 15}};
  for (const std::string_view body : bodies) EXPECT_EQ(CheckCompletion(body), body);
}

TEST(CompleteAddresses, HoldsForAnyList) {
  constexpr std::string_view kPieces[] = {
      "root",  "a@b",  " ", "\r\n\t",    ",",  "<",  ">", "@",      "\"x y\"",    "(c)",
      ":",     ";",    ".", "J\xc3\xb6", "\\", "\"", "(", "<root>", "<a@b.test>", "=?utf-8?q?=C3=B6?=",
      "Team:", "\xff", " ", " "};
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(fmt::format("seed {}", seed));
  base::Random random(seed);
  for (int round = 0; round < 20'000; ++round) {
    std::string body;
    for (std::uint64_t pieces = random.Below(12); pieces > 0; --pieces)
      body += kPieces[random.Below(std::size(kPieces))];
    SCOPED_TRACE(body);
    CheckCompletion(body);
    CheckQuoting(body);
  }
}

std::string Submitted(std::string_view raw) {
  std::string out;
  HeaderReader reader(raw);
  while (const auto field = reader.Next()) AppendSubmitted(*field, {.domain = "own.test"}, out);
  return out;
}

TEST(AppendSubmitted, CompletesAddressFieldsOnly) {
  EXPECT_EQ(Submitted("From: root\r\nRESENT-TO : bob\r\nSubject: root\r\nno field\r\n"),
            "From: root@own.test\r\nRESENT-TO : bob@own.test\r\nSubject: root\r\nno field\r\n");
}

TEST(AppendSubmitted, FoldsLinesThatAreTooLong) {
  std::string field = "To: a@b.test";
  while (field.size() < 5000) field += ", somebody@example.test";
  const std::string folded = Submitted(field + "\r\n");
  EXPECT_EQ(Unfold(folded), field);
  for (std::size_t at = 0; at < folded.size();) {
    const std::size_t end = folded.find("\r\n", at);
    EXPECT_LE(end - at, 998u);
    at = end + 2;
  }
  const std::string right = "Subject: " + std::string(500, 'x') + " " + std::string(488, 'y') + "\r\n";
  EXPECT_EQ(right.size(), 1000u);
  EXPECT_EQ(Submitted(right), right);
  const std::string one_word = "Subject:" + std::string(2000, 'x') + " \r\n";
  EXPECT_EQ(Submitted(one_word), one_word);
}

TEST(BeginsHere, IsSoOfMailThatNoServerHadBeforeUs) {
  const std::string ours = "Received: from x by mx.own.test\r\n";
  const std::string programs = "Received: by mx.own.test (Posthorn sendmail, from userid 0);\r\n\tdate\r\n";
  EXPECT_TRUE(BeginsHere(ours + "Subject: x\r\n\r\nReceived: x\r\n"));
  EXPECT_TRUE(BeginsHere(ours + programs + "\r\n"));
  EXPECT_FALSE(BeginsHere(ours + ours + "\r\n"));
  EXPECT_FALSE(BeginsHere(ours + "DKIM-Signature: v=1\r\n\r\n"));
}

}  // namespace
}  // namespace mail
