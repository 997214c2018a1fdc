#include "filter/sender/keys/key_record.h"

#include <gtest/gtest.h>

#include "filter/sender/dkim/signature_testing.h"
#include "filter/sender/keys/key_cache.h"

namespace filter::sender {
namespace {

using base::Errc;

TEST(KeyRecord, IsRead) {
  const auto record = KeyRecord::Parse("v=DKIM1; h=sha1 : sha256; k=ed25519; n=a note; s=email; t=y:s; p=Zm\r\n 9v");
  ASSERT_TRUE(record.has_value()) << record.error().message();
  EXPECT_EQ(record->type, KeyType::kEd25519);
  EXPECT_EQ(record->bytes, "foo");
  EXPECT_TRUE(record->is_testing);
  EXPECT_TRUE(record->is_strict);
}

TEST(KeyRecord, HasDefaults) {
  const auto record = KeyRecord::Parse("p=Zm9v");
  ASSERT_TRUE(record.has_value()) << record.error().message();
  EXPECT_EQ(record->type, KeyType::kRsa);
  EXPECT_FALSE(record->is_testing);
  EXPECT_FALSE(record->is_strict);
}

TEST(KeyRecord, SaysWhyItIsNoKey) {
  struct Case {
    std::string text;
    Errc code;
  };
  for (const Case& c : {Case{"", Errc::kInvalid},
                        {"v=spf1 -all", Errc::kInvalid},
                        {"v=DKIM2; p=Zm9v", Errc::kInvalid},
                        {"p=Zm9v; v=DKIM1", Errc::kInvalid},
                        {"v=DKIM1; k=rsa", Errc::kInvalid},
                        {"v=DKIM1; p=*", Errc::kInvalid},
                        {"v=DKIM1; p=", Errc::kNotFound},
                        {"v=DKIM1; k=dsa; p=Zm9v", Errc::kUnsupported},
                        {"v=DKIM1; h=sha1; p=Zm9v", Errc::kUnsupported},
                        {"v=DKIM1; s=tlsrpt; p=Zm9v", Errc::kUnsupported},
                        {"p=" + std::string(5000, 'A'), Errc::kInvalid}}) {
    const auto record = KeyRecord::Parse(c.text);
    ASSERT_FALSE(record.has_value()) << c.text;
    EXPECT_EQ(record.error().code(), c.code) << c.text;
  }
}

TEST(KeyCache, KeepsKeysAndWhatIsNone) {
  KeyCache keys(1);
  const std::string rsa = TestRsaKey().RecordText();
  const auto first = keys.Find(rsa);
  ASSERT_TRUE(first.has_value()) << first.error().message();
  EXPECT_EQ((*first)->key.bits(), 2048);
  EXPECT_EQ(*keys.Find(rsa), *first);
  EXPECT_FALSE(keys.Find("v=DKIM1; p=Zm9v").has_value());
  EXPECT_FALSE(keys.Find("v=DKIM1; p=Zm9v").has_value());
  EXPECT_FALSE(keys.Find("v=DKIM1; k=ed25519; p=Zm9v").has_value());
  EXPECT_TRUE(keys.Find(rsa).has_value());
}

}  // namespace
}  // namespace filter::sender
