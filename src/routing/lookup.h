// Resolving an address when a directory may have to be asked.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <set>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "routing/address_book.h"

namespace routing {

enum class LookupOf : std::uint8_t {
  kRecipient,  // As AddressBook::Resolve.
  kUnknown,    // As AddressBook::ResolveUnknown.
  // As these two, but a members-only list is a destination, which judges the author when its copy is delivered.
  kQueuedRecipient,
  kUnknownTarget,
  // As kRecipient, for those who may see only the address's domain. The aliases and lists of other domains of ours are
  // not followed. They are destinations without an account, and the member "@domain" is "*@domain".
  kOwnDomain,
  // The members of a list are the destinations, and its restriction is there even if anybody may
  // post. That is the only restriction: a members-only list of another domain is a destination.
  kMembers,
};

// The outcome is never kPending. Adds the keys of the aliases and lists on the way to `followed`, which may be null and
// outlives the task. Thread: any. Errors: those of LiveEntries::AskDirectory, which are temporary.
async::Task<base::Result<Expansion>> LookUp(std::shared_ptr<const AddressBook> book, mail::Address address,
                                            LookupOf kind = LookupOf::kRecipient,
                                            std::set<std::string>* followed = nullptr);

using EntryTest = std::function<async::Task<base::Result<bool>>(std::string key)>;

// The same for a recipient, but without following the aliases that `is_skipped` picks. Errors: also those of the test.
async::Task<base::Result<Expansion>> LookUpWithout(std::shared_ptr<const AddressBook> book, mail::Address address,
                                                   EntryTest is_skipped);

}  // namespace routing
