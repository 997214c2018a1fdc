#include "mail/eight_bytes.h"

#include <string>

#include <gtest/gtest.h>

namespace mail {
namespace {

TEST(EightBytes, FindEachByteOfTheirKindAtEachPlace) {
  for (std::size_t at = 0; at < 19; ++at) {
    for (int byte = 0; byte < 256; ++byte) {
      std::string text(19, ' ');
      text[at] = static_cast<char>(byte);
      EXPECT_EQ(FindHighByte(text), byte >= 0x80 ? at : text.size());
      EXPECT_EQ(FindControl(text), byte < ' ' ? at : text.size());
      EXPECT_EQ(FindControl(text, at + 1), text.size());
    }
  }
}

}  // namespace
}  // namespace mail
