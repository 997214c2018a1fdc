#include "node/filter/quarantine_replay.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_walk.h"
#include "async/notifier.h"
#include "base/log.h"
#include "deliver/quarantine/quarantine.h"
#include "filter/external/reasons.h"
#include "lists/moderation.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/verdict_fields.h"

namespace node {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using queue::QueuedMail;
using queue::RecipientState;

namespace {

constexpr std::size_t kJudgedMax = 32;  // By one request: each has a piece in memory.

// Those that the filter holds the mail for.
std::vector<std::uint32_t> HeldRecipients(const QueuedMail& mail) {
  std::vector<std::uint32_t> held;
  for (std::uint32_t i = 0; i < mail.recipients.size(); ++i) {
    if (deliver::held::IsInQuarantine(mail.recipients[i])) held.push_back(i);
  }
  // A release would approve these.
  for (const lists::WaitingPost& post : lists::WaitingPostsIn(mail)) std::erase(held, post.recipient);
  return held;
}

bool HasWaiting(const QueuedMail& mail) {
  return std::ranges::any_of(mail.recipients, [](const queue::RecipientStatus& recipient) {
    return recipient.state == RecipientState::kWaiting && !recipient.was_released;
  });
}

// Not what another filter holds. Mail of our own accounts has a verdict only if somebody has to
// look into it.
bool IsToBeJudged(const QueuedMail& mail) {
  // What is unjudged gets its verdict anyway.
  if (!mail.envelope.auth_account.empty() || mail.cls == mail::Class::kUnjudged) return false;
  const auto verdict = mail::ReadVerdict(mail::FindVerdict(mail.envelope.fields));
  if (!verdict || filter::guests::IsHeldByGuests(*verdict)) return false;
  return !HeldRecipients(mail).empty() || (mail.cls != mail::Class::kHeld && HasWaiting(mail));
}

// Whether one class in the queue can say what becomes of all copies, before and after the replay.
bool HasOneVerdict(const QueuedMail& mail, const filter::Judgement& judgement) {
  const bool had_one = !mail::HasPersonalVerdicts(mail.envelope.fields) ||
                       mail::StoredVerdicts(mail.envelope.fields, mail.envelope.id).is_for_all();
  return had_one && !judgement.best_class;
}

void LogRejudged(const QueuedMail& mail, mail::Class cls) {
  base::LogInfo("mail_rejudged", {{"queue_id", mail.id.ToString()},
                                  {"id", mail.envelope.id},
                                  {"was", ToString(mail.cls)},
                                  {"class", ToString(cls)}});
}

}  // namespace

// What has become of the mails of a request. Owned together by the request and by the tasks that judge them: a request
// that is cut short leaves them to end what they have proposed.
struct QuarantineReplay::Step {
  explicit Step(async::Executor executor) : ended(std::move(executor)) {}
  std::size_t running = 0;
  std::uint64_t judged = 0;
  std::uint64_t to_inbox = 0;
  std::uint64_t to_junk = 0;
  std::uint64_t held = 0;
  std::uint64_t reclassed = 0;
  std::optional<Error> error;
  async::Notifier ended;

  void Count(Change change) {
    judged += 1;
    to_inbox += change == Change::kToInbox ? 1 : 0;
    to_junk += change == Change::kToJunk ? 1 : 0;
    held += change == Change::kHeld ? 1 : 0;
    reclassed += change == Change::kReclassed ? 1 : 0;
  }
};

void QuarantineReplay::AddTo(admin::CommandTable* table) {
  table->Add<admin::op::FilterReplay>(&QuarantineReplay::Replay, this);
}

async::Task<Result<json::object>> QuarantineReplay::Replay(admin::op::FilterReplay request) {
  ASSIGN_OR_CO_RETURN(const queue::QueueId after, admin::PlaceIn(request.after));
  const async::Executor executor = co_await asio::this_coro::executor;
  const auto step = std::make_shared<Step>(executor);
  admin::QueueWalk walk(queues_, after);
  std::size_t begun = 0;
  bool is_end = false;
  while (begun < kJudgedMax && walk.examined() < admin::kExaminedMax && !is_end) {
    const auto mails = co_await walk.Next(kJudgedMax - begun);
    is_end = mails.empty();
    for (const QueuedMail& mail : mails) {
      if (!IsToBeJudged(mail)) continue;
      begun += 1;
      step->running += 1;
      judging_.Spawn(JudgeInStep(mail, request.dry_run, step));
    }
  }
  while (step->running > 0) co_await step->ended.Wait();
  if (step->error) co_return *std::move(step->error);
  json::object answer{{"examined", walk.examined()}, {"judged", step->judged}, {"to_inbox", step->to_inbox},
                      {"to_junk", step->to_junk},    {"held", step->held},     {"reclassed", step->reclassed}};
  admin::AddMissing(walk.missing(), &answer);
  if (!is_end) answer["next"] = admin::JsonText(walk.reached().ToString());
  co_return answer;
}

async::Task<void> QuarantineReplay::JudgeInStep(QueuedMail mail, bool dry_run, std::shared_ptr<Step> step) {
  Result<std::optional<filter::Judgement>> judgement = co_await deliver::JudgeQueued(&by_, &mail);
  Result<Change> change = Change::kNone;
  if (judgement && !*judgement) {
    change = Error(Errc::kUnsupported,
                   "the filter is off (filter.enabled); `posthorn queue release --class held` releases the quarantine");
  } else if (judgement && !HasOneVerdict(mail, **judgement)) {
    change = co_await ApplyToEachCopy(&mail, &**judgement, dry_run);
  } else if (judgement) {
    change = co_await Apply(&mail, (*judgement)->verdict.cls, dry_run);
  } else {
    change = std::move(judgement).error();
  }
  if (change) {
    step->Count(*change);
  } else if (change.error().code() != Errc::kNotFound) {
    // One that has left the queue meanwhile is no error.
    step->error = std::move(change).error();
  }
  step->running -= 1;
  step->ended.NotifyAll();
}

async::Task<Result<QuarantineReplay::Change>> QuarantineReplay::Apply(const QueuedMail* mail, mail::Class cls,
                                                                      bool dry_run) {
  if (cls == mail->cls) co_return mail->cls == mail::Class::kHeld ? Change::kHeld : Change::kNone;
  // As it is now: judging takes a while.
  ASSIGN_OR_CO_RETURN(const std::optional<QueuedMail> now, co_await queues_.Show(mail->id));
  if (!now || !IsToBeJudged(*now))
    co_return Error(Errc::kNotFound, "the mail has left the queue or changed in the meantime");
  Result<> changed;
  Change change = cls == mail::Class::kHeld ? Change::kHeld : Change::kReclassed;
  if (now->cls == mail::Class::kHeld) {
    change = ChangeOfRelease(cls);
    // What another one had released for himself must not go to Junk by the way.
    const bool is_released = std::ranges::any_of(now->recipients, [](const queue::RecipientStatus& recipient) {
      return recipient.was_released && !queue::IsOver(recipient.state);
    });
    if (is_released) change = Change::kToInbox;
    if (!dry_run) changed = co_await queues_.Release(now->id, HeldRecipients(*now), is_released ? now->cls : cls);
  } else if (!dry_run) {
    changed = co_await queues_.Reclass(now->id, cls);
  }
  CO_RETURN_IF_ERROR(changed);
  if (!dry_run) LogRejudged(*now, cls);
  co_return change;
}

// Only the late judge can write verdicts into the queue, so the mail becomes unjudged again.
async::Task<Result<QuarantineReplay::Change>> QuarantineReplay::ApplyToEachCopy(const QueuedMail* mail,
                                                                                const filter::Judgement* judgement,
                                                                                bool dry_run) {
  const mail::Envelope& envelope = mail->envelope;
  const mail::StoredVerdicts before(envelope.fields, envelope.id);
  const std::vector<std::uint32_t> held = HeldRecipients(*mail);
  std::vector<std::uint32_t> freed;
  mail::Class best_of_freed = mail::Class::kHeld;
  bool is_reclassed = false;
  for (std::uint32_t i = 0; i < envelope.recipients.size(); ++i) {
    if (mail::IsCopyForSite(envelope.recipients[i].role)) continue;
    const std::string account = deliver::AccountToJudge(by_, envelope.recipients[i]);
    const mail::CopyVerdicts::Group* const group = judgement->copies.Find(account);
    const mail::Class cls = group != nullptr ? group->verdict.cls : judgement->copies.common.cls;
    if (cls != mail::Class::kHeld && std::ranges::binary_search(held, i)) {
      freed.push_back(i);
      best_of_freed = mail::BetterClassOf(best_of_freed, cls);
    } else if (mail->recipients[i].state == RecipientState::kWaiting) {
      is_reclassed = is_reclassed || before.ShownTo(account).value_or(mail::Verdict()).cls != cls;
    }
  }
  if (freed.empty() && !is_reclassed) co_return held.empty() ? Change::kNone : Change::kHeld;
  const Change change = freed.empty() ? Change::kReclassed : ChangeOfRelease(best_of_freed);
  if (dry_run) co_return change;
  CO_RETURN_IF_ERROR(co_await (freed.empty() ? queues_.Reclass(mail->id, mail::Class::kUnjudged)
                                             : queues_.Release(mail->id, freed, mail::Class::kUnjudged)));
  LogRejudged(*mail, judgement->cls());
  co_return change;
}

}  // namespace node
