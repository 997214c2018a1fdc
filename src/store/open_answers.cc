#include "store/open_answers.h"

#include <optional>

#include "store/index/keys.h"

namespace store {
namespace {

constexpr std::size_t kOpenAnswerKeyBytes = kFieldsOffset + sizeof(std::uint64_t);

struct AcceptedMail {
  base::WallTime time;
  std::string mark;
};

std::optional<AcceptedMail> DecodeOpenAnswerRow(std::string_view value) {
  base::Decoder in(value);
  AcceptedMail accepted{.time = base::WallTime(std::chrono::microseconds(in.I64())), .mark = std::string(in.Text())};
  if (!in.AtEnd()) return std::nullopt;
  return accepted;
}

RowKey OpenAnswerKey(replog::PartitionId partition, replog::Index index) {
  return RowKey(partition, RowKind::kOpenAnswer).U64(index.value());
}

void PutOpenAnswer(Changeset& changes, const RowKey& key, base::WallTime accepted, std::string_view mark) {
  std::string value;
  base::Encoder out(value);
  out.I64(accepted.time_since_epoch().count());
  out.Text(mark);
  changes.Put(key, value);
}

}  // namespace

void LeaveAnswerOpen(Changeset& changes, const replog::EntryView& view, const DeliverDirectEntry& entry) {
  if (entry.mark.empty()) return;
  PutOpenAnswer(changes, OpenAnswerKey(view.partition, view.index),
                base::WallTime(std::chrono::microseconds(entry.delivery.date_us)), entry.mark);
}

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const CloseAnswersEntry& entry) {
  for (const replog::Index index : entry.closed.indexes) changes.Delete(OpenAnswerKey(partition, index));
  for (const replog::OpenAnswer& answer : entry.closed.changed) {
    PutOpenAnswer(changes, OpenAnswerKey(partition, answer.index), answer.accepted, answer.mark);
  }
  return std::string();
}

base::Result<std::vector<replog::OpenAnswer>> QueryOpenAnswers(const ReadView& view,
                                                               const std::vector<replog::PartitionId>& partitions) {
  std::vector<replog::OpenAnswer> answers;
  const auto rows = view.Iterate();
  for (const replog::PartitionId partition : partitions) {
    const RowKey prefix(partition, RowKind::kOpenAnswer);
    for (rows->Seek(prefix.text()); rows->Valid() && rows->key().starts_with(prefix.text()); rows->Next()) {
      auto accepted = DecodeOpenAnswerRow(rows->value().ToStringView());
      if (rows->key().size() != kOpenAnswerKeyBytes || !accepted.has_value()) continue;
      answers.push_back({.partition = partition,
                         .index = replog::Index(KeyU64(rows->key().ToStringView(), kFieldsOffset)),
                         .accepted = accepted->time,
                         .mark = std::move(accepted->mark)});
    }
    if (!rows->status().ok()) return ToError(rows->status(), "read the index");
  }
  return answers;
}

bool IsOpenAnswerRow(std::string_view key, std::string_view value) {
  return key.size() == 1 + sizeof(std::uint64_t) && DecodeOpenAnswerRow(value).has_value();
}

}  // namespace store
