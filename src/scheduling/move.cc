#include "scheduling/move.h"

#include <algorithm>
#include <cstdint>
#include <functional>

#include "accounts/site.h"
#include "collections/access.h"
#include "scheduling/former_addresses.h"
#include "scheduling/memory.h"
#include "scheduling/own_calendars.h"
#include "scheduling/room_privacy.h"

namespace scheduling {

namespace itip = vobject::itip;
using async::Task;
using base::Result;

namespace {

// A client may have edited the meeting while moving it, so the copy is first taken as the organizer's next version.
// `original` has no parts if it has been deleted.
Result<itip::Plan> PlanMove(const itip::Meeting& original, const itip::Meeting& copy,
                            const vobject::Property& organizer, const std::string& successor,
                            const itip::ChangeContext& context) {
  itip::Parts parts = copy.parts();
  for (auto& [key, part] : parts) part.Set(organizer);
  const vobject::Component edited = itip::Join(copy.frame(), std::move(parts));
  ASSIGN_OR_RETURN(const itip::Plan edit, itip::PlanChange(original, itip::Meeting(edited), context));
  ASSIGN_OR_RETURN(itip::Plan plan,
                   itip::PlanHandOver(itip::Meeting(edit.calendar.value_or(edited)), successor, context));
  if (!original.parts().empty())
    plan.messages.insert(plan.messages.begin(), edit.messages.begin(), edit.messages.end());
  return plan;
}

Task<Result<bool>> MayChangeCopy(const World* world, store::AccountId user, Located copy) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await world->mail()->FindAccount(user));
  const collections::Access access(world->collections, {account.address, user});
  ASSIGN_OR_CO_RETURN(const std::vector<collections::View> views, co_await access.List());
  co_return std::ranges::any_of(views, [&copy](const collections::View& view) {
    return view.collection.mailbox.id == copy.calendar->mailbox().id &&
           view.CheckWrite(copy.object.get(), nullptr).has_value();
  });
}

Task<Result<>> SendFromOrigin(const World* world, const Move::Arrival* arrival) {
  ASSIGN_OR_CO_RETURN(const OwnCalendars calendars, co_await OwnCalendars::Open(world, arrival->origin));
  ASSIGN_OR_CO_RETURN(collections::IndexPtr index, co_await calendars.FindDefault());
  collections::Transaction only_mail{.edits = {{.index = std::move(index)}}};
  co_return co_await CommitAndSend(world, std::move(only_mail), arrival->sending);
}

}  // namespace

Task<Result<>> Move::Begin(collections::Transaction* transaction) const {
  ASSIGN_OR_CO_RETURN(const Memory memory, co_await Memory::OfMove(world_->mail(), user_, uid_));
  std::vector changes{memory.Remember({static_cast<std::int64_t>(owner_.id.value()), world_->Now()})};
  if (user_ == owner_.id) {
    transaction->values.push_back(std::move(changes.front()));
  } else {
    CO_RETURN_IF_ERROR(co_await world_->mail()->ChangeValues(user_, std::move(changes)));
  }
  co_return Result<>();
}

Task<Result<std::optional<Move::Messages>>> Move::EndWithDeletion(const itip::Meeting* original) const {
  ASSIGN_OR_CO_RETURN(const std::optional<store::Account> successor, co_await FindOtherEnd());
  if (!successor) co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(const OwnCalendars calendars, co_await OwnCalendars::Open(world_, successor->id));
  const Located at = calendars.FindByUid(uid_);
  if (at.object == nullptr) co_return std::nullopt;
  // The object with that UID need not be the one that the user has stored.
  ASSIGN_OR_CO_RETURN(const bool may_change, co_await MayChangeCopy(world_, user_, at));
  if (!may_change) co_return std::nullopt;
  const bool is_mere_copy = at.object->schedule_tag.empty();
  itip::ChangeContext context = roster_->ContextOf(owner_.address);
  if (!context.is_own(itip::AddressOf(original->organizer())))
    co_return is_mere_copy ? std::optional(Messages()) : std::nullopt;
  ASSIGN_OR_CO_RETURN(const itip::Meeting copy, co_await ReadMeeting(world_, at));
  // An attempt whose deletion has failed has already handed the copy over.
  if (!is_mere_copy && itip::AddressOf(copy.organizer()) != successor->address) co_return std::nullopt;
  CO_RETURN_IF_ERROR(co_await roster_->Add(copy.ListAddresses()));
  context.keeps_answers = true;
  ASSIGN_OR_CO_RETURN(itip::Plan plan, PlanMove(*original, copy, *original->organizer(), successor->address, context));
  if (plan.calendar) NoteFormerAddresses(*world_, *roster_, &*plan.calendar);
  collections::Transaction transaction{.edits = {{.index = at.calendar}}};
  ASSIGN_OR_CO_RETURN(transaction.edits.front().puts.emplace_back(),
                      MakeObject(at.object->name, plan.calendar.value_or(vobject::Component())));
  CO_RETURN_IF_ERROR(co_await MaskForRooms(world_, &transaction.edits.front(), &plan.messages));
  CO_RETURN_IF_ERROR(co_await world_->collections->Commit(std::move(transaction)));
  co_return std::optional(std::move(plan.messages));
}

Task<Result<std::optional<Move::Arrival>>> Move::EndWithCopy(const itip::Meeting* copy) const {
  const itip::AddressTest is_owners = roster_->IsOf(owner_.address);
  std::string organizer = itip::AddressOf(copy->organizer());
  if (!is_owners(organizer) && copy->FindAttendee(is_owners) != nullptr) co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(const std::optional<store::Account> origin, co_await FindOtherEnd());
  if (!origin) co_return std::nullopt;
  // Thunderbird undoes a move with the version from before it, which names the former organizer.
  if (roster_->OwnerOf(organizer) != origin->address) organizer = origin->address;
  ASSIGN_OR_CO_RETURN(const Memory memory, co_await Memory::OfMeeting(world_->mail(), origin->id, uid_, organizer));
  ASSIGN_OR_CO_RETURN(const OwnCalendars calendars, co_await OwnCalendars::Open(world_, origin->id));
  if (!memory.floor() || calendars.FindByUid(uid_).object != nullptr) co_return std::nullopt;
  CO_RETURN_IF_ERROR(co_await roster_->Add(std::vector(1, organizer)));
  itip::ChangeContext context = roster_->ContextOf(origin->address);
  context.floor = memory.floor();
  const vobject::Property former{.name = "ORGANIZER", .value = "mailto:" + organizer};
  ASSIGN_OR_CO_RETURN(itip::Plan plan, PlanMove(itip::Meeting(), *copy, former, owner_.address, context));
  ASSIGN_OR_CO_RETURN(const store::Account user, co_await world_->mail()->FindAccount(user_));
  Arrival arrival{.calendar = plan.calendar.value_or(vobject::Component()),
                  .origin = origin->id,
                  .sending = {.messages = std::move(plan.messages)}};
  NoteFormerAddresses(*world_, *roster_, &arrival.calendar);
  if (user_ != origin->id) arrival.sending.writer = user.address;
  co_return std::optional(std::move(arrival));
}

// Only the sending is repeated after a conflict, because the whole request would find the copy's name taken.
Task<Result<>> Move::Announce(Arrival arrival) const {
  co_return co_await collections::RetryOnConflict<void>(std::bind_front(SendFromOrigin, world_, &arrival));
}

Task<Result<std::optional<store::Account>>> Move::FindOtherEnd() const {
  ASSIGN_OR_CO_RETURN(const Memory memory, co_await Memory::OfMove(world_->mail(), user_, uid_));
  const std::optional<itip::Version> step = memory.floor();
  if (!step || step->stamp + kStepsApartMax < world_->Now()) co_return std::nullopt;
  const store::AccountId id(static_cast<std::uint64_t>(step->sequence));
  if (id == owner_.id) co_return std::nullopt;
  const Result<store::Account> account = co_await world_->mail()->FindAccount(id);
  if (accounts::IsNotFound(account)) co_return std::nullopt;
  CO_RETURN_IF_ERROR(account);
  co_return std::optional(*account);
}

}  // namespace scheduling
