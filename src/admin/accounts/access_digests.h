// Salted digests of an account's credentials, forwarding and rules. A tombstone keeps them, so that a restore can tell
// what a backup has that was revoked since. Pure functions; they compile scripts, which can take long.
// docs/format/accounts.md, "Removed accounts"
#pragma once

#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "store/account_value.h"
#include "store/types.h"

namespace admin {

struct AccountAccess {
  store::Credentials credentials{};
  std::vector<store::AccountValue> values{};  // By name.
};

// What cannot be decoded gets no digest, and so counts as revoked.
std::string DigestAccess(const AccountAccess& access);

struct RevokedAccess {
  bool has_password = false;
  std::vector<std::string> second_factors{};  // For people.
  bool lacks_second_factor = false;           // It had one, and none of the backup's is left.
  std::vector<std::string> secrets{};         // The names of other values.
  std::vector<std::string> forwarding{};      // The targets.
  std::string script{};                       // It is no longer active, because it forwards to one of them.
};

// Takes the credentials and the forwarding that have no digest out of `access`, and returns them. Without digests
// nothing is in force. The account gets the mark of a team or a leaver if it had that.
RevokedAccess RemoveRevokedAccess(std::string_view digests, AccountAccess* access);

struct RevokedSettings {
  std::string script{};          // It is no longer active.
  std::string rules_script{};    // The inactive script that has the console's rules, of which some are taken out.
  bool has_sender_text = false;  // The name or a signature of an identity.
};

// The same for the rest of what a thief or a leaver may have set up. The digests of an older release revoke none of it.
RevokedSettings RemoveRevokedSettings(std::string_view digests, AccountAccess* access);

// Whether the digests are those of a leaver.
bool WasOffboarded(std::string_view digests);

// Whether the values of an account have the mark of `user offboard`.
bool IsMarkedAsOffboarded(const std::vector<store::AccountValue>& values);

// False for a team, and for an account that is offboarded.
bool HasOwner(const std::vector<store::AccountValue>& values);

}  // namespace admin
