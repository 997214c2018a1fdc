#include "admin/commands/health_summary.h"

#include <string>

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace admin {
namespace {

namespace json = boost::json;

// `object` with the members of `changes` in the place of its own.
json::object Changed(json::object object, const std::string& changes) {
  const json::value parsed = json::parse(changes);
  for (const auto& change : parsed.as_object()) object[change.key()] = change.value();
  return object;
}

// `nodes`: a letter each: linked, silent, or silent and taken over by node 4.
json::object ClusterStatusOf(std::string_view nodes, const std::string& partitions, const std::string& others) {
  json::array rows;
  for (const char letter : nodes) {
    const std::size_t number = rows.size() + 1;
    json::object row{{"node", number},
                     {"hostname", "mx" + std::to_string(number)},
                     {"state", "active"},
                     {"is_linked", letter == 'l'}};
    if (letter == 't') row["replaced_by"] = 4;
    rows.push_back(std::move(row));
  }
  const json::object counts{{"all", 260}, {"safe", 260}, {"leaderless", 0}, {"replicas_min", 3}};
  return Changed({{"nodes", rows},
                  {"serves_clients", 1},
                  {"warnings", json::array()},
                  {"partitions", Changed(counts, partitions)}},
                 others);
}

TEST(HealthSummary, BlamesABrokenLinkAndNotTheNodeBehindIt) {
  const std::string two = R"({"safe": 0, "replicas_min": 2})";
  const HealthSummary at_coordinator = SummarizeCluster(ClusterStatusOf("lsl", two, R"({"broken_links": [[1, 2]]})"));
  EXPECT_EQ(at_coordinator.health, Health::kWarning);
  EXPECT_THAT(at_coordinator.sentence,
              testing::StartsWith("Mail is safe, but there is no link between node 1 and node 2"));
  const HealthSummary at_other_end =
      SummarizeCluster(ClusterStatusOf("sll", two, R"({"broken_links": [[1, 2]], "serves_clients": 0})"));
  EXPECT_EQ(at_other_end.health, Health::kCritical);
  EXPECT_THAT(at_other_end.sentence, testing::HasSubstr("cannot serve it, because there is no link between node 1"));
}

TEST(HealthSummary, SaysOfAClusterWhetherMailIsSafeAndWhatToDo) {
  const std::string two = R"({"safe": 0, "replicas_min": 2})";
  const std::string one = R"({"safe": 0, "replicas_min": 1})";
  const std::string no_coordinator = R"({"serves_clients": 0})";
  const struct {
    const char* nodes;
    std::string partitions;
    std::string others;
    Health health;
    const char* text;
  } rows[] = {
      {"lll", "{}", "{}", Health::kOk, "Mail is safe on three nodes, and there is nothing to do."},
      {"lll", "{}", R"({"warnings": ["clocks"]})", Health::kWarning, "but see the warnings"},
      {"lll", "{}", R"({"critical": ["it is full"]})", Health::kCritical, "Act now: it is full."},
      {"lls", two, R"({"critical": ["it is full"]})", Health::kCritical, "Act now: it is full."},
      {"lll", "{}", R"({"critical": ["it is full"], "serves_clients": 0})", Health::kCritical, "Act now: it is full."},
      {"lss", one, R"({"critical": ["it is full"], "serves_clients": 0})", Health::kCritical, "are unreachable"},
      {"lls", two, "{}", Health::kWarning, "safe on two nodes, but node 3 (mx3) is unreachable: bring it back"},
      {"llt", "{}", "{}", Health::kWarning, "two nodes, but node 3 (mx3) is unreachable"},
      {"lltl", "{}", "{}", Health::kWarning, "three nodes, but node 3 (mx3) is unreachable: node 4 replaces it"},
      {"lll", R"({"safe": 215, "replicas_min": 2})", "{}", Health::kWarning, "45 partitions still wait"},
      {"l", one, "{}", Health::kWarning, "on this node only: add two nodes"},
      {"ll", two, "{}", Health::kWarning, "failover needs a third"},
      {"ll", two, R"({"has_one_copy": true})", Health::kCritical, "on a single node until"},
      {"ls", one, "{}", Health::kCritical, "at risk on a single node, because node 2 (mx2) is"},
      {"lss", one, no_coordinator, Health::kCritical, "because node 2 (mx2) and node 3 (mx3) are unreachable"},
      {"lllss", R"({"leaderless": 77})", "{}", Health::kCritical, "The mail of 77 partitions is unavailable"},
      {"lll", "{}", no_coordinator, Health::kCritical, "safe but unavailable until"},
      {"lll", "{}", R"({"serves_clients": 0, "needs_force": true})", Health::kCritical, "restored or rolled back"},
      {"lll", "{}", R"({"failure": "disk"})", Health::kCritical, "cannot tell whether mail is safe"},
  };
  for (const auto& row : rows) {
    const HealthSummary summary = SummarizeCluster(ClusterStatusOf(row.nodes, row.partitions, row.others));
    EXPECT_EQ(summary.health, row.health) << summary.sentence;
    EXPECT_THAT(summary.sentence, testing::HasSubstr(row.text));
    EXPECT_EQ(summary.sentence.find('.'), summary.sentence.size() - 1) << "one sentence";
  }
}

TEST(HealthSummary, PutsTheTroubleOfTheNodeBeforeTheStateOfItsCluster) {
  const json::object alone{
      {"volume", {{"space_level", "normal"}}}, {"recovery", json::object()}, {"warnings", json::array()}};
  EXPECT_EQ(SummarizeNode(alone).health, Health::kOk);
  json::object member = alone;
  member["cluster"] = ClusterStatusOf("lll", "{}", "{}");
  EXPECT_THAT(SummarizeNode(member).sentence, testing::HasSubstr("safe on three nodes"));
  const struct {
    const char* changes;
    Health health;
    const char* text;
  } rows[] = {
      {R"({"warnings": [{}]})", Health::kWarning, "see the warnings"},
      {R"({"recovery": {"corruption_count": 1}})", Health::kCritical, "is damaged"},
      {R"({"volume": {"read_only": true}})", Health::kCritical, "read-only"},
      {R"({"warnings": [{}, {"warning": "it is full", "critical": true}]})", Health::kCritical, "Act now: it is full."},
      {R"({"serving": {"awaits_join": true}})", Health::kCritical, "posthorn cluster join"},
  };
  for (const json::object& status : {alone, member}) {
    for (const auto& row : rows) {
      const HealthSummary summary = SummarizeNode(Changed(status, row.changes));
      EXPECT_EQ(summary.health, row.health) << row.changes;
      EXPECT_THAT(summary.sentence, testing::HasSubstr(row.text));
    }
  }
}

}  // namespace
}  // namespace admin
