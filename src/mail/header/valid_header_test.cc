#include "mail/header/valid_header.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/address/address_list.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/parameters.h"
#include "mail/header/valid_field.h"
#include "mail/text/text.h"

namespace mail {
namespace {

constexpr HeaderRepair kRepairOfTest{.date = "2 Feb 2026 10:00 +0000", .message_id = "<new@own.test>"};
constexpr std::string_view kOwnDateAndId = "Date: Thu, 1 Jan 2026 09:00:00 +0100\r\nMessage-ID: <1@a.test>\r\n";

// Repairs a header that has a valid Date and Message-ID before `fields`, and returns what follows these two.
std::string RepairedAfterDateAndId(std::string_view fields, const HeaderRepair& repair = kRepairOfTest) {
  const std::string header = fmt::format("{}{}", kOwnDateAndId, fields);
  const std::string repaired = RepairHeader(header, repair).value_or(header);
  EXPECT_TRUE(repaired.starts_with(kOwnDateAndId));
  return repaired.substr(kOwnDateAndId.size());
}

std::string TimesOver(std::string_view text, std::size_t count) {
  std::string repeated;
  while (count-- > 0) repeated += text;
  return repeated;
}

std::size_t LongestPiece(std::string_view text, std::string_view separators) {
  std::size_t longest = 0;
  for (std::size_t at = 0; at < text.size();) {
    const std::size_t end = std::min(text.find_first_of(separators, at), text.size());
    longest = std::max(longest, end - at);
    at = end + 1;
  }
  return longest;
}

// Readers show a fold as one blank, however many it had, so each run of blanks counts as one.
std::string WordsShownIn(std::string_view body) {
  std::string text = DecodeHeaderText(body);
  std::ranges::replace(text, '\t', ' ');
  text.erase(std::unique(text.begin(), text.end(), [](char a, char b) { return a == ' ' && b == ' '; }), text.end());
  return text;
}

// The names and addresses that a reader sees in all fields of that name.
std::vector<std::string> PeopleShownIn(std::string_view header, std::string_view name) {
  std::vector<std::string> people;
  for (const std::string_view body : FindHeaders(header, name)) {
    for (const ListedAddress& one : ParseAddressList(body)) {
      people.push_back(fmt::format("{}|{}|{}", DecodeHeaderText(one.name.value_or("")),
                                   DecodeHeaderText(one.mailbox.value_or("")), one.host.value_or("")));
    }
  }
  return people;
}

TEST(RepairHeader, LeavesValidFieldsAlone) {
  for (const std::string& fields : std::vector<std::string>{
           "Subject:\r\nX-Empty:\r\n",
           "subject :  two  blanks\r\n\tand a tab \r\nTo: a@b.test,c@d.test\r\nCc: undisclosed-recipients:;\r\n",
           "Subject: =?iso-8859-1?q?Gr=FC=DFe?=\r\nComments: a\r\nComments: b\r\nReceived: a\r\nReceived: b\r\n",
           "Subject: " + std::string(989, 'x') + "\r\nReferences:" + TimesOver(" <a@b.test>\r\n", 300),
       }) {
    EXPECT_EQ(RepairHeader(std::string(kOwnDateAndId) + fields, kRepairOfTest), std::nullopt) << fields;
  }
}

TEST(RepairHeader, LeavesUtf8AloneWithSmtpUtf8) {
  HeaderRepair repair = kRepairOfTest;
  repair.allows_utf8 = true;
  EXPECT_EQ(RepairedAfterDateAndId("Subject: Köln\r\nCc:\r\n", repair), "Subject: Köln\r\n");
}

TEST(RepairHeader, LeavesWhatItCouldOnlyGuessOrWouldBreak) {
  for (const std::string& fields : std::vector<std::string>{
           "Subject: \xf0\xd2\xc9\r\n",
           "Subject: K\xf6ln\r\nContent-Type: text/plain; charset=utf-8\r\n",
           "Subject: K\xf6ln\r\nContent-Type: text/plain; charset=utf-16\r\n",
           std::string("Subject: ö\0x\r\n", 15),
           "Subject: " + TimesOver("=?utf-8?q?ö", 2000) + "\r\n",
           "To: jörg@b.test\r\n",
           "References: <ö@b.test>\r\n",
           "Content-Type: multipart/mixed; boundary=\"ö\"\r\n",
           "List-Unsubscribe: <https://b.test/" + TimesOver("a,", 600) + ">\r\n",
           "To: \"Ann <a@b.test>\r\nTo: c@d.test\r\n",
           "From: a@b.test\r\nFrom: c@d.test\r\n",
           "Subject: Köln\r\nARC-Message-Signature: i=1\r\n",
       }) {
    EXPECT_EQ(RepairedAfterDateAndId(fields), fields);
  }
}

TEST(RepairHeader, LeavesOneUsableDateAndMessageId) {
  const std::string fresh = "Date: 2 Feb 2026 10:00 +0000\r\nMessage-ID: <new@own.test>\r\n";
  const std::string own(kOwnDateAndId);
  const std::pair<std::string, std::string> rows[] = {
      {"Date: \r\nMessage-ID:\r\n \r\n", fresh},
      {"Date: today\r\nMessage-Id: <>\r\n", fresh + "X-Original-Date: today\r\nX-Original-Message-Id: <>\r\n"},
      {"Date:\r\nMessage-ID:\r\n" + own, own},
      {own + "Message-ID: <2@a.test>\r\n", own + "X-Original-Message-ID: <2@a.test>\r\n"},
      {"Message-ID: 1@a.test\r\n", "Date: 2 Feb 2026 10:00 +0000\r\nMessage-ID: <1@a.test>\r\n"},
      {"Date:\r\nMessage-ID: (c) <1>\r\n", "Date: 2 Feb 2026 10:00 +0000\r\nMessage-ID: (c) <1>\r\n"},
  };
  for (const auto& [fields, repaired] : rows) EXPECT_EQ(RepairHeader(fields, kRepairOfTest), repaired);
}

TEST(RepairHeader, RepairsFields) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"To: \r\nCc:\r\nReply-To: \r\nReferences:\r\nX-A:  b\r\n", "X-A:  b\r\n"},
      {"To: a@b.test\r\nX-A: b\r\nTo:\r\nTO: c@d.test\r\n", "To: a@b.test,\r\n c@d.test\r\nX-A: b\r\n"},
      {"Subject: a\r\nSubject: b\r\n", "Subject: a\r\nX-Original-Subject: b\r\n"},
      {"Subject: [shop] Köln\r\n", "Subject: [shop] =?UTF-8?B?S8O2bG4=?=\r\n"},
      {"To: a@köln.test\r\n", "To: a@xn--kln-sna.test\r\n"},
      {"To: Köln <jörg@b.test>\r\n", "To: =?UTF-8?B?S8O2bG4=?= <jörg@b.test>\r\n"},
      {"List-Id: Köln <k.b.test>\r\n", "List-Id: =?UTF-8?B?S8O2bG4=?= <k.b.test>\r\n"},
      {"Resent-Date: 1 Jan 2026 09:00 (Köln)\r\n", "Resent-Date: 1 Jan 2026 09:00 (=?UTF-8?B?S8O2bG4=?=)\r\n"},
      {"Content-Type: text/plain; name=\"Köln.txt\"\r\n", "Content-Type: text/plain; name*=UTF-8''K%C3%B6ln.txt\r\n"},
  };
  for (const auto& [fields, repaired] : rows) EXPECT_EQ(RepairedAfterDateAndId(fields), repaired);
}

TEST(RepairHeader, ReadsOtherBytesInTheCharsetOfTheBody) {
  const std::string repaired =
      RepairedAfterDateAndId("Subject: \xf0\xd2\xc9\r\nContent-Type: text/plain; charset=KOI8-R\r\n");
  EXPECT_TRUE(IsAscii(repaired));
  EXPECT_EQ(DecodeHeaderText(*FindHeader(repaired, "Subject")), "При");
}

// Makes headers as scripts and devices write them.
class CarelessHeaderWriter {
 public:
  explicit CarelessHeaderWriter(std::uint64_t seed) : random_(seed) {}

  std::string Write() {
    std::string fields = "From: " + People(1) + "\r\nSubject: " + Text() + "\r\n";
    for (std::uint64_t n = random_.Below(3); n > 0; --n) fields += "To: " + People(Count(90)) + "\r\n";
    fields += Pick({"", "Cc: \r\n", "Reply-To:\r\n"});
    fields += "References: " + TimesOver("<1234567890@list.example.test>", Count(60)) + "\r\n";
    return fields + "Content-Disposition: attachment; filename=\"" +
           TimesOver(Pick({"scan", "Maß 1", "請求書", "a;b"}), Count(30)) + ".pdf\"; size=12\r\n";
  }

 private:
  std::string Pick(std::initializer_list<std::string_view> choices) {
    return std::string(choices.begin()[random_.Below(choices.size())]);
  }
  std::size_t Count(std::size_t many) { return 1 + random_.Below(random_.Below(4) == 0 ? many : 2); }

  std::string Text() {
    std::string text = "Re:";
    for (std::size_t n = 2 * Count(40); n > 0; --n) {
      text += Pick({" ", " ", "  ", "\t", "\r\n "});
      text +=
          TimesOver(Pick({"invoice", "Grüße", "счёт", "会議のお知らせ", "🎉", "\"50%\"", "(a_b)", "5=€?"}), Count(9));
      text += Pick({"", "", "", " =?iso-8859-1?q?K=F6ln?="});
    }
    return random_.Below(10) == 0 ? text + " https://b.test/" + std::string(1200, 'x') : text;
  }

  std::string People(std::size_t count) {
    std::string list;
    for (; count > 0; --count) {
      const std::string address = fmt::format("person{}@far.test", count);
      const std::string name = Pick({"Ann", "\"Roe,Ann\"", "Jörg Müller", "\"Müller, Jörg (IT)\"", "Dr. Ünal",
                                     "山田太郎", "\"Zoë \\\"Z\\\" <z@x>\"", "=?utf-8?q?J=C3=B6rg?= Weiß"});
      const std::string forms[] = {address, fmt::format("{} <{}>", name, address), fmt::format("{}<{}>", name, address),
                                   address + " (Büro, 2. Stock)"};
      list += forms[random_.Below(std::size(forms))] + (count > 1 ? "," : "");
    }
    return list;
  }

  base::Random random_;
};

TEST(RepairHeader, MakesCarelessHeadersValidAndTheyReadTheSame) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(fmt::format("seed {}", seed));
  CarelessHeaderWriter writer(seed);
  const auto without_blanks = [](std::string text) {
    std::erase_if(text, IsSpace);
    return text;
  };
  for (int round = 0; round < 1000 && !HasFailure(); ++round) {
    const std::string before = writer.Write();
    const std::string after = RepairedAfterDateAndId(before);
    SCOPED_TRACE(fmt::format("{}\r\n{}", before, after));
    EXPECT_TRUE(IsAscii(after));
    EXPECT_LE(LongestPiece(after, "\r\n"), 998u);
    EXPECT_EQ(HeaderSize(after + "\r\nbody"), after.size() + 2);
    EXPECT_LE(FindHeaders(after, "To").size(), 1u);
    for (const char* name : {"From", "To"}) EXPECT_EQ(PeopleShownIn(after, name), PeopleShownIn(before, name));
    const std::string_view subject = *FindHeader(after, "Subject");
    EXPECT_EQ(WordsShownIn(subject), WordsShownIn(*FindHeader(before, "Subject")));
    if (subject != *FindHeader(before, "Subject")) EXPECT_LE(LongestPiece(subject, " \t\r\n"), 75u);
    EXPECT_EQ(without_blanks(Unfold(*FindHeader(after, "References"))), Unfold(*FindHeader(before, "References")));
    EXPECT_EQ(ParseParameterized(*FindHeader(after, "Content-Disposition"), 100).parameters,
              ParseParameterized(*FindHeader(before, "Content-Disposition"), 100).parameters);
    EXPECT_EQ(RepairedAfterDateAndId(after), after);
  }
}

TEST(RepairHeader, ChangesNoAuthorAndAddsNoFieldWhateverTheBytes) {
  constexpr std::string_view kPieces[] = {"a@b",
                                          "ö",
                                          " ",
                                          "\r\n ",
                                          ",",
                                          "<",
                                          ">",
                                          "@",
                                          "\"",
                                          "(",
                                          ")",
                                          ":",
                                          ";",
                                          "\\",
                                          "=?",
                                          "\xff",
                                          "?=",
                                          "x=",
                                          "=?utf-8?q?=0D=0AX:?="};
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(fmt::format("seed {}", seed));
  base::Random random(seed);
  for (int round = 0; round < 5000 && !HasFailure(); ++round) {
    std::string body;
    for (std::uint64_t n = random.Below(12); n > 0; --n) body += kPieces[random.Below(std::size(kPieces))];
    SCOPED_TRACE(body);
    const std::string after =
        RepairedAfterDateAndId(fmt::format("From:{0}\r\nSubject:{0}\r\nContent-Type:{0}\r\nReceived:{0}\r\n", body));
    std::string names;
    HeaderReader reader(after);
    while (const auto field = reader.Next()) names.append(field->name).append(" ");
    ASSERT_EQ(names, "From Subject Content-Type Received ");
    EXPECT_EQ(ComparableAddresses(*FindHeader(after, "From")), ComparableAddresses(body));
  }
}

}  // namespace
}  // namespace mail
