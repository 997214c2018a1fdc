#include "transfer/folder_copy.h"

#include <algorithm>
#include <iterator>
#include <map>
#include <set>

#include <gtest/gtest.h>

#include "base/random.h"

namespace transfer {
namespace {

using base::Errc;
using base::Error;
using base::Result;

constexpr std::uint32_t kMails = 60;

// The UIDs are 1 to kMails, in pages of 16. It cannot read some mails, and now and then its connection ends.
class FlakySource final : public MailSource {
 public:
  explicit FlakySource(base::Random* random) : random_(random) {}

  static bool IsUnreadable(std::uint32_t uid) { return uid % 13 == 0; }

  Result<std::vector<SourceFolder>> Folders() override { return {}; }
  Result<std::vector<SourceMail>> Mails(const SourceFolder&) override { return {}; }
  Result<MailPage> Page(const SourceFolder&, std::uint32_t first_uid) override {
    MailPage page{.next_uid = std::max(first_uid, 1u)};
    for (; page.next_uid <= kMails && page.mails.size() < 16; ++page.next_uid) {
      SourceMail& mail = page.mails.emplace_back();
      mail.uid = page.next_uid;
      mail.size_bytes = 10;
    }
    page.mails_after = kMails + 1 - page.next_uid;
    return page;
  }
  Result<std::string> Read(const SourceFolder&, const SourceMail& mail, std::uint64_t) override {
    if (random_->Below(20) == 0) return Error(Errc::kClosed, "gone");
    if (IsUnreadable(mail.uid)) return Error(Errc::kIo, "unreadable");
    return std::to_string(mail.uid);
  }

 private:
  base::Random* random_;
};

// It keeps the report as it was at the last Advance(), and stops at random.
struct StoppingTarget final : CopyTarget {
  Result<SortedMails> Sort(std::vector<SourceMail>* mails) override {
    SortedMails sorted;
    for (const SourceMail& mail : *mails) (stored.contains(mail.uid) ? sorted.known : sorted.missing).push_back(&mail);
    return sorted;
  }
  Result<> StoreFlags(const MailList&) override { return {}; }
  Result<std::vector<Result<>>> Store(MailBatch batch) override {
    for (std::size_t i = 0; i < batch.mails.size(); ++i) {
      EXPECT_EQ(batch.bytes[i], std::to_string(batch.mails[i]->uid));
      EXPECT_TRUE(stored.insert(batch.mails[i]->uid).second);
    }
    return std::vector<Result<>>(batch.mails.size());
  }
  void Fault(const Error&) override {}
  Result<bool> Advance(const CopyPosition& position) override {
    saved = report;
    next_uid = position.next_uid;
    return random->Below(3) != 0;
  }

  base::Random* random = nullptr;
  std::set<std::uint32_t> stored;
  FolderReport report;
  FolderReport saved;
  std::uint32_t next_uid = 0;
};

TEST(FolderCopy, CountsEachMailOnceWhereverItIsInterrupted) {
  for (std::uint64_t seed = 1; seed <= 200; ++seed) {
    SCOPED_TRACE(seed);
    base::Random random(seed);
    FlakySource source(&random);
    StoppingTarget target;
    target.random = &random;
    for (int i = 0; i < 20; ++i) target.stored.insert(static_cast<std::uint32_t>(1 + random.Below(kMails)));
    std::erase_if(target.stored, FlakySource::IsUnreadable);
    const SourceFolder folder;
    while (!target.report.is_complete) {
      target.report = target.saved;
      MailMatches matches;
      FolderCopy copy({.source = &source,
                       .folder = &folder,
                       .target = &target,
                       .account = nullptr,
                       .report = &target.report,
                       .matches = &matches},
                      {.batch_mails_max = 1 + random.Below(8)});
      base::Ignore(copy.Run(target.next_uid));
    }
    std::vector<std::uint32_t> left_behind;
    for (const LeftBehind& mail : target.report.left_behind) left_behind.push_back(mail.uid);
    EXPECT_EQ(left_behind, (std::vector<std::uint32_t>{13, 26, 39, 52}));
    EXPECT_EQ(target.stored.size(), kMails - 4);
    EXPECT_EQ(target.report.source, (store::Usage{.bytes = 10ul * kMails, .mails = kMails}));
    EXPECT_EQ(target.report.missing(), (store::Usage{.bytes = 40, .mails = 4}));
  }
}

// A folder of texts in pages of 8, and its mailbox, which keeps report and matches as they were at the last Advance().
class FolderAndMailbox final : public MailSource, public CopyTarget, public StoredAccount {
 public:
  // A whole round. With `random` it is stopped, or loses what it has not saved, again and again.
  void CopyAll(base::Random* random = nullptr, bool is_dry_run = false) {
    random_ = random;
    saved_report = {};
    next_uid_ = 0;
    const SourceFolder folder;
    for (report = {}; !report.is_complete;) {
      report = saved_report;
      matches_ = saved_matches;
      FolderCopy copy({this, &folder, this, this, &report, &matches_},
                      {.is_dry_run = is_dry_run, .batch_mails_max = 3});
      const Result<> copied = copy.Run(next_uid_);
      ASSERT_TRUE(copied || random != nullptr);
    }
  }
  std::uint32_t Deliver(std::string text) {
    here[uid_next_ += 2] = std::move(text);
    return uid_next_;
  }
  std::multiset<std::string> TextsHere() const {
    std::multiset<std::string> texts;
    for (const auto& [uid, text] : here) texts.insert(text);
    return texts;
  }

  Result<std::vector<SourceFolder>> Folders() override { return {}; }
  Result<std::vector<SourceMail>> Mails(const SourceFolder&) override { return {}; }
  Result<MailPage> Page(const SourceFolder&, std::uint32_t first_uid) override {
    MailPage page{.next_uid = first_uid};
    for (auto at = there.lower_bound(first_uid); at != there.end(); ++at) {
      if (page.mails.size() == 8) {
        page.mails_after += 1;
        continue;
      }
      SourceMail& mail = page.mails.emplace_back();
      mail.uid = at->first;
      mail.size_bytes = at->second.size();
      mail.origin = {static_cast<std::uint8_t>(mail.uid), uid_validity};
      page.next_uid = mail.uid + 1;
    }
    return page;
  }
  Result<std::string> Read(const SourceFolder&, const SourceMail& mail, std::uint64_t) override {
    downloads += 1;
    if (mail.uid == unreadable_there) return Error(Errc::kIo, "unreadable");
    return there.at(mail.uid);
  }

  Result<SortedMails> Sort(std::vector<SourceMail>* mails) override {
    SortedMails sorted;
    sorted.mailbox = store::MailboxId(1);
    for (const SourceMail& mail : *mails) {
      if (origins_.contains(mail.origin)) sorted.uids_here.push_back(origins_[mail.origin]);
      if (!origins_.contains(mail.origin)) sorted.missing.push_back(&mail);
    }
    return sorted;
  }
  Result<> StoreFlags(const MailList&) override { return {}; }
  Result<std::vector<Result<>>> Store(MailBatch batch) override {
    for (std::size_t i = 0; i < batch.mails.size(); ++i)
      matches_.taken.Add(origins_[batch.mails[i]->origin] = Deliver(batch.bytes[i]));
    return std::vector<Result<>>(batch.mails.size());
  }
  void Fault(const Error&) override {}
  Result<bool> Advance(const CopyPosition& position) override {
    if (Happens()) return Error(Errc::kClosed, "killed");
    saved_report = report;
    saved_matches = matches_;
    next_uid_ = position.next_uid;
    return !Happens();
  }

  Result<std::vector<store::Mailbox>> ListMailboxes() override { return {}; }
  Result<std::vector<StoredMail>> ListSome(store::MailboxId, std::uint32_t first_uid) override {
    if (std::exchange(is_away_, false)) return Error(Errc::kClosed, "away");
    std::vector<StoredMail> mails;
    for (auto at = here.lower_bound(first_uid); at != here.end() && mails.size() < 5; ++at)
      mails.push_back({.uid = at->first, .date_us = date_here_us, .size_bytes = at->second.size()});
    return mails;
  }
  Result<std::vector<store::KnownOrigin>> FindOrigins(store::MailboxId, const std::vector<Origin>& origins) override {
    std::vector<store::KnownOrigin> known;
    for (const Origin& origin : origins) known.push_back({.uid = origins_.contains(origin) ? origins_[origin] : 0});
    return known;
  }
  Result<std::string> ReadPiece(store::MailboxId, std::uint32_t uid, std::uint64_t offset) override {
    reads_here += offset == 0 ? 1 : 0;
    is_away_ = Happens() && Happens();
    if (is_away_ || uid == damaged_here) return Error(Errc::kClosed, "no data");
    return here.at(uid).substr(offset, 4);
  }

  std::map<std::uint32_t, std::string> there;
  std::map<std::uint32_t, std::string> here;
  std::uint8_t uid_validity = 1;
  std::int64_t date_here_us = 0;
  std::uint32_t unreadable_there = 0;
  std::uint32_t damaged_here = 0;
  int downloads = 0;
  int reads_here = 0;
  FolderReport report;
  FolderReport saved_report;
  MailMatches saved_matches;

 private:
  bool Happens() { return random_ != nullptr && random_->Below(4) == 0; }

  base::Random* random_ = nullptr;
  std::map<Origin, std::uint32_t> origins_;
  MailMatches matches_;
  std::uint32_t next_uid_ = 0;
  std::uint32_t uid_next_ = 0;
  bool is_away_ = false;
};

TEST(FolderCopy, LeavesEachContentAsOftenAsOneSideHadItWhereverItIsInterrupted) {
  for (std::uint64_t seed = 1; seed <= 100; ++seed) {
    SCOPED_TRACE(seed);
    base::Random random(seed);
    FolderAndMailbox both;
    both.date_here_us = static_cast<std::int64_t>(random.Below(2)) * 5'000'000;
    const auto any_text = [&random] { return "Text " + std::to_string(random.Below(15)); };
    for (std::uint64_t i = random.Below(30); i > 0; --i) both.Deliver(any_text());
    const std::multiset<std::string> before = both.TextsHere();
    std::multiset<std::string> source;
    std::uint32_t uid = 0;
    for (int round = 0; round < 4; ++round) {
      for (int i = 0; i < 12; ++i) {
        uid += static_cast<std::uint32_t>(1 + random.Below(3));
        source.insert(both.there[uid] = any_text());
      }
      // An import keeps no matches, and a new UIDVALIDITY also ends the origins.
      if (random.Below(2) == 0) {
        both.saved_matches = {};
        if (random.Below(2) == 0) ++both.uid_validity;
      }
      both.CopyAll(&random);
      std::multiset<std::string> wanted;
      std::ranges::set_union(before, source, std::inserter(wanted, wanted.end()));
      ASSERT_EQ(both.TextsHere(), wanted);
      ASSERT_EQ(both.report.copied, both.report.source);
    }
  }
}

TEST(FolderCopy, IgnoresNothingButLineEnds) {
  const std::string text = "Message-ID: <1@a.test>\r\n\r\nYes\r\n";
  const std::pair<std::string, bool> cases[] = {
      {"Message-ID: <1@a.test>\n\nYes\n", true},         {"Message-ID: <1@a.test>\r\n\r\nYes", true},
      {"Message-ID: <1@a.test>\r\n\r\nYet\r\n", false},  {"Message-ID: <1@a.test>\r\n\r\nYes\r\n\r\n", false},
      {"Message-ID: <1@a.test>\r\n\r\nYes \r\n", false},
  };
  for (const auto& [other, is_equal] : cases) {
    FolderAndMailbox both;
    both.Deliver(text);
    both.there = {{1, other}};
    both.CopyAll();
    EXPECT_EQ(both.here.size(), is_equal ? 1u : 2u) << other;
  }
}

TEST(FolderCopy, ReadsEachMailOnceAndKeepsASmallRecord) {
  FolderAndMailbox both;
  for (std::uint32_t i = 0; i < 100; ++i) {
    both.there[1 + i + i / 25] = std::to_string(100 + i);
    both.Deliver(std::to_string(199 - i));
  }
  both.CopyAll();
  EXPECT_FALSE(both.saved_matches.taken.CutTo(1));
  EXPECT_FALSE(both.saved_matches.recognised.CutTo(4)) << "one range for each run of UIDs";
  both.here.erase(both.here.begin());
  both.CopyAll();
  EXPECT_EQ(both.here.size(), 99u) << "what was deleted here stays away";
  EXPECT_EQ(std::pair(both.downloads, both.reads_here), std::pair(100, 100));
}

TEST(FolderCopy, CopiesALeftOutMailWhoseTwinOnALaterPageIsHere) {
  for (const bool keeps_matches : {false, true}) {
    FolderAndMailbox both;
    for (std::uint32_t uid = 1; uid <= 12; ++uid) both.there[uid] = std::to_string(uid % 10);
    both.Deliver("3");
    both.unreadable_there = 2;
    both.CopyAll();
    both.unreadable_there = 0;
    if (!keeps_matches) both.saved_matches = {};
    both.CopyAll();
    EXPECT_EQ(both.here.size(), 12u);
  }
}

TEST(FolderCopy, CopiesOlderMailThatTheSourceShowsOnlyLater) {
  FolderAndMailbox both;
  both.Deliver(both.there[5] = "Newer");
  both.CopyAll();
  both.there[2] = "Older";
  both.CopyAll();
  EXPECT_EQ(both.TextsHere(), (std::multiset<std::string>{"Newer", "Older"}));
}

TEST(FolderCopy, CopiesAMailThatTheSourceHadHiddenBetweenOthers) {
  FolderAndMailbox both;
  std::multiset<std::string> wanted;
  for (const std::uint32_t parity : {1u, 0u}) {
    for (std::uint32_t uid = 2 - parity; uid <= 30; uid += 2) {
      wanted.insert(both.there[uid] = std::to_string(uid));
      if (parity == 1) both.Deliver(both.there[uid]);
    }
    both.CopyAll();
    EXPECT_EQ(both.TextsHere(), wanted);
  }
}

TEST(FolderCopy, CopiesAMailThatIsDamagedHere) {
  FolderAndMailbox both;
  both.damaged_here = both.Deliver(both.there[1] = "Text");
  both.CopyAll();
  EXPECT_EQ(both.here.size(), 2u);
}

TEST(FolderCopy, EstimatesADryRunBySizeAndDate) {
  FolderAndMailbox both;
  both.there = {{1, "One"}, {2, "One"}, {3, "Three"}};
  both.Deliver("One");
  both.CopyAll(nullptr, true);
  EXPECT_EQ(both.report.missing().mails, 2u);
  EXPECT_EQ(both.downloads + both.reads_here, 0);
}

}  // namespace
}  // namespace transfer
