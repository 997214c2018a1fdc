#include "campaign/trap_account.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "base/checked_clock.h"
#include "base/log.h"
#include "campaign/junk_mailbox.h"
#include "filter/reputation/campaign_points.h"
#include "filter/saved_mail.h"
#include "filter/training/kept_excerpt.h"
#include "filter/training/learn_sample.h"
#include "mail/address/spam_trap.h"
#include "mail/header/verdict_fields.h"

namespace campaign {
namespace {

using async::Task;
using base::Errc;
using base::Result;

constexpr std::chrono::milliseconds kRetryEvery{500};  // Also until the account exists.
constexpr std::chrono::seconds kIdleWaitMax{5};
constexpr std::chrono::hours kExpireEvery{1};
// The classifier is saved at least every five minutes, so a crash or a failover loses the lessons of less than this.
constexpr std::chrono::minutes kLearnedAgain{15};
constexpr std::uint32_t kPage = 1000;

// The filter gives this reason neither to bounces nor to trusted senders. Only the fields before our Received are ours.
bool IsTrappedSpam(std::string_view message) {
  const std::string_view ours = message.substr(0, message.size() - filter::ReadSavedMail(message).text.size());
  const auto verdict = mail::ReadVerdict(mail::FindVerdict(ours));
  return verdict && filter::PointsOfReason(*verdict, filter::kSpamTrapReason) > 0;
}

}  // namespace

TrapAccount::TrapAccount(World world) : world_(std::move(world)), tasks_(world_.executor, "spam traps") {}

void TrapAccount::SetOptions(Options options) {
  options_ = options;
  next_expiry_ = {};
  changed_.Wake();
}

service::Job TrapAccount::TrapJob() {
  const auto log_failure = [](const base::Error& error) {
    base::LogWarning("spam_traps_unread",
                     {{"why", error.message()}, {"note", "their mail is kept, and is learned when it can be read"}});
  };
  return {.name = "spam traps",
          .where = service::Where::kCoordinator,
          .retry_min = kRetryEvery,
          .retry_max = kIdleWaitMax,
          .trigger = &changed_,
          .on_deposed = [this] { watched_ = {}; },
          .log_failure = log_failure,
          .run = [this] { return TendIfThereIsOne(); }};
}

Task<Result<service::NextRun>> TrapAccount::TendIfThereIsOne() {
  Result<service::NextRun> next = service::NextRun::WhenWoken();
  if (options_.has_traps) next = co_await Tend();
  if (!IsActive()) watched_ = {};
  if (!next && next.error().code() == Errc::kNotFound) co_return service::NextRun::After(kRetryEvery);
  co_return next;
}

Task<Result<service::NextRun>> TrapAccount::Tend() {
  gateway::Client* const mail = world_.mail;
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail->FindAccount(std::string(mail::kSpamTrapAccount)));
  if (account.own_quota == store::OwnQuota()) CO_RETURN_IF_ERROR(co_await mail->SetQuota(account.address, kQuota));
  ASSIGN_OR_CO_RETURN(const store::Mailbox inbox, co_await mail->FindMailbox(account.id, "INBOX"));
  ASSIGN_OR_CO_RETURN(const store::Mailbox junk, co_await FindJunk(mail, account.id));
  if (junk.id != watched_) {
    ASSIGN_OR_CO_RETURN(next_uid_, co_await FindFirstToLearn(junk));
    watched_ = junk.id;
  }
  ASSIGN_OR_CO_RETURN(const store::Mailbox before, co_await mail->MailboxState(junk.id));
  CO_RETURN_IF_ERROR(co_await LearnNew(before));
  if (world_.clock->SteadyNow() >= next_expiry_) {
    CO_RETURN_IF_ERROR(co_await Expire(junk.id));
    CO_RETURN_IF_ERROR(co_await Expire(inbox.id));
    next_expiry_ = world_.clock->SteadyNow() + kExpireEvery;
  }
  if (next_uid_ < before.uid_next) co_return service::NextRun::AtOnce();
  if (!std::exchange(awaits_change_, true)) tasks_.Spawn(WakeAtChange(junk.id, before.highest_modseq));
  co_return service::NextRun::After(kExpireEvery);
}

// The job does not wait for mail itself, so that it counts as running only while it works.
Task<void> TrapAccount::WakeAtChange(store::MailboxId mailbox, std::uint64_t modseq) {
  co_await world_.mail->WaitForChange(mailbox, modseq, kIdleWaitMax);
  awaits_change_ = false;
  changed_.Wake();
}

// Nothing records how far learning had come. A mail that is taught twice is learned once, so the last ones are
// repeated.
Task<Result<std::uint32_t>> TrapAccount::FindFirstToLearn(store::Mailbox junk) {
  const std::uint32_t first = junk.uid_next - std::min(junk.uid_next - 1, kPage);
  ASSIGN_OR_CO_RETURN(const std::vector<store::MessageState> last,
                      co_await world_.mail->ListStates(junk.id, first, UINT32_MAX, kPage));
  const auto recent = std::ranges::find_if(last, [&last](const store::MessageState& message) {
    return message.internal_date >= last.back().internal_date - kLearnedAgain;
  });
  co_return recent == last.end() ? junk.uid_next : recent->uid;
}

// One page.
Task<Result<>> TrapAccount::LearnNew(store::Mailbox junk) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::MessageState> messages,
                      co_await world_.mail->ListStates(junk.id, next_uid_, UINT32_MAX, kPage));
  for (const store::MessageState& message : messages) {
    Result<std::string> bytes = co_await filter::ReadExcerptOfKept(
        std::bind_front(&gateway::Client::ReadMessage, world_.mail, junk.id, message.uid));
    if (!IsActive()) co_return Result<>();
    // A mail that is gone or damaged must not hold up those behind it.
    const bool is_lost = !bytes && (bytes.error().code() == Errc::kNotFound || bytes.error().code() == Errc::kCorrupt);
    if (!bytes && !is_lost) co_return std::move(bytes).error();
    if (bytes && IsTrappedSpam(*bytes)) co_await world_.learn_spam(*std::move(bytes));
    next_uid_ = message.uid + 1;
  }
  // The last messages may have been expunged.
  if (messages.size() < kPage) next_uid_ = std::max(next_uid_, junk.uid_next);
  co_return Result<>();
}

Task<Result<>> TrapAccount::Expire(store::MailboxId mailbox) {
  for (std::size_t expired = kPage; expired == kPage && options_.keep.count() > 0;) {
    ASSIGN_OR_CO_RETURN(const std::vector<store::MessageState> messages,
                        co_await world_.mail->ListStates(mailbox, 1, UINT32_MAX, kPage));
    std::vector<std::uint32_t> uids;
    for (const store::MessageState& message : messages) {
      if (base::AgeOf(*world_.clock, message.internal_date) > options_.keep) uids.push_back(message.uid);
    }
    expired = uids.size();
    if (expired == 0) break;
    CO_RETURN_IF_ERROR(co_await world_.mail->Expunge(mailbox, std::move(uids), false));
    base::LogInfo("spam_trap_mail_expired", {{"mails", expired}});
  }
  co_return Result<>();
}

}  // namespace campaign
