#include "store/names.h"

#include <algorithm>

#include "base/utf8.h"
#include "mail/ascii.h"

namespace store {

namespace {

bool IsCleanText(std::string_view text) {
  while (!text.empty()) {
    const auto [code, size_bytes, is_valid] = base::DecodeUtf8(text);
    // The control characters: C0, DEL and C1.
    if (!is_valid || code < 0x20 || (code >= 0x7f && code < 0xa0)) return false;
    text.remove_prefix(size_bytes);
  }
  return true;
}

}  // namespace

base::Result<std::string> CanonicalMailboxName(std::string_view name, std::uint32_t bytes_max) {
  if (name.ends_with('/')) name.remove_suffix(1);
  if (name.empty()) return base::Error(base::Errc::kInvalid, "the mailbox name is empty");
  if (name.size() > bytes_max) {
    return base::Error(base::Errc::kInvalid, "the mailbox name is longer than " + std::to_string(bytes_max) + " bytes");
  }
  if (!IsCleanText(name)) {
    return base::Error(base::Errc::kInvalid, "the mailbox name is not UTF-8 text without control characters");
  }
  if (name.starts_with('/') || name.ends_with('/') || name.find("//") != std::string_view::npos) {
    return base::Error(base::Errc::kInvalid, "the mailbox name has an empty level");
  }
  if (std::ranges::count(name, '/') >= kMailboxDepthMax) {
    return base::Error(base::Errc::kInvalid,
                       "the mailbox name has more than " + std::to_string(kMailboxDepthMax) + " levels");
  }
  std::string canonical(name);
  const std::size_t first_level = std::min(name.find('/'), name.size());
  if (mail::EqualsIgnoreCase(name.substr(0, first_level), kInbox)) canonical.replace(0, first_level, kInbox);
  return canonical;
}

bool IsBelow(std::string_view name, std::string_view parent) {
  return name.size() > parent.size() && name.starts_with(parent) && name[parent.size()] == '/';
}

std::vector<std::string_view> ParentNames(std::string_view name) {
  std::vector<std::string_view> parents;
  for (std::size_t at = name.find('/'); at != std::string_view::npos; at = name.find('/', at + 1)) {
    parents.push_back(name.substr(0, at));
  }
  return parents;
}

}  // namespace store
