// Resolving an address when a directory may have to be asked.
#pragma once

#include <cstdint>
#include <memory>

#include "async/asio.h"
#include "base/result.h"
#include "routing/address_book.h"

namespace routing {

enum class LookupOf : std::uint8_t {
  kRecipient,  // As AddressBook::Resolve.
  kUnknown,    // As AddressBook::ResolveUnknown.
};

// The outcome is never kPending. Thread: any. Errors: those of LiveEntries::AskDirectory, which are temporary.
async::Task<base::Result<Expansion>> LookUp(std::shared_ptr<const AddressBook> book, mail::Address address,
                                            LookupOf kind = LookupOf::kRecipient);

}  // namespace routing
