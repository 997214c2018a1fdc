#include "salvage/rescue.h"

#include <boost/json/serialize.hpp>
#include <gmock/gmock.h>

#include "base/base64.h"
#include "base/random.h"
#include "base/sample_testing.h"
#include "salvage/salvage_rig.h"
#include "store/deleted/deleted_mail.h"

namespace salvage {
namespace {

using testing::HasSubstr;
using testing::IsSupersetOf;

std::set<std::string> AllBytes(const MailRig& rig) {
  std::set<std::string> all;
  for (const auto* mails : {&rig.in_mailboxes, &rig.in_queue}) {
    for (const auto& [word, bytes] : *mails) all.insert(bytes);
  }
  return all;
}

void ExpectComplete(const MailRig& rig, const Rescued& rescued) {
  ASSERT_TRUE(rescued.report) << rescued.report.error().message();
  EXPECT_EQ(rescued.WholeBytes(), AllBytes(rig));
  EXPECT_EQ(rescued.report->from_mailboxes, rig.in_mailboxes.size() + 1);
  EXPECT_EQ(rescued.report->from_queue, rig.in_queue.size());
  EXPECT_EQ(rescued.report->unplaced, 0u);
  EXPECT_EQ(rescued.report->damaged, 0u);
  EXPECT_TRUE(rescued.report->AllWhole(rescued.findings));
  for (const char* word : {"expunged", "expungedlarge", "removed"}) EXPECT_FALSE(rescued.HasText(word)) << word;
}

const RescuedFile* FileWith(const Rescued& rescued, const std::string& bytes, const std::string& folder) {
  for (const auto& [name, file] : rescued.files) {
    if (name.starts_with(folder) && file.bytes == bytes) return &file;
  }
  return nullptr;
}

TEST(Rescue, GivesEveryMailWithoutAnySuperblock) {
  MailRig rig;
  rig.Fill();
  mffs::SimImage image = rig.Image();
  ExpectComplete(rig, RescueImage(image));
  EraseSuperblocks(image);
  ExpectComplete(rig, RescueImage(image));
}

TEST(Rescue, ReadsSnapshotsAndWhatCameAfterThem) {
  MailRig rig;
  rig.Fill();
  // So much that the logs write their state down, and more after that.
  for (int i = 0; i < 30; ++i) {
    rig.Deliver(i % 2 == 0 ? "alice@example.test" : "bob@example.test", "more" + std::to_string(i), 20'000);
  }
  rig.node.Restart();
  rig.Deliver("alice@example.test", "afterwards", 3'000);
  mffs::SimImage image = rig.Image();
  EraseSuperblocks(image);
  ExpectComplete(rig, RescueImage(image));
}

TEST(Rescue, PutsTheEnvelopeBesideEachMail) {
  MailRig rig;
  rig.Fill();
  const Rescued rescued = RescueImage(rig.Image());
  const RescuedFile* tiny = FileWith(rescued, rig.in_mailboxes["tiny"], "mailbox/");
  ASSERT_NE(tiny, nullptr);
  EXPECT_EQ(tiny->beside.at("sender"), "sender@example.test");
  EXPECT_EQ(tiny->beside.at("recipients"), (boost::json::array{"alice@example.test"}));
  EXPECT_EQ(tiny->beside.at("id"), "00112233445566aa");
  EXPECT_EQ(tiny->beside.at("class"), "normal");
  EXPECT_EQ(tiny->beside.at("complete"), true);
  const boost::json::object& where = tiny->beside.at("where").as_object();
  EXPECT_EQ(where.at("account"), "alice@example.test");
  EXPECT_EQ(where.at("mailbox"), "INBOX");
  EXPECT_EQ(where.at("uid"), 1);
  EXPECT_EQ(where.at("flags"), (boost::json::array{"\\Seen", "\\Flagged", "$Kept"}));
  EXPECT_EQ(where.at("certain"), true);

  const RescuedFile* queued = FileWith(rescued, rig.in_queue["queued"], "queue/");
  ASSERT_NE(queued, nullptr);
  EXPECT_EQ(queued->beside.at("sender"), "queued@example.test");
  EXPECT_EQ(queued->beside.at("recipients"), (boost::json::array{"carol@example.test", "dave@example.test"}));
  EXPECT_EQ(queued->beside.at("client").at("ip"), "192.0.2.1");
  const boost::json::array& recipients = queued->beside.at("where").at("recipients").as_array();
  ASSERT_EQ(recipients.size(), 2u);
  EXPECT_EQ(recipients[0].at("state"), "waiting");
  const RescuedFile* held = FileWith(rescued, rig.in_queue["held"], "queue/");
  ASSERT_NE(held, nullptr);
  EXPECT_EQ(held->beside.at("where").at("recipients").at(0).at("state"), "held");
  const RescuedFile* bounced = FileWith(rescued, rig.in_queue["bounced"], "queue/");
  ASSERT_NE(bounced, nullptr);
  EXPECT_EQ(bounced->beside.at("where").at("recipients").at(0).at("state"), "waiting");
  EXPECT_EQ(bounced->beside.at("where").at("recipients").at(1).at("state"), "bounced");
  const RescuedFile* notice = FileWith(rescued, rig.in_queue["notice"], "queue/");
  ASSERT_NE(notice, nullptr);
  EXPECT_EQ(notice->beside.at("sender"), "");
  EXPECT_EQ(notice->beside.at("recipients"), (boost::json::array{"bounced@example.test"}));

  bool odd_name = false;
  for (const auto& [name, file] : rescued.files) {
    EXPECT_EQ(name.find(".."), std::string::npos) << name;
    const boost::json::value* mailbox = file.beside.at("where").as_object().if_contains("mailbox");
    odd_name = odd_name || (mailbox != nullptr && *mailbox == "../../etc/passwd");
  }
  EXPECT_TRUE(odd_name);
}

TEST(Rescue, GivesWhatIsKeptForTheWholeSite) {
  MailRig rig;
  rig.Fill();
  rig.PutSiteSecret();
  mffs::SimImage image = rig.Image();
  EraseSuperblocks(image);
  const store::TestFolder folder;
  const std::filesystem::path out = folder / "out";
  const Rescued rescued = RescueImage(image, {.directory = out.string()});
  ASSERT_TRUE(rescued.report);
  EXPECT_EQ(rescued.report->site_values, 1u);
  const auto report = boost::json::parse(ReadFile(out / "rescue.json")).as_object();
  const boost::json::object& value = report.at("site").at(0).as_object();
  EXPECT_EQ(value.at("name"), MailRig::kSiteValueName);
  EXPECT_TRUE(ReadFile(out / std::string(value.at("file").as_string())) == MailRig::SiteSecret());
  // It is a secret.
  const auto mode = std::filesystem::status(out / "site/00001").permissions();
  EXPECT_EQ(mode & (std::filesystem::perms::group_all | std::filesystem::perms::others_all),
            std::filesystem::perms::none);
}

// By name: the bytes, with a '?' behind them if they are not certain, or "withheld".
std::map<std::string, std::string> RescuedValuesOfAlice(const mffs::SimImage& image) {
  const store::TestFolder folder;
  EXPECT_TRUE(RescueImage(image, {.directory = (folder / "out").string()}).report);
  std::map<std::string, std::string> values;
  for (const auto& entry : std::filesystem::recursive_directory_iterator(folder / "out/values")) {
    std::istringstream lines(entry.is_regular_file() ? ReadFile(entry.path()) : "");
    for (std::string line; std::getline(lines, line);) {
      const boost::json::object value = boost::json::parse(line).as_object();
      EXPECT_EQ(value.at("account"), "alice@example.test");
      std::string& text = values[std::string(value.at("name").as_string())];
      text = value.contains("withheld") ? "withheld" : base::DecodeBase64(value.at("base64").as_string()).value();
      if (value.contains("certain") && !value.at("certain").as_bool()) text += '?';
    }
  }
  return values;
}

TEST(Rescue, GivesAccountValuesButNoSecretThatALostEntryMayHaveRevoked) {
  using testing::Pair;
  MailRig rig;
  const store::AccountId alice = rig.node.AddAccount("alice@example.test").id;
  rig.ChangeValues({{"plain", "old"}, {"secret/kept", "k"}, {"secret/revoked", "r"}});
  rig.node.Do(rig.node.log().SnapshotNow(store::PartitionOf(alice)));
  rig.ChangeValues({{"name in the lost entry"}, {"secret/revoked"}});
  for (const char* const text : {"newer", "newest"}) rig.ChangeValues({{"plain", text}});
  mffs::SimImage image = rig.Image();
  EXPECT_THAT(RescuedValuesOfAlice(image), testing::ElementsAre(Pair("plain", "newest"), Pair("secret/kept", "k")));
  for (const std::uint64_t at : FindText(image, "name in the lost entry")) image.FlipBit(at, 0);
  EXPECT_THAT(RescuedValuesOfAlice(image),
              testing::ElementsAre(Pair("plain", "newest?"), Pair("secret/kept", "withheld"),
                                   Pair("secret/revoked", "withheld")));
}

TEST(Rescue, DeletedMailComesOnlyWhenAskedFor) {
  MailRig rig;
  rig.Fill();
  const store::TestFolder folder;
  const Rescued rescued = RescueImage(rig.Image(), {.directory = (folder / "out").string(), .with_deleted = true});
  ASSERT_TRUE(rescued.report);
  EXPECT_GT(rescued.report->deleted, 0u);
  for (const char* word : {"expunged", "expungedlarge", "removed"}) EXPECT_TRUE(rescued.HasText(word)) << word;
  for (const auto& [name, file] : rescued.files) {
    const bool is_deleted =
        file.bytes.find("expunged") != std::string::npos || file.bytes.find("removed 0") != std::string::npos;
    EXPECT_EQ(is_deleted, name.starts_with("deleted/")) << name;
  }
}

TEST(Rescue, GivesMailThatIsKeptForUndeleteWithItsAccountAndFolder) {
  MailRig rig;
  rig.node.store().deleted()->SetKeeping(true);
  rig.Fill();
  ExpectComplete(rig, RescueImage(rig.Image()));
  const store::TestFolder folder;
  const Rescued rescued = RescueImage(rig.Image(), {.directory = (folder / "out").string(), .with_deleted = true});
  std::vector<std::string> places;
  for (const auto& [name, file] : rescued.files) {
    if (!file.bytes.contains("expunged")) continue;
    EXPECT_TRUE(name.starts_with("deleted/")) << name;
    EXPECT_EQ(file.beside.at("complete"), true);
    const boost::json::value& where = file.beside.at("where");
    EXPECT_EQ(where.at("kind"), "deleted");
    EXPECT_EQ(where.at("account"), "alice@example.test");
    places.push_back(boost::json::serialize(boost::json::array{where.at("mailbox"), where.at("uid")}));
  }
  EXPECT_THAT(places, testing::ElementsAre(R"(["INBOX",4])", R"(["INBOX",5])"));
}

// Whatever segment is gone: all mail that does not lie in it comes out whole.
TEST(Rescue, AMissingSegmentCostsOnlyTheMailInIt) {
  MailRig rig;
  rig.Fill();
  const mffs::SimImage image = rig.Image();
  int erased = 0;
  base::Sampler segments(3);
  for (std::uint64_t segment = 0; segment < 38; ++segment) {
    const std::uint64_t begin = (1 + segment) * mffs::kMiB;
    if (image.Sector(begin / mffs::kSectorBytes) == nullptr || segments.SkipsNext()) continue;
    mffs::SimImage rotten = image;
    rotten.Write(begin, base::Bytes(mffs::kMiB));
    if (segment % 2 == 0) EraseSuperblocks(rotten);
    const Rescued rescued = RescueImage(rotten);
    ASSERT_TRUE(rescued.report) << rescued.report.error().message();
    ++erased;
    for (const auto* mails : {&rig.in_mailboxes, &rig.in_queue}) {
      for (const auto& [word, bytes] : *mails) {
        bool is_hit = false;
        for (const std::uint64_t place : FindText(image, word + " 0123")) {
          is_hit = is_hit || (place >= begin && place < begin + mffs::kMiB);
        }
        // Without its entry a delivered mail may lack the lines that a delivery puts before it.
        const std::string own = MailText(word, bytes.size() - (bytes.find("Received:")));
        bool is_there = false;
        for (const auto& [name, file] : rescued.files) {
          is_there = is_there || file.bytes == bytes || file.bytes.find(own) != std::string::npos;
        }
        EXPECT_TRUE(is_hit || is_there) << word << " with segment " << segment << " gone";
      }
    }
  }
  EXPECT_GT(erased, base::SampleOrWhole(1, 3));
}

TEST(Rescue, AMailThatLacksBytesIsMarkedAndKeepsAllOthers) {
  MailRig rig;
  rig.Fill();
  mffs::SimImage image = rig.Image();
  const std::vector<std::uint64_t> places = FindText(image, "huge 0123");
  image.FlipBit(places[places.size() / 2], 0);
  const Rescued rescued = RescueImage(image);
  ASSERT_TRUE(rescued.report);
  EXPECT_EQ(rescued.report->damaged, 1u);
  EXPECT_FALSE(rescued.report->AllWhole(rescued.findings));
  std::set<std::string> expected = AllBytes(rig);
  const std::string& whole = rig.in_mailboxes["huge"];
  expected.erase(whole);
  EXPECT_EQ(rescued.WholeBytes(), expected);
  for (const auto& [name, file] : rescued.files) {
    if (file.is_whole) continue;
    // Only the sector is lost.
    EXPECT_EQ(file.bytes.size(), whole.size() - mffs::kSectorBytes);
    const boost::json::array& missing = file.beside.at("missing").as_array();
    ASSERT_EQ(missing.size(), 1u);
    const std::size_t prefix = whole.find("Received:");
    const auto offset = prefix + missing[0].at("offset").to_number<std::size_t>();
    const auto bytes = missing[0].at("bytes").to_number<std::size_t>();
    EXPECT_EQ(file.bytes, whole.substr(0, offset) + whole.substr(offset + bytes));
  }
}

// A disk with a sector that it cannot read, which counts how often it had to try.
class DyingDisk final : public mffs::BlockDevice {
 public:
  DyingDisk(const mffs::SimImage& image, std::uint64_t bad_sector)
      : below_(context.get_executor(), image),
        bad_{.on = mffs::SimOperation::kRead,
             .times = mffs::PlantedFault::kAlways,
             .from = bad_sector * mffs::kSectorBytes,
             .to = (bad_sector + 1) * mffs::kSectorBytes} {
    below_.Plant(bad_);
  }
  std::uint64_t size_bytes() const override { return below_.size_bytes(); }
  const std::string& name() const override { return below_.name(); }
  void Write(std::uint64_t offset, base::ByteSpan data, mffs::Sync sync, mffs::IoDone done) override {
    below_.Write(offset, data, sync, std::move(done));
  }
  void Read(std::uint64_t offset, base::MutableByteSpan into, mffs::IoDone done) override {
    if (offset < bad_.to && offset + into.size() > bad_.from) ++attempts;
    below_.Read(offset, into, std::move(done));
  }
  void Flush(mffs::IoDone done) override { below_.Flush(std::move(done)); }
  void Submit() override { below_.Submit(); }
  void RegisterBuffers(base::MutableByteSpan memory) override { below_.RegisterBuffers(memory); }

  asio::io_context context{1};
  int attempts = 0;

 private:
  mffs::SimDevice below_;
  mffs::PlantedFault bad_;
};

// A disk may try for minutes to read a bad sector, and lose others meanwhile.
TEST(Rescue, ReadsABadSectorAFewTimesOnly) {
  MailRig rig;
  rig.Fill();
  const mffs::SimImage image = rig.Image();
  const std::vector<std::uint64_t> places = FindText(image, "huge 0123");
  // From the middle of a part of 256 KiB on, until its end and the header of the next: only these have binary zeroes.
  const std::uint64_t middle = places[places.size() / 2] / mffs::kSectorBytes;
  std::vector<std::uint64_t> sectors{middle};
  for (std::uint64_t sector = middle; sector < middle + 66; ++sector) {
    if (std::ranges::count(image.Sector(sector)->bytes, std::byte{0}) > 0) sectors.push_back(sector);
  }
  ASSERT_GE(sectors.size(), 2u);
  for (const std::uint64_t sector : sectors) {
    SCOPED_TRACE(sector);
    DyingDisk disk(image, sector);
    const store::TestFolder folder;
    mffs::Findings findings;
    bool has_begun = false;
    const auto report =
        async::RunTask(disk.context, Rescue(&disk, {.directory = (folder / "out").string()}, &findings, &has_begun));
    ASSERT_TRUE(report);
    EXPECT_EQ(report->damaged, 1u);
    // The scan, the logs, the newest checkpoint and the mail each look at it, and once more at it alone.
    EXPECT_LE(disk.attempts, 12);
  }
}

// An entry and its mail are one record: the last one of a partition leaves no gap in the log.
TEST(Rescue, SaysThatMailIsMissingOfWhichNothingIsLeft) {
  MailRig rig;
  rig.Fill();
  rig.Enqueue({"carol@example.test"}, "vanished", 300);
  rig.Deliver("alice@example.test", "afterwards", 300);
  mffs::SimImage image = rig.Image();
  const Rescued sound = RescueImage(image);
  EXPECT_TRUE(sound.report->AllWhole(sound.findings));
  const std::vector<std::uint64_t> places = FindText(image, "vanished 0123");
  ASSERT_FALSE(places.empty());
  for (const std::uint64_t place : places) {
    image.Write(place / mffs::kSectorBytes * mffs::kSectorBytes, base::Bytes(mffs::kSectorBytes));
  }
  const Rescued rescued = RescueImage(image);
  ASSERT_TRUE(rescued.report) << rescued.report.error().message();
  EXPECT_FALSE(rescued.HasText("vanished"));
  EXPECT_TRUE(rescued.HasText("afterwards"));
  EXPECT_FALSE(rescued.report->AllWhole(rescued.findings));
}

// A start leaves out what it cannot read of the queue, and says that a rescue saves it. The next snapshot knows nothing
// of it, as of mail that was delivered.
TEST(Rescue, GivesQueuedMailThatAStartHasLeftOut) {
  MailRig rig;
  rig.Fill();
  std::vector<std::string> recipients;
  for (int i = 10; i < 90; ++i) recipients.push_back("recipient" + std::to_string(i) + "@example.test");
  rig.Enqueue(recipients, "many", 20'000);
  rig.Enqueue({"carol@example.test"}, "inparts", 600'000);
  // Later entries tell that there were these.
  for (int i = 0; i < 6; ++i) rig.Enqueue({"carol@example.test"}, "later" + std::to_string(i), 2'000);
  const mffs::SimImage image = rig.Image();
  // A recipient stands behind the mail, the sender in the head of the entry: without that only the parts are left.
  const std::pair<std::string, std::string> harmed[] = {{"many", "recipient60@example.test"},
                                                        {"inparts", "inparts@example.test"}};
  for (const auto& [word, address] : harmed) {
    SCOPED_TRACE(word);
    mffs::SimImage rotten = image;
    rotten.FlipBit(FindText(image, address).front(), 2);
    rig.node.RestartOn(std::move(rotten));
    EXPECT_GT(rig.node.log().Status().damaged_entries, 0u);
    for (std::uint32_t n = 0; n < rig.node.log().queue_partition_count(); ++n) {
      rig.node.Do(rig.node.log().SnapshotNow(rig.node.log().QueuePartition(n)));
    }
    const Rescued rescued = RescueImage(rig.Image());
    ASSERT_TRUE(rescued.report);
    int found = 0;
    for (const auto& [name, file] : rescued.files) {
      if (file.bytes.find(word + " 0123") == std::string::npos) continue;
      EXPECT_TRUE(name.starts_with("unplaced/")) << name;
      ++found;
    }
    EXPECT_EQ(found, 1);
    for (const char* gone : {"expunged", "expungedlarge", "removed"}) EXPECT_FALSE(rescued.HasText(gone)) << gone;
  }
}

TEST(Rescue, ATruncatedImageGivesWhatIsOnIt) {
  MailRig rig;
  rig.Fill();
  const mffs::SimImage image = rig.Image();
  // Of the last one only segments are missing that were never used; but that cannot be told.
  for (const std::uint64_t mib : {2, 3, 4, 5, 7, 30}) {
    SCOPED_TRACE(std::to_string(mib) + " MiB");
    mffs::SimImage part(mib * mffs::kMiB + 3 * mffs::kSectorBytes);
    for (std::uint64_t sector = 0; sector < part.size_bytes() / mffs::kSectorBytes; ++sector) {
      part.SetSector(sector, image.Sector(sector));
    }
    const Rescued rescued = RescueImage(part);
    ASSERT_TRUE(rescued.report) << rescued.report.error().message();
    EXPECT_GT(rescued.report->scan.segments_missing, 0u);
    EXPECT_FALSE(rescued.report->AllWhole(rescued.findings)) << "who reads that gives up the volume";
  }
}

TEST(Rescue, GoesOnWhereItWasCutShort) {
  MailRig rig;
  rig.Fill();
  const mffs::SimImage image = rig.Image();
  const store::TestFolder folder;
  const std::filesystem::path out = folder / "out";
  const Rescued first = RescueImage(image, {.directory = out.string()});
  ASSERT_TRUE(first.report);
  // As if the power had gone between a mail and what stands beside it.
  const std::string name = first.files.begin()->first;
  std::filesystem::remove(out / (name + ".json"));
  std::ofstream(out / ".1.unfinished") << "half a mail";
  const Rescued refused = RescueImage(image, {.directory = out.string()});
  ASSERT_FALSE(refused.report);
  EXPECT_FALSE(refused.has_begun);
  EXPECT_THAT(refused.report.error().message(), HasSubstr("--continue"));
  const Rescued second = RescueImage(image, {.directory = out.string(), .go_on = true});
  ExpectComplete(rig, second);
  EXPECT_EQ(second.report->already_there, first.files.size() - 1);
}

// The disk was full before the first byte: room was made, and the same command is run again, as it said.
TEST(Rescue, BeginsAgainWhereItCouldNotBegin) {
  MailRig rig;
  rig.Fill();
  const store::TestFolder folder;
  for (const bool go_on : {false, true}) {
    const std::filesystem::path out = folder / (go_on ? "continued" : "again");
    std::filesystem::create_directories(out);
    std::ofstream(out / ".1.unfinished") << "{";
    ExpectComplete(rig, RescueImage(rig.Image(), {.directory = out.string(), .go_on = go_on}));
  }
}

TEST(Rescue, KeepsRescuesOfDifferentVolumesApart) {
  MailRig one;
  MailRig other;
  one.Fill();
  other.Fill();
  const store::TestFolder folder;
  const std::string out = (folder / "out").string();
  ASSERT_TRUE(RescueImage(one.Image(), {.directory = out}).report);
  const Rescued refused = RescueImage(other.Image(), {.directory = out, .go_on = true});
  ASSERT_FALSE(refused.report);
  EXPECT_THAT(refused.report.error().message(), HasSubstr("another volume"));
}

TEST(Rescue, RandomBytesAreRefused) {
  base::Random random(3);
  mffs::SimImage image(8 * mffs::kMiB);
  base::Bytes bytes(8 * mffs::kMiB);
  for (std::byte& byte : bytes) byte = static_cast<std::byte>(random.Next());
  image.Write(0, bytes);
  const Rescued rescued = RescueImage(image);
  ASSERT_FALSE(rescued.report);
  EXPECT_FALSE(rescued.has_begun);
  EXPECT_THAT(rescued.report.error().message(), HasSubstr("neither a superblock nor a segment header"));
}

// Damage of all kinds at once: nothing crashes, and what comes out whole is right.
TEST(Rescue, WhatComesOutWholeIsRightWhateverTheDamage) {
  MailRig rig;
  rig.Fill();
  const mffs::SimImage image = rig.Image();
  const std::set<std::string> right = AllBytes(rig);
  for (std::uint64_t seed = 1; seed <= base::SampleOrWhole(4U, 15U); ++seed) {
    base::Random random(seed);
    mffs::SimImage rotten = image;
    for (int i = 0; i < 60; ++i) {
      const std::uint64_t offset = random.Below(12 * mffs::kMiB);
      rotten.FlipBit(offset, static_cast<int>(random.Below(8)));
    }
    const Rescued rescued = RescueImage(rotten);
    ASSERT_TRUE(rescued.report) << "seed " << seed << ": " << rescued.report.error().message();
    for (const auto& [name, file] : rescued.files) {
      const bool is_placed = name.starts_with("mailbox/") || name.starts_with("queue/");
      if (!file.is_whole || !is_placed) continue;
      const bool was_deleted =
          file.bytes.find("expunged") != std::string::npos || file.bytes.find("removed") != std::string::npos;
      EXPECT_TRUE(right.contains(file.bytes) || was_deleted) << "seed " << seed << ", " << name;
    }
  }
}

}  // namespace
}  // namespace salvage
