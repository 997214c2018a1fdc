// The attributes that name a mailbox's special use (RFC 6154 §2).
#pragma once

#include <array>
#include <string_view>

#include "store/types.h"

namespace imap {

struct SpecialUseName {
  store::SpecialUse use;
  std::string_view attribute;
};
inline constexpr auto kSpecialUseNames = std::to_array<SpecialUseName>({
    {store::SpecialUse::kDrafts, "\\Drafts"},
    {store::SpecialUse::kSent, "\\Sent"},
    {store::SpecialUse::kJunk, "\\Junk"},
    {store::SpecialUse::kTrash, "\\Trash"},
    {store::SpecialUse::kArchive, "\\Archive"},
    {store::SpecialUse::kSnoozed, "\\Snoozed"},  // RFC 9979.
});

// Empty for none.
constexpr std::string_view AttributeOf(store::SpecialUse use) {
  for (const SpecialUseName& name : kSpecialUseNames) {
    if (name.use == use) return name.attribute;
  }
  return {};
}

}  // namespace imap
