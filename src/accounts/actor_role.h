// The role of whoever has given a command, and what a warning may name to that role.
// An actor is named as in the audit log. Thread: the engine's.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "accounts/role.h"

namespace accounts {

// The name of a token follows it.
inline constexpr std::string_view kTokenActorPrefix = "token ";

struct ActorRole {
  std::optional<store::AccountId> account{};  // The actor's, or that of the token's creator.
  Role role;
};

// An empty actor is an operator at the control socket, and has the role `admin`.
// Errors: kDenied (it is no token of the site), kNotFound; others are temporary.
async::Task<base::Result<ActorRole>> FindActorRole(gateway::Client* mail, std::string actor);
// The same role, or `user` if it cannot be read: a warning must not fail the change that it is about.
async::Task<Role> FindViewerOfWarnings(gateway::Client* mail, std::string actor);

// As NameSome(), for aliases, lists and accounts of the site. It names only those in the viewer's domains, and
// says whether there are others.
std::string NameSomeTo(const Role& viewer, std::vector<std::string> addresses);

}  // namespace accounts
