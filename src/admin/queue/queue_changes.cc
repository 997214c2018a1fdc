#include "admin/queue/queue_changes.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_json.h"
#include "admin/queue/queue_walk.h"
#include "async/notifier.h"
#include "queue/held_mail.h"

namespace admin {

namespace json = boost::json;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using queue::QueuedMail;
using queue::QueueId;
using queue::RecipientState;
using queue::RecipientStatus;

namespace {

constexpr std::size_t kChangedMax = 500;  // By one request: they wait for the disk together.

bool IsWaitingPost(const RecipientStatus& recipient) {
  return recipient.last.hold == queue::Hold::kModerator;
}

// Whether the change would reach recipients that the criteria do not select.
bool HasOthers(gateway::QueueChange verb, const QueueSelection& selection, const QueuedMail& mail) {
  if (verb != gateway::QueueChange::kRemove) return !selection.MatchesAllRecipients(mail);
  return !std::ranges::all_of(queue::OthersLeft(mail),
                              [&](std::uint32_t i) { return selection.MatchesRecipient(mail, mail.recipients[i]); });
}

}  // namespace

// What a step finds to do.
struct QueueChanges::Found {
  std::vector<QueueId> ids;
  std::uint64_t left = 0;         // Mails that match, but have other recipients too.
  std::uint64_t with_others = 0;  // Of `ids`.
  std::uint64_t waiting_posts = 0;
  std::uint64_t quarantined = 0;
  std::uint64_t kept_for_archive = 0;
};

// What has become of the changes of a request. Owned together by the request and by the tasks that make them: a request
// that the node's stop cuts short leaves them to end what they have proposed.
struct QueueChanges::Batch {
  explicit Batch(async::Executor executor) : ended(std::move(executor)) {}
  std::size_t running = 0;
  std::uint64_t changed = 0;
  std::optional<Error> error;
  async::Notifier ended;
};

std::string op::AuditTextOfQueueChange(const Arguments& given) {
  if (const auto id = QueueId::Parse(StringIn(given.members(), "id"))) return id->ToString();
  const auto selection = QueueSelection::Parse(given);
  return selection.has_value() ? selection->ToText() : "";
}

void QueueChanges::AddTo(CommandTable* table) {
  table->Add<op::QueueHold>(&QueueChanges::Change, this, Verb::kHold, false);
  table->Add<op::QueueRelease>(&QueueChanges::Change, this, Verb::kRelease, false);
  table->Add<op::QueueRequeue>(&QueueChanges::Change, this, Verb::kRequeue, false);
  table->Add<op::QueueRemove>(&QueueChanges::Remove, this);
}

Answer QueueChanges::Remove(const op::QueueRemove& request) {
  return Change(Verb::kRemove, request.whole_mail, request);
}

Answer QueueChanges::Change(Verb verb, bool whole_mail, const op::QueueTargets& request) {
  return request.id ? ChangeOne(verb, request) : ChangeMany(verb, whole_mail, request);
}

Answer QueueChanges::ChangeOne(Verb verb, op::QueueTargets request) {
  if (request.given().members().size() > 1) {
    co_return Error(Errc::kInvalid, "give either a queue id or criteria, not both");
  }
  ASSIGN_OR_CO_RETURN(const QueueId id, ParseQueueId(*request.id));
  ASSIGN_OR_CO_RETURN(const std::optional<QueuedMail> mail, co_await queues_.Show(id));
  if (!mail) co_return NoSuchQueuedMail(id);
  if (verb == Verb::kRequeue) {
    Pauses pauses;
    AddPauses(*mail, {}, clock_->WallNow(), &pauses);
    co_await EndPauses(std::move(pauses), false);
  }
  if (verb == Verb::kRemove) CO_RETURN_IF_ERROR(co_await CheckRemovalOf(id));
  const auto changed = co_await Apply({.verb = verb, .by = NameOf(request.caller()), .takes_reviewed = true}, id);
  if (!changed && changed.error().code() == Errc::kNotFound) co_return NoSuchQueuedMail(id);
  CO_RETURN_IF_ERROR(changed);
  json::object answer;
  answer["id"] = JsonText(id.ToString());
  const bool has_both = !queue::ArchiveCopiesLeft(*mail).empty() && !queue::OthersLeft(*mail).empty();
  if (verb == Verb::kRemove && has_both) answer["kept_for_archive"] = 1;
  co_return answer;
}

Answer QueueChanges::ChangeMany(Verb verb, bool whole_mail, op::QueueTargets request) {
  ASSIGN_OR_CO_RETURN(const QueueSelection selection, QueueSelection::Of(request));
  ASSIGN_OR_CO_RETURN(const QueueId after, PlaceIn(request.after));
  if (request.all != selection.IsEverything()) {
    co_return Error(Errc::kInvalid, request.all ? "\"all\" means every mail; give it or criteria, not both"
                                                : "select mail by an id, by criteria, or with \"all\"");
  }
  const base::WallTime now = clock_->WallNow();
  const Order order{.verb = verb,
                    .by = NameOf(request.caller()),
                    .takes_reviewed = selection.hold.has_value() || selection.cls == mail::Class::kHeld,
                    .selection = selection};
  QueueWalk walk(queues_, after);
  Pauses pauses;
  Found found;
  bool is_end = false;
  while (found.ids.size() < kChangedMax && walk.examined() < kExaminedMax && !is_end) {
    const auto mails = co_await walk.Next(kChangedMax - found.ids.size());
    is_end = mails.empty();
    for (const QueuedMail& mail : mails) {
      if (!selection.Matches(mail, now)) continue;
      if (verb == Verb::kRequeue) AddPauses(mail, selection, now, &pauses);
      if (!Changes(verb, mail, now) || IsSpared(order, mail, &found)) continue;
      const bool has_others = HasOthers(verb, selection, mail);
      if (has_others && verb == Verb::kRemove && !whole_mail) {
        found.left += 1;
        continue;
      }
      found.with_others += has_others ? 1 : 0;
      found.ids.push_back(mail.id);
    }
  }
  const std::uint64_t pauses_ended = co_await EndPauses(std::move(pauses), request.dry_run);
  json::object answer;
  if (verb == Verb::kRemove) {
    ASSIGN_OR_CO_RETURN(const std::uint64_t spared, co_await SpareHeld(&found.ids));
    if (spared > 0) answer["under_hold"] = spared;
  }
  std::uint64_t changed = found.ids.size();
  if (!request.dry_run) {
    ASSIGN_OR_CO_RETURN(changed, co_await ApplyToAll(order, std::move(found.ids)));
  }
  answer["examined"] = walk.examined();
  answer["changed"] = changed;
  answer["left"] = found.left;
  answer["with_others"] = found.with_others;
  answer["pauses_ended"] = pauses_ended;
  if (found.waiting_posts > 0) answer["waiting_posts"] = found.waiting_posts;
  if (found.quarantined > 0) answer["quarantined"] = found.quarantined;
  if (found.kept_for_archive > 0) answer["kept_for_archive"] = found.kept_for_archive;
  AddMissing(walk.missing(), &answer);
  if (!is_end) answer["next"] = JsonText(walk.reached().ToString());
  co_return answer;
}

// A release never takes the lists at which the mail waits, because that would approve the post.
std::vector<std::uint32_t> QueueChanges::ReleasableRecipients(const Order& order, const QueuedMail& mail) {
  std::vector<std::uint32_t> held;
  for (std::uint32_t i = 0; i < mail.recipients.size(); ++i) {
    const RecipientStatus& recipient = mail.recipients[i];
    if (!recipient.last.hold || IsWaitingPost(recipient) || !order.selection.MatchesHold(mail, recipient)) continue;
    const bool is_reviewed = order.takes_reviewed && order.selection.MatchesRecipient(mail, recipient);
    if (is_reviewed || !queue::AwaitsReview(*recipient.last.hold)) held.push_back(i);
  }
  return held;
}

bool QueueChanges::IsSpared(const Order& order, const QueuedMail& mail, Found* found) {
  const QueueSelection& selection = order.selection;
  const bool has_posts = std::ranges::any_of(mail.recipients, IsWaitingPost);
  if (order.verb == Verb::kRelease) {
    const auto awaits_review = [](const RecipientStatus& one) {
      return one.last.hold && queue::AwaitsReview(*one.last.hold);
    };
    found->waiting_posts += has_posts ? 1 : 0;
    found->quarantined += !order.takes_reviewed && std::ranges::any_of(mail.recipients, awaits_review) ? 1 : 0;
    return ReleasableRecipients(order, mail).empty();
  }
  if (order.verb != Verb::kRemove) return false;
  // Whoever empties the quarantine does not mean the posts of lists, but whoever names a spammer or their hold does.
  if (has_posts && selection.sender.empty() && selection.account.empty() && selection.hold != queue::Hold::kModerator) {
    found->waiting_posts += 1;
    return true;
  }
  if (queue::ArchiveCopiesLeft(mail).empty()) return false;
  found->kept_for_archive += 1;
  return queue::OthersLeft(mail).empty();
}

Task<Result<std::uint64_t>> QueueChanges::SpareHeld(std::vector<QueueId>* ids) {
  const std::vector<QueueId> all = std::exchange(*ids, {});
  for (const QueueId id : all) {
    const Result<> allowed = co_await CheckRemovalOf(id);
    if (!allowed && allowed.error().code() != Errc::kDenied) co_return Error(allowed.error());
    if (allowed) ids->push_back(id);
  }
  co_return all.size() - ids->size();
}

Task<Result<>> QueueChanges::CheckRemovalOf(QueueId id) {
  if (!check_removal_) co_return Result<>();
  // A mail that is not there is reported by the removal itself.
  const Result<std::optional<QueuedMail>> mail = co_await queues_.Show(id);
  if (!mail && mail.error().code() != Errc::kNotFound) co_return Error(mail.error());
  if (!mail || !*mail) co_return Result<>();
  co_return co_await check_removal_(**mail);
}

void QueueChanges::AddPauses(const QueuedMail& mail, const QueueSelection& selection, base::WallTime now,
                             Pauses* pauses) {
  for (const RecipientStatus& recipient : mail.recipients) {
    if (selection.MatchesRecipient(mail, recipient) && IsPaused(recipient.pause, now)) {
      pauses->emplace(recipient.destination, mail.id.partition);
    }
  }
}

Task<std::uint64_t> QueueChanges::EndPauses(Pauses pauses, bool dry_run) {
  std::set<std::string> ended;
  for (const auto& [destination, partition] : pauses) {
    if (dry_run || co_await queues_.EndPause(partition, destination)) ended.insert(destination);
  }
  co_return ended.size();
}

Task<Result<std::uint64_t>> QueueChanges::ApplyToAll(Order order, std::vector<QueueId> ids) {
  const async::Executor executor = co_await asio::this_coro::executor;
  const auto batch = std::make_shared<Batch>(executor);
  for (const QueueId id : ids) {
    batch->running += 1;
    changes_.Spawn(ApplyInBatch(order, id, batch));
  }
  while (batch->running > 0) co_await batch->ended.Wait();
  if (batch->error.has_value()) {
    co_return Error(batch->error->code(), fmt::format("{} of the {} mails of this step were changed, then: {}",
                                                      batch->changed, ids.size(), batch->error->message()));
  }
  co_return batch->changed;
}

Task<void> QueueChanges::ApplyInBatch(Order order, QueueId id, std::shared_ptr<Batch> batch) {
  auto changed = co_await Apply(std::move(order), id);
  if (changed.has_value()) {
    batch->changed += 1;
  } else if (changed.error().code() != Errc::kNotFound) {
    // One that was delivered meanwhile is no error.
    batch->error = std::move(changed).error();
  }
  batch->running -= 1;
  batch->ended.NotifyAll();
}

Task<Result<>> QueueChanges::Apply(Order order, QueueId id) {
  // The leader of a node's queue may run a program that does not keep an archive's copy.
  if (order.verb == Verb::kRemove && replog::IsOfNodeQueue(id.partition) &&
      queues_.FormToShow() != mail::Form::kTyped) {
    ASSIGN_OR_CO_RETURN(const std::optional<QueuedMail> mail, co_await queues_.Show(id));
    if (mail && !queue::ArchiveCopiesLeft(*mail).empty())
      co_return Error(Errc::kUnsupported, "this mail has a copy for an archive; upgrade all nodes before removing it");
  }
  if (order.verb != Verb::kRelease) co_return co_await queues_.Change(id, order.verb, std::move(order.by));
  ASSIGN_OR_CO_RETURN(const std::optional<QueuedMail> mail, co_await queues_.Show(id));
  if (!mail) co_return NoSuchQueuedMail(id);
  std::vector<std::uint32_t> taken = ReleasableRecipients(order, *mail);
  const bool takes_all =
      std::ssize(taken) == std::ranges::count(mail->recipients, RecipientState::kHeld, &RecipientStatus::state);
  if (!takes_all && taken.empty()) {
    // The filter may have quarantined it since a release by criteria has chosen it.
    if (!order.takes_reviewed || !order.selection.IsEverything()) co_return NoSuchQueuedMail(id);
    co_return Error(Errc::kInvalid, "this mail waits for a list's moderator; use `posthorn list approve`");
  }
  // The end of another hold says nothing about the mail or its sender.
  const auto leaves_filter = [&mail](std::uint32_t i) { return queue::IsHeldByFilter(mail->recipients[i]); };
  const bool is_vouched_for = std::ranges::any_of(taken, leaves_filter);
  if (before_release_ && is_vouched_for) co_await before_release_(id);
  if (!takes_all) co_return co_await queues_.Release(id, std::move(taken), mail->cls);
  co_return co_await queues_.Change(id, order.verb, std::move(order.by));
}

bool QueueChanges::Changes(Verb verb, const QueuedMail& mail, base::WallTime now) {
  return std::ranges::any_of(mail.recipients, [verb, now](const RecipientStatus& recipient) {
    const RecipientState state = recipient.state;
    switch (verb) {
      case Verb::kHold:
        return state == RecipientState::kWaiting || state == RecipientState::kClaimed;
      case Verb::kRelease:
        return state == RecipientState::kHeld;
      case Verb::kRequeue:
        return state == RecipientState::kWaiting && recipient.next_attempt > now;
      case Verb::kRemove:
        return true;
    }
    return false;
  });
}

}  // namespace admin
