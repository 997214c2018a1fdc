#include "deliver/quarantine/release_address.h"

#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "mail/ascii.h"

namespace deliver::held {
namespace {

const std::string kKey(32, 'k');

ReleaseName Made(std::uint32_t partition, std::uint64_t index, std::uint32_t recipient) {
  ReleaseName name{.mail = {replog::PartitionId(partition), replog::Index(index)}, .recipient = recipient, .proof = {}};
  name.proof = ProofOf(kKey, name, "0123456789abcdef", "alice@example.test");
  return name;
}

TEST(ReleaseName, IsReadBackHoweverServersWriteIt) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  for (int i = 0; i < 2000; ++i) {
    const ReleaseName name = Made(static_cast<std::uint32_t>(random.Next() >> random.Below(32)),
                                  random.Next() >> random.Below(64), static_cast<std::uint32_t>(random.Below(1000)));
    const std::string text = name.ToString();
    EXPECT_LE(text.size(), 64u) << text;
    std::string upper = text;
    for (char& c : upper) c = c >= 'a' && c <= 'z' ? static_cast<char>(c - 32) : c;
    for (const std::string& local : {text, upper}) {
      const auto read = ReleaseName::Parse(local);
      ASSERT_TRUE(read.has_value()) << local;
      EXPECT_EQ(*read, name);
    }
  }
}

TEST(ReleaseName, LeavesOtherNamesAlone) {
  const std::string good = Made(0x80000001, 42, 0).ToString();
  const std::string proof = good.substr(good.rfind('-') + 1);
  const std::vector<std::string> others = {"",
                                           "held",
                                           "held-",
                                           "held-mail",
                                           "held--",
                                           "held---",
                                           "alice",
                                           "held-80000001-2a-" + proof,
                                           "held-80000001-2a-x-" + proof,
                                           "held-80000001-2a-00-" + proof,
                                           "held-80000001-02a-0-" + proof,
                                           "held-80000001-2a-99999999999-" + proof,
                                           "held-1-" + proof,
                                           good + "a",
                                           good.substr(0, good.size() - 1),
                                           "x" + good,
                                           good + "-0"};
  for (const std::string& local : others) {
    EXPECT_FALSE(ReleaseName::Parse(local).has_value()) << local;
  }
}

TEST(ReleaseProof, IsAnotherOneForEachMailRecipientAccountAndKey) {
  const ReleaseName name = Made(1, 2, 3);
  EXPECT_TRUE(IsSameProof(name.proof, ProofOf(kKey, name, "0123456789abcdef", "alice@example.test")));
  for (const std::string& other :
       {Made(2, 2, 3).proof, Made(1, 3, 3).proof, Made(1, 2, 4).proof,
        ProofOf(kKey, name, "0123456789abcdee", "alice@example.test"),
        ProofOf(kKey, name, "0123456789abcdef", "bob@example.test"),
        ProofOf(std::string(32, 'l'), name, "0123456789abcdef", "alice@example.test"), std::string()}) {
    EXPECT_FALSE(IsSameProof(name.proof, other)) << other;
  }
}

}  // namespace
}  // namespace deliver::held
