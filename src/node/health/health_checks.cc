#include "node/health/health_checks.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <iterator>
#include <utility>

#include <fmt/format.h>

#include "accounts/login/api_tokens.h"
#include "admin/accounts/forwarding.h"
#include "async/deadline.h"
#include "deliver/local/local_courier.h"
#include "filter/decoder/decoders.h"
#include "lists/post_watch.h"
#include "net/certificate_facts.h"
#include "node/accounts/account_service.h"
#include "node/backup/status_commands.h"
#include "node/clock_watch.h"
#include "node/filter/decoder_settings.h"
#include "node/health/archive_check.h"
#include "node/health/hold_watch.h"
#include "node/node_parts.h"
#include "node/outgoing/next_hop_status.h"
#include "node/storage/retention.h"
#include "node/storage/space_meter.h"
#include "node/storage/volume_growth.h"
#include "replog/chunks/chunk_store.h"

namespace node {
namespace {

constexpr std::chrono::seconds kSiteCheckWaitMax{1};
constexpr std::chrono::milliseconds kStrandedWaitMax{300};
constexpr std::chrono::milliseconds kTokensWaitMax{300};
// An operator can still review a smaller quarantine.
constexpr std::uint64_t kLargeQuarantineRecipients = 1000;
// Expiry waits for a digest, and for a day after it.
constexpr std::chrono::days kQuarantineExpiryGrace{7};

async::Task<std::vector<admin::StatusWarning>> CheckSite(const accounts::Site* site, migration::Migrator* migrator) {
  std::vector<admin::StatusWarning> warnings = co_await FindUnusableArchives(site);
  if (std::string stuck = co_await migrator->FindStuck(); !stuck.empty()) {
    warnings.push_back({.key = "migration", .text = std::move(stuck), .is_critical = true});
  }
  co_return warnings;
}

// Returns nothing if the tokens cannot be read now, which has a warning of its own.
async::Task<std::vector<admin::StatusWarning>> CheckSiteTokens(gateway::Client* mail, base::WallTime now) {
  std::vector<admin::StatusWarning> warnings;
  const auto tokens = co_await async::WithDeadline(
      gateway::ListRecords<accounts::ApiToken>(mail, store::kSiteTableAccount), kTokensWaitMax);
  if (!tokens || !*tokens) co_return warnings;
  for (const auto& [id, token] : **tokens) {
    if (!token.IsNearExpiry(now)) continue;
    warnings.push_back({.key = "token",
                        .text = fmt::format("the API token \"{}\" {} on {}: give its program a new one from `posthorn "
                                            "token add`, and revoke this one",
                                            token.name, token.IsExpired(now) ? "expired" : "expires",
                                            net::CalendarDayOf(token.expires))});
  }
  co_return warnings;
}

std::vector<admin::StatusWarning> WarningsOfChunks(const replog::ChunkStatus& chunks) {
  std::vector<admin::StatusWarning> warnings;
  if (!chunks.index_error.empty()) {
    warnings.push_back(
        {.key = "chunks",
         .text = fmt::format("new mail is stored unpacked, and removed attachments keep their space "
                             "({}); make room in data_folder, or restart the node if the index is corrupt",
                             chunks.index_error)});
  }
  if (chunks.unidentified_records > 0 && chunks.chunks > 0) {
    warnings.push_back({.key = "chunks",
                        .text = "corrupt records may refer to any shared attachment, so none is freed and `user erase` "
                                "cannot finish; stop the node, and run `posthorn mffs repair`"});
  }
  return warnings;
}

std::vector<admin::StatusWarning> WarningsOfLimits(const deliver::LocalCourier* courier) {
  std::vector<admin::StatusWarning> warnings;
  if (courier == nullptr) return warnings;
  for (const deliver::AccountsAtLimit::Waiting& waiting : courier->accounts_at_limit().List()) {
    warnings.push_back({.key = "account",
                        .text = fmt::format("mail for {} is deferred: {}; after a fix, run `posthorn queue flush`",
                                            waiting.account, waiting.why)});
  }
  return warnings;
}

}  // namespace

HealthChecks::HealthChecks(Node::Parts* parts) : parts_(parts), stranded_(parts->accounts->site()) {
  parts->metrics.AddCallback("posthorn_deferring_for_space",
                             "1 while this node defers mail because its volume, or those of its replicas, lack space.",
                             [this] { return WhyMailIsDeferredForSpace() ? 1.0 : 0.0; });
  parts->metrics.AddCallback("posthorn_quarantine_growing",
                             "1 while the quarantine is large and its mail does not expire.",
                             [this] { return WhyQuarantineGrows() ? 1.0 : 0.0; });
  AddHoldMetrics(&parts->metrics, [parts](queue::Hold hold) { return parts->queue->CountHeld(hold); });
}

std::vector<admin::StatusWarning> HealthChecks::OfNode() const {
  std::vector<admin::StatusWarning> warnings;
  if (auto why = WhyMailIsDeferredForSpace()) {
    warnings.push_back({.key = "volume.size", .text = *std::move(why), .is_critical = true});
  }
  if (const auto& why = parts_->volume_growth->trouble()) warnings.push_back({.key = "volume.size_max", .text = *why});
  if (auto soon = parts_->space_meter->Warning()) warnings.push_back({.key = "volume.size", .text = *std::move(soon)});
  if (const retention::DeletedExpiry* const deleted = parts_->retention->deleted(); deleted->AreHoldsInTheWay()) {
    warnings.push_back(
        {.key = "hold",
         .text = fmt::format(
             "the volume is short of space, and legal holds keep {} MiB of deleted mail; deleting held mail frees nothing, so {}",
             (deleted->held().bytes + (1u << 20) - 1) >> 20, parts_->volume_growth->HowToEnlarge())});
  }
  for (std::string& text : parts_->retention->deleted_limit().Warnings())
    warnings.push_back({.key = "undelete", .text = std::move(text)});
  if (const auto failure = parts_->store->index_failure()) {
    warnings.push_back(
        {.key = "index", .text = "mailboxes cannot be served: " + failure->message(), .is_critical = true});
  }
  std::ranges::move(WarningsOfChunks(parts_->log->chunks().Status()), std::back_inserter(warnings));
  std::ranges::move(WarningsOfHolds(*parts_->queue), std::back_inserter(warnings));
  std::ranges::move(WarningsOfLimits(parts_->courier.get()), std::back_inserter(warnings));
  std::ranges::move(NextHopWarnings(*parts_), std::back_inserter(warnings));
  if (parts_->volume->Scrub().lost_records > 0) {
    warnings.push_back({.key = "scrub",
                        .text = "the scrub has found damaged mail; `posthorn backup repair` restores it, and "
                                "`posthorn mffs scrub --status` names it",
                        .is_critical = true});
  }
  if (const cluster::member::Member* const member = parts_->cluster->member()) {
    for (std::string& text : member->links().WarningsOfClones())
      warnings.push_back({.key = "cluster", .text = std::move(text)});
  }
  if (auto jump = parts_->clock_watch->Warning()) warnings.push_back({.key = "clock", .text = *std::move(jump)});
  if (auto why = WhyQuarantineGrows()) warnings.push_back({.key = "filter.held_days", .text = *std::move(why)});
  if (auto posts = parts_->waiting_posts->Warning()) warnings.push_back({.key = "list", .text = *std::move(posts)});
  if (parts_->decoders != nullptr && parts_->config.filter_enabled) {
    for (std::string& text : parts_->decoders->Warnings(DecoderSettingsOf(parts_->config))) {
      warnings.push_back({.key = "filter", .text = std::move(text)});
    }
  }
  return warnings;
}

async::Task<std::vector<admin::StatusWarning>> HealthChecks::OfSite() const {
  auto found = co_await async::WithDeadline(CheckSite(parts_->accounts->site(), parts_->accounts->migrator()),
                                            kSiteCheckWaitMax);
  // It goes on at the next call.
  if (found)
    base::Ignore(co_await async::WithDeadline(stranded_.Update(parts_->account_forwarding.get()), kStrandedWaitMax));
  std::vector<admin::StatusWarning> warnings = std::move(found).value_or(std::vector<admin::StatusWarning>{
      {.key = "status", .text = "archives and migrations could not be checked in time"}});
  if (auto stranded = stranded_.Warning()) warnings.push_back({.key = "forwarding", .text = *std::move(stranded)});
  std::ranges::move(co_await CheckSiteTokens(parts_->mail.get(), parts_->world.clock->WallNow()),
                    std::back_inserter(warnings));
  std::ranges::move(BackupWarnings(*parts_), std::back_inserter(warnings));
  co_return warnings;
}

async::Task<std::vector<admin::StatusWarning>> HealthChecks::All() const {
  std::vector<admin::StatusWarning> warnings = co_await OfSite();
  std::ranges::move(OfNode(), std::back_inserter(warnings));
  co_return warnings;
}

std::optional<std::string> HealthChecks::WhyMailIsDeferredForSpace() const {
  const std::string remedy = "; " + parts_->space_meter->HowToMakeRoom();
  const mffs::SpaceLevel level = parts_->volume->Status().space_level;
  if (level == mffs::SpaceLevel::kNewRefused) return "the volume is full, and new mail is deferred" + remedy;
  const base::Result<> admitted = parts_->log->Admit(mffs::Stream::kTransit, 0);
  if (!admitted && admitted.error().code() == base::Errc::kNoSpace) {
    return "new mail is deferred, because " + admitted.error().message() + remedy;
  }
  if (level == mffs::SpaceLevel::kAllWelcome) return std::nullopt;
  return "the volume is nearly full, and bulk mail and suspected spam are deferred" + remedy;
}

// Judged by the queue's state and not by samples of its size, which a restart would forget.
std::optional<std::string> HealthChecks::WhyQuarantineGrows() const {
  const std::uint64_t held = parts_->queue->CountHeld(queue::Hold::kFilter);
  if (held < kLargeQuarantineRecipients) return std::nullopt;
  const std::chrono::days keep(parts_->config.filter_held_days);
  const bool expires = keep.count() > 0;
  const std::optional<queue::QueuedMail> oldest = parts_->queue->OldestHeld(queue::Hold::kFilter);
  if (expires && oldest && parts_->world.clock->WallNow() - oldest->queued_at <= keep + kQuarantineExpiryGrace)
    return std::nullopt;
  return fmt::format(
      "the quarantine keeps growing: mail is held for {} recipients, and {} review it with `posthorn queue list --hold quarantine`",
      held, expires ? "some of it does not expire;" : "none of it expires; set filter.held_days, or");
}

}  // namespace node
