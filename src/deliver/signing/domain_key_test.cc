#include "deliver/signing/domain_key.h"

#include <gtest/gtest.h>

namespace deliver {
namespace {

using filter::sender::KeyType;
using filter::sender::SigningKey;

TEST(DomainKey, ComesBackFromItsText) {
  DomainKey key{.domain = "example.org",
                .selector = "s1",
                .key = SigningKey::Make(KeyType::kEd25519),
                .made = base::WallTimeOf(1'800'000'000'000'001)};
  for (const bool signs : {false, true}) {
    if (signs) key.signs_since = base::WallTimeOf(1'800'000'000'000'002);
    EXPECT_EQ(ValueNameOf(key), "dkim/example.org/s1");
    const auto read = DecodeDomainKey(ValueNameOf(key), EncodeDomainKey(key));
    ASSERT_TRUE(read) << read.error().message();
    EXPECT_EQ(read->domain, key.domain);
    EXPECT_EQ(read->selector, key.selector);
    EXPECT_EQ(read->made, key.made);
    EXPECT_EQ(read->signs_since, key.signs_since);
    EXPECT_EQ(read->key.RecordText(), key.key.RecordText());
  }
  // What a rescue writes can be given to other programs, and to `dkim add --key`.
  EXPECT_TRUE(SigningKey::FromPem(EncodeDomainKey(key)));
}

TEST(DomainKey, OfAnotherVersionOrDamagedIsAnErrorWithoutItsText) {
  const DomainKey key{.domain = "example.org", .selector = "s1", .key = SigningKey::Make(KeyType::kEd25519)};
  const std::string good = EncodeDomainKey(key);
  std::string newer = good;
  newer.replace(newer.find("version 1"), 9, "version 2");
  const struct {
    std::string name;
    std::string text;
    base::Errc code;
  } rows[] = {
      {"dkim/example.org/s1", newer, base::Errc::kUnsupported},
      {"dkim/example.org/s1", "", base::Errc::kCorrupt},
      {"dkim/example.org/s1", good.substr(0, good.size() / 2), base::Errc::kInvalid},
      {"dkim/example.org", good, base::Errc::kCorrupt},
  };
  for (const auto& row : rows) {
    const auto read = DecodeDomainKey(row.name, row.text);
    ASSERT_FALSE(read) << row.name;
    EXPECT_EQ(read.error().code(), row.code) << read.error().message();
    EXPECT_FALSE(read.error().message().contains("PRIVATE"));
  }
}

TEST(DomainKey, IsFoundInARecordHoweverThatIsWritten) {
  const std::string record = SigningKey::Make(KeyType::kEd25519).RecordText();
  const std::string key = record.substr(record.find("p=") + 2);
  const struct {
    std::string txt;
    bool is_same;
  } rows[] = {
      {record, true},
      {"k=ed25519;t=s; p = " + key.substr(0, 9) + " " + key.substr(9) + " ;", true},
      {"v=DKIM1; k=rsa; p=" + key, false},
      {SigningKey::Make(KeyType::kEd25519).RecordText(), false},
      {"v=DKIM1; k=ed25519; p=", false},
      {"", false},
  };
  for (const auto& row : rows) EXPECT_EQ(HasSameKey(row.txt, record), row.is_same) << row.txt;
}

}  // namespace
}  // namespace deliver
