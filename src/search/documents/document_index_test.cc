#include "search/documents/document_index.h"

#include <atomic>
#include <filesystem>
#include <fstream>
#include <iterator>
#include <optional>
#include <thread>

#include <gmock/gmock.h>
#include <gtest/gtest.h>

#include "async/deadline.h"
#include "base/seed_testing.h"
#include "mail/text/search_text.h"
#include "search/message_text.h"
#include "search/testing.h"

namespace search {
namespace {

using filter::decoder::TextOutcome;
using testing::ElementsAre;
using testing::IsEmpty;

constexpr const char* kAnn = "ann@example.test";
constexpr const char* kBob = "bob@example.test";

class DocumentIndexTest : public testing::Test {
 protected:
  struct User {
    store::AccountId account;
    store::MailboxId inbox;
  };

  DocumentIndexTest() {
    options_.settings.mode = IndexMode::kOff;
    options_.documents.settings.is_on = true;
    options_.documents.unindexed_bytes_max = 0;
    options_.documents.make_decoder = [this](const std::string& /*poppler_folder*/) {
      return std::bind_front(&DocumentIndexTest::Decode, this);
    };
  }

  filter::decoder::DocumentText Decode(std::string_view file, const std::stop_token& stop) {
    ++decoded_;
    while (file == "slow" && holds_slow_file_ && !stop.stop_requested()) std::this_thread::yield();
    if (lacks_decoder_) return {.outcome = TextOutcome::kUnavailable, .problem = "install it"};
    if (file.starts_with("endless")) return {.outcome = TextOutcome::kTooLarge, .text = std::string(file)};
    if (file == "broken") return {.outcome = TextOutcome::kUnreadable};
    return {.text = std::string(file)};
  }

  User Add(const char* address) {
    const store::AccountId account = node_.AddAccount(address).id;
    return {account, node_.Do(node_.store().FindMailbox(account, "INBOX")).id};
  }
  void Deliver(const char* address, const std::vector<std::string>& files) {
    node_.Deliver(address, MailWithDocuments("hello", files));
  }
  DocumentStatus Start() {
    running_.emplace(&node_, options_);
    return Settle();
  }
  DocumentStatus Settle() {
    running_->Settle();
    return index().Status();
  }
  void Await(const std::function<bool()>& condition) {
    const auto deadline = std::chrono::steady_clock::now() + std::chrono::minutes(2);
    while (!condition() && std::chrono::steady_clock::now() < deadline)
      node_.Run(async::Sleep(std::chrono::milliseconds(1)));
    ASSERT_TRUE(condition());
  }
  DocumentIndex& index() { return *running_->indexer().documents(); }

  store::DocumentMatches Find(const User& user, store::DocumentQuery::Text text) {
    auto found =
        node_.Do(node_.store().FindInDocuments(user.account, {.texts = {std::move(text)}, .mailbox = user.inbox}));
    return found.empty() ? store::DocumentMatches() : found.front();
  }
  std::vector<std::uint32_t> Uids(const User& user, std::string text, bool is_whole_words = false) {
    const store::DocumentMatches found = Find(user, {std::move(text), is_whole_words});
    return found.uids.empty() ? std::vector<std::uint32_t>() : found.uids.front();
  }

  std::filesystem::path Folder() const { return std::filesystem::path(options_.folder) / "documents"; }
  static std::string BytesOf(const std::filesystem::path& path) {
    std::ifstream file(path, std::ios::binary);
    return {std::istreambuf_iterator<char>(file), {}};
  }
  bool IsOnDisk(std::string_view text) const {
    return std::ranges::any_of(std::filesystem::directory_iterator(Folder()),
                               [text](const auto& file) { return BytesOf(file.path()).contains(text); });
  }
  // Changes the word in each file whose name begins with `prefix`.
  void Damage(std::string_view prefix, std::string_view word) const {
    for (const auto& file : std::filesystem::directory_iterator(Folder())) {
      if (!file.path().filename().string().starts_with(prefix)) continue;
      std::string bytes = BytesOf(file.path());
      bytes.at(bytes.find(word)) = 'X';
      std::ofstream(file.path(), std::ios::binary) << bytes;
    }
  }

  std::atomic<int> decoded_ = 0;
  std::atomic<bool> holds_slow_file_ = true;
  std::atomic<bool> lacks_decoder_ = false;
  store::TestFolder folder_;
  store::TestNode node_;
  IndexerOptions options_ = TestIndexer::OptionsFor(folder_);
  User ann_ = Add(kAnn);
  User bob_ = Add(kBob);
  std::optional<TestIndexer> running_;
};

TEST_F(DocumentIndexTest, ExtractsEqualFilesOnceForOldAndNewMail) {
  Deliver(kAnn, {"The MARZIPAN report"});
  Start();
  Deliver(kBob, {});
  Deliver(kBob, {"nougat", "The MARZIPAN report"});
  EXPECT_EQ(Settle().documents.complete, 2u);
  EXPECT_THAT(Uids(ann_, "arzip"), ElementsAre(1));
  EXPECT_THAT(Uids(bob_, "Marzipan rep"), ElementsAre(2));
  EXPECT_EQ(Find(bob_, {"x"}).scanned_below, 3u);
  Start();
  EXPECT_THAT(Uids(bob_, "nougat"), ElementsAre(2));
  EXPECT_EQ(decoded_, 2);
}

TEST_F(DocumentIndexTest, DuringAPauseOnlyTheMailboxesThatAreSearchedAreScanned) {
  options_.documents.pause_factor = 10'000'000;
  options_.documents.pause_max = std::chrono::hours(1);
  Deliver(kAnn, {"nougat"});
  Start();
  Deliver(kAnn, {"marzipan"});
  Deliver(kBob, {"more marzipan"});
  Await([this] { return !Uids(ann_, "marzipan").empty(); });
  EXPECT_EQ(decoded_, 2);
  EXPECT_FALSE(index().Status().is_current);
  Await([this] { return !node_.Do(node_.store().FindInDocuments(bob_.account, {.texts = {{"marzipan"}}})).empty(); });
}

TEST_F(DocumentIndexTest, FindsNothingInTheFilesOfOthers) {
  Deliver(kAnn, {"marzipan"});
  Deliver(kBob, {"nougat"});
  Start();
  EXPECT_THAT(Uids(bob_, "marzipan"), IsEmpty());
  EXPECT_THAT(Uids({bob_.account, ann_.inbox}, "marzipan"), IsEmpty());
  EXPECT_THAT(node_.Do(node_.store().FindInDocuments(bob_.account, {.texts = {{"marzipan"}}})), IsEmpty());
  EXPECT_EQ(node_.Do(node_.store().FindInDocuments(ann_.account, {.texts = {{"marzipan"}}})).size(), 1u);
}

TEST_F(DocumentIndexTest, TheWordIndexAnswersAsTheTextsDo) {
  RandomMail mail(base::SeedOfTest());
  mail.Message();
  std::vector<std::string> texts(60);
  for (std::string& text : texts) {
    for (int i = 0; i < 12; ++i)
      text += mail.Needle() + (i % 3 == 0 ? " R" + std::to_string(mail.random().Below(99999)) : "") + ' ';
    Deliver(kAnn, {text});
  }
  Start();
  ASSERT_EQ(std::distance(std::filesystem::directory_iterator(Folder()), {}), 2);
  for (int round = 0; round < 300; ++round) {
    const store::DocumentQuery::Text sought{round % 3 == 0 ? std::to_string(mail.random().Below(2000)) : mail.Needle(),
                                            round % 4 == 0};
    std::vector<std::uint32_t> expected;
    for (std::uint32_t uid = 1; uid <= texts.size(); ++uid) {
      if (DocumentPattern(sought).IsIn(mail::FoldForSearch(texts[uid - 1]))) expected.push_back(uid);
    }
    ASSERT_EQ(Uids(ann_, sought.text, sought.is_whole_words), expected) << sought.text;
  }
}

TEST_F(DocumentIndexTest, WholeWordsAreNotFoundWithinOthers) {
  Deliver(kAnn, {"the annual report"});
  Deliver(kAnn, {"semiannual reports"});
  Start();
  EXPECT_THAT(Uids(ann_, "annual report"), ElementsAre(1, 2));
  EXPECT_THAT(Uids(ann_, "annual report", true), ElementsAre(1));
  EXPECT_THAT(Uids(ann_, "annual", true), ElementsAre(1));
}

TEST_F(DocumentIndexTest, ASlowFileDelaysNeitherOtherFilesNorSearches) {
  Start();
  Deliver(kAnn, {"slow"});
  Await([this] { return decoded_ == 1; });
  Deliver(kAnn, {"marzipan"});
  Await([this] { return !Uids(ann_, "marzipan").empty(); });
  EXPECT_EQ(Find(ann_, {"slow"}).waiting, 1u);
  holds_slow_file_ = false;
  Settle();
  EXPECT_THAT(Uids(ann_, "slow"), ElementsAre(1));
  EXPECT_EQ(Find(ann_, {"slow"}).waiting, 0u);
}

TEST_F(DocumentIndexTest, AnUnreadableFileIsTriedOnce) {
  Deliver(kAnn, {"broken"});
  Start();
  Deliver(kAnn, {"broken"});
  EXPECT_EQ(Start().documents.incomplete, 1u);
  EXPECT_EQ(Find(ann_, {"x"}).incomplete, 2u);
  EXPECT_EQ(decoded_, 1);
}

TEST_F(DocumentIndexTest, DocumentsBeyondTheLimitOfAMessageCountAsIncomplete) {
  Deliver(kAnn, std::vector<std::string>(kMessageDocumentsMax, "same"));
  Deliver(kBob, std::vector<std::string>(kMessageDocumentsMax + 5, "same"));
  Start();
  EXPECT_EQ(Find(ann_, {"same"}).incomplete, 0u);
  EXPECT_EQ(Find(bob_, {"same"}).incomplete, 1u);
}

TEST_F(DocumentIndexTest, WaitsForAMissingDecoder) {
  lacks_decoder_ = true;
  Deliver(kAnn, {"marzipan"});
  EXPECT_EQ(Start().failure, "install it");
  lacks_decoder_ = false;
  Await([this] { return index().Status().is_current; });
  EXPECT_EQ(index().Status().failure, std::nullopt);
  EXPECT_THAT(Uids(ann_, "marzipan"), ElementsAre(1));
}

TEST_F(DocumentIndexTest, TheTextGoesWithItsLastMessage) {
  Deliver(kAnn, {"marzipan"});
  Deliver(kBob, {"marzipan"});
  Start();
  node_.Do(node_.store().Expunge(ann_.inbox, {1}, false));
  Settle();
  EXPECT_THAT(Uids(ann_, "marzipan"), IsEmpty());
  EXPECT_THAT(Uids(bob_, "marzipan"), ElementsAre(1));
  EXPECT_TRUE(IsOnDisk("marzipan"));
  running_.reset();
  node_.Do(node_.store().Expunge(bob_.inbox, {1}, false));
  EXPECT_EQ(Start().documents.complete, 0u);
  EXPECT_FALSE(IsOnDisk("marzipan"));
}

TEST_F(DocumentIndexTest, ARebuildRemovesTheWordsOfAnExpungedMessage) {
  for (const char* text : {"marzipan", "nougat", "more nougat", "still more nougat"}) Deliver(kAnn, {text});
  Start();
  node_.Do(node_.store().Expunge(ann_.inbox, {1}, false));
  Settle();
  ASSERT_TRUE(IsOnDisk("marzipan"));
  running_->indexer().Rebuild();
  Settle();
  EXPECT_FALSE(IsOnDisk("marzipan"));
  EXPECT_THAT(Uids(ann_, "nougat"), ElementsAre(2, 3, 4));
  EXPECT_EQ(decoded_, 4);
}

TEST_F(DocumentIndexTest, AMovedMessageKeepsItsText) {
  Deliver(kAnn, {"marzipan"});
  Start();
  running_.reset();
  node_.Do(node_.store().CreateMailbox(ann_.account, "Archive"));
  const store::MailboxId archive = node_.Do(node_.store().FindMailbox(ann_.account, "Archive")).id;
  node_.Do(node_.store().Move(ann_.inbox, {1}, archive));
  Start();
  EXPECT_THAT(Uids({ann_.account, archive}, "marzipan"), ElementsAre(1));
  EXPECT_EQ(decoded_, 1);
}

TEST_F(DocumentIndexTest, AnErasureRemovesOnlyWhatNobodyElseHasEvenOnAFullDisk) {
  Deliver(kAnn, {"marzipan", "nougat"});
  Deliver(kBob, {"nougat"});
  Start();
  options_.documents.free_bytes_min = UINT64_MAX;
  Start();
  node_.Do(node_.store().RemoveAccount(kAnn));
  node_.Do(running_->indexer().AwaitRemovals());
  EXPECT_FALSE(IsOnDisk("marzipan"));
  EXPECT_THAT(Uids(bob_, "nougat"), ElementsAre(1));
}

TEST_F(DocumentIndexTest, CatchesUpOnceTheDiskHasRoom) {
  options_.documents.free_bytes_min = UINT64_MAX;
  Deliver(kAnn, {"marzipan"});
  EXPECT_THAT(Start().failure, testing::Optional(testing::HasSubstr("MiB free")));
  EXPECT_EQ(Find(ann_, {"marzipan"}).scanned_below, 1u);
  options_.documents.free_bytes_min = 0;
  Start();
  EXPECT_THAT(Uids(ann_, "marzipan"), ElementsAre(1));
}

TEST_F(DocumentIndexTest, TurningItOffRemovesTheFolder) {
  Deliver(kAnn, {"marzipan"});
  EXPECT_GT(Start().size_bytes, 0u);
  index().SetSettings({.is_on = false});
  EXPECT_EQ(Settle().size_bytes, 0u);
  EXPECT_FALSE(std::filesystem::exists(Folder()));
  EXPECT_THAT(Uids(ann_, "marzipan"), IsEmpty());
  index().SetSettings({.is_on = true});
  Settle();
  EXPECT_THAT(Uids(ann_, "marzipan"), ElementsAre(1));
}

TEST_F(DocumentIndexTest, ADamagedWordIndexIsMadeAgainFromTheTexts) {
  Deliver(kAnn, {"marzipan report"});
  Start();
  Damage("account-", "marzipan");
  EXPECT_THAT(Uids(ann_, "marzipan"), ElementsAre(1));
  Settle();
  EXPECT_FALSE(IsOnDisk("Xarzipan"));
  EXPECT_EQ(decoded_, 1);
}

TEST_F(DocumentIndexTest, ADamagedOrDeletedTableIsMadeAgainFromTheMail) {
  Deliver(kAnn, {"marzipan report"});
  Start();
  Damage("texts", "marzipan");
  EXPECT_EQ(Find(ann_, {"marzipan report"}).scanned_below, 0u);
  Settle();
  EXPECT_THAT(Uids(ann_, "marzipan report"), ElementsAre(1));
  std::filesystem::remove_all(Folder());
  Deliver(kAnn, {"more marzipan"});
  Await([this] { return Uids(ann_, "marzipan").size() == 2; });
}

TEST_F(DocumentIndexTest, AfterARestoreTheMailIsScannedAgainButNotDecoded) {
  Deliver(kAnn, {"marzipan"});
  Start();
  node_.Do(node_.store().RaiseIds(store::PartitionOf(ann_.inbox)));
  Settle();
  EXPECT_THAT(Uids(ann_, "marzipan"), ElementsAre(1));
  EXPECT_EQ(decoded_, 1);
}

TEST_F(DocumentIndexTest, TheTableOfAnotherVolumeIsNotBelieved) {
  Deliver(kAnn, {"marzipan"});
  Start();
  running_.reset();
  store::TestNode other;
  const store::AccountId account = other.AddAccount(kAnn).id;
  ASSERT_EQ(account, ann_.account);
  other.Deliver(kAnn, MailWithDocuments("hello", {"nougat and more"}));
  const auto count = [&](const char* text) {
    return other.Do(other.store().FindInDocuments(account, {.texts = {{text}}})).size();
  };
  TestIndexer indexer(&other, options_);
  indexer.Settle();
  EXPECT_EQ(count("marzipan"), 0u);
  EXPECT_EQ(count("nougat"), 1u);
}

TEST_F(DocumentIndexTest, ReadsAMessageThatIsInNoMailboxWithoutKeepingItsText) {
  Deliver(kAnn, {"nougat"});
  Start();
  const auto match = node_.Run(index().FindInMessage(MailWithDocuments("hello", {"nougat", "marzipan", "broken"}),
                                                     {.texts = {{"nougat"}, {"marzipan"}, {"hello"}}}));
  EXPECT_THAT(match.found, ElementsAre(true, true, false));
  EXPECT_EQ(match.unread_files.size(), 1u);
  EXPECT_EQ(decoded_, 3);
  EXPECT_FALSE(IsOnDisk("marzipan"));
}

TEST_F(DocumentIndexTest, AFileThatExhaustsTheDecoderIsNotTriedAgainInDeletedMail) {
  Deliver(kAnn, {"endless nougat"});
  Start();
  node_.Do(node_.store().Expunge(ann_.inbox, {1}, false));
  ASSERT_EQ(Settle().documents.incomplete, 0u);
  for (int search = 0; search < 2; ++search) {
    const auto match = node_.Run(index().FindInMessage(MailWithDocuments("hello", {"endless nougat", "endless toffee"}),
                                                       {.texts = {{"nougat"}, {"toffee"}}}));
    EXPECT_THAT(match.found, ElementsAre(true, true));
    EXPECT_EQ(match.unread_files.size(), 2u);
  }
  EXPECT_EQ(decoded_, 2);
}

}  // namespace
}  // namespace search
