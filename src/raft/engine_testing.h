// For tests that open the engine's shared object.
#pragma once

#include <filesystem>
#include <memory>
#include <utility>

#include <gtest/gtest.h>

#include "raft/core.h"

namespace raft {

// Fails if the engine is not built: a run without it would be green and have tested no cluster.
class WithEngine : public testing::Test {
 protected:
  void SetUp() override {
    ASSERT_TRUE(std::filesystem::exists(POSTHORN_RAFT_ENGINE))
        << "The Raft engine is not built. Run 'scripts/install/install-dependencies.sh cluster', then build again.";
  }
  static std::unique_ptr<Core> MakeCore(CoreOptions options = {}) {
    auto core = Core::Load(POSTHORN_RAFT_ENGINE, options);
    EXPECT_TRUE(core.has_value()) << core.error().message();
    return *std::move(core);
  }
};

// A new group's member: its log begins behind entry 1, which stands for the state that all begin with.
inline OpenGroup FirstOpen(GroupId group, MemberId member, std::vector<MemberId> voters,
                           std::vector<MemberId> learners = {}) {
  OpenGroup open;
  open.group = group;
  open.member = member;
  open.state = {Term(1), {}, Index(1)};
  open.snapshot = {Index(1), Term(1), {.voters = std::move(voters), .learners = std::move(learners)}};
  open.last = Index(1);
  return open;
}

}  // namespace raft
