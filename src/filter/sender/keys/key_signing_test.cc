#include "filter/sender/keys/key_signing.h"

#include <gtest/gtest.h>

#include "base/base64.h"
#include "filter/sender/dkim/signature_testing.h"

namespace filter::sender {
namespace {

std::string Pem(std::string_view der) {
  return "-----BEGIN PRIVATE KEY-----\n" + base::EncodeBase64(der) + "\n-----END PRIVATE KEY-----\n";
}

TEST(SigningKey, SignsAsRfc8463Does) {
  // Appendix A.1: the key as RFC 8032 has it, here in PKCS #8 (RFC 8410 §7).
  const std::string_view prefix("\x30\x2e\x02\x01\x00\x30\x05\x06\x03\x2b\x65\x70\x04\x22\x04\x20", 16);
  const auto key = SigningKey::FromPem(
      Pem(std::string(prefix) + *base::DecodeBase64("nWGxne/9WmC6hEr0kuwsxERJxWl7MmkZcDusAxyuf2A=")));
  ASSERT_TRUE(key.has_value()) << key.error().message();
  EXPECT_EQ(key->RecordText(), "v=DKIM1; k=ed25519; p=11qYAYKxCrfVS/7TyWQHOg7hcvPapiMlrwIaaPcHURo=");
  // Appendix A.3, in the form that is signed.
  Sha256 digest;
  digest.Update(
      "from:Joe SixPack <joe@football.example.com>\r\n"
      "to:Suzie Q <suzie@shopping.example.net>\r\n"
      "subject:Is dinner ready?\r\n"
      "date:Fri, 11 Jul 2003 21:00:37 -0700 (PDT)\r\n"
      "message-id:<20030712040037.46341.5F8J@football.example.com>\r\n"
      "dkim-signature:v=1; a=ed25519-sha256; c=relaxed/relaxed; d=football.example.com; i=@football.example.com; "
      "q=dns/txt; s=brisbane; t=1528637909; h=from : to : subject : date : message-id : from : subject : date; "
      "bh=2jUSOH9NhtVGCQWNr9BrIAPreKQjO6Sn7XIkfJVOzv8=; b=");
  EXPECT_EQ(base::EncodeBase64(key->Sign(digest.Finish())),
            "/gCrinpcQOoIfuHNQIbq4pgh9kyIK3AQUdt9OdqQehSwhEIug4D11BusFa3bT3FY5OsU7ZbnKELq+eXdp1Q1Dw==");
}

TEST(SigningKey, IsTheSameAfterAFile) {
  for (const SigningKey& key : {TestRsaKey(), TestEd25519Key()}) {
    const auto again = SigningKey::FromPem(key.ToPem());
    ASSERT_TRUE(again.has_value()) << again.error().message();
    EXPECT_EQ(again->type(), key.type());
    EXPECT_EQ(again->RecordText(), key.RecordText());
    EXPECT_EQ(again->Sign({}), key.Sign({}));
  }
}

TEST(SigningKey, SaysWhyAFileIsNone) {
  for (const std::string& text : {std::string(), std::string("text"), Pem("no key")}) {
    const auto key = SigningKey::FromPem(text);
    ASSERT_FALSE(key.has_value());
    EXPECT_EQ(key.error().code(), base::Errc::kInvalid);
  }
}

TEST(TxtRecord, HasStringsOf255Bytes) {
  const std::string text(600, 'a');
  const auto strings = TxtStrings(text);
  ASSERT_EQ(strings.size(), 3U);
  EXPECT_EQ(strings[0].size(), 255U);
  EXPECT_EQ(strings[1].size(), 255U);
  EXPECT_EQ(strings[2].size(), 90U);
  EXPECT_EQ(ZoneText("a\"b"), R"("a\"b")");
  EXPECT_EQ(ZoneText(std::string(255, 'a') + "b"), "\"" + std::string(255, 'a') + "\" \"b\"");
  EXPECT_EQ(ZoneText(""), "\"\"");
}

}  // namespace
}  // namespace filter::sender
