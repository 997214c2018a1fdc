#include "admin/calendars/room_commands.h"

#include <cstdint>
#include <memory>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/domain/domain_identity.h"
#include "accounts/domains.h"
#include "accounts/profile.h"
#include "admin/control/json_values.h"
#include "admin/operations/calendars/rooms.h"
#include "admin/operations/mail.h"
#include "gateway/sharing.h"
#include "scheduling/leaver.h"
#include "scheduling/room_domains.h"

namespace admin {
namespace {

base::Result<std::vector<std::uint64_t>> FindIdsOfRoomDomains(const AccountParts* parts,
                                                              const std::vector<std::string>& typed) {
  const std::shared_ptr<const routing::AddressBook> book = parts->site->addresses();
  std::vector<std::uint64_t> ids;
  for (const std::string& text : typed) {
    ASSIGN_OR_RETURN(const std::string domain, CanonicalDomainName(text));
    if (!book->IsOwnDomain(domain)) return base::Error(base::Errc::kNotFound, "there is no domain " + domain);
    ids.push_back(accounts::IdentityOfDomain(parts->mail()->site_table(), book->TargetOf(domain)).id);
  }
  return ids;
}

Answer DescribeRoom(const AccountParts* parts, store::AccountId id) {
  ASSIGN_OR_CO_RETURN(const store::Account room, co_await parts->mail()->FindAccount(id));
  ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListAllRows<accounts::Domain>(parts->mail()));
  std::set<std::string> domains(parts->configured_domains->begin(), parts->configured_domains->end());
  for (const auto& row : rows) domains.insert(row.first);
  std::vector<std::string> served;
  for (const std::string& domain : domains) {
    ASSIGN_OR_CO_RETURN(const bool is_served, co_await scheduling::ServesDomain(parts->mail(), room, domain));
    if (is_served) served.push_back(domain);
  }
  co_return boost::json::object{{"address", JsonText(room.address)}, {"domains", JsonTexts(served)}};
}

Answer AddRoom(const AccountParts* parts, const CommandTable* table, op::RoomAdd request) {
  ASSIGN_OR_CO_RETURN(const std::vector<std::uint64_t> domains, FindIdsOfRoomDomains(parts, request.domains));
  boost::json::object team{{"address", request.address.text()}};
  const auto added =
      co_await table->Run(std::string(op::TeamAdd::kDeclaration.name), std::move(team), request.caller());
  if (!added && added.error().code() != base::Errc::kExists) co_return base::Error(added.error());
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(parts->mail(), account.id));
  if (!list.is_team)
    co_return base::Error(base::Errc::kExists,
                          account.address + " is a person's account; `posthorn team add --convert` makes it a team");
  CO_RETURN_IF_ERROR(co_await accounts::EditProfile(parts->mail(), account.id, [&](accounts::Profile* profile) {
    profile->is_room = true;
    if (!request.name.empty()) profile->name = request.name;
    if (!domains.empty()) profile->room_domains = domains;
  }));
  co_return co_await DescribeRoom(parts, account.id);
}

Answer RemoveRoom(const AccountParts* parts, op::RoomRemove request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  CO_RETURN_IF_ERROR(co_await accounts::EditProfile(parts->mail(), account.id, [](accounts::Profile* profile) {
    profile->is_room = false;
    profile->room_domains.clear();
  }));
  co_return boost::json::object{{"address", JsonText(account.address)}};
}

// A calendar that cannot be read must not stop the removal.
async::Task<base::Result<>> WarnOfOrphanedMeetings(const AccountParts* parts, accounts::AccountChange* change) {
  const auto left =
      co_await scheduling::PassOnMeetings(parts->scheduling, change->account, std::nullopt, /*is_dry_run=*/true);
  if (left && left->meetings > 0) {
    change->Warn(fmt::format(
        "meetings that stay in the attendees' calendars and keep their rooms: {}; undelete the account and run 'posthorn "
        "user offboard --cancel-meetings', or let a member of each room delete the booking",
        left->meetings));
  }
  co_return base::Result<>();
}

}  // namespace

void AddRoomCommands(const AccountParts* parts, accounts::AccountEvents* events, CommandTable* table) {
  table->Add<op::RoomAdd>(AddRoom, parts, table);
  table->Add<op::RoomRemove>(RemoveRoom, parts);
  events->On("meetings", accounts::Event::kRemoval, std::bind_front(WarnOfOrphanedMeetings, parts));
}

}  // namespace admin
