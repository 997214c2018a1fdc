// The routes of the HTTP API. Each is one command of the control protocol, and takes that command's arguments.
// docs/reference/http-api.md
#pragma once

#include <cstdint>
#include <span>
#include <string_view>

#include "accounts/role.h"

namespace admin::api {

inline constexpr std::string_view kApiPrefix = "/api/v1";

// What of a request says whose things it is about. A role other than the administrator's must have all of that.
enum class Scope : std::uint8_t {
  kSite,     // Nothing: it is about the whole server.
  kAddress,  // The arguments "address", "to", "user" and "group".
  kDomain,   // The argument "domain".
  kListing,  // The argument "domains", which is filled in, and "address".
  kBatch,    // The "address" of each of "accounts" or "aliases".
  kTrace,    // One of "address", "from" and "to"; and the answer is cut down.
};

struct Route {
  std::string_view method;
  std::string_view path;  // Below kApiPrefix. A segment in braces is the argument of that name.
  std::string_view command;
  accounts::Level level;  // The least that it needs.
  Scope scope;
  std::string_view summary;
  std::string_view answer;          // The name of its schema.
  bool is_for_own_account = false;  // Then it needs no level.

  // Whether it changes how the account logs in. For their own account, callers then have to give their password.
  bool NeedsCurrentPassword() const {
    return command == "user.passwd" ||
           (command.starts_with("second_factor.") && method != "GET" && !command.ends_with("confirm_totp"));
  }
};

std::span<const Route> Routes();

enum class ArgumentType : std::uint8_t { kString, kInteger, kBoolean, kStrings, kIntegers, kObject, kObjects };
// An argument has the same type in all commands.
ArgumentType TypeOfArgument(std::string_view name);

}  // namespace admin::api
