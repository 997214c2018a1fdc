#include "jmap/email/email_properties.h"

#include <gtest/gtest.h>

namespace jmap {
namespace {

TEST(JmapFailureOfEdit, TellsAMissingRightFromAFullQuota) {
  const base::Error denied(base::Errc::kDenied, "no right");
  const base::Error full(base::Errc::kOverQuota, "no room");
  EXPECT_TRUE(FailureOfEdit(denied).ToSetError().at("type") == "forbidden");
  EXPECT_TRUE(FailureOfEdit(full).ToSetError().at("type") == "overQuota");
  EXPECT_TRUE(Failure(full).ToSetError().at("type") == "overQuota");
  EXPECT_FALSE(IsInternal(full));
}

}  // namespace
}  // namespace jmap
