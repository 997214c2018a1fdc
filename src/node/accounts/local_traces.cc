#include "node/accounts/local_traces.h"

#include <cstdint>
#include <functional>
#include <map>
#include <set>
#include <string>
#include <utility>

#include "history/erasure.h"
#include "node/accounts/erased_spans.h"
#include "node/accounts/erasure.h"
#include "replog/chunks/chunk_store.h"
#include "replog/conversion/converter.h"
#include "replog/pins/pins.h"
#include "replog/shared_messages.h"
#include "search/indexer.h"
#include "store/account_admin.h"

namespace node {

async::Task<base::Result<>> ReleaseTraces(const TraceKeepers* parts, const ErasureRow* row) {
  if (cluster::replica::Replicas* const replicas = parts->replicas()) {
    for (const auto& [partition, since] : replicas->Trash()) CO_RETURN_IF_ERROR(co_await replicas->Erase(partition));
  }
  const std::map<replog::PartitionId, replog::Index> applied = parts->log->AppliedIndexes();
  for (const auto& [partition, index] : row->barrier) {
    const auto here = applied.find(partition);
    if (here != applied.end() && here->second < index)
      co_return base::Error(base::Errc::kBusy, "this node's replicas are catching up");
  }
  for (const auto& [partition, index] : row->barrier) parts->log->pins().BreakIfBefore(partition, index);
  ASSIGN_OR_CO_RETURN(auto spans, co_await FindErasedSpans(parts->mail, row->account, row->addresses));
  CO_RETURN_IF_ERROR(co_await parts->history->Erase(
      history::EventEraser(std::move(spans), parts->config->recipient_delimiter.front(), row->removed)));
  CO_RETURN_IF_ERROR(co_await parts->search_index->AwaitRemovals());
  parts->forget_in_dav(row->account);
  for (const std::string& address : row->addresses)
    CO_RETURN_IF_ERROR(co_await parts->authenticator->EraseKnownClients(address));
  std::set partitions{row->partition, store::PartitionOf(store::kSiteTableAccount),
                      store::PartitionOf(store::kAuditLogAccount)};
  for (std::uint32_t shard = 0; shard < row->shard_numbers.size(); ++shard) partitions.emplace(shard);
  for (const replog::PartitionId partition : partitions)
    CO_RETURN_IF_ERROR(co_await parts->store->admin()->CompactIndex(partition));
  co_return base::Result<>();
}

// The logs of all partitions, because a mail may have passed through a queue.
async::Task<base::Result<>> WipeVolume(const TraceKeepers* parts,
                                       std::function<void(std::uint64_t, std::uint64_t)> progress) {
  for (const auto& [partition, index] : parts->log->AppliedIndexes())
    CO_RETURN_IF_ERROR(co_await parts->log->CutLog(partition));
  // What a snapshot has replaced is released by the checkpoint after the one that has the snapshot.
  CO_RETURN_IF_ERROR(co_await parts->volume->Checkpoint());
  CO_RETURN_IF_ERROR(co_await parts->volume->Checkpoint());
  // The converter may have read a mail before its release, and would write its chunks after the purge.
  co_await parts->log->converter().AwaitGroup();
  parts->log->shared_messages().Forget();
  CO_RETURN_IF_ERROR(co_await parts->log->chunks().Purge());
  co_return co_await parts->volume->Wipe(std::move(progress));
}

}  // namespace node
