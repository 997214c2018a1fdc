#include "scheduling/room_privacy.h"

#include <algorithm>
#include <iterator>
#include <string>
#include <utility>

#include "accounts/profile.h"
#include "scheduling/roster.h"
#include "vobject/object.h"

namespace scheduling {
namespace {

namespace itip = vobject::itip;
using async::Task;
using base::Result;

// A message may have only one instance, and so lack the CLASS. A CANCEL is made of the former version.
bool IsOfPrivateMeeting(const itip::Outgoing& message, const collections::Edit& edit) {
  const bool is_put = !edit.puts.empty();
  if (!is_put && edit.deletes.empty()) return false;
  if (is_put && edit.puts.front().summary.is_private) return true;
  const collections::ObjectPtr former = edit.index->Find(is_put ? edit.puts.front().name : edit.deletes.front());
  return former != nullptr && former->summary.is_private && !message.calendar.Has("METHOD", "REQUEST");
}

Task<Result<std::vector<std::string>>> FindRoomsAmong(const World* world, std::vector<std::string> addresses) {
  Roster roster(world);
  CO_RETURN_IF_ERROR(co_await roster.Add(addresses));
  std::vector<std::string> rooms;
  for (std::string& address : addresses) {
    const std::optional<store::AccountId> id = roster.IdOfOwner(address);
    if (!id) continue;
    ASSIGN_OR_CO_RETURN(const auto profile, co_await gateway::ReadRecord<accounts::Profile>(world->mail(), *id));
    if (profile && profile->is_room) rooms.push_back(std::move(address));
  }
  co_return rooms;
}

}  // namespace

vobject::Component MaskMeeting(const vobject::Component& calendar, const itip::AddressTest& is_kept) {
  const auto stays = [&is_kept](const vobject::Property& one) {
    return one.name == "ORGANIZER" || (one.name == "ATTENDEE" && is_kept(itip::AddressOf(&one)));
  };
  vobject::Component masked = vobject::Mask(calendar);
  if (const vobject::Property* const method = calendar.Find("METHOD")) masked.Set(*method);
  auto source = calendar.components.begin();
  for (vobject::Component& part : masked.components) {
    if (!vobject::IsEventOrTask(part)) continue;
    source = std::find_if(source, calendar.components.end(), vobject::IsEventOrTask);
    std::ranges::copy_if((source++)->properties, std::back_inserter(part.properties), stays);
  }
  return masked;
}

Task<Result<>> MaskForRooms(const World* world, const collections::Edit* edit, std::vector<itip::Outgoing>* messages) {
  std::vector<itip::Outgoing> masked;
  for (itip::Outgoing& message : *messages) {
    if (!IsOfPrivateMeeting(message, *edit)) continue;
    ASSIGN_OR_CO_RETURN(const std::vector<std::string> rooms, co_await FindRoomsAmong(world, message.to));
    for (const std::string& room : rooms) {
      const auto is_kept = [&](std::string_view one) { return one == room || one == message.from; };
      masked.push_back({message.from, {room}, MaskMeeting(message.calendar, is_kept), message.is_update});
      std::erase(message.to, room);
    }
  }
  std::ranges::move(masked, std::back_inserter(*messages));
  co_return Result<>();
}

}  // namespace scheduling
