#include "filter/decoder/archive_listing.h"

#include <string>
#include <vector>

#include <archive.h>
#include <archive_entry.h>
#include <gtest/gtest.h>

namespace filter::decoder {
namespace {

std::string PackedBy(int format, int filter, const std::vector<std::string>& names) {
  std::string bytes(1u << 20, '\0');
  std::size_t size = 0;
  ::archive* const writer = archive_write_new();
  archive_write_set_format(writer, format);
  archive_write_add_filter(writer, filter);
  archive_write_open_memory(writer, bytes.data(), bytes.size(), &size);
  for (const std::string& name : names) {
    archive_entry* const entry = archive_entry_new();
    archive_entry_set_pathname(entry, name.c_str());
    archive_entry_set_filetype(entry, AE_IFREG);
    archive_entry_set_size(entry, 4);
    archive_write_header(writer, entry);
    archive_write_data(writer, "text", 4);
    archive_entry_free(entry);
  }
  archive_write_free(writer);
  return bytes.substr(0, size);
}

TEST(ArchiveListing, NamesTheFirstFileOfEachKindHoweverManyComeBefore) {
  std::vector<std::string> names;
  names.reserve(503);
  for (int i = 0; i < 500; ++i) names.push_back("scan" + std::to_string(i) + ".jpg");
  names.insert(names.end(), {"tools/run.bat", "./start.bat", "viewer.exe"});
  for (const auto& [format, filter] :
       {std::pair(ARCHIVE_FORMAT_7ZIP, ARCHIVE_FILTER_NONE), std::pair(ARCHIVE_FORMAT_TAR_USTAR, ARCHIVE_FILTER_NONE),
        std::pair(ARCHIVE_FORMAT_TAR_GNUTAR, ARCHIVE_FILTER_GZIP),
        std::pair(ARCHIVE_FORMAT_TAR_PAX_RESTRICTED, ARCHIVE_FILTER_XZ)}) {
    const std::string file = PackedBy(format, filter, names);
    EXPECT_TRUE(NeedsListing(file)) << format;
    EXPECT_EQ(ListArchive(file), "-scan0.jpg\n-tools/run.bat\n-start.bat\n-viewer.exe\n") << format;
  }
}

TEST(ArchiveListing, GivesNoLineForAStreamWithoutAName) {
  EXPECT_EQ(ListArchive(PackedBy(ARCHIVE_FORMAT_RAW, ARCHIVE_FILTER_BZIP2, {"report.xml"})), "");
}

TEST(ArchiveListing, FailsWhereTheNamesAreCutOff) {
  const std::string file = PackedBy(ARCHIVE_FORMAT_7ZIP, ARCHIVE_FILTER_NONE, {"viewer.exe"});
  EXPECT_EQ(ListArchive(file.substr(0, 40)), std::nullopt);
}

TEST(ArchiveListing, ParsesOnlyWholeLines) {
  const Archive listing = ParseListing("-a.txt\n\neb.exe\n-cut");
  ASSERT_EQ(listing.files.size(), 2u);
  EXPECT_EQ(listing.files[1].name, "b.exe");
  EXPECT_TRUE(listing.files[1].is_encrypted);
  EXPECT_FALSE(listing.files[0].is_encrypted);
}

}  // namespace
}  // namespace filter::decoder
