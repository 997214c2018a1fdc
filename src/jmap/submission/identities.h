// The identities of a user (RFC 8621 §6): one for each address that the user may send as, and those that the user adds.
#pragma once

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "base/fields.h"
#include "jmap/api/api.h"
#include "jmap/submission/sending_world.h"

namespace jmap {

// An account record of the user. Its key is the identity's id, or "own" for that of the user's own address.
// docs/format/account-values.md
struct StoredIdentity {
  static constexpr std::string_view kName = "jmap/identities/";
  static constexpr std::uint8_t kRecordVersion = 1;
  using Addresses = std::optional<std::vector<std::pair<std::optional<std::string>, std::string>>>;

  std::string email{};                // Empty: these are the settings of an identity that exists by itself.
  store::AccountId shared_account{};  // In which it was created. 0: the user's own.
  std::string name{};
  Addresses reply_to{};
  Addresses bcc{};
  std::string text_signature{};
  std::string html_signature{};

  friend bool operator==(const StoredIdentity&, const StoredIdentity&) = default;
  friend auto Fields(base::Of<StoredIdentity> auto& v) {
    return std::tie(v.email, v.shared_account, v.name, v.reply_to, v.bcc, v.text_signature, v.html_signature);
  }
};

struct Identity {
  std::string id;
  std::string email;
  std::string key;  // Of its record, which need not exist.
  StoredIdentity stored{};
  std::uint64_t revision = store::kNoRevision;

  bool may_delete() const { return !stored.email.empty(); }
  // With the same address, a sub-address of it, or under "*@domain" any address of the domain.
  bool Allows(std::string_view address) const;
};

// Those whose address the user may use now. In another's account: that account's addresses. All arguments are borrowed.
async::Task<Outcome<std::vector<Identity>>> ListIdentities(const SendingWorld* world, Context* context,
                                                           const Account* account);

// What records store for an account: 0 for the user's own, whose id a restore changes.
inline store::AccountId SharedIdOf(const Account& account) {
  return account.is_personal ? store::AccountId() : account.store_id;
}

// Identity/get, /changes and /set. The world outlives the API.
void AddIdentityMethods(Api* api, const SendingWorld* world);

}  // namespace jmap
