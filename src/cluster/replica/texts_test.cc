// What members send each other, and what they note: as bytes and back.
#include <gtest/gtest.h>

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
