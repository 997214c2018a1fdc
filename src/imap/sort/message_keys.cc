#include "imap/sort/message_keys.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <functional>
#include <utility>
#include <vector>

#include "imap/sort/collation.h"
#include "mail/address_list.h"
#include "mail/ascii.h"
#include "mail/charset.h"
#include "mail/date.h"
#include "mail/header.h"
#include "mail/text.h"

namespace imap {
namespace {

// Of an address field or a subject. Only the first address and the start of the subject are compared.
constexpr std::size_t kFieldBytesMax = 4096;

void AppendWord(std::uint64_t word, std::string* key) {
  static_assert(std::endian::native == std::endian::little);
  const std::uint64_t big_endian = std::byteswap(word);
  key->append(reinterpret_cast<const char*>(&big_endian), sizeof big_endian);
}

std::string KeyOfNumber(std::int64_t number) {
  std::string key;
  AppendWord(static_cast<std::uint64_t>(number) ^ (std::uint64_t{1} << 63), &key);
  return key;
}

std::string KeyOfText(std::string collation_key) {
  if (collation_key.size() > kSortKeyBytesMax) collation_key.resize(kSortKeyBytesMax);
  return collation_key;
}

std::string_view BodyOfField(const KeySource& message, std::string_view name) {
  return mail::FindHeader(message.header, name).value_or("");
}

// RFC 5256 §2.2.
std::int64_t SentDate(const KeySource& message) {
  const auto date = mail::ParseDate(BodyOfField(message, "date"));
  return (date ? std::chrono::floor<std::chrono::seconds>(date->time) : message.arrival).time_since_epoch().count();
}

BaseSubject SubjectOf(const KeySource& message) {
  return BaseSubjectOf(mail::DecodeHeaderText(BodyOfField(message, "subject"), {.header_bytes_max = kFieldBytesMax}));
}

mail::ListedAddress FirstAddress(const KeySource& message, std::string_view field) {
  std::vector<mail::ListedAddress> list =
      mail::ParseAddressList(BodyOfField(message, field).substr(0, kFieldBytesMax), 1);
  return list.empty() ? mail::ListedAddress() : std::move(list.front());
}

std::string KeyOfLocalPart(const mail::ListedAddress& address) {
  return KeyOfText(CollationKey(mail::ToUtf8(address.mailbox.value_or(""), "")));
}

// RFC 5957 §3.
std::string KeyOfDisplayName(const mail::ListedAddress& address) {
  const std::string name = address.name.value_or("");
  if (const std::string decoded = mail::DecodeHeaderText(name); !decoded.empty()) {
    // Decoding trims the text, but spaces that are quoted belong to the name.
    const std::size_t end = name.find_last_not_of(' ') + 1;
    return KeyOfText(CollationKey(name.substr(0, name.find_first_not_of(' ')) + decoded + name.substr(end)));
  }
  return KeyOfText(
      CollationKey(mail::ToUtf8(address.mailbox.value_or("") + (address.host ? "@" + *address.host : ""), "")));
}

std::uint64_t HashOfText(std::string_view text) {
  return text.empty() ? 0 : std::max<std::uint64_t>(std::hash<std::string_view>()(text), 1);
}

// The hashes of the valid message IDs in a field. RFC 5256 §3: <"a"@b> and <a@b> are the same.
std::vector<std::uint64_t> MessageIdsIn(std::string_view body) {
  std::vector<std::uint64_t> ids;
  std::string id;
  for (std::size_t end = body.find('>'); end != std::string_view::npos; end = body.find('>')) {
    if (const std::size_t begin = body.rfind('<', end); begin != std::string_view::npos) {
      id.assign(body, begin + 1, end - begin - 1);
      std::erase_if(id, [](char c) { return c == '"' || mail::IsSpace(c); });
      if (id.contains('@')) ids.push_back(HashOfText(id));
    }
    body.remove_prefix(end + 1);
  }
  return ids;
}

std::vector<std::uint64_t> ReferencesOf(const KeySource& message) {
  std::vector<std::uint64_t> ids = MessageIdsIn(BodyOfField(message, "references"));
  if (ids.size() > ThreadKey::kReferencesMax) ids.erase(ids.begin() + 1, ids.end() - (ThreadKey::kReferencesMax - 1));
  if (!ids.empty()) return ids;
  // What follows the first ID of In-Reply-To is often an address.
  ids = MessageIdsIn(BodyOfField(message, "in-reply-to"));
  if (ids.size() > 1) ids.resize(1);
  return ids;
}

std::string KeyForThreads(const KeySource& message) {
  const BaseSubject subject = SubjectOf(message);
  const std::vector<std::uint64_t> own = MessageIdsIn(BodyOfField(message, "message-id"));
  std::string key;
  AppendWord(static_cast<std::uint64_t>(SentDate(message)), &key);
  AppendWord(subject.is_reply ? 1 : 0, &key);
  AppendWord(HashOfText(subject.key), &key);
  AppendWord(own.empty() ? 0 : own.front(), &key);
  for (const std::uint64_t id : ReferencesOf(message)) AppendWord(id, &key);
  return key;
}

}  // namespace

bool NeedsHeader(KeyKind kind) {
  return kind != SortField::kArrival && kind != SortField::kSize;
}

std::string KeyOf(KeyKind kind, const KeySource& message) {
  if (!kind) return KeyForThreads(message);
  switch (*kind) {
    case SortField::kArrival:
      return KeyOfNumber(message.arrival.time_since_epoch().count());
    case SortField::kDate:
      return KeyOfNumber(SentDate(message));
    case SortField::kSize:
      return KeyOfNumber(static_cast<std::int64_t>(message.size_bytes));
    case SortField::kSubject:
      return KeyOfText(SubjectOf(message).key);
    case SortField::kCc:
      return KeyOfLocalPart(FirstAddress(message, "cc"));
    case SortField::kFrom:
      return KeyOfLocalPart(FirstAddress(message, "from"));
    case SortField::kTo:
      return KeyOfLocalPart(FirstAddress(message, "to"));
    case SortField::kDisplayFrom:
      return KeyOfDisplayName(FirstAddress(message, "from"));
    case SortField::kDisplayTo:
      return KeyOfDisplayName(FirstAddress(message, "to"));
  }
  return {};
}

std::uint64_t ThreadKey::Word(std::size_t index) const {
  return PrefixOfKey(key_.substr(index * 8));
}

std::uint64_t PrefixOfKey(std::string_view key) {
  std::uint64_t big_endian = 0;
  if (key.size() >= sizeof big_endian) {
    std::memcpy(&big_endian, key.data(), sizeof big_endian);
  } else {
    std::ranges::copy(key, reinterpret_cast<char*>(&big_endian));
  }
  return std::byteswap(big_endian);
}

}  // namespace imap
