// SecondFactor: what an account needs beside its password to log in to the console and the HTTP API.
// docs/design/console.md, "Logins"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/clock.h"
#include "base/fields.h"
#include "base/result.h"
#include "console/passkey.h"
#include "gateway/client.h"
#include "store/types.h"

namespace console {

// Issues the challenges that passkeys sign. They are sealed with the site's secret, so any node can check one that
// another has issued, and none has to remember them. A value.
class Challenges {
 public:
  static constexpr std::chrono::minutes kValidFor{5};

  Challenges(std::string secret, store::AccountId account) : secret_(std::move(secret)), account_(account) {}

  std::string Issue(base::WallTime now) const;
  // Nothing: it was not issued for this account.
  std::optional<base::WallTime> IssuedAt(std::string_view challenge) const;

 private:
  std::string Purpose() const;

  std::string secret_;
  store::AccountId account_;
};

// An account record. docs/format/console.md
//
// The Use functions change it whether they succeed or not. The caller stores it in the same read-modify-write, so that
// no code or challenge counts twice, at whichever nodes it is tried.
struct SecondFactor {
  static constexpr std::string_view kName = "secret/second-factor";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kPasskeysMax = 20;
  static constexpr std::size_t kRecoveryCodes = 10;
  // After so many wrong codes in a row, one more may be tried in each kFailurePause.
  static constexpr std::uint32_t kFailuresFree = 10;
  static constexpr std::chrono::minutes kFailurePause{15};

  std::string totp_secret{};          // Empty: there is no authenticator app.
  std::string pending_totp_secret{};  // Shown to the user, who has yet to confirm it with a code.
  std::uint64_t last_totp_step = 0;
  std::vector<std::string> recovery_digests{};  // Of the codes that are unused.
  std::vector<Passkey> passkeys{};
  base::WallTime last_challenge{};  // When the last one that was used had been issued.
  std::uint32_t failures = 0;
  base::WallTime last_failure{};
  base::WallTime totp_created{};  // The epoch: a release that did not record it has stored the secret.

  bool is_on() const { return !totp_secret.empty() || !passkeys.empty(); }

  // A code of the authenticator app, or a recovery code. Errors: kDenied.
  base::Result<> UseCode(std::string_view typed, base::WallTime now);
  // Errors: kDenied.
  base::Result<> UsePasskey(const Assertion& assertion, const Challenges& challenges, base::WallTime now);
  // Makes the pending secret count, if this is its code. Errors: kInvalid.
  base::Result<> ConfirmTotp(std::string_view typed, base::WallTime now);
  // Replaces all recovery codes, and returns the new ones, which are not kept.
  std::vector<std::string> NewRecoveryCodes();

  friend bool operator==(const SecondFactor&, const SecondFactor&) = default;
  friend auto Fields(base::Of<SecondFactor> auto& v) {
    return std::tie(v.totp_secret, v.pending_totp_secret, v.last_totp_step, v.recovery_digests, v.passkeys,
                    v.last_challenge, v.failures, v.last_failure, v.totp_created);
  }
};

async::Task<base::Result<bool>> HasSecondFactor(gateway::Client* mail, store::AccountId account);

}  // namespace console
