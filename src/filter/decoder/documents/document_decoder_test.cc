#include "filter/decoder/documents/document_decoder.h"

#include <cerrno>
#include <filesystem>
#include <fstream>
#include <sstream>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>
#include <unistd.h>

#include "base/random.h"
#include "base/seed_testing.h"
#include "filter/decoder/decoder_main.h"
#include "filter/decoder/documents/office_text.h"
#include "mail/text/charset.h"

namespace filter::decoder {
namespace {

using enum TextOutcome;

// test/e2e/fixtures/office_files.py writes these files.
constexpr std::string_view kOfficeCorpus = "test/corpus/office_text/";

// This test program is its own decoder process, as `posthorn` is.
class DecoderProcessEntry : public testing::Environment {
  void SetUp() override {
    if (IsDecoderProcess(program_invocation_name)) ::_exit(RunDecoderProcess());
  }
};
// NOLINTNEXTLINE(clang-analyzer-cplusplus.NewDeleteLeaks): GoogleTest owns it.
[[maybe_unused]] testing::Environment* const kDecoderEntry = testing::AddGlobalTestEnvironment(new DecoderProcessEntry);

std::string OfficeFile(const std::string& name) {
  std::ostringstream bytes;
  bytes << std::ifstream(std::string(kOfficeCorpus) + name).rdbuf();
  return bytes.str();
}

class DocumentDecoderTest : public testing::Test {
 protected:
  DocumentDecoderTest() { std::filesystem::create_directory(folder_); }
  ~DocumentDecoderTest() override { std::filesystem::remove_all(folder_); }

  // A decoder whose pdftotext is this Python code, where `say` writes bytes.
  DocumentDecoder WithPdftotext(std::string_view code) const {
    // In the sandbox Python cannot open a script in its usual way.
    std::ofstream(folder_ + "/pdftotext") << R"(#!/usr/bin/python3 -IScimport sys; exec(open(sys.argv[1]).read())
import os, signal
signal.signal(signal.SIGXFSZ, signal.SIG_DFL)
def say(data): os.write(1, data)
)" << code;
    std::filesystem::permissions(folder_ + "/pdftotext", std::filesystem::perms::owner_all);
    return {std::string(kOwnProgram), folder_};
  }

  const std::string folder_ = testing::TempDir() + "poppler-" + base::RandomHex(8);
  DocumentDecoder decoder_{std::string(kOwnProgram), "/usr/bin"};
};

TEST(MayBeDocument, GoesByTheTypeOrTheName) {
  EXPECT_TRUE(MayBeDocument("Application/PDF", ""));
  EXPECT_TRUE(MayBeDocument("application/vnd.oasis.opendocument.text", "offer.bin"));
  EXPECT_TRUE(MayBeDocument("application/zip", "Offer 1.2.XLSX "));
  EXPECT_TRUE(MayBeDocument("application/octet-stream", "offer"));
  EXPECT_FALSE(MayBeDocument("application/octet-stream", "offer.pdf.exe"));
  EXPECT_FALSE(MayBeDocument("image/png", ""));
}

TEST_F(DocumentDecoderTest, ReadsEveryFormat) {
  for (const std::string ending : {"pdf", "docx", "xlsx", "pptx", "odt", "ods", "odp", "doc", "xls", "ppt"}) {
    const DocumentText found = decoder_.Extract(OfficeFile("offer." + ending));
    EXPECT_EQ(found.outcome, kExtracted) << ending << ": " << found.problem;
    EXPECT_EQ(found.text, "Offer for Müller & Co final price") << ending;
  }
  EXPECT_EQ(decoder_.Extract(R"({\rtf1\ansi\ansicpg1251 \'e4\'e0\par yes})").text, "да yes");
  EXPECT_EQ(decoder_.Extract(OfficeFile("hyphen.pdf")).text, "the agreement holds");
  EXPECT_THAT(decoder_.Extract(OfficeFile("long.doc")).text, testing::EndsWith("word last"));
  EXPECT_THAT(decoder_.Extract(OfficeFile("slides.pptx")).text, testing::EndsWith("word last"));
}

TEST_F(DocumentDecoderTest, ReadsAWorkbookWhoseStreamsShareOneChainOfSectors) {
  const DocumentText found = decoder_.Extract(OfficeFile("one_chain.xls"));
  EXPECT_EQ(found.outcome, kExtracted);
  EXPECT_THAT(found.text, testing::EndsWith("word last"));
}

TEST_F(DocumentDecoderTest, ReadsHtmlThatWasExportedAsAnOfficeFile) {
  using namespace std::string_view_literals;
  EXPECT_EQ(decoder_.Extract("\xef\xbb\xbf\r\n<table><tr><td>m&uuml;ller<td>4711</table>").text, "müller 4711");
  EXPECT_EQ(decoder_.Extract("<html><meta charset=windows-1251><style>p{}</style><p>\xe4\xe0").text, "да");
  EXPECT_EQ(decoder_.Extract("<p>f\xfcr 5\x80").text, "für 5€") << "without a label";
  EXPECT_EQ(decoder_.Extract("\xff\xfe<\0p\0>\0\xfc\0"sv).text, "ü");
}

TEST_F(DocumentDecoderTest, NamesWhyAFileHasNoText) {
  const std::vector<std::pair<std::string, std::string_view>> cases = {
      {OfficeFile("scan.pdf"), "no_text"},
      {OfficeFile("encrypted.pdf"), "encrypted"},
      {OfficeFile("encrypted.docx"), "encrypted"},
      {OfficeFile("offer.pdf").substr(0, 100), "unreadable"},
      {OfficeFile("offer.doc").substr(0, 1000), "unreadable"},
      {"", "unreadable"},
      {"a,b\n", "unreadable"},
      {"%PDF-" + std::string(kDocumentBytesMax, ' '), "too_large"},
  };
  for (const auto& [file, outcome] : cases) {
    const DocumentText found = decoder_.Extract(file);
    EXPECT_EQ(NameOf(found.outcome), outcome) << file.size() << " bytes";
    EXPECT_EQ(found.text, "");
  }
}

TEST_F(DocumentDecoderTest, KeepsTheBeginningOfATruncatedArchive) {
  const DocumentText found = decoder_.Extract(OfficeFile("slides.pptx").substr(0, 2000));
  EXPECT_EQ(found.outcome, kUnreadable);
  EXPECT_THAT(found.text, testing::StartsWith("word word"));
}

TEST_F(DocumentDecoderTest, CutsEndlessText) {
  const DocumentText found = WithPdftotext("while True: say(b'\\xc3\\xbc ' * 9999)").Extract("%PDF-");
  EXPECT_EQ(found.outcome, kCut);
  EXPECT_EQ(found.text.size(), kDocumentTextBytesMax - 2);
}

TEST_F(DocumentDecoderTest, StopsADecoderAtItsLimit) {
  const DocumentText found = WithPdftotext("say(b'first')\nwhile True: say(b' ' * 9999)").Extract("%PDF-");
  EXPECT_EQ(found.outcome, kTooLarge);
  EXPECT_EQ(found.text, "first");
}

TEST_F(DocumentDecoderTest, CleansWhatADecoderWrites) {
  EXPECT_EQ(WithPdftotext(R"(say(b' a\0b\xffc\r\n\033d '))").Extract("%PDF-").text, "a b c d");
}

TEST_F(DocumentDecoderTest, AMissingDecoderIsNotTheFaultOfTheFile) {
  DocumentDecoder without_poppler(std::string(kOwnProgram), folder_);
  const DocumentText found = without_poppler.Extract(OfficeFile("offer.pdf"));
  EXPECT_EQ(found.outcome, kUnavailable);
  EXPECT_THAT(found.problem, testing::HasSubstr("install poppler-utils"));
  EXPECT_EQ(without_poppler.Extract(OfficeFile("offer.docx")).outcome, kExtracted);
  EXPECT_EQ(DocumentDecoder(folder_ + "/posthorn", "/usr/bin").Extract("%PDF-").outcome, kUnavailable);
}

TEST_F(DocumentDecoderTest, AStopEndsTheWaitAndTheNextFileIsRead) {
  DocumentDecoder hanging = WithPdftotext("import time\ntime.sleep(3600)");
  {
    const std::jthread waiting(
        [&hanging](const std::stop_token& stop) { EXPECT_EQ(hanging.Extract("%PDF-", stop).outcome, kUnavailable); });
  }
  EXPECT_EQ(hanging.Extract(OfficeFile("offer.odt")).outcome, kExtracted);
}

TEST_F(DocumentDecoderTest, RunsAtTheLowestPriority) {
  ASSERT_EQ(decoder_.Extract(OfficeFile("offer.odt")).outcome, kExtracted);
  id_t process = 0;
  ASSERT_TRUE(std::ifstream("/proc/thread-self/children") >> process);
  EXPECT_EQ(::getpriority(PRIO_PROCESS, process), 19);
}

TEST(OfficeText, OfADamagedFileIsValidText) {
  base::Random random(base::SeedOfTest());
  for (const auto& entry : std::filesystem::directory_iterator(kOfficeCorpus)) {
    const std::string whole = OfficeFile(entry.path().filename());
    for (int round = 0; round < 200; ++round) {
      std::string file = whole.substr(0, random.OneIn(4) ? 1 + random.Below(whole.size()) : whole.size());
      // Small numbers make loops of sectors and of directory entries.
      for (int i = 0; i < 8; ++i) file[random.Below(file.size())] = static_cast<char>(random.Below(i % 2 ? 8 : 256));
      const OfficeText found = ReadOfficeText(file);
      ASSERT_TRUE(mail::IsValidUtf8(found.text) && !found.text.contains("  ")) << entry.path();
      ASSERT_FALSE(found.outcome == kExtracted && found.text.empty()) << entry.path();
    }
  }
}

}  // namespace
}  // namespace filter::decoder
