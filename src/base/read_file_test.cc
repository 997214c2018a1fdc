#include "base/read_file.h"

#include <filesystem>
#include <fstream>
#include <sstream>

#include <gtest/gtest.h>
#include <sys/stat.h>

#include "base/descriptor.h"

namespace base {
namespace {

class ReadFileTest : public testing::Test {
 protected:
  ReadFileTest() { EXPECT_NE(::mkdtemp(folder_.data()), nullptr); }
  ~ReadFileTest() override { std::filesystem::remove_all(folder_); }

  std::string Save(std::string_view bytes) const {
    std::ofstream(folder_ + "/file", std::ios::binary) << bytes;
    return folder_ + "/file";
  }

  std::string folder_ = testing::TempDir() + "posthorn-read-XXXXXX";
};

TEST_F(ReadFileTest, ReadsUpToTheLimit) {
  for (const std::size_t size : {0u, 1u, 65'536u, 200'000u}) {
    const std::string bytes(size, '\xfc');
    EXPECT_EQ(ReadFile(Save(bytes), {.bytes_max = size}).value(), bytes);
    EXPECT_EQ(ReadFile(Save(bytes + 'x'), {.bytes_max = size, .name = "the list"}).error().message(),
              "the list is too large: it has more than " + std::to_string(size) + " bytes");
  }
}

TEST_F(ReadFileTest, StopsAtTheLimitWhereNoSizeIsTold) {
  EXPECT_EQ(ReadFile("/dev/zero", {.bytes_max = 1u << 20, .pipes = Pipes::kAccepted}).error().message(),
            "/dev/zero is too large: it has more than 1 MiB");
  std::istringstream fits("abc");
  EXPECT_EQ(ReadStream(&fits, {.bytes_max = 3}).value(), "abc");
  std::istringstream too_long("abcd");
  EXPECT_EQ(ReadStream(&too_long, {.bytes_max = 3}).error().code(), Errc::kInvalid);
}

TEST_F(ReadFileTest, DoesNotWaitAtAPipeWithoutAWriter) {
  const std::string path = folder_ + "/pipe";
  ASSERT_EQ(::mkfifo(path.c_str(), 0600), 0);
  for (const Pipes pipes : {Pipes::kRefused, Pipes::kIfOpen}) {
    EXPECT_EQ(ReadFile(path, {.bytes_max = 9, .pipes = pipes}).error().message(),
              path + " is a pipe or device: name a file");
  }
}

TEST_F(ReadFileTest, ReadsAnOpenPipeUnlessPipesAreRefused) {
  int ends[2];
  ASSERT_EQ(::pipe(ends), 0);
  const Descriptor reading(ends[0]);
  ASSERT_EQ(::write(Descriptor(ends[1]).get(), "abc", 3), 3);
  const std::string path = "/dev/fd/" + std::to_string(reading.get());
  EXPECT_FALSE(ReadFile(path, {.bytes_max = 9}));
  EXPECT_EQ(ReadFile(path, {.bytes_max = 9, .pipes = Pipes::kIfOpen}).value(), "abc");
}

TEST_F(ReadFileTest, NamesWhatCannotBeRead) {
  EXPECT_EQ(ReadFile(folder_ + "/none", {.bytes_max = 9}).error().code(), Errc::kNotFound);
  EXPECT_EQ(ReadFile(folder_, {.bytes_max = 9}).error().message(), "read " + folder_ + ": Is a directory");
}

TEST_F(ReadFileTest, FollowsALinkUnlessToldNotTo) {
  std::filesystem::create_symlink(Save("abc"), folder_ + "/link");
  EXPECT_EQ(ReadFile(folder_ + "/link", {.bytes_max = 9}).value(), "abc");
  EXPECT_FALSE(ReadFile(folder_ + "/link", {.bytes_max = 9, .follows_link = false}));
}

TEST_F(ReadFileTest, ChecksTheStartOfALongFileOnly) {
  const auto refuse = [](const std::string& start) -> Result<> {
    return Error(Errc::kInvalid, std::to_string(start.size()));
  };
  const ReadFileOptions options{.bytes_max = 1u << 20, .name = "list", .check_start = refuse};
  EXPECT_TRUE(ReadFile(Save(std::string(65'536, 'a')), options));
  EXPECT_EQ(ReadFile(Save(std::string(65'537, 'a')), options).error().message(), "list: 65536");
}

}  // namespace
}  // namespace base
