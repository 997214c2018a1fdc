#include "filter/attachments/file_kind.h"

#include <cstdint>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <zlib.h>

#include "base/bytes.h"
#include "base/random.h"
#include "base/seed_testing.h"
#include "filter/decoder/archive.h"

namespace filter {
namespace {

using namespace std::string_literals;

struct Zipped {
  std::string name;
  std::string data = "data";
  bool is_encrypted = false;
  bool is_deflated = false;
  bool size_follows = false;
};

std::string Deflate(const std::string& data) {
  std::string out(data.size() + 100, '\0');
  z_stream stream{};
  EXPECT_EQ(deflateInit2(&stream, 9, Z_DEFLATED, -MAX_WBITS, 8, Z_DEFAULT_STRATEGY), Z_OK);
  stream.next_in = reinterpret_cast<Bytef*>(const_cast<char*>(data.data()));
  stream.avail_in = static_cast<uInt>(data.size());
  stream.next_out = reinterpret_cast<Bytef*>(out.data());
  stream.avail_out = static_cast<uInt>(out.size());
  EXPECT_EQ(deflate(&stream, Z_FINISH), Z_STREAM_END);
  out.resize(stream.total_out);
  deflateEnd(&stream);
  return out;
}

std::string Zip(const std::vector<Zipped>& files) {
  std::string bytes;
  for (const Zipped& file : files) {
    const std::string packed = file.is_deflated ? Deflate(file.data) : file.data;
    base::Encoder out(bytes);
    bytes += "PK\x03\x04";
    out.U16(20);
    out.U16(static_cast<std::uint16_t>((file.is_encrypted ? 1 : 0) | (file.size_follows ? 8 : 0)));
    out.U16(file.is_deflated ? 8 : 0);
    out.U32(0);  // Time.
    out.U32(0);  // Checksum: nobody checks it.
    out.U32(file.size_follows ? 0 : static_cast<std::uint32_t>(packed.size()));
    out.U32(file.size_follows ? 0 : static_cast<std::uint32_t>(file.data.size()));
    out.U16(static_cast<std::uint16_t>(file.name.size()));
    out.U16(0);
    bytes += file.name + packed;
    if (file.size_follows) bytes += "PK\x07\x08" + std::string(12, '\0');
  }
  return bytes + "PK\x01\x02";
}

std::string FromHex(std::string_view hex) {
  std::string bytes;
  for (std::size_t at = 0; at < hex.size(); at += 2) {
    bytes += static_cast<char>(std::stoi(std::string(hex.substr(at, 2)), nullptr, 16));
  }
  return bytes;
}

const std::string kCompoundFile = FromHex("d0cf11e0a1b11ae1") + std::string(504, '\0');

std::string Utf16(const std::string& text) {
  std::string wide;
  for (const char c : text) wide += {c, '\0'};
  return wide;
}

// Archives of RAR 5 and 4 with one file, as other programs read them too.
const std::string kRar5Program = FromHex(
    "526172211a070100c51a333203010000e1c59a251502020404042063f3f3ad00000862696c6c2e6578656461746119b23a3503050000");
const std::string kRar5Encrypted = FromHex(
    "526172211a070100c51a333203010000d7a53dab3b0203250404042063f3f3ad00000862696c6c2e747874240100000f737373737373737373"
    "73737373737373696969696969696969696969696969696461746119b23a3503050000");
const std::string kRar4Program = FromHex(
    "526172211a0700cf907300000d00000000000000b64f740080280004000000040000000263f3f3ad00006b5a1d3008002000000062696c6c2e"
    "65786564617461c43d7b00400700");
const std::string kRar4Encrypted = FromHex(
    "526172211a0700cf907300000d00000000000000bcf0740480280004000000040000000263f3f3ad00006b5a1d3008002000000062696c6c2e"
    "74787464617461c43d7b00400700");

TEST(FileKind, IsKnownByTheBytesWhateverTheNameSays) {
  const std::string types =
      "<Types><Override PartName=\"/word/document.xml\" "
      "ContentType=\"application/vnd.ms-word.document.macroEnabled.main+xml\"/></Types>";
  const struct {
    std::string bytes;
    std::string_view reason;
    std::string_view what;
  } rows[] = {
      {"%PDF-1.7", "", ""},
      {"L\0\0\0\x01\x14\x02\0"s, "program_attached", "is a Windows shortcut"},
      {"ITSF\x03\0\0\0`"s, "program_attached", "is a Windows help file, which may run programs"},
      {"<html>\r\n<head><HTA:APPLICATION id=a>", "script_attached", "is a page that runs as a program"},
      {std::string(32769, '\0') + "CD001", "disk_image_attached", "is a disk image"},
      {std::string(32769, '\0') + "CD00", "", ""},
      {"vhdxfile", "disk_image_attached", "is a disk image"},
      {FromHex("e4525c7b8cd8a74daeb15378d02996d3"), "onenote_attached",
       "is a OneNote notebook, which may have programs in it"},
      {kCompoundFile, "", ""},
      {kCompoundFile + Utf16("_VBA_PROJECT"), "macros_attached", "has macros"},
      {kCompoundFile + "\x01\xb0\0Attribut\0e VB_Nam"s, "macros_attached", "has macros"},
      {Utf16("_VBA_PROJECT"), "", ""},
      {kCompoundFile + FromHex("84100c0000000000c000000000000046"), "program_attached", "installs a Windows program"},
      // Office since 2007. The list of types comes first, the macros may be far behind.
      {Zip({{.name = "[Content_Types].xml", .data = types, .is_deflated = true}, {.name = "word/document.xml"}}),
       "macros_attached", "has macros"},
      {Zip({{.name = "[Content_Types].xml", .data = types}}), "macros_attached", "has macros"},
      {Zip({{.name = "[Content_Types].xml", .data = "<Types/>", .is_deflated = true}, {.name = "xl/vbaProject.bin"}}),
       "macros_attached", "has macros"},
      {Zip({{.name = "[Content_Types].xml", .data = "<Types/>", .is_deflated = true}, {.name = "xl/workbook.xml"}}), "",
       ""},
  };
  for (const auto& row : rows) {
    const FileKind kind = KindOfFile("letter.pdf", row.bytes);
    EXPECT_EQ(kind.reason, row.reason) << row.what;
    EXPECT_EQ(kind.what, row.what);
  }
}

TEST(FileKind, OfAnArchiveIsThatOfItsWorstFile) {
  const struct {
    std::string bytes;
    std::string_view reason;
    std::string_view what;
  } rows[] = {
      {Zip({{.name = "a.txt"}, {.name = "b.pdf"}}), "", ""},
      {Zip({{.name = "a.txt"}, {.name = "bill.pdf.lnk"}}), "program_in_archive", "has \"bill.pdf.lnk\" in it"},
      {Zip({{.name = "a.txt", .size_follows = true}, {.name = "b.iso"}}), "program_in_archive", "has \"b.iso\" in it"},
      {Zip({{.name = "bills/"}, {.name = "bills/may.scr"}}), "program_in_archive", "has \"bills/may.scr\" in it"},
      {Zip({{.name = "xl/vbaProject.bin"}, {.name = "a.exe"}}), "program_in_archive", "has \"a.exe\" in it"},
      {Zip({{.name = "a.txt", .is_encrypted = true}}), "encrypted_archive", "has a password"},
      {Zip({{.name = "a.exe", .is_encrypted = true}}), "program_in_archive", "has \"a.exe\" in it"},
      {Zip({{.name = "more.zip"}}), "archive_in_archive", "has \"more.zip\" in it"},
      {Zip({{.name = "backup/more.zip"}}), "", ""},
      {kRar5Program, "program_in_archive", "has \"bill.exe\" in it"},
      {kRar5Encrypted, "encrypted_archive", "has a password"},
      {kRar4Program, "program_in_archive", "has \"bill.exe\" in it"},
      {kRar4Encrypted, "encrypted_archive", "has a password"},
      // Names are encrypted too: a header of encryption, and a flag of the archive.
      {"Rar!\x1a\x07\x01\0"s + FromHex("000000000204000000000000"), "encrypted_archive", "has a password"},
      {"Rar!\x1a\x07\0"s + FromHex("0000738000"
                                   "0d00000000000000"),
       "encrypted_archive", "has a password"},
  };
  for (const auto& row : rows) {
    const FileKind kind = KindOfFile("bills", row.bytes);
    EXPECT_EQ(kind.reason, row.reason) << row.what;
    EXPECT_EQ(kind.what, row.what);
  }
}

TEST(FileKind, IsAProgramInAnyFolderOfAnArchiveIfItIsOneOutside) {
  const std::string windows_program = "MZ" + std::string(100, '\0');
  const struct {
    std::string name;
    std::string bytes;
    bool is_program;
  } rows[] = {
      {"bill.js", "text", true},     {"bill.bat", "text", true},          {"bill.cmd", "text", true},
      {"bill.ps1", "text", true},    {"bill.jar", "text", true},          {"bill.url", "text", true},
      {"bill.sh", "text", false},    {"bill.py", "text", false},          {"example.com", "text", false},
      {"bill", "\177ELF\2\1", true}, {"bill.com", windows_program, true}, {"bill.pdf", windows_program, true},
  };
  for (const auto& [name, bytes, is_program] : rows) {
    EXPECT_EQ(KindOfFile(name, bytes).is_program, is_program) << name;
    for (const std::string folder : {"", "Bills/", "tool/src/lib/", "page_files\\"}) {
      const std::string zip = Zip({{.name = folder + name, .data = bytes, .is_deflated = true}});
      EXPECT_EQ(KindOfFile("bills.zip", zip).is_program, is_program) << folder << name;
    }
  }
}

TEST(FileKind, IsAProgramByItsNameAloneBehindAPassword) {
  for (const std::string name : {"Bills/bill.js", "Bills/bill.com"}) {
    EXPECT_TRUE(KindOfFile("bills.zip", Zip({{.name = name, .is_encrypted = true}})).is_program) << name;
  }
}

TEST(FileKind, HidesFilesInAFormatThatIsNotListed) {
  EXPECT_TRUE(KindOfFile("bills.wim", "MSWIM\0\0\0"s).hides_files);
  EXPECT_TRUE(KindOfFile("bills.cpio", "070701").hides_files);
  EXPECT_TRUE(KindOfFile("bill.eml", "PK: a header that passes for ZIP\r\n").hides_files);
  EXPECT_FALSE(KindOfFile("bill.eml", "From: ann@remote.test\r\n").hides_files);
}

TEST(FileKind, IsKnownByTheNameWhereTheBytesSayNothing) {
  const std::pair<std::string_view, std::string_view> rows[] = {
      {"letter", ""},
      {"letter.pdf", ""},
      {"ms", ""},
      {"a.ms", ""},
      {"a.settingcontent-ms", "script_attached"},
      {"a.pdf.HTA", "script_attached"},
      {"a.URL. .", "script_attached"},
      {"photos.iso", "disk_image_attached"},
      {"plan.xlsm", "macros_attached"},
      {"plan.xlsx", ""},
      {"more.zip", ""},
  };
  for (const auto& [name, reason] : rows) EXPECT_EQ(KindOfFile(name, "text").reason, reason) << name;
}

// A password, or macros, are as common in companies as elsewhere, and correspondents send each other programs.
TEST(FileKind, AloneMakesNoMailSuspect) {
  for (const std::string& bytes : {kRar5Program, kRar5Encrypted, "vhdxfile"s}) {
    EXPECT_LT(KindOfFile("a.exe", bytes).points, 6);
  }
}

TEST(Archive, IsReadAsFarAsItGoes) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  for (const std::string& whole : {Zip({{.name = "a"}, {.name = "b", .size_follows = true}, {.name = "c"}}),
                                   kRar5Program, kRar5Encrypted, kRar4Program, kRar4Encrypted}) {
    for (std::size_t size = 0; size <= whole.size(); ++size) KindOfFile("", whole.substr(0, size));
    for (int round = 0; round < 2000; ++round) {
      std::string damaged = whole;
      damaged[random.Below(damaged.size())] = static_cast<char>(random.Next());
      damaged[random.Below(damaged.size())] = static_cast<char>(random.Next());
      const auto archive = decoder::ReadArchive(damaged);
      if (archive) EXPECT_LE(archive->files.size(), 200U);
    }
  }
}

}  // namespace
}  // namespace filter
