#include "base/base64_url.h"

#include <string>

#include <gtest/gtest.h>

namespace base {
namespace {

TEST(Base64Url, HasNoPaddingAndComesBack) {
  EXPECT_EQ(EncodeBase64Url("\xfb\xff"), "-_8");
  for (std::string bytes; bytes.size() < 256; bytes.push_back(static_cast<char>(255 - bytes.size()))) {
    EXPECT_EQ(DecodeBase64Url(EncodeBase64Url(bytes)).value(), bytes);
  }
}

}  // namespace
}  // namespace base
