#include <optional>
#include <string>
#include <string_view>

#include <gtest/gtest.h>

#include "gateway/account_records_testing.h"
#include "jmap/webmail/choices.h"
#include "jmap/webmail/explanation.h"
#include "jmap/webmail/remote_content.h"

namespace jmap {
namespace {

std::string TextOf(const std::optional<net::Url>& url) {
  return url ? url->scheme + "://" + url->Authority() + url->path : "none";
}

using ChoiceEntries = decltype(mailboxes::WebmailChoices::entries);

TEST(WebmailChoices, MatchTheirGoldenSample) {
  EXPECT_TRUE(gateway::MatchesGoldenSample(mailboxes::WebmailChoices{ChoiceEntries{{"pane", "off"}}}));
}

TEST(WebmailChoices, AChangeLeavesTheOthers) {
  std::optional<mailboxes::WebmailChoices> record;
  ASSERT_TRUE(ChangeChoices({{"theme", "dark"}, {"pane", "off"}}, &record));
  ASSERT_TRUE(ChangeChoices({{"format", "plain"}, {"pane", nullptr}, {"unknown", nullptr}}, &record));
  EXPECT_EQ(record.value_or(mailboxes::WebmailChoices()).entries,
            (ChoiceEntries{{"format", "plain"}, {"theme", "dark"}}));
  ASSERT_TRUE(ChangeChoices({{"format", nullptr}, {"theme", nullptr}}, &record));
  EXPECT_FALSE(record.has_value());
}

TEST(WebmailChoices, ARefusedChangeChangesNothing) {
  std::optional<mailboxes::WebmailChoices> record;
  const std::string half(kChoicesBytesMax / 2, 'x');
  ASSERT_TRUE(ChangeChoices({{"one", half}, {"pane", "off"}}, &record));
  EXPECT_EQ(ChangeChoices({{"pane", nullptr}, {"two", half}}, &record).error().code(), base::Errc::kLimit);
  EXPECT_EQ(ChangeChoices({{"pane", nullptr}, {"two", 2}}, &record).error().code(), base::Errc::kInvalid);
  EXPECT_EQ(record.value_or(mailboxes::WebmailChoices()).entries, (ChoiceEntries{{"one", half}, {"pane", "off"}}));
}

TEST(RemoteUrl, IsReadAsABrowserReadsIt) {
  EXPECT_EQ(TextOf(ParseRemoteUrl("HTTP://Pictures.example:80")), "http://pictures.example/");
  EXPECT_EQ(TextOf(ParseRemoteUrl("https://a.example/x y|%zz%41?q=[1]#top")),
            "https://a.example/x%20y%7C%25zz%41?q=%5B1%5D");
  EXPECT_EQ(TextOf(ParseRemoteUrl("https://a.example/x\r\nHost: b")), "https://a.example/x%0D%0AHost:%20b");
}

TEST(RemoteUrl, LeadsOnlyToTheWebPortsOfANamedHost) {
  for (const char* const text : {"", "/x", "ftp://a.example/", "http://a.example:25/", "https://a.example:80/",
                                 "http://192.0.2.1/", "http://[2001:db8::1]/", "http://u:p@a.example/", "http:///x"})
    EXPECT_EQ(TextOf(ParseRemoteUrl(text)), "none") << text;
}

TEST(RemoteUrl, ARedirectMayBeRelative) {
  const net::Url base = ParseRemoteUrl("https://a.example/one/two?q=/3").value_or(net::Url());
  EXPECT_EQ(TextOf(ResolveRemoteUrl(base, "x?u=http://b")), "https://a.example/one/x?u=http://b");
  EXPECT_EQ(TextOf(ResolveRemoteUrl(base, "/x")), "https://a.example/x");
  EXPECT_EQ(TextOf(ResolveRemoteUrl(base, "?x")), "https://a.example/one/two?x");
  EXPECT_EQ(TextOf(ResolveRemoteUrl(base, "//b.example/x")), "https://b.example/x");
  EXPECT_EQ(TextOf(ResolveRemoteUrl(base, "http://b.example")), "http://b.example/");
  EXPECT_EQ(TextOf(ResolveRemoteUrl(base, "file:///x")), "none");
}

TEST(RasterImageType, GoesByTheContent) {
  EXPECT_EQ(RasterImageType("\x89PNG\r\n\x1a\n..."), "image/png");
  EXPECT_EQ(RasterImageType("RIFF....WEBPVP8 "), "image/webp");
  for (const char* const content : {"", "RIFF", "BMW is a car", "<svg/>", "<!doctype html>"})
    EXPECT_EQ(RasterImageType(content), "") << content;
}

constexpr std::string_view kPassed = "Authentication-Results: mx.test; dkim=pass header.d=list.test header.s=k\r\n";
constexpr std::string_view kReceived = "Received: from list.test ([192.0.2.1]) by mx.test\r\n";
constexpr std::string_view kCovering = "DKIM-Signature: d=list.test; s=k; h=list-unsubscribe:List-Unsubscribe-Post\r\n";
constexpr std::string_view kList =
    "List-Unsubscribe: <mailto:u@list.test>, <http://list.test/plain>,\r\n <https://list.test/u?1>\r\n"
    "List-Unsubscribe-Post: List-Unsubscribe=One-Click\r\n";

template <class... Fields>
std::string OneClickUrlOf(Fields... fields) {
  return TextOf(ExplainHeader((std::string(fields) + ...)).one_click_url);
}

TEST(Explanation, OneClickNeedsOurRecordOfASignatureOverBothFields) {
  EXPECT_EQ(OneClickUrlOf(kPassed, kReceived, kCovering, kList), "https://list.test/u?1");
  EXPECT_EQ(OneClickUrlOf(kReceived, kPassed, kCovering, kList), "none");
  EXPECT_EQ(OneClickUrlOf(kPassed, kCovering, kList), "none");
  EXPECT_EQ(OneClickUrlOf(kPassed, kReceived, kList), "none");
  EXPECT_EQ(OneClickUrlOf(kPassed, kReceived, kCovering, "DKIM-Signature: d=list.test; s=k; h=from\r\n", kList),
            "none");
  EXPECT_EQ(OneClickUrlOf(kPassed, kReceived, kCovering, "List-Unsubscribe: <https://other.test/>\r\n", kList), "none");
}

TEST(Explanation, BelievesNothingBelowOurReceivedField) {
  const std::string fields =
      "X-Posthorn-Verdict: suspect; score 7.0; no_date 7.0\r\nX-Posthorn-Warning: impersonation; of Ann\r\n";
  const Explanation ours = ExplainHeader(fields + std::string(kReceived));
  EXPECT_EQ(ours.verdict.value_or(mail::Verdict()).score, 7.0);
  ASSERT_EQ(ours.warnings.size(), 1u);
  EXPECT_EQ(ours.warnings.front().reason, "impersonation");
  const Explanation forged = ExplainHeader(std::string(kReceived) + fields);
  EXPECT_FALSE(forged.verdict.has_value());
  EXPECT_TRUE(forged.warnings.empty());
}

}  // namespace
}  // namespace jmap
