#include "base/replace_file.h"

#include <filesystem>
#include <fstream>

#include <gtest/gtest.h>

#include "base/random.h"

namespace base {
namespace {

TEST(ReplaceFile, TakesNeitherBytesNorModeOfWhatWasLeftBehind) {
  namespace fs = std::filesystem;
  const std::string path = testing::TempDir() + "posthorn-replaced-" + RandomHex(8);
  std::ofstream(path) << "the old bytes";
  std::ofstream(path + ".new") << "what somebody began to write";
  fs::permissions(path + ".new", fs::perms::all);
  ASSERT_TRUE(ReplaceFile(path, "new"));
  std::string bytes;
  std::getline(std::ifstream(path), bytes);
  EXPECT_EQ(bytes, "new");
  EXPECT_EQ(fs::status(path).permissions(), fs::perms::owner_read | fs::perms::owner_write);
  EXPECT_FALSE(fs::exists(path + ".new"));
  fs::remove(path);
}

TEST(ReplaceFile, NamesWhatItCannotMake) {
  const Result<> replaced = ReplaceFile("/nonexistent/file", "");
  ASSERT_FALSE(replaced);
  EXPECT_TRUE(replaced.error().message().contains("/nonexistent/file"));
}

}  // namespace
}  // namespace base
