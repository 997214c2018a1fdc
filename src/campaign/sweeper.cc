#include "campaign/sweeper.h"

#include <algorithm>
#include <array>
#include <iterator>
#include <utility>
#include <vector>

#include "accounts/tenure.h"
#include "async/turn.h"
#include "base/log.h"
#include "campaign/junk_mailbox.h"
#include "filter/learn/reports.h"
#include "filter/reputation/campaign_points.h"
#include "filter/training/learn_sample.h"
#include "mail/header/trace.h"

namespace campaign {
namespace {

using async::Task;
using base::Result;
using std::chrono::seconds;

// The wait before each pass. The later ones find copies that were still on their way to a mailbox, or whose mailbox
// could not be reached.
constexpr std::array kPassDelays{seconds(0), seconds(2), seconds(30), seconds(300)};
constexpr std::size_t kPassesMax = 4096;
// A copy that is older, and is not in the inbox, was deleted or filed by its user.
constexpr seconds kDeliveryTakesMax{600};

// A copy is sought among the newest messages of the inbox, in those that arrived nearest to its time.
constexpr std::uint32_t kNewestMessages = 1000;
constexpr std::size_t kMessagesReadMax = 32;
constexpr std::uint64_t kOwnFieldsBytesMax = filter::kKeptBytesRead - filter::Mail::kTextBytesMax;

}  // namespace

Sweeper::Sweeper(World world) : world_(std::move(world)) {}

service::Job Sweeper::SweepJob() {
  return {.name = "campaign sweeps", .trigger = &scheduled_, .run = [this] { return RunNextPass(); }};
}

void Sweeper::SeeSpam(std::string_view message) {
  if (world_.copies->empty()) return;
  Schedule({.sketch = world_.classifier->SketchOf(filter::ReadKeptMail(message).excerpt)});
}

void Sweeper::Schedule(Pass pass) {
  if (pass.repetition == kPassDelays.size()) return;
  passes_.emplace(world_.clock->SteadyNow() + kPassDelays[pass.repetition], pass);
  // The pass that is due last is a repetition, if there is any.
  if (passes_.size() > kPassesMax) passes_.erase(std::prev(passes_.end()));
  scheduled_.Wake();
}

// A copy that cannot be moved now is left to the later passes.
Task<Result<service::NextRun>> Sweeper::RunNextPass() {
  if (passes_.empty()) co_return service::NextRun::WhenWoken();
  const service::Duration wait = passes_.begin()->first - world_.clock->SteadyNow();
  if (wait.count() > 0) co_return service::NextRun::After(wait);
  const Pass pass = passes_.extract(passes_.begin()).mapped();
  const auto numbers = world_.copies->FindLike(pass.sketch, world_.clock->WallNow());
  async::Turn turn;
  for (const filter::RecentCopies::Number number : numbers) {
    co_await Sweep(number);
    if (turn.IsOver()) co_await turn.Pass();
  }
  Schedule({.sketch = pass.sketch, .repetition = pass.repetition + 1});
  co_return service::NextRun::AtOnce();
}

Task<void> Sweeper::Sweep(filter::RecentCopies::Number number) {
  const std::optional<filter::RecentCopy> copy = world_.copies->Get(number);
  if (!copy) co_return;
  const filter::learn::Echo echo = world_.classifier->ReportsOn(copy->sketch, {});
  if (echo.Spam() < filter::learn::Echo::kSure) co_return;
  history::Move move{.mail_id = copy->mail_id, .reason = std::string(filter::Describe(echo.reporter()))};
  const bool may_be_under_way = world_.clock->WallNow() < copy->received + kDeliveryTakesMax;
  std::vector<std::string> left;
  for (const std::string& account : copy->accounts) {
    const bool is_wanted = world_.classifier->ReportsOn(copy->sketch, world_.senders->names().Of(account)).own == false;
    if (is_wanted) continue;
    // The sender has become trusted since the mail came, and may lose that trust again.
    if (world_.senders->Trusts(copy->senders, account)) {
      left.push_back(account);
      continue;
    }
    const Result<Outcome> outcome = co_await MoveIfUnread(&*copy, account);
    if (!outcome || (*outcome == Outcome::kNotFound && may_be_under_way)) left.push_back(account);
    if (!outcome || *outcome != Outcome::kMoved) continue;
    base::LogInfo("campaign_copy_moved", {{"id", move.mail_id}, {"account", account}, {"why", move.reason}});
    move.accounts.push_back(account);
  }
  world_.copies->SetAccounts(number, std::move(left));
  if (!move.accounts.empty()) world_.on_moved(std::move(move));
}

Task<Result<Sweeper::Outcome>> Sweeper::MoveIfUnread(const filter::RecentCopy* copy, std::string address) {
  ASSIGN_OR_CO_RETURN(accounts::Owner owner,
                      co_await accounts::FindOwner(world_.mail, world_.clock, std::move(address), copy->received));
  if (owner.address.empty()) co_return Outcome::kStays;
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await world_.mail->FindAccount(std::move(owner.address)));
  ASSIGN_OR_CO_RETURN(const store::Mailbox inbox, co_await world_.mail->FindMailbox(account.id, "INBOX"));
  ASSIGN_OR_CO_RETURN(const auto message, co_await Locate(copy, inbox));
  if (!message) co_return Outcome::kNotFound;
  // A mail that is flagged or deleted has been dealt with too, even if nobody has opened it.
  if (message->flags.system != 0) co_return Outcome::kStays;
  ASSIGN_OR_CO_RETURN(const store::Mailbox junk, co_await FindJunk(world_.mail, account.id));
  const std::vector<std::uint32_t> uids{message->uid};
  ASSIGN_OR_CO_RETURN(const store::Copied moved, co_await world_.mail->Move(inbox.id, uids, junk.id));
  co_return moved.uids.empty() ? Outcome::kStays : Outcome::kMoved;
}

// The store has no index of mail ids. The id stands in our Received field, which is the first one of a message.
Task<Result<std::optional<store::MessageState>>> Sweeper::Locate(const filter::RecentCopy* copy, store::Mailbox inbox) {
  const std::uint32_t first = inbox.uid_next - std::min(inbox.uid_next - 1, kNewestMessages);
  ASSIGN_OR_CO_RETURN(std::vector<store::MessageState> messages,
                      co_await world_.mail->ListStates(inbox.id, first, UINT32_MAX, kNewestMessages));
  std::ranges::sort(messages, {}, [copy](const store::MessageState& message) {
    return std::chrono::abs(message.internal_date - copy->received);
  });
  messages.resize(std::min(messages.size(), kMessagesReadMax));
  for (store::MessageState& message : messages) {
    Result<std::string> head = co_await world_.mail->ReadMessage(inbox.id, message.uid, 0, kOwnFieldsBytesMax);
    if (!head && head.error().code() == base::Errc::kNotFound) continue;
    if (!head) co_return std::move(head).error();
    if (mail::MailIdOf(*head) == copy->mail_id) co_return std::move(message);
  }
  co_return std::nullopt;
}

}  // namespace campaign
