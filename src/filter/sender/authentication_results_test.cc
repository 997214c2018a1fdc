#include "filter/sender/authentication_results.h"

#include <fmt/format.h>
#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/header/header.h"

namespace filter::sender {
namespace {

// The field's body, unfolded.
std::string WriteResultsOnOneLine(const AuthenticationResults& results) {
  const std::string field = WriteResults(results);
  return mail::Unfold(std::string_view(field).substr(field.find(':') + 1));
}

using Entry = AuthenticationResults::Entry;

TEST(AuthenticationResults, AreOneFoldedField) {
  AuthenticationResults results{.server = "mx.our.test"};
  EXPECT_EQ(WriteResults(results), "Authentication-Results: mx.our.test; none\r\n");
  Add(Spf{.state = Spf::State::kSoftFail, .domain = "example.test"}, "ann=x@example.test", &results);
  Add(
      std::vector<DkimResult>{
          {.state = DkimResult::State::kPass,
           .domain = "example.test",
           .selector = "s1",
           .identity = "@example.test",
           .detail = "fine"},
          {.state = DkimResult::State::kPermError, .domain = "list.test", .detail = "there is no \"key\""}},
      &results);
  Add(Dmarc{.state = Dmarc::State::kPass,
            .policy = Dmarc::Policy::kReject,
            .domain = "example.test",
            .policy_domain = "example.test"},
      &results);
  EXPECT_EQ(WriteResults(results),
            "Authentication-Results: mx.our.test;\r\n"
            "\tspf=softfail smtp.mailfrom=ann=x@example.test;\r\n"
            "\tdkim=pass header.d=example.test header.i=@example.test header.s=s1;\r\n"
            "\tdkim=permerror reason=\"there is no \\\"key\\\"\" header.d=list.test;\r\n"
            "\tdmarc=pass header.from=example.test policy.dmarc=reject\r\n");
  results.entries.resize(2);
  EXPECT_EQ(WriteResultsOnOneLine(results),
            "mx.our.test; spf=softfail smtp.mailfrom=ann=x@example.test; dkim=pass header.d=example.test "
            "header.i=@example.test header.s=s1");
}

TEST(AuthenticationResults, TellOfTheHeloNameAndOfMissingSignatures) {
  AuthenticationResults results{.server = "mx.our.test"};
  Add(Spf{.state = Spf::State::kPass, .domain = "mail.test", .is_of_helo = true}, "", &results);
  Add(std::vector<DkimResult>{}, &results);
  Add(Dmarc{}, &results);
  EXPECT_EQ(
      WriteResults(results),
      "Authentication-Results: mx.our.test;\r\n\tspf=pass smtp.helo=mail.test;\r\n\tdkim=none;\r\n\tdmarc=none\r\n");
}

TEST(AuthenticationResults, AreReadAsOtherServersWriteThem) {
  const std::pair<std::string_view, AuthenticationResults> cases[] = {
      {" mx.test 1; none", {.server = "mx.test"}},
      {" mx.test;\r\n none;", {.server = "mx.test"}},
      {"\"mx test\" (here); SPF/1 = Pass (the \"client\"; is fine) reason = \"good \\\"host\\\"\" smtp . mailfrom = "
       "ann@x.test",
       {.server = "mx test",
        .entries = {Entry{.method = "spf",
                          .result = "pass",
                          .reason = "good \"host\"",
                          .properties = {{.type = "smtp", .name = "mailfrom", .value = "ann@x.test"}}}}}},
      {"mx.test; dkim=pass (2048-bit key) header.d=x.test header.i=@x.test header.b=\"ab/c=\"; dmarc=pass action=none "
       "header.from=x.test; iprev=pass policy.iprev=\"192.0.2.1\"",
       {.server = "mx.test",
        .entries =
            {Entry{.method = "dkim",
                   .result = "pass",
                   .properties = {{"header", "d", "x.test"}, {"header", "i", "@x.test"}, {"header", "b", "ab/c="}}},
             Entry{.method = "dmarc",
                   .result = "pass",
                   .properties = {{"", "action", "none"}, {"header", "from", "x.test"}}},
             Entry{.method = "iprev", .result = "pass", .properties = {{"policy", "iprev", "192.0.2.1"}}}}}},
  };
  for (const auto& [body, results] : cases) {
    const auto parsed = ParseResults(body);
    ASSERT_TRUE(parsed.has_value()) << body << ": " << parsed.error().message();
    EXPECT_EQ(*parsed, results) << body;
  }
}

TEST(AuthenticationResults, AreRefusedWhenTheyCannotBeRead) {
  std::string many = "mx.test";
  for (int i = 0; i < 101; ++i) many += "; spf=pass";
  for (const std::string_view body :
       {std::string_view(""), std::string_view("; spf=pass"), std::string_view("spf=pass smtp.mailfrom=x; dkim=none"),
        std::string_view("mx.test 2; none"), std::string_view("mx.test spf=pass"), std::string_view("mx.test; spf"),
        std::string_view("mx.test; spf="), std::string_view("mx.test; spf=pass !"), std::string_view(many)}) {
    EXPECT_FALSE(ParseResults(body).has_value()) << body;
  }
}

TEST(AuthenticationResults, ThatClaimToBeOursAreFound) {
  const std::string_view header =
      "Received: x\r\n"
      "Authentication-Results: mx.our.test; spf=pass\r\n"
      "AUTHENTICATION-RESULTS : (a) \"MX.Our.test\" 1;\r\n spf=pass\r\n"
      "Authentication-Results:\r\n mx.our.test.\r\n"
      "Authentication-Results: mx.our.test/4Xy1; spf=pass\r\n"
      "Authentication-Results: x mx.our.test; spf=pass\r\n"
      "Authentication-Results: mx.other.test; spf=pass smtp.mailfrom=mx.our.test\r\n"
      "Authentication-Results: notmx.our.test; spf=pass\r\n"
      "X-Authentication-Results: mx.our.test; spf=pass\r\n"
      "\r\n"
      "Authentication-Results: mx.our.test; spf=pass\r\n";
  const auto forged = FindForgedResults(header, "mx.our.test");
  ASSERT_EQ(forged.size(), 5u);
  EXPECT_EQ(forged[0].raw, "Authentication-Results: mx.our.test; spf=pass\r\n");
  EXPECT_EQ(forged[4].raw, "Authentication-Results: x mx.our.test; spf=pass\r\n");
}

// Whatever a stranger puts into a value: the field stays one field of ours, and says the same when it is read.
TEST(AuthenticationResults, AreReadAsTheyWereWritten) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(fmt::format("seed {}", seed));
  base::Random random(seed);
  constexpr std::string_view kBytes = "ab.@;=\"\\() \t-/\xc3\xa4";
  const auto value = [&] {
    std::string text;
    for (std::uint64_t size = random.Below(60); size > 0; --size) text.push_back(kBytes[random.Below(kBytes.size())]);
    return text;
  };
  for (int round = 0; round < 2000; ++round) {
    AuthenticationResults results{.server = "mx.our.test"};
    for (std::uint64_t entries = 1 + random.Below(4); entries > 0; --entries) {
      results.entries.push_back(
          {.method = "spf", .result = "pass", .reason = value(), .properties = {{"smtp", "mailfrom", value()}}});
    }
    const std::string field = WriteResults(results);
    mail::HeaderReader reader(field);
    ASSERT_EQ(reader.Next()->raw, field);
    const auto parsed = ParseResults(std::string_view(field).substr(field.find(':') + 1));
    ASSERT_TRUE(parsed.has_value()) << field;
    ASSERT_EQ(parsed->entries.size(), results.entries.size()) << field;
    ASSERT_EQ(FindForgedResults(field, "mx.our.test").size(), 1u);
    // Tabs and bytes that are no UTF-8 were replaced; a second time nothing changes.
    const std::string again = WriteResults(*parsed);
    ASSERT_EQ(ParseResults(std::string_view(again).substr(again.find(':') + 1)), *parsed) << field;
  }
}

TEST(AuthenticationResults, TellOfAChainOfHandlersOnlyWhatIsCertain) {
  const auto results_of = [](ArcResult::State state) {
    AuthenticationResults results{.server = "mx.test"};
    Add(ArcResult{.state = state, .sets = {}, .detail = state == ArcResult::State::kPass ? "" : "why"}, &results);
    return WriteResultsOnOneLine(results);
  };
  EXPECT_TRUE(results_of(ArcResult::State::kPass).ends_with("; arc=pass"));
  EXPECT_TRUE(results_of(ArcResult::State::kFail).ends_with("; arc=fail reason=\"why\""));
  EXPECT_TRUE(results_of(ArcResult::State::kNone).ends_with("; none"));
  EXPECT_TRUE(results_of(ArcResult::State::kTempError).ends_with("; none"));
}

}  // namespace
}  // namespace filter::sender
