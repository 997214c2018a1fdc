#include "salvage/log_mending.h"

#include <algorithm>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "salvage/record_meaning.h"

namespace salvage {
namespace {

constexpr std::uint64_t kReplacedMax = 1'000'000;  // A longer gap is no gap, but another log.

mffs::RecordKey KeyOf(const EntryPlace& entry) {
  return {.type = static_cast<std::uint8_t>(replog::RecordType::kEntry),
          .partition = entry.partition.value(),
          .epoch = entry.epoch.value(),
          .index = entry.index.value()};
}

// One partition's log, walked from its snapshot to its end.
class Mender {
 public:
  Mender(const LogsToMend* logs, replog::OwnerState::PartitionState saved)
      : logs_(logs),
        records_(logs->records),
        partition_(saved.partition),
        led_(saved.epoch),
        reached_(saved.snapshot_reached),
        epoch_(saved.snapshot_epoch),
        committed_(std::max({saved.committed, saved.snapshot_reached, records_.CommittedOf(saved.partition)})) {}

  void Run(LogMending* mending, mffs::Findings* findings) {
    Walk();
    if (!IsQueue(partition_) && lost_ != replog::Index()) {
      const auto held = logs_->held.find(partition_);
      const bool is_held = held != logs_->held.end() && held->second.has_value() && held->second->index >= lost_;
      if (!is_held) {
        mending->not_mended.emplace(partition_, NotMended());
        return;
      }
      mending->from_index.push_back(partition_);
      findings_ = {FromIndex()};
    }
    std::ranges::move(own_.volume.records, std::back_inserter(mending->volume.records));
    std::ranges::move(own_.volume.to_release, std::back_inserter(mending->volume.to_release));
    mending->mended_entries += own_.mended_entries;
    for (mffs::Finding& finding : findings_) findings->Add(std::move(finding));
  }

 private:
  void Walk() {
    const std::span<const EntryPlace> entries = records_.EntriesOf(partition_);
    for (std::size_t at = 0; at < entries.size();) {
      std::size_t end = at;
      while (end < entries.size() && entries[end].index == entries[at].index) ++end;
      const std::span<const EntryPlace> group = entries.subspan(at, end - at);
      at = end;
      if (group.front().index <= reached_) continue;
      const EntryPlace* const entry = Choose(group);
      if (entry == nullptr) continue;
      // Behind a gap nothing was acknowledged, unless the log says so.
      if (entry->index != reached_.Next() && reached_.Next() > committed_ && !IsLoss(entry->index)) return;
      ReplaceUpTo(replog::Index(entry->index.value() - 1), entry->type != 0 ? entry->epoch : epoch_);
      reached_ = entry->index;
      epoch_ = entry->epoch;
    }
    ReplaceUpTo(committed_, committed_ == reached_.Next() ? led_ : epoch_);
  }

  bool IsLoss(replog::Index next) const {
    return logs_->has_damage && next.value() - reached_.value() <= replog::kLostEntriesMax;
  }

  // A start needs no more than the fields of an entry whose mail is not in parts.
  bool IsNeededWhole(const EntryPlace& entry) const {
    if (entry.in_parts) return true;
    const auto head = replog::EntryHead::Decode(records_.HeadOf(entry).value_or(""));
    return !head.has_value() || LacksMeta(entry, *head);
  }

  bool LacksMeta(const EntryPlace& entry, const replog::EntryHead& head) const {
    return head.meta_in_body() && records_.MetaOf(entry, head, {}).empty();
  }

  // The one of an index that a start will take, once the damaged ones are released; nullptr: none is left.
  const EntryPlace* Choose(std::span<const EntryPlace> group) {
    const EntryPlace* chosen = nullptr;
    for (const EntryPlace& entry : group) {
      if (!entry.is_live) continue;
      if (!entry.is_readable && IsNeededWhole(entry)) {
        const bool is_mended = chosen == nullptr && entry.epoch >= epoch_ && MendTable(entry);
        if (is_mended) chosen = &entry;
        if (!is_mended) Release(entry);
      } else if (chosen == nullptr && entry.epoch >= epoch_) {
        chosen = &entry;
      }
    }
    return chosen;
  }

  // The same entry with the table of parts that the parts tell; the damaged one goes.
  bool MendTable(const EntryPlace& entry) {
    const auto head = replog::EntryHead::Decode(records_.HeadOf(entry).value_or(""));
    if (!head.has_value() || !head->mail_in_parts() || LacksMeta(entry, *head)) return false;
    std::vector<replog::FoundRecord> parts;
    for (const PartPlace& part : records_.PartsOf(entry.body)) {
      if (!part.is_live || !part.is_readable) continue;
      parts.push_back({.key = replog::KeyOfPart(part.body, part.part),
                       .place = part.place,
                       .lsn = {},
                       .bytes = part.bytes,
                       .checksum = part.checksum});
    }
    const auto extents = replog::ExtentsFromParts(*head, parts);
    if (!extents.has_value()) return false;
    mffs::OwnedRecord record{.key = KeyOf(entry), .head = std::string(*records_.HeadOf(entry)), .body = {}};
    replog::EncodeExtents(*extents, record.body);
    if (head->meta_in_body()) record.body += records_.MetaOf(entry, *head, {});
    own_.volume.records.push_back(std::move(record));
    own_.volume.to_release.push_back(entry.place);
    ++own_.mended_entries;
    mffs::Finding finding{.severity = mffs::Severity::kWarning,
                          .kind = "entry",
                          .sentence = fmt::format("entry {} of {}: the table of its mail's parts is damaged; it is "
                                                  "rebuilt from the parts, and nothing is lost",
                                                  entry.index.value(), NameOf(partition_)),
                          .segment = entry.place.segment,
                          .lsn = entry.lsn.value()};
    finding.partition = partition_.value();
    finding.index = entry.index.value();
    findings_.push_back(std::move(finding));
    return true;
  }

  void Release(const EntryPlace& entry) {
    // It was there, whether or not another one tells of it.
    if (!IsQueue(partition_) && entry.epoch >= epoch_) committed_ = std::max(committed_, entry.index);
    own_.volume.to_release.push_back(entry.place);
    mffs::Finding finding{.severity = mffs::Severity::kDamage,
                          .kind = "entry",
                          .sentence = fmt::format("{}: it is damaged, and taken out of the log",
                                                  MeaningOf(KeyOf(entry), records_.HeadOf(entry).value_or(""), {})),
                          .segment = entry.place.segment,
                          .lsn = entry.lsn.value()};
    finding.partition = partition_.value();
    finding.index = entry.index.value();
    findings_.push_back(std::move(finding));
  }

  // `next`: the epoch of what follows, unless that is the first of its epoch. Every epoch begins with an empty entry,
  // so the one before was that if it was of the same: with it nothing is lost.
  void ReplaceUpTo(replog::Index last, replog::Epoch next) {
    if (reached_ >= last || last.value() - reached_.value() > kReplacedMax) return;
    const std::uint64_t first = reached_.Next().value();
    while (reached_ < last) {
      reached_ = reached_.Next();
      const bool was_empty = reached_ == last && next > epoch_;
      AppendEmpty(was_empty ? next : epoch_);
      if (!was_empty) lost_ = reached_;
    }
    const bool is_loss = lost_.value() >= first;
    mffs::Finding finding{
        .severity = is_loss ? mffs::Severity::kDamage : mffs::Severity::kWarning,
        .kind = "entry",
        .sentence =
            is_loss ? fmt::format("{} has lost its entries {} to {}, which were acknowledged: empty ones take their "
                                  "places; what they changed (mail that came, the outcome of deliveries) is not known",
                                  NameOf(partition_), first, last.value())
                    : fmt::format("{} has lost its entry {}, which was empty: it is rewritten, and nothing is lost",
                                  NameOf(partition_), first)};
    finding.partition = partition_.value();
    finding.index = first;
    findings_.push_back(std::move(finding));
  }

  void AppendEmpty(replog::Epoch epoch) {
    replog::EntryHead head;
    head.committed = replog::Index(reached_.value() - 1);
    head.checksum = head.Checksum({});
    mffs::OwnedRecord record{.key = {.type = static_cast<std::uint8_t>(replog::RecordType::kEntry),
                                     .partition = partition_.value(),
                                     .epoch = epoch.value(),
                                     .index = reached_.value()},
                             .head = {},
                             .body = {}};
    head.EncodeTo(record.head);
    own_.volume.records.push_back(std::move(record));
  }

  mffs::Finding FromIndex() const {
    mffs::Finding finding{
        .severity = mffs::Severity::kWarning,
        .kind = "entry",
        .sentence = fmt::format("{} has lost entries, the last one {}: the index has what they did; of "
                                "mail that came with them the bytes are lost",
                                NameOf(partition_), lost_.value())};
    finding.partition = partition_.value();
    finding.index = lost_.value();
    return finding;
  }

  mffs::Finding NotMended() const {
    mffs::Finding finding{
        .severity = mffs::Severity::kDamage,
        .kind = "log",
        .sentence = fmt::format("{} has lost entries, the last one {}, and {}: without what they did, UIDs would be "
                                "given to other mail, and "
                                "deletions would hit it; it stays as it is",
                                NameOf(partition_), lost_.value(),
                                logs_->held.empty() ? "only the index of the node has what they did (`--index FOLDER`)"
                                                    : "the index does not have what they did")};
    finding.partition = partition_.value();
    finding.index = lost_.value();
    return finding;
  }

  const LogsToMend* logs_;
  const LogRecords& records_;
  replog::PartitionId partition_;
  replog::Epoch led_;
  replog::Index reached_;
  replog::Epoch epoch_;
  replog::Index committed_;
  replog::Index lost_;  // The last one; 0: none.
  LogMending own_{};
  std::vector<mffs::Finding> findings_;
};

}  // namespace

LogMending MendLogs(const LogsToMend& logs, mffs::Findings* findings) {
  LogMending mending;
  for (const auto& saved : PartitionsOf(logs.records, logs.state)) Mender(&logs, saved).Run(&mending, findings);
  return mending;
}

}  // namespace salvage
