// The encoding of ChangeMailboxEntry. docs/format/store.md "Entries"
#include "store/log/entries.h"
#include "store/log/entry_fields.h"

namespace store {
namespace {

// 0 for nothing, else the value and 1.
template <class T>
void WriteUnlessUnchanged(const std::optional<T>& value, base::Encoder& out) {
  out.Varint(value ? static_cast<std::uint64_t>(*value) + 1 : 0);
}

template <class T>
bool ReadUnlessUnchanged(base::Decoder& in, T last, std::optional<T>& value) {
  const std::uint64_t written = in.Varint();
  if (!in.ok() || written > static_cast<std::uint64_t>(last) + 1) return false;
  value = written == 0 ? std::nullopt : std::optional(static_cast<T>(written - 1));
  return true;
}

}  // namespace

void ChangeMailboxEntry::Write(base::Encoder& out) const {
  out.Varint(account);
  out.U8(static_cast<std::uint8_t>(action));
  out.Text(name);
  out.Varint(mailbox);
  out.Text(new_name);
  WriteUnlessUnchanged(use, out);
  WriteUnlessUnchanged(sort_order, out);
  WriteUnlessUnchanged(subscribed, out);
  out.Varint(names_max);
  out.Varint(name_bytes_max);
  out.Varint(modseq);
}

bool ChangeMailboxEntry::Read(base::Decoder& in) {
  if (!ReadU32(in, account)) return false;
  action = static_cast<MailboxChange::Action>(in.U8());
  const bool is_read = action <= LastOf(action) && ReadText(in, name) && ReadU32(in, mailbox) &&
                       ReadText(in, new_name) && ReadUnlessUnchanged(in, kLastSpecialUse, use) &&
                       ReadUnlessUnchanged(in, UINT32_MAX, sort_order) && ReadUnlessUnchanged(in, true, subscribed) &&
                       ReadU32(in, names_max) && ReadU32(in, name_bytes_max);
  modseq = in.Varint();
  return is_read && in.ok();
}

}  // namespace store
