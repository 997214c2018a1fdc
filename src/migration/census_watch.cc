#include "migration/census_watch.h"

#include <cstddef>
#include <string_view>

#include <fmt/format.h>

#include "base/printable.h"
#include "migration/census.h"

namespace migration {

CensusWatch::CensusWatch(const accounts::Site* site, base::MetricsRegistry* metrics)
    : site_(site),
      stuck_(&metrics->AddGauge("posthorn_migrations_stuck",
                                "Accounts whose migration has failed or leaves mail at the old server.")),
      missing_mails_(&metrics->AddGauge("posthorn_migration_missing_mails",
                                        "Messages that migrations have found at the old server and not copied.")) {
  for (const std::string_view state : accounts::Migration::kStateNames) {
    accounts_by_state_.push_back(&metrics->AddGauge("posthorn_migrations", "Accounts that move in, by state.",
                                                    fmt::format("state=\"{}\"", state)));
  }
}

async::Task<base::Result<>> CensusWatch::Update(bool has_server) {
  const std::pair wanted(site_->mail->site_table().revision(), has_server);
  if (counted_ == wanted) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(const Census census, co_await TakeCensus(site_, {}, has_server));
  counted_ = wanted;
  for (std::size_t state = 0; state < accounts_by_state_.size(); ++state)
    accounts_by_state_[state]->Set(static_cast<std::int64_t>(census.accounts_by_state.at(state)));
  stuck_->Set(static_cast<std::int64_t>(census.stuck));
  missing_mails_->Set(static_cast<std::int64_t>(census.total.mails - census.copied.mails));
  warning_.clear();
  if (census.stuck == 0) co_return base::Result<>();
  warning_ = fmt::format("the migration of {}{} is stuck ({}); keep the old server, and see `posthorn migrate status`",
                         census.first_stuck, census.stuck > 1 ? fmt::format(" and {} more", census.stuck - 1) : "",
                         base::ReplaceUnprintable(census.first_stuck_why, "?"));
  co_return base::Result<>();
}

}  // namespace migration
