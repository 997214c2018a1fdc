#include "store/emails/email_entries.h"

#include <algorithm>

#include "store/emails/email_rows.h"

namespace store {
namespace {

template <class Entry>
void WriteEntryFields(const Entry& entry, base::Encoder& out) {
  std::string text;
  base::FieldWriter(text).Put(entry);
  out.Text(text);
}

template <class Entry>
bool ReadEntryFields(base::Decoder& in, Entry* entry) {
  base::FieldReader fields(in.Text());
  fields.Get(*entry);
  return in.ok() && fields.AtEnd();
}

bool IsValidRange(const IndexEmailsEntry::Range& range) {
  return std::ranges::all_of(range.messages, [&range](const IndexEmailsEntry::Message& message) {
    return message.uid >= range.first && message.uid < range.end && message.thread_keys.size() <= kThreadKeysMax;
  });
}

}  // namespace

void IndexEmailsEntry::Write(base::Encoder& out) const {
  WriteEntryFields(*this, out);
}

bool IndexEmailsEntry::Read(base::Decoder& in) {
  return ReadEntryFields(in, this) && era != 0 && std::ranges::all_of(ranges, IsValidRange);
}

void ExpireEmailsEntry::Write(base::Encoder& out) const {
  WriteEntryFields(*this, out);
}

bool ExpireEmailsEntry::Read(base::Decoder& in) {
  return ReadEntryFields(in, this);
}

void AdvanceLogEntry::Write(base::Encoder& out) const {
  WriteEntryFields(*this, out);
}

bool AdvanceLogEntry::Read(base::Decoder& in) {
  return ReadEntryFields(in, this) && IsWithinLimits(advance);
}

bool IsWithinLimits(const LogAdvance& advance) {
  return std::max({advance.folders.size(), advance.renumbered_folders.size(), advance.emails.size()}) <=
         LogAdvance::kObjectsMax;
}

}  // namespace store
