#include "store/emails/email_index.h"

#include <utility>

#include "store/emails/email_indexer.h"
#include "store/emails/email_queries.h"
#include "store/engine/engine.h"
#include "store/sharing/shared_mail.h"

namespace store {

EmailIndex::EmailIndex(async::Executor executor, MailStore* store, MailStore::Engine* engine)
    : store_(store), engine_(engine), indexer_(std::make_unique<EmailIndexer>(std::move(executor), store, engine)) {}

EmailIndex::~EmailIndex() = default;

EmailIndex::Answer<std::optional<LogPage>> EmailIndex::Read(AccountId account, LogCursor cursor, LogDetail detail,
                                                            bool has_caught_up) {
  return engine_->Read(PartitionOf(account), [account, cursor, detail, has_caught_up](const ReadView& view) {
    return QueryLogPage(view, account, cursor, detail, has_caught_up);
  });
}

EmailIndex::Answer<bool> EmailIndex::CatchUp(AccountId account) {
  return indexer_->CatchUp(account);
}

EmailIndex::Answer<std::uint64_t> EmailIndex::Open(AccountId account) {
  const replog::PartitionId partition = PartitionOf(account);
  for (;;) {
    ASSIGN_OR_CO_RETURN(const LogRow log, co_await engine_->Read(partition, [account](const ReadView& view) {
      return QueryLogRow(view, account);
    }));
    if (log.state.era != 0) co_return log.state.era;
    CO_RETURN_IF_ERROR(co_await engine_->Propose(partition, EntryType::kIndexEmails, EmailIndexer::NewEntry(account)));
  }
}

EmailIndex::Answer<> EmailIndex::Advance(AccountId account, LogAdvance advance, std::uint64_t id) {
  if (!IsWithinLimits(advance)) co_return base::Error(base::Errc::kInvalid, "too many objects for one change");
  const AdvanceLogEntry entry{.account = NumberOf(account), .id = id, .advance = std::move(advance)};
  CO_RETURN_IF_ERROR(co_await engine_->Propose(PartitionOf(account), EntryType::kAdvanceLog, entry));
  co_return base::Result<>();
}

EmailIndex::Answer<std::vector<MessageIds>> EmailIndex::FindIds(MailboxId mailbox, std::string user,
                                                                std::vector<std::uint32_t> uids, bool wants_threads) {
  if (uids.size() > kIdsAtOnce) co_return base::Error(base::Errc::kInvalid, "too many messages for one call");
  if (!user.empty()) {
    ASSIGN_OR_CO_RETURN(const Rights rights, co_await store_->shared()->RightsOn(mailbox, std::move(user)));
    CO_RETURN_IF_ERROR(CheckRights(rights, right::kRead));
  }
  co_return co_await engine_->Read(PartitionOf(mailbox),
                                   [mailbox, uids = std::move(uids), wants_threads](const ReadView& view) {
                                     return QueryMessageIds(view, mailbox, uids, wants_threads);
                                   });
}

}  // namespace store
