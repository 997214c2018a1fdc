#include "search/index_file.h"

#include <algorithm>
#include <csignal>
#include <filesystem>
#include <fstream>

#include <gmock/gmock.h>
#include <gtest/gtest.h>
#include <sys/resource.h>

#include "base/seed_testing.h"
#include "mail/text/charset.h"
#include "mail/text/search_text.h"
#include "search/checksum_vfs.h"
#include "search/message_text.h"
#include "search/testing.h"

namespace search {
namespace {

using testing::ElementsAre;
using testing::IsEmpty;
using testing::Optional;

class IndexFileTest : public testing::Test {
 protected:
  void SetUp() override { ASSERT_TRUE(IndexFile::Create(path_, &stop_).has_value()); }

  // Their UIDs count from 1.
  base::Result<> Append(const std::vector<std::string>& messages,
                        std::size_t vocabulary_bytes_max = IndexFile::kVocabularyBytesMax) {
    ASSIGN_OR_RETURN(IndexFile file, IndexFile::Open(path_, &stop_));
    ASSIGN_OR_RETURN(Coverage coverage, file.ReadCoverage());
    Batch batch;
    for (const std::string& message : messages) batch.Add(++coverage.last_uid, message);
    coverage.messages = coverage.last_uid;
    return file.Append(batch, coverage, vocabulary_bytes_max);
  }
  base::Result<UidsOrAll> Find(const std::string& text) {
    ASSIGN_OR_RETURN(IndexFile file, IndexFile::Open(path_, &stop_));
    ASSIGN_OR_RETURN(IndexFile::Found found, file.Find({&text, 1}));
    return std::move(found.uids.front());
  }
  void FlipBit(std::uint64_t offset) {
    std::fstream file(path_, std::ios::in | std::ios::out | std::ios::binary);
    const int byte = file.seekg(static_cast<std::streamoff>(offset)).get();
    file.seekp(static_cast<std::streamoff>(offset)).put(static_cast<char>(byte ^ 1));
  }
  static std::vector<std::string> Messages(RandomMail* mail, std::size_t count) {
    std::vector<std::string> messages(count);
    for (std::string& message : messages) message = mail->Message();
    return messages;
  }

  store::TestFolder folder_;
  std::string path_ = (folder_ / "index.sqlite").string();
  std::atomic<bool> stop_{false};
};

TEST_F(IndexFileTest, NarrowsToTheMessagesThatHaveTheText) {
  ASSERT_TRUE(Append({"Subject: Invoice\r\n\r\nGröße 4711\r\n", "\r\n東京都の会議\r\n"}).has_value());
  ASSERT_TRUE(Append({"\r\nvoice over dGhpcyBpcyBhbiBpZA9\r\n", "\r\nover voice, 京都\r\n"}).has_value());
  EXPECT_THAT(*Find("VOICE"), Optional(ElementsAre(1, 3, 4)));
  EXPECT_THAT(*Find(" voice"), Optional(ElementsAre(3, 4)));
  EXPECT_THAT(*Find("GRÖSSE"), Optional(ElementsAre(1)));
  EXPECT_THAT(*Find("京"), Optional(ElementsAre(2, 4)));
  EXPECT_THAT(*Find("東京"), Optional(ElementsAre(2)));
  EXPECT_THAT(*Find("hpcyBpc"), Optional(ElementsAre(3)));
  EXPECT_THAT(*Find("pcyBpc"), Optional(ElementsAre(3)));
  EXPECT_THAT(*Find("nowhere"), Optional(IsEmpty()));
}

TEST_F(IndexFileTest, NarrowsForThreeLettersAtAnyPlaceOfAnId) {
  ASSERT_TRUE(
      Append({"\r\n4711x\r\n", "\r\n47vat11\r\n", "\r\n471vat\r\n", "\r\n4ävat1\r\n", "\r\nVAT\r\n"}).has_value());
  EXPECT_THAT(*Find("vat"), Optional(ElementsAre(2, 3, 4, 5)));
}

TEST_F(IndexFileTest, DoesNotNarrowForATextWithoutWords) {
  ASSERT_TRUE(Append({"\r\n東京 \" OR *\r\n"}).has_value());
  for (const char* text : {"", " ", "\" *", "\x9d"}) EXPECT_EQ(Find(text).value(), std::nullopt) << text;
}

TEST_F(IndexFileTest, KeepsAMessageWithTooMuchTextAsACandidate) {
  ASSERT_TRUE(Append({"\r\nsmall\r\n", "\r\n" + std::string(kMessageTextBytesMax + 1, '-')}).has_value());
  EXPECT_THAT(*Find("nowhere"), Optional(ElementsAre(2)));
}

TEST_F(IndexFileTest, MissesNoSubstringEvenWithAFullVocabulary) {
  RandomMail mail(base::SeedOfTest());
  std::vector<std::string> texts;
  for (int batch = 0; batch < 4; ++batch) {
    const std::vector<std::string> messages = Messages(&mail, 40);
    ASSERT_TRUE(Append(messages, 8000).has_value());
    for (const std::string& message : messages) texts.push_back(FoldedTextOf(message).value());
  }
  int narrowed = 0;
  for (int round = 0; round < 1000; ++round) {
    const std::string needle = mail.Needle();
    const std::string folded = mail::FoldForSearch(needle);
    const UidsOrAll uids = Find(needle).value();
    if (!uids.has_value()) continue;
    narrowed += uids->size() < texts.size() / 4 ? 1 : 0;
    for (std::uint32_t uid = 1; uid <= texts.size(); ++uid) {
      ASSERT_TRUE(std::ranges::binary_search(*uids, uid) || !texts[uid - 1].contains(folded))
          << needle << " in " << uid;
    }
  }
  EXPECT_GT(narrowed, 300);
}

TEST_F(IndexFileTest, AMergeSavesSpaceAndKeepsTheAnswers) {
  RandomMail mail(1);
  for (int batch = 0; batch < 6; ++batch) ASSERT_TRUE(Append(Messages(&mail, 100)).has_value());
  const UidsOrAll before = Find("schkova").value();
  const auto size_before = std::filesystem::file_size(path_);
  IndexFile file = IndexFile::Open(path_, &stop_).value();
  while (file.MergeSome().value()) {
  }
  EXPECT_LT(std::filesystem::file_size(path_), size_before);
  EXPECT_EQ(Find("schkova").value(), before);
  EXPECT_EQ(file.ReadCoverage()->merged_messages, 600u);
}

TEST_F(IndexFileTest, AFlippedBitGivesAnErrorOrTheSameAnswer) {
  ASSERT_TRUE(Append({"\r\nalpha\r\n", "\r\nbravo alpha\r\n"}).has_value());
  int errors = 0;
  // SQLite fills a page from its end.
  for (std::uint64_t end = kPageBytes; end <= std::filesystem::file_size(path_); end += kPageBytes) {
    for (std::uint64_t offset = end - 64; offset < end; ++offset) {
      FlipBit(offset);
      const auto uids = Find("alpha");
      FlipBit(offset);
      ASSERT_TRUE(uids.has_value() ? *uids == UidsOrAll({1, 2}) : uids.error().code() == base::Errc::kCorrupt)
          << offset;
      errors += uids.has_value() ? 0 : 1;
    }
  }
  EXPECT_GT(errors, 0);
}

TEST_F(IndexFileTest, ReportsATruncatedFileAsDamaged) {
  ASSERT_TRUE(Append({"\r\nalpha\r\n"}).has_value());
  for (const int size : {3 * kPageBytes, kPageBytes + 1, 200, 0}) {
    std::filesystem::resize_file(path_, static_cast<std::uintmax_t>(size));
    const auto uids = Find("alpha");
    ASSERT_FALSE(uids.has_value()) << size;
    EXPECT_EQ(uids.error().code(), base::Errc::kCorrupt) << size << uids.error().message();
  }
}

TEST_F(IndexFileTest, RefusesAnotherFormat) {
  ASSERT_TRUE(
      Database::Open(path_, Database::Mode::kExisting, &stop_)->Execute("UPDATE coverage SET format = -1").has_value());
  EXPECT_EQ(Find("alpha").error().code(), base::Errc::kUnsupported);
}

TEST_F(IndexFileTest, AWriteThatFailsLeavesTheFileAsItWas) {
  ASSERT_TRUE(Append({"\r\nalpha\r\n"}).has_value());
  RandomMail mail(1);
  rlimit before{};
  ASSERT_EQ(getrlimit(RLIMIT_FSIZE, &before), 0);
  const rlimit tight{.rlim_cur = std::filesystem::file_size(path_) + kPageBytes, .rlim_max = before.rlim_max};
  const auto handler = std::signal(SIGXFSZ, SIG_IGN);
  ASSERT_EQ(setrlimit(RLIMIT_FSIZE, &tight), 0);
  const base::Result<> appended = Append(Messages(&mail, 200));
  setrlimit(RLIMIT_FSIZE, &before);
  std::signal(SIGXFSZ, handler);
  EXPECT_FALSE(appended.has_value());
  ASSERT_TRUE(Append({"\r\nalpha\r\n"}).has_value());
  EXPECT_THAT(*Find("alpha"), Optional(ElementsAre(1, 2)));
}

}  // namespace
}  // namespace search
