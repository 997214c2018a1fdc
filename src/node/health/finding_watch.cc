#include "node/health/finding_watch.h"

#include <cstdint>
#include <cstdlib>
#include <utility>

#include <fmt/format.h>

#include "async/deadline.h"
#include "base/text.h"
#include "node/node_parts.h"

namespace node {

std::chrono::milliseconds FindingRound() {
  constexpr std::uint32_t kRoundMilliseconds = 60'000;
  const char* const given = std::getenv("POSTHORN_TEST_ROUND_MS");
  return std::chrono::milliseconds(
      base::ParseNumber<std::uint32_t>(given == nullptr ? "" : given).value_or(kRoundMilliseconds));
}

FindingWatch::FindingWatch(Node::Parts* parts) : parts_(parts), tasks_(parts->executor(), "finding watch") {
  for (const admin::FindingKind& kind : admin::FindingKinds()) {
    parts->metrics.AddCallback(
        "posthorn_findings", "Findings of the whole site with this code, counted every minute.",
        [this, code = kind.code] { return static_cast<double>(latest_.Count(code)); },
        fmt::format(R"(code="{}",severity="{}")", kind.name, admin::ToString(kind.severity)));
  }
}

async::Task<void> FindingWatch::Run() {
  const admin::ClusterHealth::Question question{.patience = admin::OwnFindings::kThorough, .wants_space = false};
  for (;;) {
    co_await async::Sleep(FindingRound());
    admin::Assessment assessment = co_await parts_->cluster_commands->Assess(question);
    latest_ = std::move(assessment.findings);
  }
}

}  // namespace node
