// What a filter or a sort needs of the bytes of many Emails. It is read once, and then kept in IMAP's cache of sort
// keys.
#pragma once

#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "jmap/proto/query.h"
#include "jmap/query/query_scope.h"

namespace jmap {

struct MessageKey {
  enum class Property : std::uint8_t { kFrom, kTo, kSubject, kSentAt, kHasAttachment };

  Property property = Property::kSentAt;
  Collation collation = Collation::kUnicodeCasemap;
};

// Comparing the bytes of two keys compares the Emails. The key is empty for false, and for an unreadable message.
struct MessageKeys {
  std::vector<std::string_view> keys;                           // One for each Email.
  std::vector<std::shared_ptr<const imap::KeyColumn>> columns;  // Own their bytes, together with the cache.
};

// The Emails outlive the task. Errors: the store's, and kBusy.
async::Task<base::Result<MessageKeys>> LoadMessageKeys(QueryScope scope, MessageKey key,
                                                       std::span<const mailboxes::Email> emails);

}  // namespace jmap
