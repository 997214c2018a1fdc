#include "admin/trace/trace_union.h"

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <gtest/gtest.h>

namespace admin {
namespace {

boost::json::object TraceAnswer(std::string_view mails) {
  return {{"more", false}, {"mails", boost::json::parse(mails)}};
}

TEST(TraceUnion, EachMailCountsOnceAndTheNewestComeFirst) {
  TraceUnion all(2);
  all.Add(TraceAnswer(R"([{"mail_id":"b","time_us":2,"by":1},{"mail_id":"a","time_us":1}])"));
  all.Add(TraceAnswer(R"([{"mail_id":"c","time_us":3},{"mail_id":"b","time_us":2,"by":2}])"));
  EXPECT_EQ(boost::json::serialize(all.Take()),
            R"({"more":true,"mails":[{"mail_id":"c","time_us":3},{"mail_id":"b","time_us":2,"by":1}]})");
}

TEST(TraceUnion, WhoKnowsHowAMailCameTellsOfItAndWhoIsSilentIsNamed) {
  TraceUnion all(9);
  all.Add(TraceAnswer(R"([{"queue_id":"0-7"}])"));
  all.Add(TraceAnswer(R"([{"queue_id":"0-7","time_us":3}])"));
  all.AddSilent(4);
  EXPECT_EQ(boost::json::serialize(all.Take()),
            R"({"more":false,"mails":[{"queue_id":"0-7","time_us":3}],"silent_nodes":[4]})");
}

TEST(TraceUnion, WhatHappenedAfterACopyMovedAwayIsAdded) {
  const std::string_view first =
      R"([{"queue_id":"4-7","time_us":3,"recipients":[{"now":"unknown"}],"events":[{"time_us":4}]}])";
  const std::string_view later =
      R"([{"queue_id":"4-7","recipients":[{"destination":"x"}],"events":[{"time_us":4},{"time_us":5}]}])";
  for (const bool is_in_order : {true, false}) {
    TraceUnion all(9);
    all.Add(TraceAnswer(is_in_order ? first : later));
    all.Add(TraceAnswer(is_in_order ? later : first));
    EXPECT_EQ(
        boost::json::serialize(all.Take().at("mails")),
        R"([{"queue_id":"4-7","time_us":3,"recipients":[{"destination":"x"}],"events":[{"time_us":4},{"time_us":5}]}])");
  }
}

TEST(TraceUnion, WhoKnowsAllOfAMailIsHeardThoughItAnswersLast) {
  const std::string_view whole =
      R"([{"queue_id":"4-7","time_us":3,"recipients":[{"now":"delivered"}],"events":[{"time_us":5,"by":3}]}])";
  TraceUnion all(9);
  all.Add(TraceAnswer(R"([{"queue_id":"4-7","time_us":3,"recipients":[{"now":"unknown"}],"events":[]}])"));
  all.Add(TraceAnswer(R"([{"queue_id":"4-7","recipients":[],"events":[{"time_us":5}]}])"));
  all.Add(TraceAnswer(whole));
  EXPECT_EQ(boost::json::serialize(all.Take().at("mails")), whole);
}

TEST(TraceUnion, TheSubjectIsKnownIfAnyNodeKnowsIt) {
  TraceUnion all(9);
  all.Add(TraceAnswer(R"([{"mail_id":"a","time_us":1}])"));
  all.Add(TraceAnswer(R"([{"mail_id":"a","time_us":1,"subject":"s"}])"));
  EXPECT_EQ(boost::json::serialize(all.Take().at("mails")), R"([{"mail_id":"a","time_us":1,"subject":"s"}])");
}

}  // namespace
}  // namespace admin
