// Roster: which accounts stand behind the addresses of organizers and attendees.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "scheduling/world.h"
#include "vobject/itip/changes.h"

namespace scheduling {

// Addresses are canonical, and one that was not added counts as an outside address. Accounts are named by their main
// addresses.
//
// Thread: the caller's. Borrows the world. The tests that it returns borrow the roster.
class Roster {
 public:
  static constexpr std::size_t kAddressesMax = 2000;  // Of one call.

  explicit Roster(const World* world) : world_(world) {}

  // Looks up those that it does not have yet. Errors: kLimit, and temporary ones.
  async::Task<base::Result<>> Add(std::vector<std::string> addresses);

  // These return the account that has this as its own address, with or without a detail, as its former address, or as
  // an alias for nobody else. Empty: there is no such account.
  std::string_view OwnerOf(std::string_view address) const { return EntryOf(address).owner; }
  std::optional<store::AccountId> IdOfOwner(std::string_view address) const { return EntryOf(address).owner_id; }

  // Says whether the roster knows all accounts that the address leads to. It does not for an outside or a broken one.
  bool Knows(std::string_view address) const { return EntryOf(address).is_known; }

  // The first holds for the addresses that the account owns, and the second also for the lists that it is on.
  vobject::itip::AddressTest IsOf(std::string account) const;
  vobject::itip::AddressTest Reaches(std::string account) const;
  // Returns the context of a change that is made now in a calendar of that account.
  vobject::itip::ChangeContext ContextOf(std::string account) const;

 private:
  struct Entry {
    std::string owner{};
    std::optional<store::AccountId> owner_id{};
    std::set<std::string> members{};
    bool is_known = false;
    bool is_invalid = false;  // The domain is ours, and nobody has the address.
  };

  async::Task<base::Result<Entry>> LookUp(std::string address) const;
  const Entry& EntryOf(std::string_view address) const;

  const World* world_;
  std::map<std::string, Entry, std::less<>> entries_;
  Entry outsider_;
};

}  // namespace scheduling
