#include "scheduling/leaver.h"

#include <functional>
#include <string>
#include <utility>

#include "base/random.h"
#include "scheduling/former_addresses.h"
#include "scheduling/own_calendars.h"
#include "scheduling/roster.h"
#include "scheduling/sending.h"
#include "vobject/itip/own_parts.h"

namespace scheduling {
namespace {

namespace itip = vobject::itip;
using async::Task;
using base::Result;

class Departure {
 public:
  Departure(const World* world, store::Account leaver, std::optional<store::Account> successor, bool is_dry_run)
      : world_(world),
        roster_(world),
        leaver_(std::move(leaver)),
        successor_(std::move(successor)),
        is_dry_run_(is_dry_run) {}

  // False: the object is no meeting that the leaver still organizes.
  Task<Result<bool>> PassOn(collections::Collection calendar, std::string name) {
    ASSIGN_OR_CO_RETURN(const collections::IndexPtr index, co_await world_->collections->Open(std::move(calendar)));
    Result<itip::Meeting> stored = co_await ReadMeeting(world_, {index, index->Find(name)});
    if (!stored && stored.error().code() == base::Errc::kCorrupt) co_return false;
    ASSIGN_OR_CO_RETURN(itip::Meeting meeting, std::move(stored));
    if (meeting.organizer() == nullptr) co_return false;
    CO_RETURN_IF_ERROR(co_await UpdateAddresses(world_, &roster_, {.owner = leaver_.id}, &meeting));
    const itip::ChangeContext context = roster_.ContextOf(leaver_.address);
    const bool is_on = !meeting.IsOver(context.now) && !itip::IsCancelled(meeting.parts().begin()->second);
    if (!is_on || !context.is_own(itip::AddressOf(meeting.organizer())) ||
        meeting.FindAttendee(std::not_fn(context.is_own)) == nullptr)
      co_return false;
    if (is_dry_run_) co_return true;
    std::optional<itip::Plan> plan;
    if (successor_ && !index->Find(name)->summary.is_private) {
      ASSIGN_OR_CO_RETURN(plan, co_await HandOver(&meeting, index->Find(name)->summary.uid));
    }
    if (!plan) {
      ASSIGN_OR_CO_RETURN(plan, PlanCancellation(meeting, context));
    }
    ASSIGN_OR_CO_RETURN(collections::NewObject object, MakeObject(std::move(name), *plan->calendar));
    collections::Transaction transaction{.edits = {{.index = index, .puts = {std::move(object)}}}};
    Sending sending{.messages = std::move(plan->messages), .origin = accounts::SubmittedMail::Origin::kLeaversCalendar};
    CO_RETURN_IF_ERROR(co_await CommitAndSend(world_, std::move(transaction), std::move(sending)));
    co_return true;
  }

 private:
  static Result<itip::Plan> PlanCancellation(const itip::Meeting& meeting, const itip::ChangeContext& context) {
    itip::Parts parts = meeting.parts();
    for (auto& [key, part] : parts) part.Set("STATUS", "CANCELLED");
    vobject::Component cancelled = itip::Join(meeting.frame(), std::move(parts));
    ASSIGN_OR_RETURN(itip::Plan plan, PlanChange(meeting, itip::Meeting(cancelled), context));
    if (!plan.calendar) plan.calendar = std::move(cancelled);
    return plan;
  }

  // Stores the successor's copy, which comes first so that a repetition completes the rest. Nothing: an unrelated event
  // of the successor has that UID.
  Task<Result<std::optional<itip::Plan>>> HandOver(const itip::Meeting* meeting, std::string uid) {
    ASSIGN_OR_CO_RETURN(const OwnCalendars calendars, co_await OwnCalendars::Open(world_, successor_->id));
    Located at = calendars.FindByUid(uid);
    ASSIGN_OR_CO_RETURN(itip::Meeting copy, co_await ReadMeeting(world_, at));
    CO_RETURN_IF_ERROR(co_await UpdateAddresses(world_, &roster_, {.owner = successor_->id}, &copy));
    const std::string organizer = itip::AddressOf(copy.organizer());
    if (at.object != nullptr && organizer != itip::AddressOf(meeting->organizer()) && organizer != successor_->address)
      co_return std::nullopt;
    if (at.object == nullptr) {
      ASSIGN_OR_CO_RETURN(at.calendar, co_await calendars.FindDefault());
    }
    ASSIGN_OR_CO_RETURN(itip::Plan plan,
                        PlanHandOver(*meeting, successor_->address, roster_.ContextOf(leaver_.address)));
    NoteFormerAddresses(*world_, roster_, &*plan.calendar);
    const itip::Meeting handed(*plan.calendar);
    itip::Parts parts = handed.parts();
    KeepOwnParts(copy, &parts);
    // The successor has written these as a guest, and the next update would mail them to all others.
    for (auto& [key, part] : parts) {
      part.Remove("COMMENT");
      part.Remove("CATEGORIES");
    }
    ASSIGN_OR_CO_RETURN(collections::NewObject object,
                        MakeObject(at.object != nullptr ? at.object->name : base::RandomHex(16) + ".ics",
                                   itip::Join(handed.frame(), std::move(parts))));
    collections::Transaction transaction{.edits = {{.index = at.calendar, .puts = {std::move(object)}}}};
    calendars.Guard(&transaction);
    CO_RETURN_IF_ERROR(co_await world_->collections->Commit(std::move(transaction)));
    co_return plan;
  }

  const World* world_;
  Roster roster_;
  const store::Account leaver_;
  const std::optional<store::Account> successor_;
  const bool is_dry_run_;
};

}  // namespace

Task<Result<PassedOn>> PassOnMeetings(const World* world, store::Account leaver,
                                      std::optional<store::Account> successor, bool is_dry_run) {
  ASSIGN_OR_CO_RETURN(const std::vector<collections::Collection> all, co_await world->collections->List(leaver.id));
  Departure departure(world, std::move(leaver), std::move(successor), is_dry_run);
  const auto may_be_ahead = [now = world->Now()](const collections::Object& one) {
    return one.summary.schedule.span().end > now;
  };
  PassedOn count;
  for (const collections::Collection& calendar : all) {
    if (calendar.key.kind != collections::Kind::kCalendar) continue;
    ASSIGN_OR_CO_RETURN(const collections::IndexPtr index, co_await world->collections->Open(calendar));
    for (const collections::ObjectPtr& object : index->Select(may_be_ahead)) {
      ASSIGN_OR_CO_RETURN(const bool was_meeting, co_await collections::RetryOnConflict<bool>(std::bind_front(
                                                      &Departure::PassOn, &departure, calendar, object->name)));
      if (was_meeting) count.meetings += 1;
      if (was_meeting && object->summary.is_private) count.private_ones += 1;
    }
  }
  co_return count;
}

}  // namespace scheduling
