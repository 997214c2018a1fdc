#include "filter/sender/spf/spf_macro.h"

#include <gtest/gtest.h>

#include "filter/sender/dns_name.h"

namespace filter::sender {
namespace {

const SpfFacts kFacts{.local = "strong-bad",
                      .domain = "email.example.com",
                      .client = *net::ParseIpAddress("192.0.2.3"),
                      .helo = "mail host",
                      .receiver = "mx.example.net",
                      .now = base::WallTimeOf(1'800'000'000'500'000),
                      .client_name = "mx.example.org"};

std::string ExpandText(std::string_view text, const SpfFacts& facts = kFacts) {
  const auto macro = ParseExplainString(text);
  return macro.has_value() ? Expand(*macro, facts, "email.example.com") : macro.error().message();
}

TEST(SpfMacro, StandsForClientAndSender) {
  // RFC 7208 §7.4 has most of these.
  const std::pair<std::string_view, std::string_view> cases[] = {
      {"%{s}", "strong-bad@email.example.com"},
      {"%{o}", "email.example.com"},
      {"%{d}", "email.example.com"},
      {"%{d4}", "email.example.com"},
      {"%{d2}", "example.com"},
      {"%{d1}", "com"},
      {"%{dr}", "com.example.email"},
      {"%{d2r}", "example.email"},
      {"%{l}", "strong-bad"},
      {"%{l-}", "strong.bad"},
      {"%{lr}", "strong-bad"},
      {"%{lr-}", "bad.strong"},
      {"%{l1r-}", "strong"},
      {"%{ir}.%{v}._spf.%{d2}", "3.2.0.192.in-addr._spf.example.com"},
      {"%{d2}.trusted-domains.example.net", "example.com.trusted-domains.example.net"},
      {"%{p}", "mx.example.org"},
      {"%{H}", "mail%20host"},
      {"%{c} for %{r} at %{t}", "192.0.2.3 for mx.example.net at 1800000000"},
      {"100%% %-sure%_", "100% %20sure "},
      {"", ""},
  };
  for (const auto& [text, expanded] : cases) EXPECT_EQ(ExpandText(text), expanded) << text;
}

TEST(SpfMacro, WritesAnIpv6AddressDigitByDigit) {
  SpfFacts facts = kFacts;
  facts.client = *net::ParseIpAddress("2001:db8::cb01");
  EXPECT_EQ(ExpandText("%{ir}.%{v}._spf.%{d2}", facts),
            "1.0.B.C.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.0.8.B.D.0.1.0.0.2.ip6._spf.example.com");
}

TEST(SpfMacro, IsRefusedWhenItIsNone) {
  for (const std::string_view text :
       {"%", "%a", "%{", "%{}", "%{x}", "%{d0}", "%{d2x}", "%{d-r}", "%(d)", "a\tb", "\x80"}) {
    EXPECT_FALSE(ParseExplainString(text).has_value()) << text;
  }
  // Only in explanations.
  for (const std::string_view text : {"%{c}", "%{r}", "%{t}", "a b"}) {
    EXPECT_TRUE(ParseExplainString(text).has_value()) << text;
    EXPECT_FALSE(ParseMacroString(text).has_value()) << text;
  }
}

TEST(SpfMacro, EndsANameWithATopLabelOrAMacro) {
  for (const std::string_view text : {"a.example", "a.example.", "_x.%{d}", "%{i}", "a:b/c.example", "a.1-2", "a%%"}) {
    EXPECT_TRUE(ParseDomainSpec(text).has_value()) << text;
  }
  for (const std::string_view text : {"", "example", "example.", "a.123", "a.-b", "a.b-", "%{d}com", "a..", "a.b:25"}) {
    EXPECT_FALSE(ParseDomainSpec(text).has_value()) << text;
  }
}

TEST(SpfMacro, CutsALongNameFromTheLeftAtADot) {
  SpfFacts facts = kFacts;
  facts.local = std::string(60, 'a') + "." + std::string(100, 'b');
  const std::string name = ExpandName(*ParseDomainSpec("%{l}.%{l}.example.com."), facts, "example.com");
  EXPECT_EQ(name, facts.local + ".example.com");
  EXPECT_LE(name.size(), kNameBytesMax);
  facts.local = std::string(300, 'a');
  EXPECT_EQ(ExpandName(*ParseDomainSpec("%{l}.example.com"), facts, "example.com"), "example.com");
}

}  // namespace
}  // namespace filter::sender
