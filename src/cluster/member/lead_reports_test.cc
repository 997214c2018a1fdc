#include "cluster/member/lead_reports.h"

#include <gtest/gtest.h>

namespace cluster::member {
namespace {

using raft::NodeId;

constexpr replog::PartitionId kTold{7};

Leads LeadsInTerm(std::uint64_t term) {
  const Led led{.partition = kTold,
                .term = raft::Term(term),
                .placed = {NodeId(1), NodeId(2), NodeId(4)},
                .holders = {{{NodeId(1), 5}, true, true},
                            {{NodeId(2), 6}, true, false},
                            {{NodeId(3), 7}, true, true},
                            {{NodeId(4), 8}, false, true}},
                .is_safe = false,
                .is_settled = true};
  return {.partitions = {led}, .lacks_scram_keys = true, .lacks_second = false};
}

TEST(LeadReports, AreReadAsTheyWereWrittenAndNotWhenCutShort) {
  const std::string bytes = Encode(LeadsInTerm(300));
  EXPECT_EQ(DecodeLeads(bytes).value(), LeadsInTerm(300));
  for (std::size_t size = 0; size < bytes.size(); ++size) EXPECT_FALSE(DecodeLeads(bytes.substr(0, size))) << size;
}

TEST(LeadReports, ADeposedLeaderNeverCountsAgainAlsoWhenItsSuccessorIsGone) {
  LeadReports reports;
  reports.Take(NodeId(3), LeadsInTerm(4));
  reports.Take(NodeId(1), LeadsInTerm(5));
  EXPECT_EQ(reports.Of(kTold).node, NodeId(1));
  reports.Forget(NodeId(1));
  reports.Take(NodeId(3), LeadsInTerm(4));
  EXPECT_EQ(reports.Of(kTold).node, NodeId());
  reports.ForgetTerms();
  EXPECT_EQ(reports.Of(kTold).node, NodeId(3));
}

TEST(LeadReports, ACopyHasArrivedWhenItVotesAndIsInStep) {
  LeadReports reports;
  EXPECT_FALSE(reports.ReportOf(kTold).has_value());
  reports.Take(NodeId(1), LeadsInTerm(5));
  EXPECT_EQ(reports.ReportOf(kTold)->copies, (std::vector{NodeId(1), NodeId(3)}));
  const CopyCounts counts = reports.Count({kTold, kTold.Next()});
  EXPECT_EQ(std::tuple(counts.all, counts.led, counts.safe, counts.settled), std::tuple(2, 1, 0, 1));
  EXPECT_EQ(counts.nodes.at(NodeId(1)).leads, 1U);
  EXPECT_EQ(counts.nodes.at(NodeId(4)).votes, 0U);
}

}  // namespace
}  // namespace cluster::member
