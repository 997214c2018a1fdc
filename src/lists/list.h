// List: a mailing list for which a post is queued. docs/design/lists.md
#pragma once

#include <optional>
#include <string>

#include "accounts/aliases.h"
#include "mail/envelope/envelope.h"

namespace lists {

struct List {
  std::string address;  // Canonical.
  accounts::MailingList row;
};

inline bool IsListItself(const mail::Recipient& recipient) {
  return recipient.role == mail::Role::kListPost || recipient.role == mail::Role::kListRest;
}

// The list for which a post was queued at this address, which a rename of its domain may have changed since.
// Returns nothing if the site table has no such list. Thread: any.
std::optional<List> FindList(const store::SiteTable& table, const std::string& address);

}  // namespace lists
