#include "node/health/finding_watch.h"

#include <cstdint>
#include <cstdlib>
#include <string>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"
#include "base/text.h"

namespace node {
namespace {

void LogFailedFindingMail(const base::Error& error) {
  base::LogWarning("finding_notice_failed", {{"why", error.message()}});
}

}  // namespace

std::chrono::milliseconds FindingRound() {
  constexpr std::uint32_t kRoundMilliseconds = 60'000;
  const char* const given = std::getenv("POSTHORN_TEST_ROUND_MS");
  return std::chrono::milliseconds(
      base::ParseNumber<std::uint32_t>(given == nullptr ? "" : given).value_or(kRoundMilliseconds));
}

FindingWatch::FindingWatch(World world) : world_(std::move(world)), own_(world_.executor, world_.site->clock) {
  for (const service::FindingKind& kind : service::FindingKinds()) {
    world_.metrics->AddCallback(
        "posthorn_findings", "Findings of the whole site with this code, counted every minute.",
        [this, code = kind.code] { return static_cast<double>(latest_.Count(code)); },
        fmt::format(R"(code="{}",severity="{}")", kind.name, service::ToString(kind.severity)));
  }
}

std::vector<service::Job> FindingWatch::Jobs() {
  return {{.name = "mail about findings",
           .first_after = FindingRound(),
           .retry_min = FindingRound(),
           .retry_max = FindingRound(),
           .log_failure = LogFailedFindingMail,
           .run = [this] { return RunRound(); }}};
}

async::Task<base::Result<service::NextRun>> FindingWatch::RunRound() {
  const admin::ClusterHealth::Question question{.patience = admin::OwnFindings::kThorough, .wants_space = false};
  admin::Assessment assessment = co_await world_.assess(question);
  latest_ = std::move(assessment.findings);
  if (world_.may_mail()) {
    CO_RETURN_IF_ERROR(co_await MailNews(assessment.has_all_nodes));
  } else {
    news_ = admin::FindingNews();
    unsaved_.reset();
  }
  co_return service::NextRun::After(FindingRound());
}

async::Task<base::Result<>> FindingWatch::MailNews(bool has_all_nodes) {
  using admin::MailedFindings;
  // A full volume may refuse the record and still take mail, so an unsaved record holds no further news back.
  const MailedFindings mailed =
      unsaved_.value_or(accounts::FindRow<MailedFindings>(world_.site->mail->site_table(), MailedFindings::kKey)
                            .value_or(MailedFindings()));
  admin::FindingNews::Round round = news_.Advance(latest_, has_all_nodes, mailed);
  if (round.has_mail()) {
    CO_RETURN_IF_ERROR(co_await world_.mail(round.Subject(world_.config->HostName()), round.Text()));
    unsaved_ = std::move(round.mailed);
  }
  if (!unsaved_) co_return base::Result<>();
  const auto replace = [this](std::optional<MailedFindings>& row) {
    row = unsaved_;
    return base::Result<>();
  };
  CO_RETURN_IF_ERROR(
      co_await accounts::UpdateRow<MailedFindings>(world_.site, std::string(MailedFindings::kKey), replace));
  unsaved_.reset();
  co_return base::Result<>();
}

}  // namespace node
