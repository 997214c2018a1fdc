// Cluster: one simulated run by its seed: load and faults for a while, then peace, in which all must be well again.
#pragma once

#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "sim/map_keeper.h"
#include "sim/network.h"
#include "sim/node.h"
#include "sim/planner.h"
#include "sim/world.h"

namespace sim {

struct RunLength {
  Ms faults{10'000};
  Ms peace_max{20'000};
};

struct Outcome {
  std::string failure;  // Empty: every rule held.
  std::uint64_t committed = 0;
  std::uint64_t acknowledged = 0;
  std::uint64_t reads = 0;
  std::uint64_t crashes = 0;
  std::uint64_t volumes_set_back = 0;
  std::uint64_t groups_moved = 0;   // By the user map, if there is one.
  std::uint64_t groups_asleep = 0;  // When links broke.
  Ms peace{0};                      // Until all groups were led and in step.
  std::uint64_t digest = 0;         // Of all that happened: the same seed gives the same.
};

enum class Guide {
  kChance,   // Groups move about at random.
  kUserMap,  // One more group says where they should be.
};

class Cluster {
 public:
  // `nodes`: so many, with a group for each; 0: from three to five, with a few groups.
  Cluster(std::uint64_t seed, Plant plant, const std::filesystem::path& object, Guide guide = Guide::kChance,
          std::uint32_t nodes = 0);
  Outcome Run(const RunLength& length);
  // No other fault: so many links break, one way or both, under load or while the groups sleep. One costs no leader
  // its majority, so each must stay and commit. With more, all groups must commit again when the links have healed.
  Outcome RunWithBrokenLinks(std::uint32_t count);

 private:
  void Start();
  void Pass(Ms duration);
  void AwaitInStep(Ms most);
  Outcome Finish();
  void BreakAnyLink();
  // Zero terms for groups without a leader.
  std::vector<raft::Term> LeadersTerms() const;
  void ExpectProgress(const std::string& when);
  void Tick();
  void PlayFaults();
  void Crash(raft::NodeId id);
  void LoseVolume(raft::NodeId id);
  void Replace(raft::NodeId id);
  void AskAsClients();
  bool IsQuiet() const;
  bool IsInStep() const;
  std::string Describe() const;
  raft::NodeId Any();

  World world_;
  Network network_;
  Planner::Nodes nodes_;
  Planner planner_;
  std::optional<MapKeeper> map_;
  std::map<raft::NodeId, VolumeImage> copies_;  // From earlier.
  bool is_peace_ = false;
  bool has_clients_ = true;
  bool is_in_step_ = false;
  std::uint64_t requests_in_100_;
  Outcome outcome_;
};

}  // namespace sim
