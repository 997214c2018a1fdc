#include "filter/decoder/documents/unzip.h"

#include <gtest/gtest.h>

#include "filter/decoder/archive_testing.h"

namespace filter::decoder {
namespace {

TEST(Unzip, KeepsNoBytesOfAPicture) {
  std::size_t bytes_left = 10'000;
  const UnzippedArchive archive =
      Unzip(ZipFiles({{"a\\photo.jpg", std::string(99'999, '\1')}, {"notes", "text"}}), &bytes_left);
  ASSERT_EQ(archive.files.size(), 2u);
  EXPECT_EQ(archive.files[0].name, "a/photo.jpg");
  EXPECT_EQ(archive.files[0].outcome, TextOutcome::kUnreadable);
  EXPECT_EQ(archive.files[1].bytes, "text");
  EXPECT_EQ(bytes_left, 9'996u);
}

TEST(Unzip, AHugeFileLeavesRoomForTheNextButAllShareTheLimit) {
  std::vector<PackedFile> files(50, {"huge", std::string(200'000, 'a')});
  files[1] = {"small", "text"};
  std::size_t bytes_left = 100'000;
  const UnzippedArchive archive = Unzip(ZipFiles(files), &bytes_left);
  ASSERT_EQ(archive.files.size(), files.size());
  std::size_t unzipped_bytes = 0;
  for (const UnzippedFile& file : archive.files) {
    EXPECT_EQ(file.outcome, file.name == "small" ? TextOutcome::kExtracted : TextOutcome::kTooLarge);
    unzipped_bytes += file.bytes.size();
  }
  EXPECT_EQ(unzipped_bytes + bytes_left, 100'000u);
}

}  // namespace
}  // namespace filter::decoder
