// Declaration and Operation: all that is known of an administrative operation apart from its handler.
// docs/design/operations.md
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

#include "accounts/role.h"
#include "admin/operations/request.h"

namespace admin::op {

enum class Effect : std::uint8_t {
  kReads,
  kChanges,  // Each call is logged and audited.
};
using enum Effect;
using enum Scope;

inline constexpr accounts::Level kHelpDesk = accounts::Level::kHelpDesk;
inline constexpr accounts::Level kDomainAdmin = accounts::Level::kDomainAdministrator;
inline constexpr accounts::Level kAdmin = accounts::Level::kAdministrator;

// What a route allows and requires when callers use it for their own account.
inline constexpr unsigned kOrOwn = 1;            // It needs no role.
inline constexpr unsigned kNeedsPassword = 2;    // It needs "current_password".
inline constexpr unsigned kEndsOtherLogins = 4;  // It revokes the account's other login tokens.
// As kNeedsPassword for a browser, if the account has a password.
inline constexpr unsigned kNeedsPasswordInConsole = 8;
// A login may use it while it must first change the password, or add a second factor.
inline constexpr unsigned kChangesPassword = 16;
inline constexpr unsigned kEnrols = 32;
// For a team, these members need no role (accounts::TeamMember). The operation has no other argument with a scope.
inline constexpr unsigned kOrTeamReader = 64;
inline constexpr unsigned kOrTeamSender = 128;
// The same for the owners of a list.
inline constexpr unsigned kOrListOwner = 256;

struct Route {
  std::string_view method;
  std::string_view path;  // Below /api/v1. A segment in braces is the argument of that name.
  accounts::Level level;  // The lowest role.
  unsigned own_account = 0;
  // What GET returns for the same resource. If the body is a whole object of that shape, its read-only members are
  // ignored.
  const Shape* accepts = nullptr;
};

// The target of an entry in the log and in the audit log.
struct Audit {
  std::string_view text = "{address}";  // A name in braces stands for that argument.
  bool is_batch = false;                // One job calls it many times, and the audit log has it once a minute.
  std::string (*make_text)(const Arguments&) = nullptr;  // Replaces `text`.
};

// The member kDeclaration of an operation's Request.
struct Declaration {
  std::string_view name;  // Of the control call.
  Effect effect;
  std::string_view summary;
  const Shape* result;  // Null: the call is internal to Posthorn, and has no route.
  std::initializer_list<Route> routes{};
  Audit audit{};
};

// The optional member kNotice of an operation's Request: what the account's user is told after it has succeeded.
struct Notice {
  std::string_view text{};  // As Audit::text.
  bool is_about_logins = false;
};
inline constexpr bool kAboutLogins = true;

// The optional member kView of an operation's Request: how the HTTP API answers a caller who is no administrator.
// Each hides what the audiences of the result say.
enum class View : std::uint8_t {
  kPlain,
  kPages,  // The result's first member is a list, whose address_member is also the cursor. Hidden rows give none.
  kAuditLog,
  kTrace,
  kQueuedTrace,
};

struct Operation : Declaration {
  std::vector<Argument> arguments;
  Notice notice{};
  View view = View::kPlain;
  // The optional member kLevelForLeavers: the lowest role if the account has been offboarded.
  accounts::Level level_for_leavers = accounts::Level::kUser;

  // Null: it has no such argument.
  const Argument* Find(std::string_view argument) const;
  // The first argument with that scope, or null.
  const Argument* Find(Scope scope) const;
  // Errors: kInvalid, if the declaration contradicts itself or opens a route to lower roles without a scope.
  base::Result<> Validate() const;

  std::string AuditTarget(const Arguments& given) const;
  std::string NoticeText(const Arguments& given) const;
  // The arguments as JSON, without secrets.
  std::string AuditDetails(const Arguments& given) const;
  bool IsDryRun(const Arguments& given) const;

  // The JSON schema of all its arguments, as SchemaOf().
  boost::json::object SchemaOfArguments(boost::json::object* schemas) const;
};

// The optional member kShownBy names the operation that shows what this one sets or revokes. An argument may repeat an
// address that the caller is shown there under the same name, even one that the caller does not manage.
template <class Op>
Operation Describe() {
  Operation operation{Op::kDeclaration, ArgumentsOf<Op>()};
  if constexpr (requires { Op::kNotice; }) operation.notice = Op::kNotice;
  if constexpr (requires { Op::kView; }) operation.view = Op::kView;
  if constexpr (requires { Op::kLevelForLeavers; }) operation.level_for_leavers = Op::kLevelForLeavers;
  if constexpr (requires { Op::kShownBy; }) {
    for (Argument& argument : operation.arguments) argument.shown_by = Op::kShownBy;
  }
  return operation;
}

}  // namespace admin::op
