// What a search across mailboxes asks for, from the arguments of its operation. Pure.
#pragma once

#include "admin/compliance/search_scope.h"
#include "admin/operations/compliance.h"
#include "imap/proto/search_key.h"

namespace admin {

// Errors of both: kInvalid.
base::Result<SearchScope> ScopeOfQuery(const op::MailQuery& request);
base::Result<imap::SearchKey> KeyOfQuery(const op::MailQuery& request);

}  // namespace admin
