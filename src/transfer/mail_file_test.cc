#include "transfer/mail_file.h"

#include <gmock/gmock.h>
#include <sys/mman.h>

#include "base/descriptor.h"
#include "transfer/compress_testing.h"

namespace transfer {
namespace {

using base::Errc;
using testing::HasSubstr;

base::Result<MailFile> Open(std::string_view bytes) {
  base::Descriptor file(::memfd_create("mail", MFD_CLOEXEC));
  CHECK(WriteAll(file.get(), bytes, "mail").has_value());
  return MailFile::Open(std::move(file));
}

base::Result<std::string> ReadAll(std::string_view bytes) {
  ASSIGN_OR_RETURN(MailFile file, Open(bytes));
  return file.Read(0, 1u << 30);
}

// Larger than the pieces in which it is read, and nowhere the same.
std::string Text(std::size_t bytes) {
  std::string text;
  for (int line = 0; text.size() < bytes; ++line) text += "line " + std::to_string(line * 7919) + " of a mail\n";
  return text;
}

TEST(MailFile, ReadsWhatIsCompressedInAnyWayAsItWas) {
  const std::string text = Text(700'000);
  EXPECT_EQ(ReadAll(text), text);
  for (const auto& [format, bytes] : CompressedInAllWays(text)) {
    SCOPED_TRACE(format);
    EXPECT_LT(bytes.size(), text.size());
    EXPECT_EQ(ReadAll(bytes), text);
    // Only the last format has no streams that may stand behind one another.
    if (format != "LZ4") EXPECT_EQ(ReadAll(bytes + bytes), text + text);
  }
}

// `text` is ASCII.
std::string InUtf16(std::string_view text) {
  std::string wide = "\xff\xfe";
  for (const char c : text) wide.append(1, c).push_back('\0');
  return wide;
}

TEST(MailFile, ReadsWhatWasSavedInAnotherFormAsItWas) {
  const std::string text = Text(300'000);
  EXPECT_EQ(ReadAll(InUtf16(text)), text);
  EXPECT_EQ(ReadAll(InUtf16(text).substr(2)), text);
  EXPECT_EQ(ReadAll("\xef\xbb\xbf" + text), text);
  EXPECT_EQ(ReadAll("A: b\r\r\n\r\r\nc\r\r\n"), "A: b\r\n\r\nc\r\n");
}

TEST(MailFile, GivesAnyPartInAnyOrder) {
  const std::string text = Text(300'000);
  std::vector<std::pair<std::string, std::string>> files = CompressedInAllWays(text);
  files.emplace_back("UTF-16", InUtf16(text));
  files.emplace_back("as it is", text);
  for (const auto& [format, bytes] : files) {
    SCOPED_TRACE(format);
    auto file = Open(bytes);
    ASSERT_TRUE(file.has_value());
    for (const std::size_t offset : {0u, 100u, 70'000u, 250'000u, 5u, 299'990u, 400'000u, 0u}) {
      EXPECT_EQ(file->Read(offset, 90'000), offset < text.size() ? text.substr(offset, 90'000) : "") << offset;
    }
  }
}

TEST(MailFile, TellsDamageAndWhatIsCutShort) {
  const std::string text = Text(200'000);
  for (const auto& [format, bytes] : CompressedInAllWays(text)) {
    SCOPED_TRACE(format);
    std::string rotten = bytes;
    rotten[rotten.size() / 2] ^= 0x10;
    const auto read = ReadAll(rotten);
    // Dovecot's LZ4 has no checksum.
    if (format != "LZ4") {
      ASSERT_FALSE(read.has_value());
      EXPECT_EQ(read.error().code(), Errc::kCorrupt);
    }
    const auto cut = ReadAll(std::string_view(bytes).substr(0, bytes.size() - 5));
    ASSERT_FALSE(cut.has_value());
    EXPECT_THAT(cut.error().message(), HasSubstr("its end is missing"));
  }
}

TEST(MailFile, RefusesWhatItCannotRead) {
  const std::pair<std::string, std::string> rows[] = {{std::string("CRYPTED\x03\x07\x02", 10), "import imap"},
                                                      {"\x04\x22\x4d\x18 lz4", "decompress it first"},
                                                      {"\x1f\x9d compress", "decompress it first"}};
  for (const auto& [bytes, what_to_do] : rows) {
    const auto file = Open(bytes);
    ASSERT_FALSE(file.has_value());
    EXPECT_EQ(file.error().code(), Errc::kUnsupported);
    EXPECT_THAT(file.error().message(), HasSubstr(what_to_do));
  }
}

}  // namespace
}  // namespace transfer
