// The table of all state that belongs to an account, and of what each event in the account's life does to it.
// docs/design/accounts.md, "Account state"
//
// To add a kind of state, add its row to account_state.cc. For each cell that is `Handled` or `kRefuses`, register a
// handler with AccountEvents::On() (account_events.h). A node does not start if cells and handlers differ, and
// tools/lint/check_account_state.py fails if a kind of record has no row.
#pragma once

#include <array>
#include <cstdint>
#include <initializer_list>
#include <span>
#include <string_view>

namespace accounts {

enum class Event : std::uint8_t {
  kLock,
  kNewPassword,
  kDemotion,  // Its role loses a level or a domain.
  kRename,
  kRemoval,   // It is locked and gives up its address. It keeps its id, its mail and its values.
  kUndelete,  // The removal is undone.
  kPurge,     // It is deleted with its mail and its values. A removal always comes first.
  kErasure,   // Its traces are destroyed. A purge always comes first.
  kRestore,   // `restore --account` creates it again from a backup, with a new id.
  // The next three are guided steps. Each first ends the logins, by a new password or a lock, with that event's
  // effects.
  kSecuring,
  kOffboarding,
  kConversion,   // It becomes a team.
  kFactorReset,  // Somebody other than its user removes a second factor.
};
inline constexpr std::array<std::string_view, 13> kEventNames = {
    "lock",    "new password", "demotion", "rename",      "removal",    "undelete",    "purge",
    "erasure", "restore",      "securing", "offboarding", "conversion", "factor reset"};

enum class Outcome : std::uint8_t {
  kKept,
  kSuspended,  // It stays, but has no effect for now.
  kEnded,
  kFollows,
  kDetached,  // It is taken away, and remembered for an undelete.
  kRemoved,
  kRestored,
  kLost,
  kRefused,
  kUnlessRevoked,  // A restore brings it back as far as it was still in force at the purge.
  kNamed,          // It stays, and a warning names it.
};
inline constexpr std::array<std::string_view, 11> kOutcomeNames = {"kept",     "suspended",      "ended",    "follows",
                                                                   "detached", "removed",        "restored", "lost",
                                                                   "refused",  "unless revoked", "named"};

struct Cell {
  // Without a handler, the outcome follows from how the state is stored or checked.
  constexpr Cell(Outcome what, bool is_handled = false) : outcome(what), has_handler(is_handled) {}

  Outcome outcome;
  bool has_handler;
};

constexpr Cell Handled(Outcome outcome) {
  return {outcome, true};
}
// Its handler runs before the event, and may refuse it.
inline constexpr Cell kRefuses = Handled(Outcome::kRefused);

// The events that take an account out of somebody's hands. They have no defaults, so each row must say what happens to
// what that person has set up.
struct TakeoverCells {
  Cell securing;
  Cell offboarding;
  Cell conversion;
  Cell factor_reset;
};

// The defaults are those of an account value that no event has to touch.
struct StateRow {
  std::string_view name;
  std::initializer_list<std::string_view> records{};  // The kName of each kind of record that stores it.
  Cell lock = Outcome::kKept;
  Cell new_password = Outcome::kKept;
  Cell demotion = Outcome::kKept;
  Cell rename = Outcome::kKept;
  Cell removal = Outcome::kKept;
  Cell undelete = Outcome::kKept;
  Cell purge = Outcome::kRemoved;
  Cell erasure = Outcome::kRemoved;
  // kRestored copies its account values, and its rows of the site table that are keyed by the account's id. So does
  // kUnlessRevoked without a handler, after admin::RemoveRevokedAccess().
  Cell restore = Outcome::kRestored;
  TakeoverCells takeover;
  std::string_view note{};  // For the manual.

  Cell CellOf(Event event) const;
};

// In the order in which the handlers run.
std::span<const StateRow> AccountStateTable();
// The row of the account value or the row of the site table with this full name. Null: it has none.
const StateRow* FindStateOfRecord(std::string_view name);

}  // namespace accounts
