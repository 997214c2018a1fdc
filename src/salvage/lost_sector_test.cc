// One sector of a mailbox partition's log is lost, each in its turn. What the tools make of the rest is compared with
// the bytes that were sent. docs/design/storage.md, "Replay past a gap"
#include <algorithm>
#include <map>
#include <set>
#include <string>
#include <tuple>
#include <vector>

#include <gmock/gmock.h>

#include "base/sample_testing.h"
#include "salvage/repair_rig.h"

namespace salvage {
namespace {

using testing::HasSubstr;

constexpr const char* kAlice = "alice@example.test";
constexpr const char* kBob = "bob@example.test";
constexpr const char* kCarol = "carol@example.test";

std::string PrefixOf(const std::string& address) {
  return "Return-Path: <sender@example.test>\r\nDelivered-To: " + address + "\r\n";
}

using Place = std::tuple<std::string, std::string, std::uint32_t>;  // Account, mailbox, UID.
using Served = std::map<Place, std::string>;                        // The bytes; "?": they cannot be read.

// A node with one mailbox partition, on which much happens that names mail by its UID.
class Rig {
 public:
  Rig() : node(Options()) {
    base::SetLogSink([](std::string_view) {});
  }

  void Fill() {
    alice = node.AddAccount(kAlice);
    bob = node.AddAccount(kBob);
    for (int i = 0; i < 12; ++i) Deliver({i % 3 == 0 ? kBob : kAlice});
    const store::MailboxId work = MakeMailbox(alice, "Work");
    const store::MailboxId archive = MakeMailbox(alice, "Archive");
    const store::MailboxId inbox(alice.id.value());
    const store::MailboxId bobs(bob.id.value());
    node.Do(node.store().StoreFlags(inbox, {1, 2}, store::FlagsChange::kAdd, {.system = store::Flags::kSeen}));
    node.Do(node.store().Move(inbox, {3}, work));
    // As clients without MOVE do it.
    node.Do(node.store().Copy(inbox, {4, 5}, archive));
    Expunge(inbox, {4, 5});
    Expunge(inbox, {6});
    carol = node.AddAccount(kCarol);
    for (int i = 0; i < 9; ++i) Deliver({i % 3 == 0 ? kBob : kCarol});
    Deliver({kBob, kCarol});
    Expunge(bobs, {2, 5});
    const store::MailboxId gone = MakeMailbox(bob, "Gone");
    node.Do(node.store().Move(bobs, {1}, gone));
    node.Do(node.store().DeleteMailbox(bob.id, "Gone"));
    for (int i = 0; i < 15; ++i) Deliver({i % 2 == 0 ? kCarol : kAlice});
    const store::MailboxId carols(carol.id.value());
    Expunge(carols, {2, 9});
    node.Do(node.store().Copy(carols, {1}, MakeMailbox(carol, "Kept")));
    for (int i = 0; i < 6; ++i) Deliver({i % 2 == 0 ? kBob : kAlice});
  }

  void Deliver(const std::vector<std::string>& addresses) {
    const std::string word = "mail" + std::to_string(100 + sent.size());
    sent[word] = {MailText(word, 300), addresses};
    store::Delivery delivery;
    delivery.internal_date = node.clock().WallNow();
    for (const std::string& address : addresses) {
      store::DeliveryTarget target;
      target.delivery_id = node.RandomDeliveryId();
      target.prefix = PrefixOf(address);
      target.address = address;
      delivery.targets.push_back(std::move(target));
    }
    delivery.body = node.MakeBody(sent[word].text);
    node.Do(node.store().Deliver(std::move(delivery)));
  }

  Served WhatIsServed() {
    Served served;
    for (const store::Account& account : node.Do(node.store().ListAccounts("", 100))) {
      for (const store::Mailbox& mailbox : node.Do(node.store().ListMailboxes(account.id))) {
        if (!mailbox.exists) continue;
        for (const std::uint32_t uid : node.Do(node.store().ListUids(mailbox.id))) {
          auto text = node.Run(node.store().ReadMessage(mailbox.id, uid, 0, 1u << 20));
          served[{account.address, mailbox.name, uid}] = text.has_value() ? *std::move(text) : "?";
        }
      }
    }
    return served;
  }

  struct Sent {
    std::string text;
    std::vector<std::string> to;
  };
  std::map<std::string, Sent> sent;  // By the word in every line.
  store::TestNode node;
  store::Account alice;
  store::Account bob;
  store::Account carol;

 private:
  static store::TestNodeOptions Options() {
    store::TestNodeOptions options;
    options.device_bytes = 24u << 20;
    options.mailbox_partitions = 1;
    options.volume.checkpoint_interval = std::chrono::hours(1);
    return options;
  }
  store::MailboxId MakeMailbox(const store::Account& account, const std::string& name) {
    node.Do(node.store().CreateMailbox(account.id, name));
    return node.Do(node.store().FindMailbox(account.id, name)).id;
  }
  // As IMAP does it.
  void Expunge(store::MailboxId mailbox, const std::vector<std::uint32_t>& uids) {
    node.Do(node.store().StoreFlags(mailbox, uids, store::FlagsChange::kAdd, {.system = store::Flags::kDeleted}));
    node.Do(node.store().Expunge(mailbox, uids, true));
  }
};

std::string WordIn(const std::string& text) {
  const std::size_t at = text.find("Subject: ");
  return at == std::string::npos ? "" : text.substr(at + 9, 7);
}

// Sectors of the log and of all else that was written, in an order that the seed decides.
std::vector<std::uint64_t> UsedSectors(const mffs::SimImage& image, std::uint64_t seed) {
  std::vector<std::uint64_t> used;
  base::Bytes bytes(mffs::kSectorBytes);
  for (std::uint64_t at = mffs::kMiB; at < image.size_bytes() - mffs::kMiB; at += mffs::kSectorBytes) {
    if (image.Sector(at / mffs::kSectorBytes) == nullptr) continue;
    image.Read(at, bytes);
    const bool is_empty = std::ranges::all_of(bytes, [](std::byte byte) { return byte == std::byte{0}; });
    if (!is_empty) used.push_back(at);
  }
  base::Random random(seed);
  for (std::size_t i = used.size(); i > 1; --i) std::swap(used[i - 1], used[random.Below(i)]);
  return used;
}

mffs::SimImage Without(const mffs::SimImage& image, std::uint64_t sector) {
  mffs::SimImage rotten = image;
  rotten.Write(sector, base::Bytes(mffs::kSectorBytes));
  return rotten;
}

// The mails whose records the sector has a part of.
std::set<std::string> WordsIn(const mffs::SimImage& image, const std::vector<LogRecord>& entries,
                              std::uint64_t sector) {
  std::set<std::string> words;
  for (const LogRecord& entry : entries) {
    if (entry.offset >= sector + mffs::kSectorBytes || entry.offset + entry.size <= sector) continue;
    std::string text(entry.size, '\0');
    image.Read(entry.offset, std::as_writable_bytes(std::span(text)));
    words.insert(WordIn(text));
  }
  return words;
}

// In place only where it was sent to, and with the bytes that were sent.
void ExpectInPlace(const Rig& rig, const Rescued& rescued) {
  for (const auto& [name, file] : rescued.files) {
    if (!name.starts_with("mailbox/") || !file.is_whole) continue;
    const std::string account(file.beside.at("where").as_object().at("account").as_string());
    const auto sent = rig.sent.find(WordIn(file.bytes));
    ASSERT_NE(sent, rig.sent.end()) << name;
    EXPECT_THAT(sent->second.to, testing::Contains(account)) << name;
    EXPECT_EQ(file.bytes, PrefixOf(account) + sent->second.text) << name;
  }
}

// What is still in a mailbox was not taken for deleted, but for what a client moved there by COPY and EXPUNGE.
void ExpectNotDeleted(const Served& served, const Rescued& rescued) {
  std::set<std::string> kept;
  for (const auto& [place, bytes] : served) {
    if (std::get<1>(place) != "Archive") kept.insert(WordIn(bytes));
  }
  for (const auto& [name, file] : rescued.files) {
    if (name.starts_with("perhaps-deleted/")) EXPECT_FALSE(kept.contains(WordIn(file.bytes))) << name;
  }
}

TEST(LostSector, TakesNoOtherMailFromARescue) {
  Rig rig;
  rig.Fill();
  const mffs::SimImage image = rig.node.device().Snapshot();
  const Served served = rig.WhatIsServed();
  std::set<std::string> right;
  for (const auto& [place, bytes] : served) right.insert(bytes);
  EXPECT_EQ(RescueImage(image).WholeBytes(), right);
  const std::vector<LogRecord> entries = LogRecordsOf(image, {replog::RecordType::kEntry});
  constexpr std::uint64_t kSeed = 1;
  std::vector<std::uint64_t> sectors = UsedSectors(image, kSeed);
  EXPECT_GT(sectors.size(), 60u);
  sectors.resize(std::min<std::size_t>(sectors.size(), base::SampleOrWhole(12, 100)));
  for (const std::uint64_t sector : sectors) {
    SCOPED_TRACE("seed " + std::to_string(kSeed) + ", sector at " + std::to_string(sector));
    const std::set<std::string> lost = WordsIn(image, entries, sector);
    const Rescued rescued = RescueImage(Without(image, sector));
    ASSERT_TRUE(rescued.report) << rescued.report.error().message();
    const std::set<std::string> whole = rescued.WholeBytes();
    for (const std::string& bytes : right) {
      const std::string word = WordIn(bytes);
      if (lost.contains(word)) continue;
      // Where it is not known whose it is, the file is that of the first recipient.
      const Rig::Sent& sent = rig.sent.at(word);
      EXPECT_TRUE(whole.contains(bytes) || whole.contains(PrefixOf(sent.to.front()) + sent.text)) << word;
    }
    ExpectInPlace(rig, rescued);
    ExpectNotDeleted(served, rescued);
  }
}

// The summary of a segment that is closed names what its blocks have lost: then all else is as if nothing were.
TEST(LostSector, OfAClosedSegmentMovesNoOtherMail) {
  Rig rig;
  rig.Fill();
  rig.node.Restart();
  const mffs::SimImage image = rig.node.device().Snapshot();
  const std::vector<LogRecord> entries = LogRecordsOf(image, {replog::RecordType::kEntry});
  const Rescued sound = RescueImage(image);
  for (std::size_t i = 2; i < entries.size(); i += entries.size() / base::SampleOrWhole(3, 12)) {
    const std::uint64_t sector = entries[i].offset / mffs::kSectorBytes * mffs::kSectorBytes;
    SCOPED_TRACE("sector at " + std::to_string(sector));
    const std::set<std::string> lost = WordsIn(image, entries, sector);
    const Rescued rescued = RescueImage(Without(image, sector));
    ASSERT_TRUE(rescued.report) << rescued.report.error().message();
    EXPECT_EQ(rescued.files.size(), sound.files.size());
    for (const auto& [name, file] : sound.files) {
      if (lost.contains(WordIn(file.bytes))) continue;
      const auto same = rescued.files.find(name);
      ASSERT_NE(same, rescued.files.end()) << name;
      EXPECT_EQ(same->second.bytes, file.bytes) << name;
    }
  }
}

// Every mail that is served is the one that had this UID, and none is missing but those that the sector held.
void ExpectServed(Rig& rig, const Served& before, const std::set<std::string>& lost) {
  const Served now = rig.WhatIsServed();
  for (const auto& [place, bytes] : now) {
    const auto [account, mailbox, uid] = place;
    const auto was = before.find(place);
    ASSERT_NE(was, before.end()) << account << " " << mailbox << " " << uid << ": " << WordIn(bytes);
    if (bytes != "?") EXPECT_EQ(bytes, was->second) << account << " " << mailbox << " " << uid;
    if (bytes == "?") EXPECT_TRUE(lost.contains(WordIn(was->second))) << WordIn(was->second);
  }
  for (const auto& [place, bytes] : before) {
    if (!now.contains(place)) EXPECT_TRUE(lost.contains(WordIn(bytes))) << WordIn(bytes);
  }
}

TEST(LostSector, IsRepairedSoThatTheMailboxesAreRightOrNotAtAll) {
  Rig rig;
  rig.Fill();
  const mffs::SimImage image = rig.node.device().Snapshot();
  const Served served = rig.WhatIsServed();
  const store::TestFolder folder;
  CopyIndexOf(rig.node, folder / "saved");
  const std::vector<LogRecord> entries = LogRecordsOf(image, {replog::RecordType::kEntry});
  constexpr std::uint64_t kSeed = 2;
  std::vector<std::uint64_t> sectors = UsedSectors(image, kSeed);
  sectors.resize(std::min<std::size_t>(sectors.size(), base::SampleOrWhole(3, 16)));
  int left_alone = 0;
  for (const std::uint64_t sector : sectors) {
    SCOPED_TRACE("seed " + std::to_string(kSeed) + ", sector at " + std::to_string(sector));
    const std::set<std::string> lost = WordsIn(image, entries, sector);
    const mffs::SimImage rotten = Without(image, sector);
    const Repaired alone = RepairImage(rotten);
    ASSERT_TRUE(alone.report) << alone.report.error().message();
    if (alone.report->will_start) {
      rig.node.RestartOn(alone.image);
      ExpectServed(rig, served, lost);
      continue;
    }
    ++left_alone;
    EXPECT_THAT(alone.Sentences(), HasSubstr("--index FOLDER"));
    const Repaired repaired = RepairImage(rotten, (folder / "saved").string());
    ASSERT_TRUE(repaired.report) << repaired.report.error().message();
    EXPECT_TRUE(repaired.report->will_start) << repaired.Sentences();
    if (!repaired.report->will_start) continue;
    EXPECT_FALSE(RepairImage(repaired.image).report->has_changed) << "it does not rest";
    rig.node.RestartOn(repaired.image);
    ExpectServed(rig, served, lost);
    EXPECT_EQ(rig.WhatIsServed().size(), served.size());
    rig.Deliver({kAlice});
    EXPECT_EQ(rig.WhatIsServed().size(), served.size() + 1);
    rig.node.Restart(store::TestIndex::kDeleted);
    EXPECT_EQ(rig.WhatIsServed().size(), served.size() + 1);
  }
  EXPECT_GT(left_alone, base::SampleOrWhole(0, 5));
}

}  // namespace
}  // namespace salvage
