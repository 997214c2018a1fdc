#include "node/health/finding_watch.h"

#include <cstdint>
#include <cstdlib>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "accounts/site.h"
#include "async/deadline.h"
#include "base/log.h"
#include "base/text.h"
#include "node/accounts/account_service.h"
#include "node/health/administrator_mail.h"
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
  for (bool has_failed = false;;) {
    co_await async::Sleep(FindingRound());
    admin::Assessment assessment = co_await parts_->cluster_commands->Assess(question);
    latest_ = std::move(assessment.findings);
    const base::Result<> mailed = co_await MailNews(assessment.has_all_nodes);
    if (!mailed && !has_failed) base::LogWarning("finding_notice_failed", {{"why", mailed.error().message()}});
    has_failed = !mailed;
  }
}

async::Task<base::Result<>> FindingWatch::MailNews(bool has_all_nodes) {
  using admin::MailedFindings;
  // An empty node must write nothing, or it could not join a cluster.
  if (!parts_->accounts->IsCoordinator() || parts_->join_gate->WasClosed()) {
    news_ = admin::FindingNews();
    unsaved_.reset();
    co_return base::Result<>();
  }
  if (!unsaved_) {
    const MailedFindings mailed =
        accounts::FindRow<MailedFindings>(parts_->mail->site_table(), MailedFindings::kKey).value_or(MailedFindings());
    admin::FindingNews::Round round = news_.Advance(latest_, has_all_nodes, mailed);
    if (round.mailed == mailed) co_return base::Result<>();
    if (round.has_mail())
      CO_RETURN_IF_ERROR(co_await MailAdministrators(parts_, round.Subject(parts_->config.HostName()), round.Text()));
    unsaved_ = std::move(round.mailed);
  }
  const auto replace = [this](std::optional<MailedFindings>& row) {
    row = unsaved_;
    return base::Result<>();
  };
  CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<MailedFindings>(parts_->accounts->site(),
                                                                  std::string(MailedFindings::kKey), replace));
  unsaved_.reset();
  co_return base::Result<>();
}

}  // namespace node
