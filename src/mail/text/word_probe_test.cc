#include "mail/text/word_probe.h"

#include <cstdint>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/header/header.h"
#include "mail/text/text.h"

namespace mail {
namespace {

bool ProbeRulesOutBody(std::string_view needle, std::string_view message) {
  const MimePart part = ScanMime(message);
  return WordProbe(needle).RulesOutBody(part, message.substr(part.body.offset));
}

TEST(WordProbe, RulesOutPlainTextWithoutTheWord) {
  EXPECT_TRUE(ProbeRulesOutBody("an invoice", "\r\nan order, and a voice"));
  EXPECT_TRUE(ProbeRulesOutBody("invoice", "Content-Type: text/html; charset=ISO-8859-1\r\n\r\nan order"));
  EXPECT_TRUE(WordProbe("invoice").RulesOutHeader("Subject: an\r\n order\r\n\r\n"));
}

TEST(WordProbe, FindsTheWordAtEachPlaceInAnyCase) {
  for (std::size_t before = 0; before < 50; ++before) {
    for (std::size_t behind = 0; behind < 50; ++behind) {
      const std::string message = "\r\n" + std::string(before, 'i') + "InVoicE7" + std::string(behind, '7');
      ASSERT_FALSE(ProbeRulesOutBody("iNVOICe7", message)) << before << " " << behind;
    }
  }
}

TEST(WordProbe, LeavesOpenWhatDecodingChanges) {
  EXPECT_FALSE(ProbeRulesOutBody("invoice", "Content-Transfer-Encoding: base64\r\n\r\naW52b2ljZQ=="));
  EXPECT_FALSE(ProbeRulesOutBody("invoice", "Content-Transfer-Encoding: quoted-printable\r\n\r\ninv=\r\noice"));
  EXPECT_FALSE(ProbeRulesOutBody("invoice", "Content-Type: text/plain; charset=utf-7\r\n\r\n+AGk-nvoice"));
  EXPECT_FALSE(ProbeRulesOutBody("strasse",
                                 "\r\nStra\xc3\x9f"
                                 "e"));
  EXPECT_FALSE(ProbeRulesOutBody("...", "\r\nand so on"));
  EXPECT_FALSE(WordProbe("invoice").RulesOutHeader("Subject: =?utf-8?B?aW52b2ljZQ==?=\r\n"));
  EXPECT_FALSE(WordProbe("invoice").RulesOutHeader("Subject: in\rvoice\r\n"));
}

bool IsInSomeField(std::string_view header, std::string_view needle) {
  HeaderReader fields(header);
  while (const auto field = fields.Next()) {
    if (ContainsText(std::string(field->name) + ": " + DecodeHeaderText(field->body), needle)) return true;
  }
  return false;
}

TEST(WordProbe, NeverRulesOutWhatTheSearchFinds) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE("POSTHORN_SEED=" + std::to_string(seed));
  base::Random random(seed);
  // The first nine are plain.
  constexpr std::string_view kPieces[] = {
      "s",       "S",  "k",  "1",       " ",        ":",    "\r\n",         "\r\n ",
      "-------", "\n", "\r", {"\0", 1}, "\xc3\x9f", "\xdf", "\xe2\x84\xaa", "=?utf-8?q?s?="};
  const auto make = [&](std::uint64_t pieces, std::uint64_t kinds) {
    std::string text;
    for (std::uint64_t i = 0; i < pieces; ++i) text += kPieces[random.Next() % kinds];
    return text;
  };
  int ruled_out = 0;
  for (int round = 0; round < 30'000; ++round) {
    const std::string needle = make(1 + random.Next() % 4, 6);
    const std::string text =
        make(random.Next() % 12, 9) + make(random.Next() % 2, std::size(kPieces)) + make(random.Next() % 12, 9);
    const WordProbe probe(needle);
    const MimePart part{.body = {.offset = 0, .size = text.size()}};
    if (probe.RulesOutBody(part, text)) {
      ruled_out += 1;
      ASSERT_FALSE(ContainsText(DecodePartText(text, part), needle)) << needle << " in " << text;
    }
    ASSERT_FALSE(probe.RulesOutHeader(text) && IsInSomeField(text, needle)) << needle << " in " << text;
  }
  EXPECT_GT(ruled_out, 3'000);
}

}  // namespace
}  // namespace mail
