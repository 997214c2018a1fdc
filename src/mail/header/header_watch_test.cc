#include "mail/header/header_watch.h"

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/header/header.h"

namespace mail {
namespace {

HeaderWatch Watch(std::string_view text, std::size_t cut) {
  HeaderWatch watch;
  watch.Add(text.substr(0, cut));
  watch.Add(text.substr(cut));
  return watch;
}

TEST(HeaderWatch, CountsFieldsHoweverTheBytesArrive) {
  const struct {
    std::string_view text;
    std::uint32_t received;
  } rows[] = {
      {"", 0},
      {"Received: a\r\nreceived: b\n\r\nReceived: body\r\n", 2},
      {"RECEIVED \t: a\r\nMessage-Id:\r\n", 1},
      {"Received: a\r\n Received: folded\r\n\tMessage-ID: folded\r\n", 1},
      {"Receive: a\r\nReceivedX: b\r\nX-Received: c\r\nRe ceived: d\r\n: e\r\nReceived\r\n", 0},
      {"no field\r\n\r\r\nReceived: a\r\n", 1},
      {"\r\nReceived: a\r\n", 0},
      {"\nReceived: a\n", 0},
  };
  for (const auto& row : rows) {
    for (std::size_t cut = 0; cut <= row.text.size(); ++cut) {
      const HeaderWatch watch = Watch(row.text, cut);
      EXPECT_EQ(watch.received_count(), row.received) << row.text << " cut at " << cut;
    }
  }
}

TEST(HeaderWatch, SeesVerdictsHoweverTheBytesArrive) {
  const std::pair<std::string_view, bool> rows[] = {
      {"Subject: s\r\nx-SPAM-flag : NO\r\n", true},
      {"AUTHENTICATION-Results:\r\n x\r\n", true},
      {"X-Posthorn-Verdict: normal\r\n", true},
      {"X-Spam-Flags: NO\r\nAuthentication-Resultss: x\r\n X-Spam-Flag: folded\r\n\r\nX-Spam-Flag: body\r\n", false},
  };
  for (const auto& [text, expected] : rows) {
    for (std::size_t cut = 0; cut <= text.size(); ++cut) {
      EXPECT_EQ(Watch(text, cut).has_verdict(), expected) << text << " cut at " << cut;
    }
  }
}

TEST(HeaderWatch, ReadsAnyBytesAsHeaderReaderDoes) {
  const std::uint64_t seed = base::SeedOfTest();
  base::Random random(seed);
  const std::string_view words[] = {"Received", "X-spam-Flag", ":", " ", "\t", "\r", "\n", "\r\n", "x", "\xff"};
  for (int round = 0; round < 20'000; ++round) {
    std::string text;
    for (std::uint64_t i = random.Below(16); i > 0; --i) text += words[random.Below(std::size(words))];
    const HeaderWatch watch = Watch(text, random.Below(text.size() + 1));
    ASSERT_EQ(watch.received_count(), FindHeaders(text, "Received").size()) << text << " seed=" << seed;
    ASSERT_EQ(watch.has_verdict(), FindHeader(text, "X-Spam-Flag").has_value()) << text << " seed=" << seed;
  }
}

}  // namespace
}  // namespace mail
