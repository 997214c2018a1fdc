#include "store/snapshot/piece_cutter.h"

#include <map>

#include <gtest/gtest.h>

#include "base/bytes.h"
#include "base/random.h"
#include "base/seed_testing.h"

namespace store {
namespace {

using Rows = std::map<std::string, std::string>;

// A snapshot on the disk, as the log keeps it, and what the store remembers of it.
struct Snapshot {
  std::vector<std::string> pieces;
  PieceMarks marks;
  std::size_t written = 0;  // Bytes that were not there before.
};

Snapshot Write(const Rows& rows, const Snapshot& before) {
  Snapshot snapshot;
  PieceCutter cutter(&before.marks);
  const auto take = [&] {
    while (cutter.has_piece()) {
      const CutPiece piece = cutter.Take();
      snapshot.pieces.push_back(piece.text.empty() ? before.pieces.at(piece.number) : piece.text);
      snapshot.written += piece.text.size();
    }
  };
  for (const auto& [key, value] : rows) {
    cutter.Add(key, value);
    take();
  }
  cutter.End();
  take();
  snapshot.marks = cutter.TakeMarks();
  return snapshot;
}

Rows Read(const Snapshot& snapshot) {
  Rows rows;
  for (const std::string& piece : snapshot.pieces) {
    base::Decoder in(piece);
    EXPECT_EQ(in.U8(), kSnapshotVersion);
    while (in.ok() && in.remaining() > 0) {
      const std::string key(in.Text());
      EXPECT_TRUE(rows.emplace(key, in.Text()).second) << "twice: " << key;
    }
    EXPECT_TRUE(in.AtEnd());
  }
  return rows;
}

std::string KeyOf(std::uint64_t number) {
  std::string key = std::to_string(number);
  return std::string(8 - key.size(), '0') + key;
}

Rows ManyRows(std::uint64_t count) {
  Rows rows;
  for (std::uint64_t i = 0; i < count; ++i) rows[KeyOf(i * 10)] = std::string(90, 'v');
  return rows;
}

TEST(PieceCutter, WritesNothingAgainWhenNothingHasChanged) {
  const Rows rows = ManyRows(20'000);
  const Snapshot first = Write(rows, {});
  EXPECT_GT(first.pieces.size(), 4u);
  const Snapshot second = Write(rows, first);
  EXPECT_LT(second.written, PieceCutter::kKeptBytesMin);
  EXPECT_EQ(Read(second), rows);
}

TEST(PieceCutter, AChangeCostsItsOwnPieceOnly) {
  Rows rows = ManyRows(20'000);
  Snapshot snapshot = Write(Rows(rows), Write(rows, {}));
  rows[KeyOf(100'005)] = "new";
  snapshot = Write(rows, snapshot);
  EXPECT_LE(snapshot.written, kSnapshotPieceBytes + PieceCutter::kKeptBytesMin);
  rows.erase(KeyOf(100'005));
  snapshot = Write(rows, snapshot);
  EXPECT_LE(snapshot.written, PieceCutter::kChangedPieceBytes + PieceCutter::kKeptBytesMin);
  EXPECT_EQ(Read(snapshot), rows);
}

TEST(PieceCutter, ARowThatIsLargerThanAPieceHasOneToItself) {
  Rows rows = ManyRows(100);
  rows[KeyOf(55)] = std::string(300'000, 'x');
  Snapshot snapshot = Write(rows, {});
  EXPECT_EQ(Read(snapshot), rows);
  rows[KeyOf(55)].back() = 'y';
  snapshot = Write(rows, snapshot);
  EXPECT_EQ(Read(snapshot), rows);
}

TEST(PieceCutter, GivesTheRowsAsTheyAreWhateverChangesBetweenSnapshots) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(seed);
  base::Random random(seed);
  Rows rows = ManyRows(5'000);
  Snapshot snapshot = Write(rows, {});
  for (int round = 0; round < 60; ++round) {
    // A stretch of neighbours, as a mailbox is, and single rows anywhere.
    const std::uint64_t begin = random.Below(60'000);
    const std::uint64_t end = begin + random.Below(5'000);
    const bool removes = random.OneIn(2);
    for (std::uint64_t at = begin; at < end; at += 1 + random.Below(20)) {
      if (removes) {
        rows.erase(KeyOf(at / 10 * 10));
      } else {
        rows[KeyOf(at)] = std::string(random.Below(200), static_cast<char>('a' + round % 26));
      }
    }
    if (random.OneIn(10)) rows.clear();
    for (std::uint64_t i = random.Below(5); i > 0; --i) rows[KeyOf(random.Below(70'000))] = "single";
    snapshot = Write(rows, snapshot);
    ASSERT_EQ(Read(snapshot), rows) << "round " << round;
    ASSERT_EQ(snapshot.pieces.size(), snapshot.marks.size());
  }
}

}  // namespace
}  // namespace store
