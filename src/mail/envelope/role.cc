#include "mail/envelope/role.h"

#include <algorithm>
#include <array>
#include <utility>

namespace mail {
namespace {

using enum RoleRules::Scripts;

// The receiver of a policy's copy must not pass another's mail on to readers whom no administrator has chosen. That
// receiver, like an archive, may attend the same meeting, and an update for somebody else is not meant for it.
// clang-format off
constexpr std::array<RoleRules, std::to_underlying(kLastRole) + 1> kRules{{
    // name               held   hidden bound  scripts      invitations withdrawable
    {"addressee",         false, false, false, kAll,        true,       true},
    {"list_post",         false, false, false, kAll,        true,       true},
    {"list_rest",         false, false, false, kAll,        true,       true},
    {"list_member",       false, false, false, kAll,        true,       true},
    {"archive",           true,  true,  false, kAll,        false,      false},
    {"addressed_archive", true,  false, false, kAll,        true,       false},
    {"policy_copy",       true,  true,  true,  kMayNotSend, false,      true},
    {"team_sent_copy",    true,  true,  true,  kNone,       false,      false},
    {"forwarded",         false, false, false, kAll,        true,       true},
    {"returned",          false, false, false, kSiteOnly,   true,       true},
}};
// clang-format on

}  // namespace

const RoleRules& RulesOf(Role role) {
  return kRules.at(std::to_underlying(role));
}

std::optional<Role> RoleNamed(std::string_view name) {
  const auto* const found = std::ranges::find(kRules, name, &RoleRules::name);
  if (found == kRules.end()) return std::nullopt;
  return static_cast<Role>(found - kRules.begin());
}

}  // namespace mail
