#include "node/config/mailname.h"

#include <fstream>

#include <gtest/gtest.h>

namespace node {
namespace {

TEST(Mailname, IsTheFirstLineWhereThatIsADomain) {
  const std::string path = testing::TempDir() + "/mailname";
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"Example.org\n", "example.org"},
      {" mx.example.org ", "mx.example.org"},
      {"", ""},
      {"# no domain\n", ""},
      {"a\nb\n", "a"},
  };
  for (const auto& [text, domain] : rows) {
    std::ofstream(path) << text;
    EXPECT_EQ(ReadMailname(path), domain) << text;
  }
  EXPECT_EQ(ReadMailname(path + ".none"), "");
}

}  // namespace
}  // namespace node
