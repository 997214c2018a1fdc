#include <string>

#include <gtest/gtest.h>

#include "base/base64_url.h"
#include "gateway/account_records_testing.h"
#include "jmap/push/subscriptions.h"
#include "jmap/push/vapid.h"
#include "jmap/push/web_push_crypto.h"

namespace jmap {
namespace {

std::string Decoded(std::string_view text) {
  return base::DecodeBase64Url(text).value();
}

// RFC 8291 §5 and Appendix A.
PushKeys KeysOfTheRfc() {
  return {Decoded("BCVxsr7N_eNgVRqvHtD0zTZsEc6-VV-JvLexhqUzORcxaOzi6-AYWXvTBHm4bjyPjs7Vd8pZGH6SRpkNtoIAiw4"),
          Decoded("BTBZMqHH6r4Tts7J_aSIgg")};
}

TEST(PushEncryption, GivesTheMessageOfTheRfc) {
  const PushSeed seed{
      .public_key = Decoded("BP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27mlmlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A8"),
      .shared_secret = Decoded("kyrL1jIIOHEzg3sM2ZWRHDRB62YACZhhSlknJ672kSs"),
      .salt = Decoded("DGv6ra1nlYgDCS1FRnbzlw")};
  EXPECT_EQ(base::EncodeBase64Url(EncryptPushWith(seed, KeysOfTheRfc(), "When I grow up, I want to be a watermelon")),
            "DGv6ra1nlYgDCS1FRnbzlwAAEABBBP4z9KsN6nGRTbVYI_c7VJSPQTBtkgcy27ml"
            "mlMoZIIgDll6e3vCYLocInmYWAmS6TlzAC8wEqKK6PBru3jl7A_yl95bQpu6cVPT"
            "pK4Mqgkf1CXztLVBSt2Ks3oZwbuwXPXLWyouBWLVWGNWQexSgSxsj_Qulcy4a-fN");
}

TEST(PushEncryption, EachMessageHasANewKeyAndTheLongestFits) {
  const std::string text(kPushTextBytesMax, 'x');
  const std::string first = EncryptPush(KeysOfTheRfc(), text);
  const std::string second = EncryptPush(KeysOfTheRfc(), text);
  EXPECT_EQ(first.size(), 4096u);
  EXPECT_NE(first.substr(0, 16), second.substr(0, 16));
  EXPECT_NE(first.substr(21, 65), second.substr(21, 65));
}

TEST(PushEncryption, APointMustLieOnTheCurve) {
  PushKeys keys = KeysOfTheRfc();
  EXPECT_TRUE(AreValidPushKeys(keys));
  keys.public_key.back() += 1;
  EXPECT_FALSE(AreValidPushKeys(keys));
  keys.public_key = '\x04' + std::string(64, '\0');
  EXPECT_FALSE(AreValidPushKeys(keys));
}

TEST(PushRecords, MatchTheirGoldenSamples) {
  const base::WallTime time{std::chrono::seconds(1'800'000'000)};
  const PushSubscription subscription{.id = "P1",
                                      .credentials = "c",
                                      .era = 7,
                                      .device_client_id = "d",
                                      .url = "https://push.example/1",
                                      .keys = PushKeys{"p", "a"},
                                      .verification_code = "v",
                                      .is_code_sent = true,
                                      .is_verified = true,
                                      .expires = time,
                                      .types = std::vector<std::string>{"Email"},
                                      .push_state = "s"};
  EXPECT_TRUE(gateway::MatchesGoldenSample(PushSubscriptions{.list = {subscription}, .creations = {time}}));
  EXPECT_TRUE(gateway::MatchesGoldenSample(WebPushKey{.pem = "key"}));
}

}  // namespace
}  // namespace jmap
