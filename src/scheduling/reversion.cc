#include "scheduling/reversion.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "scheduling/former_addresses.h"
#include "scheduling/own_calendars.h"
#include "scheduling/writes.h"
#include "vobject/object.h"

namespace scheduling {
namespace {

namespace itip = vobject::itip;
using async::Task;
using base::Errc;
using base::Result;

enum class Reversion : std::uint8_t { kNeedless, kDone, kRefused };

// A guest's copy must go on agreeing with the organizer's, and a meeting that was handed over stays with its successor.
bool IsSupersededByOrganizer(const itip::Meeting& earlier, const itip::Meeting& present) {
  vobject::Time known = vobject::kDistantPast;
  for (const auto& [key, part] : earlier.parts()) known = std::max(known, itip::VersionOf(part).stamp);
  const auto has_news = [known](const auto& keyed) {
    return itip::StampOf(keyed.second.Find("ORGANIZER"), itip::kReceivedParameter) > known;
  };
  return std::ranges::any_of(present.parts(), has_news) ||
         (earlier.organizer() != nullptr && present.organizer() != nullptr &&
          itip::AddressOf(earlier.organizer()) != itip::AddressOf(present.organizer()));
}

// `present` is the same instance, or null. Whoever has been removed from it is invited again, unless it is over.
void TakePresentAnswers(const vobject::Component* present, bool is_over, vobject::Component* part) {
  const itip::Attendees answers = present != nullptr ? itip::AttendeesOf(*present) : itip::Attendees();
  const std::string organizer = itip::AddressOf(part->Find("ORGANIZER"));
  for (vobject::Property* const attendee : part->FindAll("ATTENDEE")) {
    const std::string address = itip::AddressOf(attendee);
    if (const auto found = answers.find(address); found != answers.end()) {
      itip::CopyParameter("PARTSTAT", found->second, attendee);
    } else if (!is_over && !organizer.empty() && address != organizer) {
      attendee->SetParameter("PARTSTAT", itip::kNeedsAction);
    }
  }
}

Task<Result<Reversion>> RevertEvent(const World* world, Located at, std::string bytes) {
  const Result<itip::Meeting> stored = co_await ReadMeeting(world, at);
  if (!stored && stored.error().code() != Errc::kCorrupt) co_return base::Error(stored.error());
  itip::Meeting present = stored.value_or(itip::Meeting());
  ASSIGN_OR_CO_RETURN(vobject::Component calendar, vobject::Parse(bytes));
  itip::Meeting earlier(std::move(calendar));
  const itip::Parts as_kept = earlier.parts();
  Roster roster(world);
  for (itip::Meeting* const version : {&earlier, &present}) {
    if (version->organizer() == nullptr) continue;
    const Result<NewAddresses> renamed =
        co_await UpdateAddresses(world, &roster, {.owner = at.calendar->account()}, version);
    if (!renamed && renamed.error().code() == Errc::kLimit) co_return Reversion::kRefused;
    CO_RETURN_IF_ERROR(renamed);
  }
  if (IsSupersededByOrganizer(earlier, present)) co_return Reversion::kRefused;
  const bool is_over = earlier.IsOver(world->Now());
  itip::Parts parts = earlier.parts();
  for (auto& [key, part] : parts) {
    TakePresentAnswers(present.At(key), is_over, &part);
    if (!vobject::HasPrivateClass(part) && at.object->summary.is_private) part.Set("CLASS", "PRIVATE");
  }
  if (parts != as_kept) bytes = vobject::Write(itip::Join(earlier.frame(), std::move(parts)));
  auto object = vobject::ReadCalendarObject(bytes);
  if (!object) co_return Reversion::kRefused;
  Write write{.calendar = at.calendar,
              .name = at.object->name,
              .user = at.calendar->account(),
              .keeps_answers = true,
              .leaves_cancelled = true};
  const auto put = co_await PutObject(world, std::move(write), std::move(bytes), *std::move(object));
  // A meeting that needs too many invitations must not stop the others.
  if (!put && put.error().code() != Errc::kLimit) co_return base::Error(put.error());
  co_return put && put->has_value() ? Reversion::kDone : Reversion::kRefused;
}

// Makes one attempt, in the first of the collections that has the UID.
Task<Result<Reversion>> RevertInFirstPlace(const World* world, const std::vector<collections::Collection>* places,
                                           const collections::NewObject* earlier) {
  for (const collections::Collection& place : *places) {
    ASSIGN_OR_CO_RETURN(const collections::IndexPtr index, co_await world->collections->Open(place));
    const Located at{index, index->FindByUid(earlier->summary.uid)};
    if (at.object == nullptr) continue;
    if (at.object->etag == collections::EtagOf(earlier->bytes)) break;
    if (place.key.kind == collections::Kind::kCalendar) co_return co_await RevertEvent(world, at, earlier->bytes);
    // The kept version is copied and not taken, so that a repetition chooses it again.
    collections::NewObject card{.name = at.object->name, .bytes = earlier->bytes, .summary = earlier->summary};
    collections::Transaction transaction{.edits = {{.index = index, .puts = {std::move(card)}}}};
    CO_RETURN_IF_ERROR(co_await world->collections->Commit(std::move(transaction)));
    co_return Reversion::kDone;
  }
  co_return Reversion::kNeedless;
}

}  // namespace

Task<Result<>> RevertObject(const World* world, store::AccountId account, collections::Key key,
                            collections::LostObject earlier, collections::Recovered* counts) {
  const Result<collections::NewObject> object = collections::DecodeLostObject(key.kind, earlier);
  if (!object) co_return Result<>();
  ASSIGN_OR_CO_RETURN(std::vector<collections::Collection> all, co_await world->collections->List(account));
  std::vector<collections::Collection> places;
  for (collections::Collection& one : all) {
    if (one.key == key) {
      places.insert(places.begin(), std::move(one));
    } else if (one.key.kind == key.kind && !earlier.has_twin) {
      places.push_back(std::move(one));
    }
  }
  ASSIGN_OR_CO_RETURN(const Reversion outcome, co_await collections::RetryOnConflict<Reversion>(
                                                   std::bind_front(RevertInFirstPlace, world, &places, &*object)));
  if (outcome == Reversion::kDone) counts->replaced += 1;
  if (outcome == Reversion::kRefused) counts->not_replaced += 1;
  co_return Result<>();
}

}  // namespace scheduling
