// Invitations and password resets: links that set an account's password once, and the address that they are sent to.
// docs/design/policies.md, "Links"
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>

#include "accounts/site.h"
#include "base/fields.h"

namespace accounts {

// Whose access an invitation or a recovery address depends on. The default is the operator or the account's own user.
struct Grantor {
  store::AccountId account{};
  std::string token{};           // Instead of an account: the id of an API token of the site.
  std::uint64_t generation = 0;  // The account's GrantGeneration at that time.

  friend bool operator==(const Grantor&, const Grantor&) = default;
};

// An account record. Raising it ends all invitations and recovery addresses that the account has set for others.
struct GrantGeneration {
  static constexpr std::string_view kName = "grant-generation";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::uint64_t number = 0;

  friend bool operator==(const GrantGeneration&, const GrantGeneration&) = default;
  friend auto Fields(base::Of<GrantGeneration> auto& v) { return std::tie(v.number); }
};

// An account record: an address outside the site at which its user can be reached without the account.
struct RecoveryAddress {
  static constexpr std::string_view kName = "recovery-address";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string address{};
  Grantor setter{};           // The address gets links only while this one may manage the account.
  bool is_confirmed = false;  // The account's user has shown that its mail arrives there. Resets need that.

  friend bool operator==(const RecoveryAddress&, const RecoveryAddress&) = default;
  friend auto Fields(base::Of<RecoveryAddress> auto& v) {
    return std::tie(v.address, v.setter.account, v.setter.token, v.setter.generation, v.is_confirmed);
  }
};

// An account record, whose key is its purpose. So a stranger who asks for a reset does not end an invitation.
struct PasswordLink {
  static constexpr std::string_view kName = "secret/password-links/";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::string_view kInvitation = "invitation";
  static constexpr std::string_view kReset = "reset";
  static constexpr std::string_view kConfirmation = "confirmation";  // It sets no password.

  std::string digest{};  // SHA-256 of the link's token.
  std::string
      login_digest{};  // SHA-256 of the account's stored password hash. A link that sets it ends when that changes.
  base::WallTime created{};
  base::WallTime expires{};
  Grantor inviter{};  // The link works only while this one may manage the account.

  friend bool operator==(const PasswordLink&, const PasswordLink&) = default;
  friend auto Fields(base::Of<PasswordLink> auto& v) {
    return std::tie(v.digest, v.login_digest, v.created, v.expires, v.inviter.account, v.inviter.token,
                    v.inviter.generation);
  }
};

inline constexpr std::chrono::hours kResetLinkLasts{1};
inline constexpr std::chrono::days kConfirmationLinkLasts{7};
// A stranger can ask for a reset, and must not be able to flood the recovery address.
inline constexpr std::chrono::minutes kResetLinkPause{15};

// Thread, of all below: the engine's.

async::Task<base::Result<Grantor>> GrantorOfAccount(gateway::Client* mail, store::AccountId account);
// Ends for good the invitations and recovery addresses that the account has set for others.
async::Task<base::Result<>> EndGrantsOf(gateway::Client* mail, store::AccountId account);

// Empty: the account has none.
async::Task<base::Result<std::string>> ReadRecoveryAddress(gateway::Client* mail, store::AccountId account);
// The same, but the default one if links may not go there: its setter's access has ended, or the site has its domain.
async::Task<base::Result<RecoveryAddress>> FindRecipientOfLinks(const Site* site, store::Account account);
// Ends the account's links too. An empty address removes it. Errors: kInvalid (it is one of the site's).
async::Task<base::Result<>> SetRecoveryAddress(const Site* site, store::AccountId account, RecoveryAddress recovery);
async::Task<base::Result<>> EndPasswordLinks(gateway::Client* mail, store::AccountId account);

// Errors: kInvalid, with the reason why the account can get no link.
async::Task<base::Result<>> CheckMayGetLink(const Site* site, store::Account account);

struct SentLink {
  std::string url;
  base::WallTime expires;
  std::string sent_to;  // Empty: the account has no recovery address.
};
// Replaces the account's invitation, and mails it to the recovery address. Errors: as CheckMayGetLink().
async::Task<base::Result<SentLink>> Invite(const Site* site, store::Account account, Grantor inviter,
                                           std::chrono::days lasts);
// Errors: kInvalid (the account cannot reset its password), kLimit (it has got a link a moment ago).
async::Task<base::Result<>> SendResetLink(const Site* site, store::Account account);

// Mails a link to the recovery address, if the account has one that is not confirmed and can get links.
async::Task<base::Result<>> AskForConfirmation(const Site* site, store::Account account);

struct ValidLink {
  store::Account account;
  std::string purpose;  // The key of its record.
  std::string digest;
};
// `token` may be any bytes. Nothing: it is wrong, used or has ended.
async::Task<base::Result<std::optional<ValidLink>>> FindPasswordLink(const Site* site, std::string token);
// Succeeds for one caller only, at whichever nodes it is called. Errors: LinkHasEnded().
async::Task<base::Result<>> UseUpPasswordLink(gateway::Client* mail, ValidLink link);
// Uses up a link of the purpose kConfirmation. The caller has checked the account's password, since whoever gets the
// mail of a mistyped address has the link too.
async::Task<base::Result<>> ConfirmRecoveryAddress(gateway::Client* mail, ValidLink link);
base::Error LinkHasEnded();

}  // namespace accounts
