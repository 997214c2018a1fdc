// Why a recipient gets a mail, and what follows from that. docs/design/mail-flow.md, "Origins and roles"
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

namespace mail {

// Stored as one byte: never renumber.
enum class Role : std::uint8_t {
  kAddressee = 0,         // The sender, an alias or a rule has named it.
  kListPost = 1,          // A list that has yet to accept the mail.
  kListRest = 2,          // A list, for the members who have no copy yet.
  kListMember = 3,        // A list has accepted the mail for it.
  kArchive = 4,           // The site has added it, because it archives a domain of the mail.
  kAddressedArchive = 5,  // An archive of the mail that is an addressee too, and so is not added again.
  kPolicyCopy = 6,        // A policy gives it the copies of what the sender sends.
  kTeamSentCopy = 7,      // The team that sends the mail, for its Sent folder.
  kForwarded = 8,         // The target of a redirect whose account has kept no copy.
  kReturned = 9,          // That account, which gets the mail after all because the target has refused it.
};
inline constexpr Role kLastRole = Role::kReturned;

struct RoleRules {
  enum class Scripts : std::uint8_t { kNone, kSiteOnly, kMayNotSend, kAll };

  std::string_view name;  // In commands and the API.
  // A copy that fails is held for an administrator. Otherwise it bounces or is dropped, as the sender has asked.
  bool is_held_on_failure;
  // The site has added the recipient. No bounce, delay notice, sender's trace or envelope record names it.
  bool is_hidden_from_sender;
  // The copy is for one account. It goes to no alias, catch-all or other server that has taken the account's place.
  bool is_bound_to_account;
  Scripts scripts;
  bool applies_invitations;
  bool is_withdrawable;
};

const RoleRules& RulesOf(Role role);
std::optional<Role> RoleNamed(std::string_view name);

inline bool IsArchive(Role role) {
  return role == Role::kArchive || role == Role::kAddressedArchive;
}

// Returns the role that the history gives a target of a direct delivery, which stores no roles. Only archives get a
// record of the envelope, and the site adds its copies behind the addressees. A mail with other roles is queued.
inline Role RoleOfDirectTarget(bool is_first, bool has_record) {
  if (!has_record) return Role::kAddressee;
  return is_first ? Role::kAddressedArchive : Role::kArchive;
}

inline bool IsCopyOfSentMail(Role role) {
  return role == Role::kPolicyCopy || role == Role::kTeamSentCopy;
}

}  // namespace mail
