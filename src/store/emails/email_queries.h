// What readers and the indexer ask about Emails and the change log. Each query reads one consistent state.
#pragma once

#include <cstdint>
#include <optional>
#include <vector>

#include "base/result.h"
#include "store/emails/email_entries.h"
#include "store/emails/email_rows.h"
#include "store/index/queries.h"

namespace store {

// With era 0 if the account is not enabled.
base::Result<LogRow> QueryLogRow(const ReadView& view, AccountId account);

// As EmailIndex::Read and FindIds.
base::Result<std::optional<LogPage>> QueryLogPage(const ReadView& view, AccountId account, const LogCursor& cursor,
                                                  LogDetail detail, bool has_caught_up);
base::Result<std::vector<MessageIds>> QueryMessageIds(const ReadView& view, MailboxId mailbox,
                                                      const std::vector<std::uint32_t>& uids, bool wants_threads);

// The next step of a catch-up.
struct IndexPlan {
  bool is_needed = false;
  std::vector<IndexEmailsEntry::Range> ranges{};  // Without thread keys.
  bool has_more_mail = false;
  std::vector<std::uint32_t> deleted_mailboxes{};  // That still have copies. Ascending.
};
// Errors: kNotFound (no such account).
base::Result<IndexPlan> QueryIndexPlan(const ReadView& view, AccountId account);

// The next Emails after that number which have a copy in one of the mailboxes.
struct Orphans {
  std::vector<EmailId> ids{};
  std::uint64_t last = 0;  // Where to go on. 0: the log has no more.
};
base::Result<Orphans> QueryOrphans(const ReadView& view, AccountId account, const std::vector<std::uint32_t>& mailboxes,
                                   std::uint64_t after);

}  // namespace store
