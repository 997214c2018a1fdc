// MailStore: the open answers of mail that was delivered directly.
#include <utility>

#include "store/engine/engine.h"
#include "store/mail_store.h"
#include "store/open_answers.h"

namespace store {

async::Task<base::Result<std::vector<replog::OpenAnswer>>> MailStore::OpenAnswers(
    std::vector<replog::PartitionId> partitions) {
  return engine_->ScanAll(
      [partitions = std::move(partitions)](const ReadView& view) { return QueryOpenAnswers(view, partitions); });
}

async::Task<base::Result<>> MailStore::CloseAnswers(replog::PartitionId partition, replog::ClosedAnswers closed) {
  replog::Draft draft;
  draft.type = static_cast<std::uint8_t>(EntryType::kCloseAnswers);
  draft.meta = EncodeEntry(CloseAnswersEntry{.closed = std::move(closed)});
  CO_RETURN_IF_ERROR(co_await engine_->log().ProposeCommitted(partition, std::move(draft)));
  co_return base::Result<>();
}

}  // namespace store
