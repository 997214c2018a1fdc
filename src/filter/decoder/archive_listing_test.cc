#include "filter/decoder/archive_listing.h"

#include <string>
#include <vector>

#include <archive.h>
#include <archive_entry.h>
#include <gtest/gtest.h>

#include "base/base64.h"

namespace filter::decoder {
namespace {

std::string PackedBy(int format, int filter, const std::vector<std::string>& names,
                     const std::string& content = "text") {
  std::string bytes(1u << 20, '\0');
  std::size_t size = 0;
  ::archive* const writer = archive_write_new();
  archive_write_set_format(writer, format);
  archive_write_add_filter(writer, filter);
  archive_write_set_bytes_in_last_block(writer, 1);
  archive_write_open_memory(writer, bytes.data(), bytes.size(), &size);
  for (const std::string& name : names) {
    archive_entry* const entry = archive_entry_new();
    archive_entry_set_pathname(entry, name.c_str());
    archive_entry_set_filetype(entry, AE_IFREG);
    archive_entry_set_size(entry, static_cast<la_int64_t>(content.size()));
    archive_write_header(writer, entry);
    archive_write_data(writer, content.data(), content.size());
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
    EXPECT_EQ(ListArchive(file), "-scan0.jpg\n-tools/run.bat\n-viewer.exe\n") << format;
  }
}

TEST(ArchiveListing, GivesNoLineForAStreamWithoutAName) {
  EXPECT_EQ(ListArchive(PackedBy(ARCHIVE_FORMAT_RAW, ARCHIVE_FILTER_BZIP2, {"report.xml"})), "");
}

TEST(ArchiveListing, SaysIfSomeNamesCannotBeRead) {
  const std::string file = PackedBy(ARCHIVE_FORMAT_7ZIP, ARCHIVE_FILTER_NONE, {"viewer.exe"});
  EXPECT_TRUE(ParseListing(ListArchive(file.substr(0, 40))).hides_names);
  std::string tar = PackedBy(ARCHIVE_FORMAT_TAR_USTAR, ARCHIVE_FILTER_NONE, {"a.txt", "b.txt", "viewer.exe"});
  tar[1024] = 'x';  // The second header no longer matches its checksum.
  EXPECT_EQ(ListArchive(tar), "-a.txt\n?\n");
  EXPECT_EQ(ListArchive(PackedBy(ARCHIVE_FORMAT_ZIP, ARCHIVE_FILTER_NONE, {"old.arj"})), "-old.arj\n?\n");
}

TEST(ArchiveListing, MissesNoNameOfAnArchiveThatEndsWithinAFile) {
  const std::string tar = PackedBy(ARCHIVE_FORMAT_TAR_USTAR, ARCHIVE_FILTER_NONE, {"a.jpg"}, std::string(9000, 'x'));
  EXPECT_EQ(ListArchive(tar.substr(0, 5000)), "-a.jpg\n");
  const std::string zip = PackedBy(ARCHIVE_FORMAT_ZIP, ARCHIVE_FILTER_NONE, {"a.jpg", "b.jpg"});
  EXPECT_EQ(ListArchive(zip.substr(0, zip.find("b.jpg"))), "-a.jpg\n");
}

TEST(ArchiveListing, OpensInnerArchivesUpToFourLevels) {
  std::string file = PackedBy(ARCHIVE_FORMAT_7ZIP, ARCHIVE_FILTER_NONE, {"run.bat"});
  EXPECT_EQ(ListArchive(PackedBy(ARCHIVE_FORMAT_ZIP, ARCHIVE_FILTER_NONE, {"src/a.7z"}, file)),
            "-src/a.7z\n-src/run.bat\n");
  for (int depth = 2; depth <= 5; ++depth) {
    file = PackedBy(ARCHIVE_FORMAT_ZIP, ARCHIVE_FILTER_NONE, {"a.zip"}, file);
    EXPECT_EQ(ListArchive(file), depth <= 4 ? "-a.zip\n-run.bat\n" : "-a.zip\n?\n") << depth;
  }
  const std::string stream = PackedBy(ARCHIVE_FORMAT_RAW, ARCHIVE_FILTER_XZ, {"x"});
  EXPECT_EQ(ListArchive(PackedBy(ARCHIVE_FORMAT_ZIP, ARCHIVE_FILTER_NONE, {"a.exe.xz"}, stream)),
            "-a.exe.xz\n-a.exe\n");
  EXPECT_TRUE(
      ParseListing(ListArchive(PackedBy(ARCHIVE_FORMAT_ZIP, ARCHIVE_FILTER_NONE, {"a.arj.xz"}, stream))).hides_names);
}

std::string ZipOf(const std::string& name, const std::string& content) {
  return PackedBy(ARCHIVE_FORMAT_ZIP, ARCHIVE_FILTER_NONE, {name}, content);
}

std::string SavedMailWith(const std::string& name, const std::string& content) {
  return "Content-Type: multipart/mixed; boundary=b\r\n\r\n--b\r\n\r\nHello\r\n--b\r\n"
         "Content-Type: application/octet-stream; name=" +
         name + "\r\nContent-Transfer-Encoding: base64\r\n\r\n" + base::EncodeBase64(content) + "\r\n--b--\r\n";
}

TEST(ArchiveListing, KnowsProgramsAndInnerArchivesByTheirFirstBytes) {
  const std::string program = "MZ" + std::string(100, '\0');
  EXPECT_EQ(ListArchive(ZipOf("bill.pdf", program)), "-bill.pdf\n!bill.pdf\n");
  EXPECT_EQ(ListArchive(PackedBy(ARCHIVE_FORMAT_7ZIP, ARCHIVE_FILTER_NONE, {"a/bill"}, program)), "-a/bill\n!a/bill\n");
  EXPECT_EQ(ListArchive(PackedBy(ARCHIVE_FORMAT_TAR_USTAR, ARCHIVE_FILTER_GZIP, {"a"}, "\177ELF\2")), "-a\n!a\n");
  EXPECT_EQ(ListArchive(PackedBy(ARCHIVE_FORMAT_RAW, ARCHIVE_FILTER_XZ, {"a"}, program)), "!\n");
  EXPECT_EQ(ListArchive(ZipOf("inner.dat", ZipOf("bill.exe", "text"))), "-inner.dat\n-bill.exe\n");
}

// Unpacking it could exceed the decoder's time, and an honest archive would then go to Junk.
TEST(ArchiveListing, JudgesALarge7zByItsNames) {
  const std::string small = PackedBy(ARCHIVE_FORMAT_7ZIP, ARCHIVE_FILTER_NONE, {"a.pdf"}, "\177ELF\2");
  EXPECT_EQ(ListArchive(small), "-a.pdf\n!a.pdf\n");
  EXPECT_EQ(ListArchive(small + std::string(8u << 20, '\0')), "-a.pdf\n");
}

TEST(ArchiveListing, NeedsTheBytesOfAFileOnlyIfItsNameLeavesADoubt) {
  const auto with_unknown_method = [](const std::string& name) {
    std::string zip = ZipOf(name, "text");
    zip[8] = zip[zip.find("PK\x01\x02") + 10] = 9;  // Deflate64, which libarchive lacks.
    return zip;
  };
  EXPECT_EQ(ListArchive(with_unknown_method("bill.pdf")), "-bill.pdf\n");
  EXPECT_EQ(ListArchive(with_unknown_method("bill.com")), "-bill.com\n?\n");
  EXPECT_EQ(ListArchive(with_unknown_method("bill.eml")), "-bill.eml\n?\n");
  EXPECT_EQ(ListArchive(ZipOf("notes.txt", "Rar!\x1a\x07 is how such archives begin")), "-notes.txt\n");
}

TEST(ArchiveListing, NamesTheFilesOfASavedMail) {
  EXPECT_EQ(ListArchive(SavedMailWith("bill.exe", "text")), "-bill.exe\n");
  EXPECT_EQ(ListArchive(SavedMailWith("bill.pdf", "\177ELF\2")), "-bill.pdf\n!bill.pdf\n");
  EXPECT_EQ(ListArchive(SavedMailWith("a.zip", ZipOf("bill.js", "text"))), "-a.zip\n-bill.js\n");
  EXPECT_EQ(ListArchive(ZipOf("a.eml", SavedMailWith("bill.exe", "text"))), "-a.eml\n-bill.exe\n");
  EXPECT_EQ(ListArchive(ZipOf("About Node.js.eml", "Subject: About Node.js\r\n\r\nHello")), "-About Node.js.eml\n");
  EXPECT_EQ(ListArchive(SavedMailWith("a.wim", "MSWIM")), "-a.wim\n?\n");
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
