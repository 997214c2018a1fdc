#include "cluster/replica/convoy_judge.h"

#include <gtest/gtest.h>

namespace cluster::replica {
namespace {

bool AfterASecondOf(ConvoyJudge* judge, int writes, int each_ms) {
  for (int n = 0; n < writes; ++n) judge->Written(std::chrono::milliseconds(each_ms));
  return judge->Look();
}

TEST(ConvoyJudge, WantsNoneWhereTheDiskKeepsUpOrLittleIsWritten) {
  ConvoyJudge judge;
  EXPECT_FALSE(judge.Look());
  EXPECT_FALSE(AfterASecondOf(&judge, 20'000, 2));
  EXPECT_FALSE(AfterASecondOf(&judge, 1000, 99));
  EXPECT_FALSE(AfterASecondOf(&judge, 99, 900));
  EXPECT_TRUE(AfterASecondOf(&judge, 100, 100));
}

TEST(ConvoyJudge, EndsThemWhenTheDiskIsDoneBeforeTheNextOneOrTheLoadIsOver) {
  ConvoyJudge judge;
  ASSERT_TRUE(AfterASecondOf(&judge, 200, 300));
  EXPECT_TRUE(AfterASecondOf(&judge, 50, 50));
  EXPECT_FALSE(AfterASecondOf(&judge, 200, 49));
  EXPECT_FALSE(AfterASecondOf(&judge, 200, 60));
  ASSERT_TRUE(AfterASecondOf(&judge, 200, 300));
  EXPECT_FALSE(AfterASecondOf(&judge, 49, 300));
}

}  // namespace
}  // namespace cluster::replica
