#include "filter/sender/srs.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/address/address.h"
#include "mail/ascii.h"

namespace filter::sender {
namespace {

using base::Errc;

constexpr base::WallTime kNow{std::chrono::days(20'000)};
const SrsSettings kOurs{.domain = "our.test", .keys = {"secret"}};
const SrsSettings kTheirs{.domain = "their.test", .keys = {"other secret"}};

std::string Rewrite(const SrsSettings& settings, std::string_view sender) {
  auto result = RewriteSender(settings, sender, kNow);
  return result.has_value() ? *result : result.error().message();
}

// The restored sender, or the error's code.
std::string Restore(const SrsSettings& settings, std::string_view recipient, base::WallTime now = kNow) {
  auto result = RestoreSender(settings, recipient, now);
  return result.has_value() ? *result : std::string(base::ToString(result.error().code()));
}

TEST(Srs, BringsANoticeBackToTheSender) {
  const std::string rewritten = Rewrite(kOurs, "Ann@Example.test");
  EXPECT_TRUE(rewritten.starts_with("SRS0=")) << rewritten;
  EXPECT_TRUE(rewritten.ends_with("=example.test=Ann@our.test")) << rewritten;
  EXPECT_TRUE(IsRewrittenSender(kOurs, rewritten));
  EXPECT_EQ(Restore(kOurs, rewritten), "Ann@example.test");
  // A relay may have changed the case.
  EXPECT_EQ(Restore(kOurs, mail::LowerAscii(rewritten)), "ann@example.test");
}

TEST(Srs, LeavesOwnAndEmptySendersAlone) {
  EXPECT_EQ(Rewrite(kOurs, ""), "");
  EXPECT_EQ(Rewrite(kOurs, "ann@our.test"), "ann@our.test");
  const std::string rewritten = Rewrite(kOurs, "ann@example.test");
  EXPECT_EQ(Rewrite(kOurs, rewritten), rewritten);
}

TEST(Srs, ShortensTheWayOverSeveralForwarders) {
  const std::string first = Rewrite(kTheirs, "ann@example.test");
  const std::string second = Rewrite(kOurs, first);
  EXPECT_TRUE(second.starts_with("SRS1=")) << second;
  const SrsSettings third_server{.domain = "third.test", .keys = {"third secret"}};
  const std::string third = Rewrite(third_server, second);
  EXPECT_EQ(third.size(), second.size() + 2);  // Only "third" is longer than "our": no hop was added.
  EXPECT_EQ(Restore(kOurs, second), first);
  EXPECT_EQ(Restore(third_server, third), first);
  EXPECT_EQ(Restore(kTheirs, first), "ann@example.test");
}

TEST(Srs, TakesAnAddressThatOnlyLooksRewrittenAsItIs) {
  for (const std::string sender : {"srs0-list@example.test", "SRS1=x@example.test", "srs1+a=b@example.test",
                                   "srs1=a=b!.c==d@example.test", "srs1=a=b==c@example.test"}) {
    EXPECT_EQ(Restore(kOurs, Rewrite(kOurs, sender)), sender);
  }
}

TEST(Srs, RefusesWhatWasNotMadeHere) {
  EXPECT_EQ(Restore(kOurs, "ann@our.test"), "invalid");
  EXPECT_EQ(Restore(kOurs, Rewrite(kTheirs, "ann@example.test")), "invalid");
  EXPECT_EQ(Restore(kOurs, "SRS0=aaaaaaaa=aa=example.test=ann@our.test"), "denied");
  EXPECT_EQ(Restore(kOurs, "SRS0=@our.test"), "denied");
  EXPECT_EQ(Restore(kOurs, "SRS1=aaaaaaaa=example.test==a=b=c=d@our.test"), "denied");
  EXPECT_FALSE(IsRewrittenSender(kOurs, "srs0@our.test"));
  std::string forged = Rewrite(kOurs, "ann@example.test");
  forged.replace(forged.find("=ann@"), 5, "=eve@");
  EXPECT_EQ(Restore(kOurs, forged), "denied");
}

TEST(Srs, TakesOldKeysAndNoOldAddresses) {
  const std::string rewritten = Rewrite(kOurs, "ann@example.test");
  const SrsSettings renewed{.domain = "our.test", .keys = {"new secret", "secret"}};
  EXPECT_EQ(Restore(renewed, rewritten), "ann@example.test");
  const std::pair<int, std::string> cases[] = {
      {-2, "not_found"}, {-1, "ann@example.test"}, {21, "ann@example.test"}, {22, "not_found"}, {500, "not_found"}};
  for (const auto& [days, restored] : cases) {
    EXPECT_EQ(Restore(kOurs, rewritten, kNow + std::chrono::days(days)), restored) << days;
  }
}

TEST(Srs, SaysWhenASenderCannotBeRewritten) {
  EXPECT_EQ(RewriteSender(kOurs, "ann", kNow).error().code(), Errc::kInvalid);
  EXPECT_EQ(RewriteSender(kOurs, "ann@[192.0.2.1]", kNow).error().code(), Errc::kInvalid);
  EXPECT_EQ(RewriteSender(kOurs, std::string(230, 'a') + "@example.test", kNow).error().code(), Errc::kLimit);
}

TEST(Srs, RestoresEverySenderAndNoChangedOne) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(fmt::format("seed {}", seed));
  base::Random random(seed);
  constexpr std::string_view kBytes = "abcXYZ019=+-_!#@\" \\";
  for (int round = 0; round < 2000; ++round) {
    mail::Address sender{.local = "", .domain = "example.test"};
    for (std::uint64_t size = 1 + random.Below(30); size > 0; --size) {
      sender.local.push_back(kBytes[random.Below(kBytes.size())]);
    }
    if (random.OneIn(4)) sender.local.insert(0, random.OneIn(2) ? "SRS0=" : "srs1=");
    const std::string rewritten = Rewrite(kOurs, sender.ToString());
    ASSERT_TRUE(IsRewrittenSender(kOurs, rewritten)) << rewritten;
    // A sender that looks rewritten may get its prefix back in capitals.
    ASSERT_TRUE(mail::EqualsIgnoreCase(Restore(kOurs, rewritten), sender.ToString())) << rewritten;
    std::string changed = rewritten;
    changed[5 + random.Below(changed.find('@', 5) - 5)] ^= 1;
    if (!mail::EqualsIgnoreCase(changed, rewritten)) ASSERT_NE(Restore(kOurs, changed), Restore(kOurs, rewritten));
  }
}

}  // namespace
}  // namespace filter::sender
