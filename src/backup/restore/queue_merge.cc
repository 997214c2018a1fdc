#include "backup/restore/queue_merge.h"

#include <algorithm>

#include "replog/merged_queue.h"

namespace backup {
namespace {

// A mailbox drops mail whose queue id it has seen before, so new mail must not get one that was given after the cut.
constexpr std::uint64_t kQueueIndexesPassedOver = std::uint64_t{1} << 24;

std::uint64_t LastIndexOfSource(const QueueMerge::Source& source) {
  return source.offset + source.partition->index.value();
}

}  // namespace

QueueMerge::QueueMerge(const Manifest* manifest, bool merges) {
  for (const SavedPartition& partition : manifest->partitions) {
    if (!partition.is_queue()) continue;
    const bool is_merged = merges && replog::IsOfNodeQueue(partition.id);
    if (is_merged && partition.messages.empty() && partition.rows.empty()) continue;
    const replog::PartitionId into = is_merged ? replog::MergedPartitionOf(partition.id) : partition.id;
    std::vector<Source>& sources = sources_[into];
    std::uint64_t offset = is_merged ? replog::MergedOffsetOf(partition.id) : 0;
    if (!sources.empty()) {
      constexpr std::uint64_t kStep = 2 * replog::kMergedRangeIndexes;
      offset = std::max(offset, (LastIndexOfSource(sources.back()) / kStep + 1) * kStep);
    }
    sources.push_back({&partition, offset});
    starts_[partition.id] = {into, replog::Index(offset)};
  }
}

std::vector<QueueMerge::Source> QueueMerge::SourcesOf(replog::PartitionId partition) const {
  const auto found = sources_.find(partition);
  return found == sources_.end() ? std::vector<Source>() : found->second;
}

replog::Index QueueMerge::EndOf(replog::PartitionId partition) const {
  const std::vector<Source> sources = SourcesOf(partition);
  if (sources.empty()) return replog::Index(kQueueIndexesPassedOver);
  const bool is_merged = sources.back().offset != 0;
  return replog::Index(LastIndexOfSource(sources.back()) +
                       (is_merged ? replog::kMergedRangeIndexes : kQueueIndexesPassedOver));
}

std::optional<queue::QueueId> QueueMerge::Translate(queue::QueueId id) const {
  const auto start = starts_.find(id.partition);
  if (start == starts_.end()) return std::nullopt;
  return queue::QueueId{start->second.partition, replog::Index(start->second.index.value() + id.index.value())};
}

}  // namespace backup
