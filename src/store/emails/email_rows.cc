#include "store/emails/email_rows.h"

#include <algorithm>
#include <utility>

#include "mail/digest.h"
#include "mail/header/thread_fields.h"

namespace store {
namespace {

template <class Row>
bool DecodeFieldsOfRow(std::string_view text, Row* row) {
  base::FieldReader in(text);
  in.Get(*row);
  return in.AtEnd();
}

}  // namespace

RowKey LogKey(AccountId account) {
  return RowKey(PartitionOf(account), RowKind::kEmails).U32(NumberOf(account));
}

RowKey LogKey(AccountId account, EmailRowKind kind) {
  const char byte = static_cast<char>(kind);
  return LogKey(account).Text({&byte, 1});
}

RowKey EmailKey(AccountId account, const EmailId& id) {
  const auto date = static_cast<std::uint64_t>(base::MicrosOf(id.received));
  return LogKey(account, EmailRowKind::kEmail).U64(date).U64(id.digest);
}

bool IsEmailRow(std::string_view key, std::string_view value) {
  constexpr std::size_t kKindAt = 1 + 4;
  if (key.size() <= kKindAt) return key.size() == kKindAt && LogRow().DecodeFrom(value);
  const std::size_t fields_bytes = key.size() - kKindAt - 1;
  switch (static_cast<EmailRowKind>(key[kKindAt])) {
    case EmailRowKind::kChange:
      return fields_bytes == 8 && ChangeRow().DecodeFrom(value);
    case EmailRowKind::kEmail:
      return fields_bytes == 16 && NumberRow().DecodeFrom(value);
    case EmailRowKind::kFolder:
      return fields_bytes == 8 && FolderRow().DecodeFrom(value);
    case EmailRowKind::kThread:
      return fields_bytes == 8 && ThreadRow().DecodeFrom(value);
  }
  return false;
}

void LogRow::EncodeTo(std::string& out) const {
  base::FieldWriter(out).Put(*this);
}

bool LogRow::DecodeFrom(std::string_view in) {
  return DecodeFieldsOfRow(in, this);
}

EmailRow::Copy* EmailRow::FindCopy(std::uint32_t mailbox, std::uint32_t uid) {
  const auto found = std::ranges::find_if(copies, [&](const Copy& c) { return c.mailbox == mailbox && c.uid == uid; });
  return found == copies.end() ? nullptr : &*found;
}

void ChangeRow::EncodeTo(std::string& out) const {
  base::FieldWriter fields(out);
  fields.Put(type);
  if (type == ObjectType::kEmail) {
    fields.Put(email);
  } else {
    fields.Put(folder_slot);
  }
}

bool ChangeRow::DecodeFrom(std::string_view in) {
  base::FieldReader fields(in);
  fields.Get(type);
  if (type == ObjectType::kEmail) {
    fields.Get(email);
  } else {
    fields.Get(folder_slot);
  }
  return fields.AtEnd();
}

void NumberRow::EncodeTo(std::string& out) const {
  base::FieldWriter(out).Put(number);
}

bool NumberRow::DecodeFrom(std::string_view in) {
  return DecodeFieldsOfRow(in, &number);
}

void FolderRow::EncodeTo(std::string& out) const {
  base::FieldWriter(out).Put(*this);
}

bool FolderRow::DecodeFrom(std::string_view in) {
  return DecodeFieldsOfRow(in, this);
}

void ThreadRow::EncodeTo(std::string& out) const {
  base::FieldWriter(out).Put(*this);
}

bool ThreadRow::DecodeFrom(std::string_view in) {
  return DecodeFieldsOfRow(in, this);
}

// The body's id alone would not do: it is an index of the log, and those repeat after a restore.
EmailId EmailIdOf(const MessageRow& message) {
  std::string identity;
  base::Encoder out(identity);
  out.U64(message.body);
  out.U64(message.size_bytes);
  out.I64(message.date_us);
  identity += message.prefix;
  return {.received = base::WallTimeOf(message.date_us), .digest = ShortDigestOf(identity)};
}

EmailId IdOfExtraCopy(const EmailId& id, std::uint32_t mailbox, std::uint32_t uid) {
  std::string identity;
  base::Encoder out(identity);
  out.U64(id.digest);
  out.U32(mailbox);
  out.U32(uid);
  return {.received = id.received, .digest = ShortDigestOf(identity)};
}

std::vector<std::uint64_t> ThreadKeysOf(std::string_view header) {
  constexpr std::size_t kKeysWithPrefixesMax = 3;  // For the oldest ancestor, the parent and the message itself.
  std::vector<std::string> ids = mail::AncestorsIn(header, kThreadKeysMax - 1);
  if (std::string own = mail::OwnMessageIdIn(header); !own.empty()) ids.push_back(std::move(own));
  std::vector<std::string> subjects = mail::SubjectsWithoutPrefixesIn(header);
  // RFC 8621 §3: white space in subjects is ignored.
  for (std::string& subject : subjects) std::erase(subject, ' ');
  std::vector<std::uint64_t> keys;
  // Adds the keys of the first ID and of the last ones.
  const auto add = [&](const std::string& subject, std::size_t count) {
    for (std::size_t i = 0; i < ids.size(); ++i) {
      if (i != 0 && i + count <= ids.size()) continue;
      const std::uint64_t key = ShortDigestOf(ids[i] + " " + subject);
      if (std::ranges::find(keys, key) == keys.end()) keys.push_back(key);
    }
  };
  // Older programs remove only the prefixes of RFC 5256. The keys that they give come first, so that a reply finds
  // their threads, and a new thread gets the same id from both. Its parent's subject usually has one prefix less.
  if (subjects.size() > 1) add(subjects.front(), kKeysWithPrefixesMax);
  if (subjects.size() > 2 && ids.size() > 1) keys.push_back(ShortDigestOf(ids[ids.size() - 2] + " " + subjects[1]));
  add(subjects.back(), kThreadKeysMax - keys.size());
  return keys;
}

std::uint64_t ShortDigestOf(std::string_view bytes) {
  return base::LoadLe<std::uint64_t>(mail::DigestOf(bytes).data());
}

}  // namespace store
