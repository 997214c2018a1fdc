#include "admin/lists/list_conflicts.h"

#include <algorithm>
#include <array>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include "accounts/alias_warnings.h"

namespace admin {
namespace {

struct ListConflict {
  bool (*is_in)(const ListSettings& list);
  std::string_view sentence;  // Follows the list's address.
};

bool RefusesWhatItShouldHold(const ListSettings& list) {
  return list.row.is_for_members_only && list.row.moderation == accounts::MailingList::Moderation::kNonMembers;
}

bool LacksModerator(const ListSettings& list) {
  return list.row.moderation != accounts::MailingList::Moderation::kNobody && !list.has_unlocked_owner;
}

bool LeadsOnlyToItself(const ListSettings& list) {
  return list.row.targets == std::vector{list.address} && !list.has_account;
}

bool IsClosedAndEmpty(const ListSettings& list) {
  return list.row.is_for_members_only && list.row.targets.empty() && !list.has_unlocked_owner && !list.is_provisioned;
}

constexpr auto kListConflicts = std::to_array<ListConflict>({
    {RefusesWhatItShouldHold,
     "refuses the posts of non-members, so they cannot also wait for approval; let anybody write to it, or choose "
     "another moderation"},
    {LacksModerator, "needs an owner who is not locked, to approve its posts; name one, or turn the moderation off"},
    {LeadsOnlyToItself, "would be its own only member, and reach nobody"},
    {IsClosedAndEmpty, "takes mail only from its members, and has none; add a member, or an owner who adds them"},
});

// The senders that a list has stay when it is opened, and count again when it is closed.
bool GetsNeedlessSender(const std::optional<ListSettings>& before, const accounts::MailingList& after) {
  const auto is_new = [&before](const std::string& sender) {
    return !before || std::ranges::count(before->row.senders, sender) == 0;
  };
  return !accounts::ChoosesPosters(after) && std::ranges::any_of(after.senders, is_new);
}

}  // namespace

base::Result<> CheckNoNewConflict(const std::optional<ListSettings>& before, const ListSettings& after) {
  for (const ListConflict& conflict : kListConflicts) {
    if (conflict.is_in(after) && !(before && conflict.is_in(*before)))
      return base::Error(base::Errc::kInvalid, fmt::format("{} {}", after.address, conflict.sentence));
  }
  if (!GetsNeedlessSender(before, after.row)) return {};
  return base::Error(base::Errc::kInvalid,
                     fmt::format("anybody may write to {}, so naming other senders has no effect; restrict it to its "
                                 "members, or leave them out",
                                 after.address));
}

}  // namespace admin
