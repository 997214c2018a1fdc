#include "queue/decision.h"

#include <gtest/gtest.h>

namespace queue {
namespace {

TEST(Tidy, GivesOneLineThatSaysWhenItIsCut) {
  EXPECT_EQ(Tidy("450 4.2.0\tlater\r\n"), "450 4.2.0 later  ");
  EXPECT_EQ(Tidy(std::string(1024, 'x')), std::string(1024, 'x'));
  EXPECT_EQ(Tidy(std::string(1025, 'x')), std::string(1021, 'x') + "...");
  EXPECT_EQ(Tidy(std::string(1020, 'x') + "\u00fc" + std::string(10, 'x')), std::string(1020, 'x') + "...");
}

}  // namespace
}  // namespace queue
