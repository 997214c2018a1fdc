// `posthorn mffs grow` without a node.
#include <filesystem>
#include <fstream>
#include <string>

#include <boost/json/parse.hpp>
#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "app/cli/testing.h"

namespace app {
namespace {

namespace json = boost::json;
using testing::HasSubstr;

class MffsGrowCommand : public testing::Test {
 protected:
  void SetUp() override {
    char name[] = "/var/tmp/posthorn-grow-XXXXXX";
    folder_ = ::mkdtemp(name);
    path_ = folder_ + "/volume.mffs";
    ASSERT_EQ(RunPosthorn({"mffs", "format", path_.c_str(), "--size", "32MiB", "--segment-size", "1MiB"}).exit_code, 0);
  }
  ~MffsGrowCommand() override { std::filesystem::remove_all(folder_); }

  Ran Grow(const char* size) { return RunPosthorn({"mffs", "grow", size, "--path", path_.c_str(), "--json"}); }
  std::uint64_t Segments() {
    const Ran info = RunPosthorn({"mffs", "info", path_.c_str(), "--json"});
    EXPECT_EQ(info.exit_code, 0) << info.err;
    return json::parse(info.out).at("volume").at("segments").to_number<std::uint64_t>();
  }

  std::string folder_;
  std::string path_;
};

TEST_F(MffsGrowCommand, MakesFileAndVolumeLarger) {
  ASSERT_EQ(Segments(), 30u);
  const Ran grown = Grow("48MiB");
  ASSERT_EQ(grown.exit_code, 0) << grown.err;
  EXPECT_EQ(json::parse(grown.out).at("bytes_before").to_number<std::uint64_t>(), 30u << 20);
  EXPECT_EQ(json::parse(grown.out).at("bytes").to_number<std::uint64_t>(), 46u << 20);
  EXPECT_EQ(std::filesystem::file_size(path_), 48u << 20);
  EXPECT_EQ(Segments(), 46u);
}

// As a partition that was enlarged; and as after a command that was cut off between the two.
TEST_F(MffsGrowCommand, TakesWhatIsThereAlready) {
  std::filesystem::resize_file(path_, 40u << 20);
  EXPECT_EQ(RunPosthorn({"mffs", "grow", "--path", path_.c_str()}).exit_code, 0);
  EXPECT_EQ(Segments(), 38u);
  std::filesystem::resize_file(path_, 50u << 20);
  EXPECT_EQ(Grow("50MiB").exit_code, 0);
  EXPECT_EQ(Segments(), 48u);
}

TEST_F(MffsGrowCommand, SaysWhyItCannot) {
  struct Row {
    const char* size;
    int exit_code;
    std::string error;
  };
  for (const Row& row : {Row{"16MiB", 1, "cannot become smaller"}, Row{"32MiB", 1, "takes them all"},
                         Row{"much", 2, "much"}, Row{"4000000GiB", 1, "MiB free"}}) {
    const Ran ran = Grow(row.size);
    EXPECT_EQ(ran.exit_code, row.exit_code) << row.size;
    EXPECT_THAT(ran.err, HasSubstr(row.error));
  }
  EXPECT_EQ(Segments(), 30u);
  EXPECT_EQ(std::filesystem::file_size(path_), 32u << 20);
}

}  // namespace
}  // namespace app
