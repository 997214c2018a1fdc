#include "imap/server/reply.h"

#include <gtest/gtest.h>

namespace imap {
namespace {

TEST(Reply, SaysThatACommandWithoutAnAnswerMayHaveTakenEffect) {
  for (const base::Errc code : {base::Errc::kTimeout, base::Errc::kClosed}) {
    EXPECT_TRUE(ReplyTo(base::Error(code, "gone")).text.contains("may have taken effect"));
  }
  EXPECT_FALSE(ReplyTo(base::Error(base::Errc::kBusy, "no leader")).text.contains("may have taken effect"));
}

}  // namespace
}  // namespace imap
