#include "admin/api/visible_answers.h"

#include <cstdint>
#include <string>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <fmt/format.h>
#include <gtest/gtest.h>

#include "admin/control/json_values.h"
#include "admin/operations/migration.h"
#include "admin/operations/queue.h"
#include "store/testing.h"

namespace admin::api {
namespace {

namespace json = boost::json;

constexpr std::int64_t kFakePages = 300;

// Each page has one row. Only the last one is of the viewer's domain.
Answer ListFakeMigrations(op::MigrateStatus request) {
  const std::int64_t page = request.after.empty() ? 1 : std::stoll(request.after) + 1;
  const std::string address = fmt::format("{}@{}", page, page == kFakePages ? "example.test" : "b.test");
  json::object answer{{"next", address}};
  if (page == kFakePages) answer.clear();
  answer["accounts"].emplace_array().push_back(json::object{{"address", address}});
  co_return answer;
}

// Each page has the one mail of a second. Only the oldest one is for Ann.
Answer FindFakeTraces(op::TraceFind request) {
  const auto second = static_cast<std::int64_t>(request.until.value_or(kFakePages + 2)) - 2;
  json::object mail{{"time_us", second * 1'000'000}, {"mail_id", std::to_string(second)}, {"sender", "you@far.test"}};
  mail["recipients"].emplace_array().push_back(
      json::object{{"address", second == 1 ? "ann@example.test" : "otto@b.test"}, {"now", "delivered"}});
  json::object answer{{"more", second > 1}};
  answer["mails"].emplace_array().push_back(std::move(mail));
  co_return answer;
}

class ManyHiddenRows : public testing::Test {
 protected:
  ManyHiddenRows() {
    node_.AddAccount("ann@example.test");
    table_.Add<op::MigrateStatus>(ListFakeMigrations);
    table_.Add<op::TraceFind>(FindFakeTraces);
  }

  json::object AskAsHelpDesk(const char* operation, json::object arguments) {
    MailViewer viewer(&site_, {}, {accounts::Level::kHelpDesk, {"example.test"}});
    return node_.Do(RunForViewer(&table_, table_.Find(operation), &viewer, std::move(arguments), {}));
  }

  store::TestNode node_;
  gateway::Client mail_{{.executor = node_.executor(), .log = &node_.log(), .store = &node_.store()}};
  accounts::Site site_{.mail = &mail_, .clock = &node_.clock(), .addresses = [] {
                         return *routing::AddressBook::Load({.domains = {"example.test", "b.test"}});
                       }};
  CommandTable table_;
};

TEST_F(ManyHiddenRows, GiveAListingNoCursor) {
  EXPECT_EQ(AskAsHelpDesk("migrate.status", {{"limit", 1}}),
            json::parse(R"({"accounts": [{"address": "300@example.test"}]})").as_object());
}

TEST_F(ManyHiddenRows, NeitherCrowdOutATraceNorMakeItSayMore) {
  const json::object found = AskAsHelpDesk("trace.find", {{"from", "you@far.test"}, {"limit", 1}});
  EXPECT_EQ(found.at("more"), false);
  ASSERT_EQ(ListIn(found, "mails").size(), 1U);
  EXPECT_EQ(ListIn(found, "mails").front().at("mail_id"), "1");
}

}  // namespace
}  // namespace admin::api
