// Which user of a directory an account belongs to. docs/design/identity.md
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/site.h"
#include "base/fields.h"
#include "directory/connection.h"

namespace accounts {

// An account record. An account without one is bound at its next lookup. docs/format/accounts.md
struct Binding {
  static constexpr std::string_view kName = "directory-id";
  static constexpr std::uint8_t kRecordVersion = 1;

  directory::UserId id{};  // Its value is empty if the directory has none.
  bool was_gone = false;   // The directory has answered that no user has the account's address.

  friend bool operator==(const Binding&, const Binding&) = default;
  friend auto Fields(base::Of<Binding> auto& v) { return std::tie(v.id.source, v.id.value, v.was_gone); }
};

// A row of the site table, by a digest of the id and the account, that finds the accounts which may be bound to an id.
// It is written before the Binding and removed after it, and only the Binding counts.
struct BindingIndex {
  static constexpr std::string_view kName = "bound/";
  static constexpr std::uint8_t kRecordVersion = 1;

  friend bool operator==(const BindingIndex&, const BindingIndex&) = default;
  friend auto Fields(base::Of<BindingIndex> auto& /*v*/) { return std::tie(); }
};

// A row of the site table, by an address whose mail and logins wait for an administrator.
struct IdentityDoubt {
  static constexpr std::string_view kName = "doubt/";
  static constexpr std::uint8_t kRecordVersion = 1;

  // On disk: never renumber.
  enum class Reason : std::uint8_t {
    kReappeared = 0,   // The address was gone, and no id tells who has it now.
    kIdMissing = 1,    // The account has an id, and the user has none.
    kTwoAccounts = 2,  // The user's own account has another address, and this address has an account without an id.
    kBlocked = 3,      // It is known whose address it is, but the accounts cannot follow.
  };
  friend constexpr Reason LastOf(Reason /*any*/) { return Reason::kBlocked; }

  Reason reason = Reason::kReappeared;
  std::string detail{};  // The other account, or what is in the way.
  base::WallTime since{};

  friend bool operator==(const IdentityDoubt&, const IdentityDoubt&) = default;
  friend auto Fields(base::Of<IdentityDoubt> auto& v) { return std::tie(v.reason, v.detail, v.since); }
};

// The key of a DomainStamp that changes before an address passes to another account, and so empties all nodes' caches.
inline constexpr std::string_view kIdentityStampKey = "identities";

// How the accounts relate to a user whom the directory has under an address.
struct Standing {
  enum class Verdict : std::uint8_t {
    kOwn,     // The holder is the user's, or is to be bound to the user.
    kNew,     // The user needs an account, and nothing is in its way.
    kChange,  // The coordinator has to rename an account, set one aside, or drop a former address.
    kDoubt,
  };

  Verdict verdict = Verdict::kNew;
  std::optional<store::Account> holder{};  // Has the address.
  bool is_team = false;                    // Of the holder, which is then never bound.
  Binding binding{};                       // Of the holder.
  std::optional<store::Account> own{};     // Another account that is bound to the user. It may have been set aside.
  IdentityDoubt doubt{};
};

// Where an account waits for a moment while its new address still belongs to another.
std::string ParkingAddressOf(const store::Account& account);

// Thread of all: the engine's. Errors: those of the store.

// `domains` are those of the user's directory; another directory may use the same ids.
async::Task<base::Result<Standing>> ExamineAddress(gateway::Client* mail, std::vector<std::string> domains,
                                                   std::string address, directory::UserId id);

async::Task<base::Result<Binding>> ReadBinding(gateway::Client* mail, store::Account account);
// Binds the account to `id`. It writes nothing if that is so already. `old` is its present binding.
async::Task<base::Result<>> Bind(gateway::Client* mail, store::AccountId account, Binding old, directory::UserId id);
async::Task<base::Result<>> Unbind(gateway::Client* mail, store::AccountId account);
async::Task<base::Result<>> NoteGone(gateway::Client* mail, store::AccountId account);

// Each writes only if that changes something.
async::Task<base::Result<>> NoteDoubt(const Site* site, std::string address, IdentityDoubt doubt);
async::Task<base::Result<>> ClearDoubt(gateway::Client* mail, std::string address);

}  // namespace accounts
