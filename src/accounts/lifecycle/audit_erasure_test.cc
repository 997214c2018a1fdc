#include "accounts/lifecycle/audit_erasure.h"

#include <gtest/gtest.h>

namespace accounts {
namespace {

TEST(AuditErasure, TakesDetailsOnlyFromEntriesAboutThePerson) {
  const struct {
    AuditEntry entry;
    bool is_changed;
  } rows[] = {
      {{.action = "user.set", .target = "Ann <ANN@a.test>", .details = R"({"name":"Ann"})"}, true},
      {{.action = "app_password.add", .target = "old@a.test phone"}, true},
      {{.action = "senders.put", .target = "pest@b.test", .details = R"({"user":"ann@a.test"})"}, true},
      {{.action = "user.lock", .target = "ann@a.test"}, false},
      {{.action = "user.set", .target = "joann@a.test", .details = R"({"address":"joann@a.test"})"}, false},
      {{.action = "alias.add", .target = "info@a.test", .details = R"({"targets":["ann@a.test"]})"}, false},
      {{.action = "acl.grant", .target = "ann@a.test bob@a.test", .details = R"({"rights":"read"})"}, false},
  };
  for (const auto& row : rows) {
    const auto bare = WithoutPersonalDetails(row.entry, {"ann@a.test", "old@a.test"});
    EXPECT_EQ(bare.has_value(), row.is_changed) << row.entry.target;
    EXPECT_TRUE(!bare || (bare->details.empty() && bare->target.ends_with("@a.test"))) << row.entry.target;
  }
}

}  // namespace
}  // namespace accounts
