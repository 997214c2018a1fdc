#include "store/sharing/user_view.h"

#include <algorithm>
#include <cstdint>

#include <fmt/format.h>

namespace store {
namespace {

// FNV-1a. The result is stored, so this function never changes. An address may be too long for a keyword.
std::uint64_t HashOfUser(std::string_view user) {
  std::uint64_t hash = 0xcbf29ce484222325u;
  for (const char c : user) hash = (hash ^ static_cast<unsigned char>(c)) * 0x100000001b3u;
  return hash;
}

}  // namespace

UserView::UserView(std::string_view user) : seen_mark_(fmt::format("{}{:016x}", kSeenMarkPrefix, HashOfUser(user))) {}

void UserView::Show(Flags* flags) const {
  const bool is_seen = std::ranges::find(flags->keywords, seen_mark_) != flags->keywords.end();
  flags->system = static_cast<std::uint8_t>(is_seen ? flags->system | Flags::kSeen : flags->system & ~Flags::kSeen);
  std::erase_if(flags->keywords, IsSeenMark);
}

Flags UserView::Stored(Flags flags, Rights rights) const {
  const FlagScope scope = ScopeOf(rights);
  std::erase_if(flags.keywords,
                [&scope](const std::string& keyword) { return !scope.keywords || IsSeenMark(keyword); });
  if ((flags.system & Flags::kSeen) != 0 && !scope.seen_mark.empty()) flags.keywords.push_back(seen_mark_);
  flags.system &= scope.system;
  return flags;
}

FlagScope UserView::ScopeOf(Rights rights) const {
  const bool may_write = HasAll(rights, right::kWrite);
  const unsigned common = may_write ? Flags::kAnswered | Flags::kFlagged | Flags::kDraft : 0;
  const unsigned deleted = HasAll(rights, right::kDeleteMessage) ? Flags::kDeleted : 0;
  return {.system = static_cast<std::uint8_t>(common | deleted),
          .keywords = may_write,
          .seen_mark = HasAll(rights, right::kSeen) ? std::string_view(seen_mark_) : std::string_view()};
}

}  // namespace store
