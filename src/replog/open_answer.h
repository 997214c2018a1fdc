// OpenAnswer: a mail that was accepted, and whose client may not know it.
// docs/design/mail-flow.md, "Deduplication"
#pragma once

#include <chrono>
#include <cstdint>
#include <span>
#include <string>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/clock.h"
#include "replog/types.h"

namespace replog {

// Part of the state of the partition whose entry brought the mail: from that entry on, until one that closes the
// answer. State machines keep it and take nothing from it.
struct OpenAnswer {
  PartitionId partition;
  Index index;  // Of the entry.
  base::WallTime accepted;
  std::string mark;  // What the mail is known by when it comes again: the sessions' own (smtp/intake/mail_mark.h).
};

// In a cluster no two mails have one date and one mark. Null: that mail was not stored.
inline const OpenAnswer* FindAnswer(std::span<const OpenAnswer> open, base::WallTime date, const std::string& mark) {
  for (const OpenAnswer& answer : open) {
    if (answer.accepted == date && answer.mark == mark) return &answer;
  }
  return nullptr;
}

// As in entries and snapshots: varint index, i64 microseconds, text mark.
inline void Encode(const OpenAnswer& answer, base::Encoder& out) {
  out.Varint(answer.index.value());
  out.I64(answer.accepted.time_since_epoch().count());
  out.Text(answer.mark);
}
inline OpenAnswer DecodeOpenAnswer(base::Decoder& in) {
  OpenAnswer answer;
  answer.index = Index(in.Varint());
  answer.accepted = base::WallTime(std::chrono::microseconds(in.I64()));
  answer.mark = in.Text();
  return answer;
}

// What an entry says of open answers: varint count, varint gap from the index before (the first: from 0) of those that
// it closes; varint count of those that it changes.
struct ClosedAnswers {
  static constexpr std::uint64_t kCountMax = 10'000;  // An entry; read back.

  std::vector<Index> indexes;       // Ascending, none twice.
  std::vector<OpenAnswer> changed;  // Some of the recipients know by now: the marks without them.

  void Write(base::Encoder& out) const {
    out.Varint(indexes.size());
    std::uint64_t last = 0;
    for (const Index index : indexes) out.Varint(index.value() - std::exchange(last, index.value()));
    out.Varint(changed.size());
    for (const OpenAnswer& answer : changed) Encode(answer, out);
  }
  // False: not such a list.
  bool Read(base::Decoder& in) {
    indexes.clear();
    changed.clear();
    std::uint64_t count = in.Varint();
    if (count > kCountMax || count > in.remaining()) return false;
    std::uint64_t last = 0;
    for (std::uint64_t i = 0; i < count; ++i) {
      const std::uint64_t gap = in.Varint();
      if (gap == 0 || gap > UINT64_MAX - last) return false;
      indexes.emplace_back(last += gap);
    }
    count = in.Varint();
    if (count > kCountMax || count > in.remaining()) return false;
    for (std::uint64_t i = 0; i < count; ++i) changed.push_back(DecodeOpenAnswer(in));
    return in.ok();
  }
};

}  // namespace replog
