#include "collections/collection.h"

#include <array>

#include <fmt/format.h>

#include "base/printable.h"
#include "store/hidden_folders.h"
#include "vobject/time/zones.h"

namespace collections {
namespace {

// By Kind. They are stored, and so never change.
constexpr std::array<std::string_view, 2> kKindPrefixes{"calendar:", "contacts:"};

}  // namespace

base::Result<> CheckName(std::string_view name) {
  const bool is_segment = !name.empty() && name != "." && name != ".." && !name.contains('/');
  if (is_segment && name.size() <= kNameBytesMax && base::ReplaceUnprintable(name, "") == name) return {};
  return base::Error(base::Errc::kInvalid,
                     fmt::format("a name must be 1 to {} bytes of printable UTF-8 without a slash", kNameBytesMax));
}

std::string RecordKeyOf(const Key& key) {
  return std::string(kKindPrefixes[static_cast<std::size_t>(key.kind)]) + key.name;
}

std::string MailboxNameOf(const Key& key) {
  return store::kCollectionFolderMark + RecordKeyOf(key);
}

std::optional<Key> KeyOfMailbox(std::string_view mailbox_name) {
  if (!store::IsCollectionFolder(mailbox_name)) return std::nullopt;
  const std::string_view text = mailbox_name.substr(1);
  for (const Kind kind : {Kind::kCalendar, Kind::kAddressBook}) {
    const std::string_view prefix = kKindPrefixes[static_cast<std::size_t>(kind)];
    if (text.starts_with(prefix)) return Key{.kind = kind, .name = std::string(text.substr(prefix.size()))};
  }
  return std::nullopt;
}

vobject::Zone ZoneOf(const Collection& calendar) {
  const std::string& own = calendar.properties.time_zone;
  return vobject::ParseZone(own.empty() ? calendar.account_time_zone : own).value_or(calendar.site_zone);
}

}  // namespace collections
