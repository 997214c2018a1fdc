#include "node/sessions/session_threads.h"

#include <gtest/gtest.h>

namespace node {
namespace {

TEST(SessionThreads, LeaveOneCoreToTheEngineUnlessANumberIsWanted) {
  const struct {
    std::string wanted;
    unsigned cores;
    std::size_t threads;
  } rows[] = {{"auto", 0, 0}, {"auto", 1, 0},   {"auto", 2, 0},
              {"auto", 3, 2}, {"auto", 16, 15}, {"auto", 1000, kSessionThreadsMax},
              {"0", 16, 0},   {"4", 2, 4},      {"256", 2, 256}};
  for (const auto& row : rows) {
    NodeConfig config;
    config.session_threads = row.wanted;
    EXPECT_EQ(SessionThreadsOf(config, row.cores), row.threads) << row.wanted << " on " << row.cores;
  }
}

}  // namespace
}  // namespace node
