// What members send each other, and what they note: as bytes and back.
#include <fstream>
#include <map>
#include <string>

#include <gtest/gtest.h>

#include "base/hex.h"
#include "cluster/replica/entry_text.h"
#include "cluster/replica/notes.h"

namespace cluster::replica {
namespace {

TEST(EntryText, IsReadAsItWasWritten) {
  EntryText text{.type = 3,
                 .cls = mail::Class::kBulk,
                 .stream = mffs::Stream::kParked,
                 .body = replog::BodyId(replog::kPartsBodyBit | 9),
                 .mail_bytes = 300'000,
                 .mail_digest = 77,
                 .parts = {},
                 .meta = "what the entry does"};
  EXPECT_EQ(*DecodeText(Encode(text)), text);
  text.state = EntryText::State::kWithoutMail;
  text.parts = {{.bytes = 262'144, .checksum = 1}, {.bytes = 37'856, .checksum = 2}};
  EXPECT_EQ(*DecodeText(Encode(text)), text);
  EXPECT_EQ(DecodeText(Encode(EntryText{.state = EntryText::State::kGone}))->state, EntryText::State::kGone);
}

TEST(EntryText, IsRefusedWhenItIsCutShortOrTooLong) {
  const std::string whole = Encode(EntryText{.type = 1, .meta = "meta"});
  for (std::size_t size = 0; size < whole.size(); ++size) {
    EXPECT_FALSE(DecodeText(std::string_view(whole).substr(0, size)).has_value()) << size;
  }
  EXPECT_FALSE(DecodeText(whole + "x").has_value());
}

TEST(EntryText, KeepsTheChangesOfMembersInTheMeta) {
  const raft::Term term(4);
  const raft::Entry empty{.kind = raft::Entry::Kind::kEmpty, .term = term, .changes = {}};
  const raft::Entry end{.kind = raft::Entry::Kind::kMembers, .term = term, .changes = {}};
  const raft::Entry change{
      .kind = raft::Entry::Kind::kMembers,
      .term = term,
      .changes = {{raft::MemberChange::Kind::kLearner, {raft::NodeId(3), 2}}, {raft::MemberChange::Kind::kRemove, {}}}};
  for (const raft::Entry& entry : {empty, end, change}) EXPECT_EQ(*DecodeChanges(term, EncodeChanges(entry)), entry);
}

TEST(PiecesOfMail, AreReadAsTheyWereWrittenAndHaveALimit) {
  PieceWanted wanted{.token = 7, .piece = {replog::PartitionId(3), replog::BodyId(9), 262'144, 262'144}};
  const PieceLent lent{.token = 7, .bytes = "of a mail"};
  EXPECT_EQ(DecodePieceWanted(Encode(wanted)).value(), wanted);
  EXPECT_EQ(DecodePieceLent(Encode(lent)).value(), lent);
  EXPECT_FALSE(DecodePieceWanted(Encode(wanted).substr(1)).has_value());
  EXPECT_FALSE(DecodePieceLent(Encode(lent) + "x").has_value());
  wanted.piece.size_bytes += 1;
  EXPECT_FALSE(DecodePieceWanted(Encode(wanted)).has_value());
}

replog::ChunkDigest DigestFilledWith(std::uint8_t byte) {
  replog::ChunkDigest digest{};
  digest.fill(byte);
  return digest;
}

// By their names in the golden file.
std::map<std::string, std::string> PackedSamples() {
  EntryText text{.state = EntryText::State::kPacked,
                 .type = 3,
                 .stream = mffs::Stream::kMailbox,
                 .body = replog::BodyId(replog::kPartsBodyBit | 9),
                 .mail_bytes = 300'000,
                 .mail_digest = 77,
                 .meta = "meta"};
  const std::string unnamed = Encode(text);
  text.shared = {DigestFilledWith(0xaa), text.mail_bytes, replog::kFirstQueuePartition, replog::BodyId(5)};
  const replog::PackedExtent packed{
      .stored = "stored", .chunks = {DigestFilledWith(1), DigestFilledWith(2)}, .bytes = 262'144, .checksum = 78};
  return {{"packed_entry", unnamed},
          {"shared_entry", Encode(text)},
          {"packed_extent", Encode(packed)},
          {"plain_extent", Encode(replog::StoredExtent("plain"))},
          {"chunk_wanted", Encode(ChunkWanted{.digest = DigestFilledWith(1)})},
          {"chunk_lent", Encode(ChunkLent{.digest = DigestFilledWith(1), .head = "head", .body = "body"})},
          {"chunk_missing", Encode(ChunkLent{.digest = DigestFilledWith(2)})}};
}

std::map<std::string, std::string> GoldenOfVersion(int version) {
  std::ifstream file("test/golden/replica-" + std::to_string(version) + ".hex");
  std::map<std::string, std::string> golden;
  for (std::string name, digits; file >> name >> digits;) golden[name] = digits;
  return golden;
}

TEST(PartWanted, MatchesTheGoldenOneAndIsReadAsItWasWritten) {
  const StatePart part{.snapshot = 0x1122334455667788,
                       .piece = 3,
                       .mails = {replog::BodyId(11), replog::BodyId(replog::kPartsBodyBit | 9)}};
  const EntriesWanted wanted{
      .group = raft::GroupId(7), .after = raft::Index(10), .upto = raft::Index(18), .part = part};
  const std::string bytes = Encode(wanted);
  EXPECT_EQ(base::ToHex(base::AsBytes(bytes)), GoldenOfVersion(6)["part_wanted"]);
  EXPECT_EQ(DecodePartWanted(bytes).value(), wanted);
}

TEST(PartWanted, IsRefusedIfItIsCutUnsortedOrTooLong) {
  const std::string good =
      Encode(EntriesWanted{.group = {}, .after = {}, .upto = {}, .part = {.mails = {replog::BodyId(1)}}});
  for (const std::string& bad :
       {good.substr(0, 20), good.substr(0, good.size() - 1),
        Encode(EntriesWanted{
            .group = {}, .after = {}, .upto = {}, .part = {.mails = {replog::BodyId(2), replog::BodyId(1)}}}),
        Encode(EntriesWanted{.group = {},
                             .after = {},
                             .upto = {},
                             .part = {.mails = std::vector<replog::BodyId>(StatePart::kMailsMax + 1)}})}) {
    EXPECT_FALSE(DecodePartWanted(bad).has_value()) << bad.size();
  }
}

TEST(PackedTexts, MatchTheGoldenOnes) {
  std::map<std::string, std::string> golden = GoldenOfVersion(5);
  for (const auto& [name, bytes] : PackedSamples()) EXPECT_EQ(base::ToHex(base::AsBytes(bytes)), golden[name]) << name;
}

TEST(PackedTexts, AreReadAsTheyWereWritten) {
  std::map<std::string, std::string> samples = PackedSamples();
  for (const char* const name : {"packed_entry", "shared_entry"}) {
    EXPECT_EQ(Encode(DecodeText(samples[name]).value()), samples[name]);
  }
  EXPECT_EQ(DecodeText(samples["shared_entry"]).value().shared.value().size_bytes, 300'000u);
  for (const char* const name : {"packed_extent", "plain_extent"}) {
    EXPECT_EQ(Encode(DecodeExtent(samples[name]).value()), samples[name]);
  }
  EXPECT_EQ(Encode(DecodeChunkWanted(samples["chunk_wanted"]).value()), samples["chunk_wanted"]);
  for (const char* const name : {"chunk_lent", "chunk_missing"}) {
    EXPECT_EQ(Encode(DecodeChunkLent(samples[name]).value()), samples[name]);
  }
}

TEST(PackedTexts, AnExtentBeyondTheLimitsOfARecordIsRefused) {
  const replog::PackedExtent good{.stored = "stored", .chunks = {}, .bytes = 1, .checksum = 0};
  EXPECT_TRUE(DecodeExtent(Encode(good)).has_value());
  std::vector<replog::PackedExtent> bad(5, good);
  bad[0].stored.clear();
  bad[1].stored.resize(2 * std::size_t{replog::kExtentBytesMax});
  bad[2].bytes = 0;
  bad[3].bytes = replog::kExtentBytesMax + 1;
  bad[4].chunks.resize(replog::Packing::kChunksMax + 1);
  for (const replog::PackedExtent& extent : bad) EXPECT_FALSE(DecodeExtent(Encode(extent)).has_value());
  for (const std::uint32_t size : {0u, replog::kExtentBytesMax + 1}) {
    EXPECT_FALSE(DecodeExtent(Encode(replog::StoredExtent(std::string(size, 'x')))).has_value());
  }
}

TEST(Notes, AreReadAsTheyWereWritten) {
  const raft::MemberId a{raft::NodeId(1), 1};
  const raft::MemberId b{raft::NodeId(2), 7};
  const Note note{.member = a,
                  .state = {.term = raft::Term(5), .vote = b, .commit = raft::Index(90)},
                  .points = {{.index = raft::Index(1), .term = raft::Term(1), .members = {.voters = {a}}},
                             {.index = raft::Index(80),
                              .term = raft::Term(4),
                              .members = {.voters = {a, b}, .learners = {{raft::NodeId(3), 1}}}}}};
  std::string bytes;
  Encode(replog::PartitionId(12), note, bytes);
  base::Decoder in(bytes);
  const auto read = DecodeNote(in);
  ASSERT_TRUE(read.has_value());
  EXPECT_EQ(read->first, replog::PartitionId(12));
  EXPECT_EQ(read->second, note);
  for (std::size_t size = 0; size < bytes.size(); ++size) {
    base::Decoder cut(std::string_view(bytes).substr(0, size));
    EXPECT_FALSE(DecodeNote(cut).has_value()) << size;
  }
  EXPECT_EQ(bytes.front(), 1) << "older programs read all notes but those of a partition that was given up";
}

TEST(Notes, OfAWitnessMatchTheGoldenOne) {
  const Note note{
      .member = {raft::NodeId(1), 1}, .state = {}, .points = {}, .witnessed = {raft::Term(5), raft::Index(90)}};
  std::string bytes;
  Encode(replog::PartitionId(12), note, bytes);
  EXPECT_EQ(base::ToHex(base::AsBytes(bytes)), GoldenOfVersion(6)["witness_note"]);
  base::Decoder in(bytes);
  EXPECT_EQ(DecodeNote(in).value().second, note);
}

TEST(Notes, OfAMemberThatHasLeftKeepThatAndItsProgress) {
  const Note note{
      .member = {raft::NodeId(1), 1}, .state = {}, .points = {}, .past = 77, .left_at = base::WallTimeOf(5)};
  std::string bytes;
  Encode(replog::PartitionId(12), note, bytes);
  base::Decoder in(bytes);
  EXPECT_EQ(DecodeNote(in).value().second, note);
  base::Decoder cut(std::string_view(bytes).substr(0, bytes.size() - 1));
  EXPECT_FALSE(DecodeNote(cut).has_value());
}

}  // namespace
}  // namespace cluster::replica
