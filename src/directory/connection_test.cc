#include "directory/connection.h"

#include <gtest/gtest.h>

namespace directory {
namespace {

TEST(ParseQuota, ReadsWhatDirectoriesStore) {
  for (const char* text : {"1610612736", " 1536 MB ", "1.5G", "1536 megabytes", "1610612736S,1000C"}) {
    EXPECT_EQ(ParseQuota(text), 3u << 29) << text;
  }
  for (const char* text : {"", "none", "1000C", "-1", "18446744073709551615"}) EXPECT_FALSE(ParseQuota(text)) << text;
}

}  // namespace
}  // namespace directory
