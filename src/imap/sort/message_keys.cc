#include "imap/sort/message_keys.h"

#include <algorithm>
#include <bit>
#include <cstring>
#include <functional>
#include <utility>
#include <vector>

#include "mail/address/address_list.h"
#include "mail/header/date.h"
#include "mail/header/header.h"
#include "mail/header/thread_fields.h"
#include "mail/text/charset.h"
#include "mail/text/collation.h"
#include "mail/text/text.h"

namespace imap {
namespace {

// Of an address field. Only the first address is compared.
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

mail::ListedAddress FirstAddress(const KeySource& message, std::string_view field) {
  std::vector<mail::ListedAddress> list =
      mail::ParseAddressList(BodyOfField(message, field).substr(0, kFieldBytesMax), 1);
  return list.empty() ? mail::ListedAddress() : std::move(list.front());
}

std::string KeyOfLocalPart(const mail::ListedAddress& address) {
  return KeyOfText(mail::CollationKey(mail::ToUtf8(address.mailbox.value_or(""), "")));
}

// RFC 5957 §3.
std::string KeyOfDisplayName(const mail::ListedAddress& address) {
  const std::string name = address.name.value_or("");
  if (const std::string decoded = mail::DecodeHeaderText(name); !decoded.empty()) {
    // Decoding trims the text, but spaces that are quoted belong to the name.
    const std::size_t end = name.find_last_not_of(' ') + 1;
    return KeyOfText(mail::CollationKey(name.substr(0, name.find_first_not_of(' ')) + decoded + name.substr(end)));
  }
  return KeyOfText(
      mail::CollationKey(mail::ToUtf8(address.mailbox.value_or("") + (address.host ? "@" + *address.host : ""), "")));
}

std::uint64_t HashOfText(std::string_view text) {
  return text.empty() ? 0 : std::max<std::uint64_t>(std::hash<std::string_view>()(text), 1);
}

std::string KeyForThreads(const KeySource& message) {
  const mail::BaseSubject subject = mail::BaseSubjectIn(message.header);
  std::string key;
  AppendWord(static_cast<std::uint64_t>(SentDate(message)), &key);
  AppendWord(subject.is_reply ? 1 : 0, &key);
  AppendWord(HashOfText(subject.key), &key);
  AppendWord(HashOfText(mail::OwnMessageIdIn(message.header)), &key);
  for (const std::string& id : mail::AncestorsIn(message.header, ThreadKey::kReferencesMax)) {
    AppendWord(HashOfText(id), &key);
  }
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
      return KeyOfText(mail::BaseSubjectIn(message.header).key);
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
