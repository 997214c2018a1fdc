// MailState: what the partition logs of a volume say of its mail: which lies where, and which was given up.
#pragma once

#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <unordered_map>
#include <unordered_set>
#include <vector>

#include "async/asio.h"
#include "mffs/read/record_reader.h"
#include "salvage/log_records.h"
#include "salvage/queue_replay.h"
#include "store/index/salvaged_index.h"

namespace salvage {

// The name of a mail in parts is its own, whatever the partition.
using BodyKey = std::pair<std::uint32_t, std::uint64_t>;
inline BodyKey KeyOfBody(replog::PartitionId partition, replog::BodyId body) {
  return {replog::IsInParts(body) ? 0 : partition.value(), body.value()};
}

// The values of an account, as far as they may be given out.
struct SalvagedValues {
  std::vector<store::AccountValue> values;
  std::vector<std::string> withheld;  // The names of secrets that a lost entry may have revoked or replaced.
};

struct MailStateOptions {
  std::string index_folder;  // For a RocksDB of this tool's own; whatever is there is dropped.
  std::uint64_t index_memory_bytes = 64u << 20;
  // The log's state in the newest checkpoint: which snapshots are in force. Without it the newest whole ones count.
  std::optional<replog::OwnerState> owner_state{};
  std::function<void(std::uint64_t done, std::uint64_t total)> progress{};  // Entries replayed; may be empty.
};

// Loads each partition's snapshot and replays its entries, as a node's start does, but goes on behind what is damaged:
// what is missing is reported as a finding, and the partition counts as incomplete.
//
// Thread: one shard. Borrows records, reader and findings, which outlive it. Owns its index.
class MailState {
 public:
  // Errors: kIo, kNoSpace (of the index's folder).
  static async::Task<base::Result<std::unique_ptr<MailState>>> Load(const mffs::RecordReader* reader,
                                                                    const LogRecords* records, MailStateOptions options,
                                                                    mffs::Findings* findings);

  // Nothing that a partition's log said is missing: a mail that its state does not name was given up.
  bool IsComplete(replog::PartitionId partition) const { return !incomplete_.contains(partition); }
  bool AllComplete() const { return incomplete_.empty(); }
  // Nothing is missing of the log up to this entry: its mail was given up if nothing else is known of it.
  bool IsWholeUpTo(const EntryPlace& entry) const;
  // What an entry that was replayed did to the mail; nothing: none gave it up.
  std::optional<store::BodyFate> FateOf(replog::PartitionId partition, replog::BodyId body) const;
  // A snapshot says that the log keeps the parts of this mail: some entry needs them, or one that the disk has lost.
  bool IsKeptInParts(replog::BodyId body) const;
  // If the account's partition is incomplete, its values may be out of date, and its secrets are withheld.
  base::Result<SalvagedValues> ValuesOf(store::AccountId account) const;

  store::SalvagedIndex& mailboxes() { return *mailboxes_; }
  const QueueReplay& queues() const { return queues_; }
  std::uint64_t entries_replayed() const { return entries_replayed_; }

 private:
  struct Replayed {
    replog::Index reached;
    replog::Epoch epoch;
    std::optional<replog::Index> whole_up_to{};  // Only behind a gap.
  };
  struct LoadedEntry {
    replog::EntryHead head;
    std::string meta;
    replog::BodyRef body;
  };
  struct BodyKeyHash {
    std::size_t operator()(const BodyKey& key) const { return (key.second * 0x9e3779b97f4a7c15u) ^ key.first; }
  };

  MailState(const mffs::RecordReader* reader, const LogRecords* records, MailStateOptions options,
            mffs::Findings* findings)
      : reader_(reader), records_(records), options_(std::move(options)), findings_(findings) {}

  async::Task<base::Result<>> LoadAll();
  std::vector<replog::PartitionId> Partitions() const;
  async::Task<base::Result<>> LoadPartition(replog::PartitionId partition);
  async::Task<base::Result<>> LoadSnapshot(replog::PartitionId partition);
  // The number of pieces that could not be loaded.
  async::Task<base::Result<std::uint64_t>> TrySnapshot(SnapshotPlace snapshot);
  async::Task<base::Result<bool>> LoadPiece(replog::PartitionId partition, mffs::Location place);
  async::Task<void> LoadPartBodies(replog::PartitionId partition, mffs::Location place);
  base::Result<> BeginSnapshot(replog::PartitionId partition);
  async::Task<base::Result<>> ReplayEntries(replog::PartitionId partition);
  base::Result<> Replay(const EntryPlace& entry, base::Result<mffs::Record> record);
  LoadedEntry LoadEntry(const EntryPlace& entry, base::Result<mffs::Record> record) const;
  base::Result<> ApplyEntry(const EntryPlace& entry, const LoadedEntry& loaded);
  base::Result<> TakeNews(replog::PartitionId partition);
  // Entries up to this one are lost, and others follow. Nothing happens if the partition has a gap already, or its
  // snapshot shows what they did.
  base::Result<> BeginGap(replog::PartitionId partition, replog::Index last);
  void MarkGap(replog::PartitionId partition, replog::Index whole_up_to);
  void ReportGap(replog::PartitionId partition);
  void ReportMissing(replog::PartitionId partition, replog::Index first, replog::Index last);
  base::Result<> PassOver(replog::Index first, const EntryPlace& next);
  base::Result<> SkipFilling(const EntryPlace& entry);
  void ReportSnapshot(replog::PartitionId partition, std::string_view what);
  void Report(replog::PartitionId partition, std::optional<replog::Index> index, std::string sentence,
              std::string kind = "log");

  const mffs::RecordReader* reader_;
  const LogRecords* records_;
  MailStateOptions options_;
  mffs::Findings* findings_;
  std::unique_ptr<store::SalvagedIndex> mailboxes_;
  QueueReplay queues_;
  std::map<replog::PartitionId, Replayed> replayed_;
  std::unordered_set<replog::PartitionId> incomplete_;
  std::unordered_map<BodyKey, store::BodyFate, BodyKeyHash> fates_;
  std::map<replog::PartitionId, std::unordered_set<replog::BodyId>> kept_in_parts_;
  std::uint64_t entries_replayed_ = 0;
};

}  // namespace salvage
