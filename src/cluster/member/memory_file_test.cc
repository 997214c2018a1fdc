#include "cluster/member/memory_file.h"

#include <filesystem>

#include <gtest/gtest.h>

#include "base/random.h"
#include "base/seed_testing.h"

namespace cluster::member {
namespace {

using base::Errc;
using raft::Index;
using raft::Term;

std::string Bytes(const std::vector<Record>& records) {
  std::string bytes;
  for (const Record& record : records) Encode(record, bytes);
  return bytes;
}
std::string Bytes(const Memory& memory) {
  return Bytes(memory.ToRecords());
}

LogEntry PlainEntry(std::uint64_t term, std::string text) {
  return {.entry = {.kind = raft::Entry::Kind::kPlain, .term = Term(term), .changes = {}}, .text = std::move(text)};
}

Memory SomeMemory() {
  const raft::MemberId self{raft::NodeId(2), 7};
  Memory memory;
  memory.identity = {.cluster = 5,
                     .node = self.node,
                     .keys = {.certificate = "certificate", .key = "key", .authority = "authority"},
                     .volume = raft::VolumeId(9)};
  memory.starts = {{.number = 1, .random = 11, .recovered = 0}};
  memory.noted[raft::VolumeId(3)] = {.start = {.number = 4, .random = 5, .recovered = 6}, .written = 7};
  memory.copy.member = self;
  memory.copy.state = {.term = Term(3), .vote = self, .commit = Index(10)};
  memory.copy.snapshot = {.index = Index(10), .term = Term(2), .members = {.voters = {self}}};
  memory.copy.map = "map";
  memory.copy.entries = {PlainEntry(3, "first")};
  return memory;
}

// What may come, in the order in which a node writes it.
std::vector<Record> AnyRecords(base::Random& random, const Memory& memory) {
  const std::uint64_t last = memory.copy.last().value();
  switch (random.Below(4)) {
    case 0:
      return {HeldState{{.term = Term(random.Below(9)), .vote = {}, .commit = Index(random.Below(last + 1))}}};
    case 1: {
      const Index first(memory.copy.snapshot.index.value() + 1 + random.Below(memory.copy.entries.size() + 1));
      return {AddedEntries{first, {PlainEntry(3, std::string(random.Below(50), 'e')), PlainEntry(4, "")}}};
    }
    case 2:
      return {NotedVolume{raft::VolumeId(random.Below(4)), {.start = {}, .written = random.Next()}}};
    default:
      return {raft::Start{.number = 2, .random = random.Next(), .recovered = 5}, HeldState{}};
  }
}

TEST(MemoryFile, AnyCutLeavesAllThatWasFlushedBefore) {
  const std::uint64_t seed = base::SeedOfTest();
  SCOPED_TRACE(testing::Message() << "seed " << seed);
  base::Random random(seed);
  Memory memory = SomeMemory();
  std::string file = ToFrame(1, Bytes(memory));
  std::vector<std::pair<std::size_t, std::string>> flushed{{file.size(), Bytes(memory)}};
  for (std::uint64_t number = 2; number < 12; ++number) {
    const std::vector<Record> records = AnyRecords(random, memory);
    file += ToFrame(number, Bytes(records));
    for (const Record& record : records) ASSERT_TRUE(memory.Add(record).has_value());
    flushed.emplace_back(file.size(), Bytes(memory));
  }
  std::size_t newest = 0;
  for (std::size_t size = flushed.front().first; size <= file.size(); ++size) {
    if (newest + 1 < flushed.size() && size == flushed[newest + 1].first) ++newest;
    const auto read = ReadFile(std::string_view(file).substr(0, size));
    ASSERT_TRUE(read.has_value()) << "cut at " << size;
    EXPECT_EQ(read->number, newest + 1);
    EXPECT_EQ(read->good_bytes, flushed[newest].first);
    EXPECT_TRUE(Bytes(read->memory) == flushed[newest].second) << "cut at " << size;
  }
}

// Else a restart would take the old entry for one that was committed.
TEST(MemoryFile, ACommitIsNeverThereWithoutTheEntriesThatCameWithIt) {
  Memory memory = SomeMemory();
  const std::string before = ToFrame(1, Bytes(memory));
  const std::vector<Record> both{HeldState{{.term = Term(4), .vote = {}, .commit = Index(11)}},
                                 AddedEntries{Index(11), {PlainEntry(4, "in its place")}}};
  const std::string file = before + ToFrame(2, Bytes(both));
  for (std::size_t size = before.size(); size <= file.size(); ++size) {
    const auto read = ReadFile(std::string_view(file).substr(0, size));
    ASSERT_TRUE(read.has_value());
    const bool is_whole = size == file.size();
    EXPECT_EQ(read->memory.copy.state.commit, Index(is_whole ? 11 : 10));
    EXPECT_EQ(read->memory.copy.Find(Index(11))->text, is_whole ? "in its place" : "first");
  }
}

TEST(MemoryFile, RotInWhatWasFlushedIsNeverTakenForACut) {
  const std::string first = ToFrame(1, Bytes(SomeMemory()));
  const std::string file = first + ToFrame(2, Bytes({HeldState{}})) + ToFrame(3, Bytes({HeldState{}}));
  for (std::size_t at = 0; at < first.size(); ++at) {
    std::string rotten = file;
    rotten[at] = static_cast<char>(rotten[at] ^ 0x10);
    const auto read = ReadFile(rotten);
    ASSERT_FALSE(read.has_value()) << "byte " << at;
    EXPECT_EQ(read.error().code(), Errc::kCorrupt);
  }
}

TEST(MemoryFile, IsCutWhereItWasNotFinishedAndGoesOn) {
  const std::string path = testing::TempDir() + "/memory-file-" + base::RandomHex(8);
  ASSERT_EQ(MemoryFile::Open(path).error().code(), Errc::kNotFound);
  {
    auto made = MemoryFile::Make(path, ToFrame(1, Bytes(SomeMemory())));
    ASSERT_TRUE(made.has_value());
    ASSERT_TRUE(made->Append(ToFrame(2, Bytes({HeldState{}})).substr(0, 9)).has_value());
  }
  {
    auto opened = MemoryFile::Open(path);
    ASSERT_TRUE(opened.has_value()) << opened.error().message();
    EXPECT_EQ(opened->second.number, 1U);
    ASSERT_TRUE(opened->first.Append(ToFrame(2, Bytes({HeldState{}}))).has_value());
  }
  EXPECT_EQ(MemoryFile::Open(path)->second.number, 2U);
  std::filesystem::remove(path);
}

TEST(Memory, ARecordOfANewerVersionIsNotLeftOut) {
  EXPECT_EQ(DecodeRecords("\x63").error().code(), Errc::kUnsupported);
}

}  // namespace
}  // namespace cluster::member
