// LiveEntries: domains and aliases that change while an AddressBook is in force: those that commands manage, and those
// that a directory knows. docs/design/accounts.md, "Address lookup"
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/result.h"

namespace routing {

struct LiveDomain {
  bool is_served = true;   // False: these are only settings of a domain that the configuration has.
  std::string alias_of{};  // Not empty: it is another name of that domain.
  std::string archive{};   // Gets a copy of all its mail. Empty: nobody.
};

// What is known of one address, or with the key "@domain" of all that have no account.
struct LiveEntry {
  enum class Kind : std::uint8_t {
    kAlias,
    kList,      // Its members may not send with its address, and it may have none.
    kFallback,  // An alias that counts only if the address has no account.
    kAccount,   // The directory has no alias of this name, and the address has an account.
    kAbsent,    // The directory does not know it, and it has no account.
    kGone,      // The directory has dropped its account, which gets no more mail.
  };

  Kind kind = Kind::kAlias;
  std::string key{};
  std::vector<std::string> targets{};  // Addresses, or "@domain" for the same local part there.
  std::string owner{};                 // Gets the bounces. Empty: the sender does.
  bool is_for_members_only = false;
  std::vector<std::string> senders{};  // Who else may write to such a list: canonical addresses, or "@domain".
  bool is_of_rename = false;           // Its target is the other address of an account that was or is being renamed.
  bool is_moderated = false;
  bool has_list_fields = false;

  // Whether mail is queued for this list itself, because the list may hold it or changes its header.
  bool queues_posts() const { return is_moderated || has_list_fields; }
};

// Owners: whoever looks at it, and a cache.
using SharedEntry = std::shared_ptr<const LiveEntry>;

// Keys and domains are canonical. Thread: any.
class LiveEntries {
 public:
  virtual ~LiveEntries() = default;

  virtual std::optional<LiveDomain> FindDomain(std::string_view domain) const = 0;
  // Null: commands have made none.
  virtual SharedEntry FindManaged(std::string_view key) const = 0;
  // The alias, such as "shop-*@domain", that stands in for this account if it does not exist. Null: there is none.
  virtual SharedEntry FindPattern(std::string_view /*account*/) const { return nullptr; }

  virtual bool HasDirectory(std::string_view domain) const = 0;
  // What the directory has said lately. Null: it has to be asked.
  virtual SharedEntry FindCached(std::string_view key) const = 0;
  // Creates the account if the directory has it and the store does not. Never null. Errors: all are temporary.
  virtual async::Task<base::Result<SharedEntry>> AskDirectory(std::string key) const = 0;
};

}  // namespace routing
