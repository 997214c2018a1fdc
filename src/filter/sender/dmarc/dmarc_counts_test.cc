#include "filter/sender/dmarc/dmarc_counts.h"

#include <gtest/gtest.h>

namespace filter::sender {
namespace {

DmarcDomains Sample() {
  DmarcDomains domains;
  domains["x.test"].rows[{.client_ip = "192.0.2.7",
                          .author = "mail.x.test",
                          .spf_domain = "x.test",
                          .spf_result = "pass",
                          .is_spf_aligned = true,
                          .state = Dmarc::State::kPass,
                          .policy = Dmarc::Policy::kReject,
                          .was_suspect = true,
                          .signatures = {{.domain = "x.test", .selector = "s1", .result = "fail"}}}] = 300;
  domains["x.test"].rows[{.client_ip = "2001:db8::1", .is_spf_of_helo = true, .is_dkim_aligned = true}] = 1;
  domains["y.test"].left_out = 7;
  return domains;
}

bool AreSame(const DmarcDomains& a, const DmarcDomains& b) {
  return std::ranges::equal(a, b, [](const auto& one, const auto& other) {
    return one.first == other.first && one.second.rows == other.second.rows &&
           one.second.left_out == other.second.left_out;
  });
}

TEST(DmarcCounts, AreReadAsTheyWereWrittenAndCutsAreNoticed) {
  std::string bytes;
  EncodeCounts(Sample(), 1u << 20, &bytes);
  base::Decoder in(bytes);
  EXPECT_TRUE(AreSame(DecodeCounts(&in), Sample()));
  EXPECT_TRUE(in.AtEnd());
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    base::Decoder cut(std::string_view(bytes).substr(0, size));
    DecodeCounts(&cut);
    EXPECT_FALSE(cut.ok()) << size;
  }
}

TEST(DmarcCounts, NameTheMailsForWhoseRowsThereIsNoRoom) {
  std::string bytes;
  EncodeCounts(Sample(), 0, &bytes);
  base::Decoder in(bytes);
  const DmarcDomains read = DecodeCounts(&in);
  ASSERT_EQ(read.size(), 1u);
  EXPECT_EQ(read.at("x.test").left_out, 301u);
  EXPECT_TRUE(read.at("x.test").rows.empty());
  EXPECT_TRUE(in.AtEnd());
}

// What a tally has counted counts on.
TEST(DmarcTally, TakesBackWhatItHadBeforeARestart) {
  DmarcTally tally;
  tally.Load(Sample());
  EXPECT_TRUE(tally.Take().empty()) << "it is off";
  tally.SetOn(true);
  tally.Load(Sample());
  tally.Load(Sample());
  const DmarcDomains taken = tally.Take();
  EXPECT_EQ(taken.at("x.test").rows.rbegin()->second + taken.at("x.test").rows.begin()->second, 602u);
  EXPECT_EQ(taken.at("y.test").left_out, 14u);
}

}  // namespace
}  // namespace filter::sender
