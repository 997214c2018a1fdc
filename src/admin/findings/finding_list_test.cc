#include "admin/findings/finding_list.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <gtest/gtest.h>

#include "admin/findings/finding_json.h"

namespace admin {
namespace {

base::WallTime FindingTime(int second) {
  return base::WallTime(std::chrono::seconds(1'800'000'000 + second));
}

service::Findings FindingsOfThreeNodes() {
  return {{service::FindingCode::kDnsListsMissing, "", "no list", FindingTime(0), 1},
          {service::FindingCode::kNextHopFailing, "relay", "3 wait", FindingTime(30), 3},
          {service::FindingCode::kNextHopFailing, "relay", "1 waits", FindingTime(20), 2},
          {service::FindingCode::kNextHopFailing, "relay", "1 waits", FindingTime(40), 1},
          {service::FindingCode::kNextHopFailing, "other", "9 wait", FindingTime(50), 2},
          {service::FindingCode::kVolumeFull, "", "full", FindingTime(60), 3},
          {service::FindingCode::kPartitionsLeaderless, "", "no leader", FindingTime(70), 1}};
}

TEST(FindingList, MergesByCodeAndSubjectAndKeepsEachWording) {
  boost::json::object status;
  AddFindingsToClusterStatus(FindingList(FindingsOfThreeNodes()), &status);
  const boost::json::array& findings = status.at("findings").as_array();
  ASSERT_EQ(findings.size(), 5u);
  EXPECT_EQ(findings.at(3).at("code"), "next_hop_failing");
  EXPECT_EQ(findings.at(3).at("subject"), "relay");
  EXPECT_EQ(findings.at(3).at("since"), "2027-01-15T08:00:20Z");
  EXPECT_EQ(boost::json::serialize(findings.at(3).at("details")),
            R"([{"text":"1 waits","nodes":[1,2]},{"text":"3 wait","nodes":[3]}])");
  EXPECT_EQ(status.at("warnings"), boost::json::parse(R"(["no leader", "on node 3, full", "on node 2, 9 wait",
                                                          "on nodes 1, 2, 1 waits", "on node 3, 3 wait"])"));
  EXPECT_EQ(status.at("critical"), boost::json::parse(R"(["on node 3, full"])"));
  EXPECT_EQ(status.at("notes"), boost::json::parse(R"(["no list"])"));
}

TEST(FindingList, IsTheSameAtEachNodeWhoeverAnswersFirst) {
  service::Findings findings = FindingsOfThreeNodes();
  boost::json::object at_first;
  AddFindingsToStatus(FindingList(findings), 1, &at_first);
  std::ranges::reverse(findings);
  boost::json::object at_third;
  AddFindingsToClusterStatus(FindingList(findings), &at_third);
  EXPECT_EQ(at_first.at("findings"), at_third.at("findings"));
}

TEST(FindingList, StatusGivesItsKeyOnlyToWhatTheAskedNodeHas) {
  boost::json::object status;
  AddFindingsToStatus(FindingList(FindingsOfThreeNodes()), 1, &status);
  EXPECT_EQ(status.at("warnings"), boost::json::parse(R"json([
      {"key": "cluster", "warning": "no leader"},
      {"key": "cluster", "warning": "on node 3, full", "critical": true, "elsewhere": true},
      {"key": "cluster", "warning": "on node 2, 9 wait", "elsewhere": true},
      {"key": "next_hop", "warning": "1 waits (also on node 2)"},
      {"key": "cluster", "warning": "on node 3, 3 wait", "elsewhere": true}])json"));
}

TEST(FindingList, NodesTellEachOtherWhatOnlyTheyKnow) {
  const service::Findings own{{service::FindingCode::kBackupMissing, "", "of the site", FindingTime(1)},
                              {service::FindingCode::kClientsMasked, "", "a note", FindingTime(2)},
                              {service::FindingCode::kNextHopFailing, "relay", "waits", FindingTime(3)}};
  const boost::json::object answer = NodeFindingsJson(own);
  // An older node reads these two members.
  EXPECT_EQ(answer.at("warnings").at(0).at("warning"), "waits");
  EXPECT_FALSE(answer.at("warnings").at(0).at("critical").as_bool());
  const service::Findings read = ReadNodeFindings(answer, 2);
  ASSERT_EQ(read.size(), 2u);
  EXPECT_EQ(read.front().code, service::FindingCode::kNextHopFailing);
  EXPECT_EQ(read.front().subject, "relay");
  EXPECT_TRUE(read.front().since == FindingTime(3));
  EXPECT_EQ(read.front().node, 2u);
  EXPECT_EQ(read.back().detail, "a note");
}

TEST(FindingList, KeepsTheWarningsOfOtherReleases) {
  const boost::json::value answer = boost::json::parse(R"({"warnings": [{"warning": "old", "critical": true},
      {"warning": "new", "critical": false, "code": "not_yet_known"}]})");
  const service::Findings read = ReadNodeFindings(answer.as_object(), 2);
  ASSERT_EQ(read.size(), 2u);
  EXPECT_EQ(read.front().code, service::FindingCode::kOtherCritical);
  EXPECT_EQ(read.back().code, service::FindingCode::kOtherWarning);
  EXPECT_EQ(read.back().detail, "new");
}

TEST(FindingDates, KeepTheBeginningUntilTheFindingEnds) {
  FindingDates dates;
  const auto since = [&dates](const std::string& subject, int now) {
    service::Findings findings{{service::FindingCode::kNextHopFailing, subject, std::to_string(now)}};
    dates.Stamp(&findings, FindingTime(now));
    return std::chrono::floor<std::chrono::seconds>(findings.front().since - FindingTime(0)).count();
  };
  EXPECT_EQ(since("relay", 1), 1);
  EXPECT_EQ(since("relay", 2), 1);
  EXPECT_EQ(since("other", 3), 3);
  EXPECT_EQ(since("relay", 4), 4);
}

}  // namespace
}  // namespace admin
