// Clusters under load and faults, by seed.
#include "sim/cluster.h"

#include <chrono>
#include <csignal>
#include <cstdio>
#include <exception>
#include <string>

#include <gtest/gtest.h>
#include <unistd.h>

#include "base/sample_testing.h"
#include "base/seed_testing.h"
#include "raft/engine_testing.h"

namespace sim {
namespace {

constexpr std::uint64_t kSeeds = 500;
constexpr std::uint64_t kMapSeeds = 100;
constexpr std::uint64_t kLinkSeeds = 100;

std::string last_words;  // Name the seed that is being run.

void SayLastWords(int signal) {
  [[maybe_unused]] const ssize_t written = ::write(STDERR_FILENO, last_words.data(), last_words.size());
  std::raise(signal);
}

class SimulatedCluster : public raft::WithEngine {
 protected:
  // Before the engine is loaded: Go keeps the faults of its own code, and passes the others on.
  static void SetUpTestSuite() {
    struct sigaction action{};
    action.sa_handler = SayLastWords;
    action.sa_flags = static_cast<int>(SA_ONSTACK | SA_RESETHAND);
    for (const int signal : {SIGABRT, SIGSEGV}) ::sigaction(signal, &action, nullptr);
  }
  // However a run fails, its seed is not lost.
  static Outcome Run(std::uint64_t seed, Plant plant = Plant::kNone, Guide guide = Guide::kChance) {
    last_words = "the last run had POSTHORN_SEED=" + std::to_string(seed) + "\n";
    const RunLength length = guide == Guide::kUserMap ? RunLength{.peace_max = Ms(60'000)} : RunLength{};
    try {
      return Cluster(seed, plant, POSTHORN_RAFT_ENGINE, guide).Run(length);
    } catch (const std::exception& thrown) {
      return {.failure = std::string("the simulation itself has failed: ") + thrown.what()};
    }
  }
};

TEST_F(SimulatedCluster, KeepsEveryRuleUnderFaults) {
  base::Seeds seeds(base::SampleOrWhole(kSeeds / 5, kSeeds));
  Outcome sum;
  std::uint64_t runs = 0;
  std::uint64_t failures = 0;
  for (std::uint64_t seed = 0; seeds.Next(seed) && failures < 5; ++runs) {
    const Outcome outcome = Run(seed);
    if (!outcome.failure.empty()) {
      ++failures;
      ADD_FAILURE() << "POSTHORN_SEED=" << seed << ": " << outcome.failure;
    }
    sum.committed += outcome.committed;
    sum.acknowledged += outcome.acknowledged;
    sum.reads += outcome.reads;
    sum.crashes += outcome.crashes;
    sum.volumes_set_back += outcome.volumes_set_back;
    sum.peace = std::max(sum.peace, outcome.peace);
  }
  std::printf(
      "%lu runs: %lu entries committed, %lu acknowledged, %lu reads, %lu crashes, %lu volumes lost or set back; in "
      "step %lld ms after the faults at most\n",
      runs, sum.committed, sum.acknowledged, sum.reads, sum.crashes, sum.volumes_set_back,
      static_cast<long long>(sum.peace.count()));
  EXPECT_GT(sum.acknowledged, runs * 10);
}

// What the leader of the user map plans, other nodes do, who may have heard of it late or are down meanwhile.
TEST_F(SimulatedCluster, GroupsComeToLieWhereTheUserMapSaysWhateverHappens) {
  base::Seeds seeds(base::SampleOrWhole(kMapSeeds / 5, kMapSeeds));
  std::uint64_t runs = 0;
  std::uint64_t moved = 0;
  std::uint64_t failures = 0;
  for (std::uint64_t seed = 0; seeds.Next(seed) && failures < 5; ++runs) {
    const Outcome outcome = Run(seed, Plant::kNone, Guide::kUserMap);
    moved += outcome.groups_moved;
    if (outcome.failure.empty()) continue;
    ++failures;
    ADD_FAILURE() << "POSTHORN_SEED=" << seed << ": " << outcome.failure;
  }
  std::printf("%lu runs: %lu groups moved\n", runs, moved);
  if (runs >= kMapSeeds) EXPECT_GT(moved, runs);
}

TEST_F(SimulatedCluster, TheLargestClusterKeepsEveryRule) {
  constexpr std::uint32_t kNodes = 64;
  base::Seeds seeds(base::SampleOrWhole(1, 10));
  for (std::uint64_t seed = 0; seeds.Next(seed);) {
    last_words = "the last run had POSTHORN_SEED=" + std::to_string(seed) + "\n";
    const Outcome outcome =
        Cluster(seed, Plant::kNone, POSTHORN_RAFT_ENGINE, Guide::kUserMap, kNodes).Run({.peace_max = Ms(120'000)});
    EXPECT_EQ(outcome.failure, "") << "POSTHORN_SEED=" << seed;
    EXPECT_GT(outcome.committed, kNodes) << "POSTHORN_SEED=" << seed;
  }
}

TEST_F(SimulatedCluster, OneBrokenLinkStopsNoGroupAndMoreStopThemOnlyUntilTheyHeal) {
  base::Seeds seeds(base::SampleOrWhole(kLinkSeeds / 5, kLinkSeeds));
  std::uint64_t runs = 0;
  std::uint64_t asleep = 0;
  std::uint64_t failures = 0;
  for (std::uint64_t seed = 0; seeds.Next(seed) && failures < 5; ++runs) {
    last_words = "the last run had POSTHORN_SEED=" + std::to_string(seed) + "\n";
    const auto links = static_cast<std::uint32_t>(seed % 2 == 0 ? 1 : 2 + seed / 2 % 4);
    const Outcome outcome = Cluster(seed, Plant::kNone, POSTHORN_RAFT_ENGINE).RunWithBrokenLinks(links);
    asleep += outcome.groups_asleep;
    if (outcome.failure.empty()) continue;
    ++failures;
    ADD_FAILURE() << "POSTHORN_SEED=" << seed << ": " << outcome.failure;
  }
  std::printf("%lu runs: %lu groups slept when links broke\n", runs, asleep);
  if (runs >= kLinkSeeds) EXPECT_GT(asleep, runs);
}

// Each with the case for which it was taken. A change of timing makes another run of a seed, which may miss that case.
TEST_F(SimulatedCluster, KeepsEveryRuleInRareRuns) {
  const std::uint64_t seeds[] = {
      // A member writes an old leader's entries when it knows of a new term, whose leader replaces them.
      166334890352810, 121245862991721, 132408505344540,
      117117399393887,  // A group of three voters has two learners at once.
      222369598908548,  // A node is cut off, and its volume is set back to when it voted alone.
      197259241974883,  // A volume that was set back first meets a node that does not know better.
      254074507024275,  // The only voter loses its power while it writes that two learners vote.
  };
  for (const std::uint64_t seed : seeds) EXPECT_EQ(Run(seed).failure, "") << "POSTHORN_SEED=" << seed;
}

TEST_F(SimulatedCluster, ASeedGivesTheSameRunAgain) {
  for (std::uint64_t seed = 1; seed <= 10; seed += base::SampleOrWhole(3U, 1U)) {
    const Guide guide = seed <= 5 ? Guide::kChance : Guide::kUserMap;
    const Outcome first = Run(seed, Plant::kNone, guide);
    const Outcome second = Run(seed, Plant::kNone, guide);
    EXPECT_EQ(first.digest, second.digest) << "seed " << seed;
    EXPECT_EQ(first.committed, second.committed) << "seed " << seed;
  }
}

struct BrokenRule {
  const char* label;
  Plant plant;
};

// What the node around the driver must keep; the driver's own rules are planted in test/mutants.
TEST_F(SimulatedCluster, ABrokenRuleIsNoticed) {
  const BrokenRule rules[] = {
      {"a write is confirmed before its flush", Plant::kWriteConfirmedBeforeItsFlush},
      {"an entry is applied before it is written", Plant::kUnwrittenEntriesApplied},
      {"a volume that was set back is believed", Plant::kSetBackVolumeBelieved},
      {"a state depends on chance", Plant::kStateFromChance},
      {"a read is answered without a majority", Plant::kReadsWithoutMajority},
  };
  for (const BrokenRule& rule : rules) {
    std::string failure;
    std::uint64_t seed = 0;
    while (failure.empty() && ++seed <= kSeeds) failure = Run(seed, rule.plant).failure;
    EXPECT_FALSE(failure.empty()) << rule.label;
    EXPECT_EQ(Run(seed).failure, "") << "seed " << seed << " fails also while all rules are kept";
    std::printf("%s: seed %lu, %s\n", rule.label, seed, failure.c_str());
  }
}

}  // namespace
}  // namespace sim
