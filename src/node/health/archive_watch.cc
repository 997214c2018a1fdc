#include "node/health/archive_watch.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "accounts/archive/domain_archives.h"
#include "accounts/archive/shards.h"
#include "accounts/domains.h"
#include "deliver/local/archive_copies.h"
#include "deliver/local/local_courier_lookup.h"
#include "deliver/reports/bounces.h"

namespace node {
namespace {

constexpr std::chrono::hours kCriticalFor{24};

}  // namespace

ArchiveWatch::ArchiveWatch(const accounts::Site* site, base::MetricsRegistry* metrics)
    : site_(site),
      failed_(&metrics->AddCounter("posthorn_archive_dropped_copies",
                                   "Archive copies whose delivery failed permanently. They are held in the queue.")) {}

std::vector<std::uint32_t> ArchiveWatch::FindCopies(const mail::Envelope& envelope) const {
  std::vector<std::uint32_t> copies;
  for (std::uint32_t i = 0; i < envelope.recipients.size(); ++i) {
    const mail::Role role = envelope.recipients[i].role;
    if (mail::IsArchive(role) || role == mail::Role::kPolicyCopy) copies.push_back(i);
  }
  return copies;
}

void ArchiveWatch::Observe(const queue::Claim& claim, const queue::Decision& decision) {
  const std::string& address = claim.envelope.recipients[decision.recipient].address;
  if (decision.state == queue::RecipientState::kDelivered) last_failures_.erase(address);
  if (decision.state != queue::RecipientState::kHeld || decision.attempt.hold != queue::Hold::kFailedArchiveCopy)
    return;
  failed_->Add();
  held_.Add(claim.id, decision.recipient);
  last_failures_[address] = {.envelope = claim.envelope,
                             .recipient = decision.recipient,
                             .answer = decision.attempt.answer,
                             .at = site_->clock->SteadyNow()};
}

std::vector<admin::StatusWarning> ArchiveWatch::Failures(const queue::MailQueue& queue) const {
  std::vector<admin::StatusWarning> warnings;
  for (const auto& [archive, failure] : last_failures_) {
    const bool is_archive = std::ranges::binary_search(FindCopies(failure.envelope), failure.recipient);
    if (!is_archive || site_->clock->SteadyNow() - failure.at > kCriticalFor) continue;
    warnings.push_back(
        {.key = "archive",
         .text = fmt::format("copies for the archive {} cannot be delivered ({})", archive, failure.answer),
         .is_critical = true});
  }
  if (const std::optional<queue::QueueId> id = held_.FindStillHeld(queue)) {
    warnings.push_back(
        {.key = "archive",
         .text = fmt::format("copies for an archive are held; `posthorn queue show {0}` says why of the last one, and "
                             "`posthorn queue release {0}` tries it again",
                             id->ToString())});
  }
  return warnings;
}

async::Task<std::vector<admin::StatusWarning>> ArchiveWatch::FindUnusable() const {
  std::set<std::string> archives;
  for (std::string& archive : site_->addresses()->ArchivesOf({})) archives.insert(std::move(archive));
  if (const auto domains = co_await accounts::ListAllRows<accounts::Domain>(site_->mail)) {
    for (const auto& [name, domain] : *domains) {
      if (!domain.archive.empty()) archives.insert(domain.archive);
    }
  }
  std::vector<admin::StatusWarning> warnings;
  for (const std::string& archive : archives) {
    const std::string why = co_await WhyUnusable(archive);
    if (why.empty()) continue;
    warnings.push_back({.key = "archive",
                        .text = fmt::format("the archive {} gets no copies, because {}", archive, why),
                        .is_critical = true});
  }
  co_return warnings;
}

async::Task<std::string> ArchiveWatch::WhyUnusable(std::string archive) const {
  const auto address = mail::Address::Parse(archive, mail::kStoredAddress);
  const std::string account = address ? site_->addresses()->AccountOf(*address) : std::string();
  if (account.empty()) co_return "";
  const base::Result<store::Recipient> found = co_await site_->mail->FindRecipient(account);
  const bool is_spread = !accounts::ChooseShard(site_->mail->site_table(), account, std::nullopt, {}).empty();
  if (found && !is_spread && !site_->mail->HasRoom(account, 1))
    co_return "it is over its quota; raise that with `posthorn user quota`";
  if (!accounts::IsNotFound(found)) co_return "";
  // Delivery does the same, so a renamed archive still gets its copies.
  const auto others = co_await deliver::LookUpAgain(site_->addresses(), site_->mail, archive);
  co_return others && others->empty() ? "there is no such account; create it, or set another archive" : "";
}

}  // namespace node
