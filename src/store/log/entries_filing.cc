// The encodings of the entries for Sieve, shared mailboxes and undelete.
#include <algorithm>

#include "store/index/rows.h"
#include "store/log/entries.h"
#include "store/log/entry_fields.h"

namespace store {

void EntryKeep::Write(base::Encoder& out) const {
  out.I64(time_us);
  out.U8(is_expiry ? 1 : 0);
}

bool EntryKeep::Read(base::Decoder& in) {
  time_us = in.I64();
  return ReadBool(in, is_expiry);
}

void StoreSharedFlagsEntry::Write(base::Encoder& out) const {
  store.Write(out);
  out.U8(scope.system);
  out.U8(scope.keywords ? 1 : 0);
  out.Text(scope.seen_mark);
}

bool StoreSharedFlagsEntry::Read(base::Decoder& in) {
  if (!store.Read(in)) return false;
  scope.system = in.U8();
  return ReadBool(in, scope.keywords) && ReadText(in, scope.seen_mark);
}

void FileEntry::Write(base::Encoder& out) const {
  delivery.Write(out);
  out.U8(keeps_discarded ? 1 : 0);
  out.Varint(copies.size());
  for (const Copy& copy : copies) {
    out.Varint(copy.mailbox);
    copy.flags.Write(out);
  }
}

bool FileEntry::Read(base::Decoder& in) {
  if (!delivery.Read(in) || delivery.targets.size() != 1 || !ReadBool(in, keeps_discarded)) return false;
  const std::uint64_t count = in.Varint();
  if (!in.ok() || count > kFiledCopiesMax) return false;
  copies.resize(count);
  return std::ranges::all_of(copies, [&in](Copy& copy) { return ReadU32(in, copy.mailbox) && copy.flags.Read(in); });
}

void StageEntry::Write(base::Encoder& out) const {
  append.Write(out);
  out.I64(time_us);
  out.Varint(earlier.bytes);
  out.Varint(earlier.mails);
}

bool StageEntry::Read(base::Decoder& in) {
  if (!append.Read(in)) return false;
  time_us = in.I64();
  earlier.bytes = in.Varint();
  earlier.mails = in.Varint();
  return in.ok();
}

void RestoreEntry::Write(base::Encoder& out) const {
  out.Varint(mailbox);
  out.U8(is_staged ? 1 : 0);
  out.I64(time_us);
  out.Varint(numbers.size());
  for (const std::uint32_t number : numbers) out.Varint(number);
}

bool RestoreEntry::Read(base::Decoder& in) {
  if (!ReadU32(in, mailbox) || !ReadBool(in, is_staged)) return false;
  time_us = in.I64();
  const std::uint64_t count = in.Varint();
  if (!in.ok() || count > std::min<std::uint64_t>(kUidsPerEntryMax, in.remaining())) return false;
  numbers.resize(count);
  if (!std::ranges::all_of(numbers, [&in](std::uint32_t& number) { return ReadU32(in, number); })) return false;
  // A number that came twice would give two messages one reference to their body.
  std::vector<std::uint32_t> sorted = numbers;
  std::ranges::sort(sorted);
  return std::ranges::adjacent_find(sorted) == sorted.end();
}

void ExpungeCopiesEntry::Write(base::Encoder& out) const {
  out.Varint(mailbox);
  EncodeUids(uids, out);
  out.Varint(kept_mailbox);
  for (const std::uint32_t uid : kept_uids) out.Varint(uid);
}

bool ExpungeCopiesEntry::Read(base::Decoder& in) {
  if (!ReadU32(in, mailbox) || !DecodeUids(in, kUidsPerEntryMax, uids) || !ReadU32(in, kept_mailbox)) return false;
  kept_uids.resize(uids.size());
  return kept_mailbox != mailbox &&
         std::ranges::all_of(kept_uids, [&in](std::uint32_t& uid) { return ReadU32(in, uid); });
}

void ForgetEntry::Write(base::Encoder& out) const {
  out.Varint(items.size());
  for (const Item& item : items) {
    out.Varint(item.account);
    EncodeUids(item.numbers, out);
  }
}

bool ForgetEntry::Read(base::Decoder& in) {
  const std::uint64_t count = in.Varint();
  if (!in.ok() || count > kPurgeStep) return false;
  items.resize(count);
  std::uint32_t previous = 0;
  for (Item& item : items) {
    if (!ReadU32(in, item.account) || item.account <= previous || !DecodeUids(in, kPurgeStep, item.numbers))
      return false;
    previous = item.account;
  }
  return true;
}

}  // namespace store
