#include "filter/learn/general_model.h"

#include <algorithm>
#include <string>
#include <vector>

#include <gtest/gtest.h>

#include "base/random.h"
#include "filter/learn/general_model_data.h"

namespace filter::learn {
namespace {

std::vector<std::uint32_t> HashesOf(std::string_view message) {
  std::vector<std::uint32_t> hashes = FindGeneralFeatures(ReadMail(message)).hashes;
  std::ranges::sort(hashes);
  return hashes;
}

TEST(GeneralModel, TakesAtMostFourMegabytesOfTheProgram) {
  std::size_t bytes = 0;
  for (const std::string_view line : kGeneralModelData) bytes += line.size();
  EXPECT_GT(bytes, 0U);
  EXPECT_LE(bytes, 4'000'000U);
}

TEST(GeneralModel, SeesNoNamesAddressesOrNumbers) {
  EXPECT_EQ(
      HashesOf(
          "From: a@x.test\nReceived: from x\nSubject: Your order\n\nSee www.shop.test or write to a@x.test by May 12"),
      HashesOf("From: b@y.test\nDate: today\nSubject: Your order\n\nSee www.shed.test or write to b@y.test by May 17"));
  EXPECT_NE(HashesOf("Subject: Your order\n\nthanks"), HashesOf("Subject: Your order\n\nbargain"));
}

TEST(GeneralModel, ReadsWhatItHasWrittenAndNothingElse) {
  const std::string bytes = GeneralModel::BuiltIn().Write();
  const auto read = GeneralModel::Read(bytes);
  ASSERT_TRUE(read.has_value()) << read.error().message();
  EXPECT_EQ(read->Write(), bytes);

  base::Random random(1);
  for (int i = 0; i < 50; ++i) {
    std::string damaged = bytes;
    damaged[random.Below(damaged.size())] ^= static_cast<char>(1u << random.Below(8));
    EXPECT_FALSE(GeneralModel::Read(damaged).has_value());
  }
  for (const std::size_t size : {std::size_t{0}, std::size_t{8}, std::size_t{27}, bytes.size() - 1}) {
    EXPECT_FALSE(GeneralModel::Read(std::string_view(bytes).substr(0, size)).has_value()) << size;
  }
}

}  // namespace
}  // namespace filter::learn
