#include "scheduling/writes.h"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "accounts/profile.h"
#include "scheduling/former_addresses.h"
#include "scheduling/memory.h"
#include "scheduling/move.h"
#include "scheduling/room_privacy.h"
#include "scheduling/roster.h"
#include "scheduling/sending.h"
#include "vobject/itip/own_parts.h"

namespace scheduling {
namespace {

namespace itip = vobject::itip;
using async::Task;
using base::Errc;
using base::Result;
using MaybeRefused = std::optional<Refused>;

// One attempt at a put or a delete.
class CalendarWrite {
 public:
  CalendarWrite(const World* world, Write write)
      : world_(world), write_(std::move(write)), roster_(world), transaction_{.edits = {{.index = write_.calendar}}} {}

  Task<Result<std::expected<Stored, Refused>>> Put(std::string bytes, vobject::Object object) {
    uid_ = object.summary.uid;
    calendar_ = object.root;
    CO_RETURN_IF_ERROR(co_await Begin());
    if (IsOutdatedForGuest()) {
      co_return std::expected<Stored, Refused>(std::unexpect,
                                               Refused{{}, "the organizer has changed or cancelled the meeting since"});
    }
    if (has_former()) ReplaceFormer();
    ASSIGN_OR_CO_RETURN(MaybeRefused refused, co_await (is_new_with_organizer_ ? ScheduleArrival() : SchedulePut()));
    if (!refused) {
      ASSIGN_OR_CO_RETURN(refused, co_await CheckOtherObjects());
    }
    if (refused) co_return std::expected<Stored, Refused>(std::unexpect, *std::move(refused));
    collections::NewObject next{.name = write_.name, .bytes = std::move(bytes), .summary = std::move(object.summary)};
    const bool is_as_sent = calendar_ == object.root;
    if (!is_as_sent) {
      ASSIGN_OR_CO_RETURN(next, MakeObject(write_.name, calendar_));
    }
    const std::string etag = collections::EtagOf(next.bytes);
    next.schedule_tag = is_scheduled_ ? etag : "";
    Stored stored{.etag = is_as_sent ? etag : "",
                  .schedule_tag = next.schedule_tag,
                  .has_sent = !(arrival_ ? arrival_->sending : sending_).messages.empty()};
    transaction_.edits.front().puts.push_back(std::move(next));
    CO_RETURN_IF_ERROR(co_await CommitPut());
    co_return stored;
  }

  // No rule of scheduling refuses a deletion. An imported meeting may be beyond the limits of scheduling, and then goes
  // without mail.
  Task<Result<>> Delete() {
    uid_ = write_.calendar->Find(write_.name)->summary.uid;
    const Result<> planned = co_await ScheduleDeletion();
    if (!planned && planned.error().code() != Errc::kLimit) co_return planned;
    transaction_.edits.front().deletes.push_back(write_.name);
    co_return co_await CommitAndSend(world_, std::move(transaction_), std::move(sending_));
  }

 private:
  bool has_former() const { return write_.former.object != nullptr; }
  bool is_organizers() const { return roster_.IsOf(owner_.address)(itip::AddressOf(before_.organizer())); }
  Move AsMove() { return {world_, &roster_, write_.user, owner_, uid_}; }

  Task<Result<>> ScheduleDeletion() {
    CO_RETURN_IF_ERROR(co_await Begin());
    if (before_.organizer() == nullptr) co_return Result<>();
    const Move move = AsMove();
    if (!before_.IsOver(world_->Now())) {
      ASSIGN_OR_CO_RETURN(std::optional<Move::Messages> of_move, co_await move.EndWithDeletion(&before_));
      if (of_move) {
        sending_.messages = *std::move(of_move);
        co_return Result<>();
      }
    }
    CO_RETURN_IF_ERROR(co_await Schedule());
    if (!is_organizers() && write_.calendar->Find(write_.name)->summary.is_private) {
      ASSIGN_OR_CO_RETURN(const Memory memory, co_await Memory::OfPrivacy(world_->mail(), owner_.id, uid_));
      transaction_.values.push_back(memory.Remember());
    }
    const bool cancels = !sending_.messages.empty() && sending_.messages.front().calendar.Has("METHOD", "CANCEL");
    if (cancels) CO_RETURN_IF_ERROR(co_await move.Begin(&transaction_));
    co_return Result<>();
  }

  Task<Result<MaybeRefused>> SchedulePut() {
    CO_RETURN_IF_ERROR(co_await MakeOwnerOrganizer());
    co_return co_await Schedule();
  }

  // A meeting that gets a new name may be one step of a move from another account.
  Task<Result<MaybeRefused>> ScheduleArrival() {
    const Move move = AsMove();
    if (!has_former()) {
      const itip::Meeting sent(calendar_);
      ASSIGN_OR_CO_RETURN(arrival_, co_await move.EndWithCopy(&sent));
    }
    if (arrival_) {
      calendar_ = std::move(arrival_->calendar);
      arrival_->sending.client_ip = write_.client_ip;
      is_scheduled_ = true;
      co_return std::nullopt;
    }
    CO_RETURN_IF_ERROR(co_await MakeOwnerOrganizer());
    if (IsOrganizersCopyForGuest())
      co_return Refused{"unique-scheduling-object-resource", "the meeting cannot be moved to one of its guests"};
    ASSIGN_OR_CO_RETURN(MaybeRefused refused, co_await Schedule());
    if (!refused && !is_scheduled_) CO_RETURN_IF_ERROR(co_await move.Begin(&transaction_));
    co_return refused;
  }

  // The organizer's copy would pass for the guest's, and the deletion that follows would cancel the meeting.
  bool IsOrganizersCopyForGuest() const {
    const itip::Meeting sent(calendar_);
    const std::string organizer = itip::AddressOf(sent.organizer());
    const itip::AddressTest is_own = roster_.IsOf(owner_.address);
    if (organizer.empty() || is_own(organizer) || sent.FindAttendee(is_own) == nullptr) return false;
    return HasInvited(*sent.organizer()) || roster_.IsOf(sending_.writer)(organizer);
  }

  bool ReplacesGuestsCopy() const {
    return has_former() && before_.organizer() != nullptr &&
           roster_.OwnerOf(itip::AddressOf(before_.organizer())) != owner_.address;
  }

  // A client that has not synchronized may answer an earlier mail, which must not undo what the organizer has sent
  // since.
  bool IsOutdatedForGuest() const {
    if (!ReplacesGuestsCopy()) return false;
    const itip::Meeting sent(calendar_);
    return std::ranges::any_of(sent.parts(), [this](const auto& keyed) {
      const auto rank = [](const vobject::Component& part) {
        return std::pair(itip::VersionOf(part).sequence, itip::IsCancelled(part));
      };
      const auto stored = before_.parts().find(keyed.first);
      return stored != before_.parts().end() && rank(keyed.second) < rank(stored->second);
    });
  }

  void ReplaceFormer() {
    const Located& former = write_.former;
    if (former.calendar->mailbox().id != write_.calendar->mailbox().id)
      transaction_.edits.push_back({.index = former.calendar});
    transaction_.edits.back().deletes.push_back(former.object->name);
    if (ReplacesGuestsCopy()) CompleteGuestsCopy();
  }

  // A guest's client that answers a mail knows only the instances in that mail, and must not decline the others.
  void CompleteGuestsCopy() {
    const itip::Meeting sent(calendar_);
    itip::Parts parts = sent.parts();
    // A copy that the client has synchronized has this parameter, and its own parts are the guest's latest.
    if (itip::StampOf(sent.organizer(), itip::kReceivedParameter) == vobject::kDistantPast) AddOwnParts(sent, &parts);
    const std::set<vobject::Time> excluded = sent.ExcludedDates();
    for (const auto& [key, part] : before_.parts()) {
      if (!(key && excluded.contains(*key))) parts.emplace(key, part);
    }
    // The client may not know yet that the guest has made the meeting private.
    for (auto& [key, part] : parts) {
      if (!vobject::HasPrivateClass(part) && write_.former.object->summary.is_private) part.Set("CLASS", "PRIVATE");
    }
    if (parts != sent.parts()) calendar_ = itip::Join(itip::FrameFor(sent, before_), std::move(parts));
  }

  // A mail has neither the guest's own parts nor the dates that the guest has deleted.
  void AddOwnParts(const itip::Meeting& sent, itip::Parts* parts) const {
    itip::KeepOwnParts(before_, parts);
    // A client may add a reminder with the answer.
    for (auto& [key, part] : *parts) {
      if (part.components.empty()) part.components = sent.parts().at(key).components;
    }
    if (sent.series() == nullptr || itip::HiddenDates(before_).empty()) return;
    for (const vobject::Property* const dates : before_.series()->FindAll("EXDATE"))
      parts->at(itip::kSeries).properties.push_back(*dates);
  }

  Task<Result<>> CommitPut() {
    if (arrival_) {
      CO_RETURN_IF_ERROR(co_await MaskForRooms(world_, &transaction_.edits.front(), &arrival_->sending.messages));
    }
    CO_RETURN_IF_ERROR(co_await CommitAndSend(world_, std::move(transaction_), std::move(sending_)));
    if (!arrival_) co_return Result<>();
    const Move move = AsMove();
    co_return co_await move.Announce(*std::move(arrival_));
  }

  Task<Result<>> Begin() {
    gateway::Client* const mail = world_->mail();
    ASSIGN_OR_CO_RETURN(owner_, co_await mail->FindAccount(write_.calendar->account()));
    const Located named{write_.calendar, write_.calendar->Find(write_.name)};
    Result<itip::Meeting> stored = co_await ReadMeeting(world_, has_former() ? write_.former : named);
    // A damaged object can be replaced and deleted.
    if (stored || stored.error().code() != Errc::kCorrupt) {
      ASSIGN_OR_CO_RETURN(before_, std::move(stored));
    }
    sending_.client_ip = write_.client_ip;
    if (before_.organizer() != nullptr) {
      stored_organizer_ = itip::AddressOf(before_.organizer());
      ASSIGN_OR_CO_RETURN(const NewAddresses renamed,
                          co_await UpdateAddresses(world_, &roster_, {.owner = owner_.id}, &before_));
      ReplaceAddresses(renamed, &calendar_);
    }
    const itip::Meeting sent(calendar_);
    is_new_with_organizer_ = named.object == nullptr && sent.organizer() != nullptr;
    if (before_.organizer() == nullptr && sent.organizer() == nullptr) co_return Result<>();
    CO_RETURN_IF_ERROR(co_await roster_.Add(sent.ListAddresses()));
    if (write_.user == owner_.id) co_return Result<>();
    ASSIGN_OR_CO_RETURN(const store::Account writer, co_await mail->FindAccount(write_.user));
    sending_.writer = writer.address;
    co_return Result<>();
  }

  // Clients name their user as the organizer in any calendar, but replies must come to the account that has the event.
  Task<Result<>> MakeOwnerOrganizer() {
    if (sending_.writer.empty()) co_return Result<>();
    const itip::Meeting sent(calendar_);
    const itip::AddressTest is_writers = roster_.IsOf(sending_.writer);
    const bool has_guests = sent.FindAttendee(std::not_fn(is_writers)) != nullptr;
    const bool is_owners =
        before_.organizer() == nullptr || roster_.OwnerOf(itip::AddressOf(before_.organizer())) == owner_.address;
    if (!has_guests || !is_owners || !is_writers(itip::AddressOf(sent.organizer()))) co_return Result<>();
    // A copy of one of the writer's own meetings must not invite everybody again.
    ASSIGN_OR_CO_RETURN(const OwnCalendars own, co_await OwnCalendars::Open(world_, write_.user));
    if (before_.organizer() == nullptr && own.FindByUid(uid_).object != nullptr) co_return Result<>();
    for (vobject::Component& part : calendar_.components) {
      if (part.Find("ORGANIZER") != nullptr)
        part.Set("ORGANIZER", "mailto:" + owner_.address).SetParameter("SENT-BY", "mailto:" + sending_.writer);
    }
    std::vector addresses{owner_.address};
    co_return co_await roster_.Add(std::move(addresses));
  }

  Task<Result<MaybeRefused>> Schedule() {
    if (is_organizers() && !before_.IsOver(world_->Now())) RemoveFormerMembers(roster_, &before_, &calendar_);
    const itip::Meeting after(calendar_);
    const std::string organizer =
        itip::AddressOf(after.organizer() != nullptr ? after.organizer() : before_.organizer());
    if (after.organizer() == nullptr && before_.organizer() == nullptr) co_return std::nullopt;
    ASSIGN_OR_CO_RETURN(const Memory memory, co_await Memory::OfMeeting(world_->mail(), owner_.id, uid_, organizer));
    itip::ChangeContext context = roster_.ContextOf(owner_.address);
    context.keeps_answers = write_.keeps_answers || has_former();
    context.sends_reply = write_.sends_reply;
    if (context.is_own(organizer)) {
      ASSIGN_OR_CO_RETURN(context.floor, co_await FindFloor(&memory, organizer));
    }
    if (write_.leaves_cancelled && IsCancelledForGuests(context.floor)) {
      is_scheduled_ = true;
      // The organizer's address may have just changed, and the floor is found by it.
      transaction_.values.push_back(memory.Remember(context.floor.value_or(itip::Version())));
      co_return std::nullopt;
    }
    Result<itip::Plan> plan = PlanChange(before_, after, context);
    if (!plan && plan.error().code() == Errc::kDenied)
      co_return Refused{"allowed-attendee-scheduling-object-change", plan.error().message(), true};
    if (!plan && plan.error().code() == Errc::kInvalid)
      co_return Refused{"same-organizer-in-all-components", plan.error().message()};
    if (!plan && plan.error().code() == Errc::kLimit) co_return Refused{{}, plan.error().message()};
    CO_RETURN_IF_ERROR(plan);
    is_scheduled_ = plan->is_scheduled;
    if (plan->calendar) calendar_ = *std::move(plan->calendar);
    if (plan->floor) transaction_.values.push_back(memory.Remember(*plan->floor));
    sending_.messages = std::move(plan->messages);
    if (!sending_.messages.empty()) NoteFormerAddresses(*world_, roster_, &calendar_);
    co_return std::nullopt;
  }

  // The meeting may have been deleted under the address that its organizer had before a rename.
  Task<Result<std::optional<itip::Version>>> FindFloor(const Memory* memory, std::string organizer) const {
    if (memory->floor() || !is_organizers() || stored_organizer_ == organizer) co_return memory->floor();
    ASSIGN_OR_CO_RETURN(const Memory former,
                        co_await Memory::OfMeeting(world_->mail(), owner_.id, uid_, stored_organizer_));
    co_return former.floor();
  }

  // Says whether the stored meeting has been brought back after its deletion, and no change has been sent since.
  bool IsCancelledForGuests(const std::optional<itip::Version>& floor) const {
    return floor && itip::StampOf(before_.organizer(), itip::kSentParameter) < floor->stamp;
  }

  Task<Result<MaybeRefused>> CheckOtherObjects() {
    ASSIGN_OR_CO_RETURN(const accounts::Profile profile, co_await accounts::ReadProfile(world_->mail(), owner_));
    const bool is_new_meeting = is_scheduled_ && before_.parts().empty();
    if (!is_new_meeting && !profile.is_room) co_return std::nullopt;
    ASSIGN_OR_CO_RETURN(const OwnCalendars calendars, co_await OwnCalendars::Open(world_, owner_.id, write_.calendar));
    calendars.Guard(&transaction_);
    if (write_.calendar->Find(write_.name) == nullptr && !has_former() && calendars.FindByUid(uid_).object != nullptr) {
      if (is_scheduled_) co_return base::Error(Errc::kExists, "another calendar has just got the meeting");
      co_return Refused{"unique-scheduling-object-resource", "another calendar of this room has the event"};
    }
    if (!profile.is_room) co_return std::nullopt;
    auto booked = itip::BookAsAnswered(itip::Meeting(calendar_), calendars.AsRoom(uid_, roster_.IsOf(owner_.address)));
    if (!booked) co_return Refused{{}, std::string(kRoomIsTaken)};
    calendar_ = *std::move(booked);
    co_return std::nullopt;
  }

  const World* world_;
  const Write write_;
  Roster roster_;
  store::Account owner_;
  std::string uid_;
  itip::Meeting before_;
  std::string stored_organizer_;        // The address as it is stored, before UpdateAddresses().
  vobject::Component calendar_;         // What will be stored. It is empty for a delete.
  bool is_new_with_organizer_ = false;  // The name is new, though the meeting need not be.
  bool is_scheduled_ = false;
  std::optional<Move::Arrival> arrival_;
  collections::Transaction transaction_;
  Sending sending_;
};

}  // namespace

Task<Result<std::expected<Stored, Refused>>> PutObject(const World* world, Write write, std::string bytes,
                                                       vobject::Object object) {
  CalendarWrite attempt(world, std::move(write));
  co_return co_await attempt.Put(std::move(bytes), std::move(object));
}

Task<Result<>> DeleteObject(const World* world, Write write) {
  CalendarWrite attempt(world, std::move(write));
  co_return co_await attempt.Delete();
}

}  // namespace scheduling
