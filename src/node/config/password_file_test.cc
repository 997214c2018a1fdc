#include "node/config/password_file.h"

#include <sstream>
#include <string>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

namespace node {
namespace {

using testing::HasSubstr;

TEST(PasswordLine, IsTheSameHoweverItsFileWasSaved) {
  for (const char* const text : {"secret word", "secret word\n", "secret word\r\n", "\xef\xbb\xbfsecret word\r\n"}) {
    std::istringstream in(text);
    EXPECT_EQ(ReadPasswordLine(&in).value(), "secret word");
  }
}

TEST(PasswordLine, IsReadInBothByteOrdersOfUtf16) {
  using std::string_literals::operator""s;
  for (const std::string& text : {"\xff\xfeG\0\xfc\0\x0a\x01\r\0\n\0x\0"s, "\xfe\xff\0G\0\xfc\x01\x0a\0\r\0\n\0x"s}) {
    std::istringstream in(text);
    EXPECT_EQ(ReadPasswordLine(&in).value(), "G\u00fc\u010a");
  }
  std::istringstream without_mark("G\0\xfc\0\n\0"s);
  EXPECT_THAT(ReadPasswordLine(&without_mark).error().message(), HasSubstr("save its file as UTF-8"));
}

}  // namespace
}  // namespace node
