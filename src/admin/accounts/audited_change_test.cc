#include "admin/accounts/audited_change.h"

#include <gtest/gtest.h>

namespace admin {
namespace {

TEST(AuditedChange, NamesTheMembersThatARequestHasChanged) {
  struct Row {
    const char* action;
    const char* details;
    const char* described;
  };
  for (const Row& row : std::initializer_list<Row>{
           {"list.manage", R"({"add":["a@x","b@x"],"remove":["c@x"],"resubscribe":["d@x"],"moderation":"nobody"})",
            "added a@x, b@x; removed c@x; resubscribed d@x; moderation: nobody"},
           {"list.add", R"({"members":["a@x"],"without":["b@x"]})", "added a@x; removed b@x"},
           {"list.remove", R"({"members":["a@x"]})", "removed a@x"},
           {"alias.add", R"({"targets":["a@x"]})", "added a@x"},
           {"alias.remove", R"({"targets":["a@x"]})", "removed a@x"},
           {"list.manage", R"({"add":[7,null],"remove":"c@x"})", ""},
           {"list.manage", R"({"add":["a@x","b)", "more members than the log can name"},
           {"list.manage", "", ""},
           {"rules.set", R"({"add":["a@x"]})", ""}}) {
    const auto change = AuditedChange::Of({.action = row.action, .target = "board@x", .details = row.details});
    EXPECT_EQ(change.Describe(), row.described) << row.action << ' ' << row.details;
    EXPECT_EQ(change.subject, "board@x");
  }
}

TEST(AuditedChange, IsAboutTheAccountEvenIfTheTargetIsASender) {
  EXPECT_EQ(
      AuditedChange::Of({.action = "senders.set", .target = "far@y", .details = R"({"address":"ann@x"})"}).subject,
      "ann@x");
}

}  // namespace
}  // namespace admin
