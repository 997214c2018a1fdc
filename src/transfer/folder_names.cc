#include "transfer/folder_names.h"

#include <algorithm>
#include <array>
#include <unordered_map>
#include <unordered_set>

#include <fmt/format.h>

#include "base/utf8.h"
#include "imap/proto/flags.h"
#include "imap/proto/mailbox_name.h"
#include "mail/text/charset.h"

namespace transfer {

namespace {

constexpr std::size_t kLevelsMax = 64;  // As the store has it.
// So many bytes of UTF-8 fit into a name of IMAP whatever they are: modified UTF-7 is 2.5 times as long at worst.
constexpr std::size_t kSafeBytes = imap::kMailboxNameBytesMax * 2 / 5;
constexpr char kInstead = '_';

// Whether a mailbox's name may have the character within a level.
bool IsAllowed(unsigned char c) {
  static const std::array<bool, 256> kAllowed = [] {
    std::array<bool, 256> allowed{};
    for (std::size_t i = 0; i < allowed.size(); ++i) {
      allowed[i] = i != imap::kHierarchyDelimiter &&
                   imap::CheckMailboxName(std::string{'x', static_cast<char>(i), 'x'}).has_value();
    }
    return allowed;
  }();
  return kAllowed[c];
}

std::string PossibleLevel(std::string_view level) {
  const std::string text = mail::ToUtf8(level, "");
  std::string out;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const auto byte = static_cast<unsigned char>(text[i]);
    // U+0080 to U+009F are control characters too.
    const bool is_c1 = byte == 0xc2 && i + 1 < text.size() && static_cast<unsigned char>(text[i + 1]) < 0xa0;
    out.push_back(!is_c1 && IsAllowed(byte) ? text[i] : kInstead);
    if (is_c1) ++i;
  }
  return out.empty() ? std::string(1, kInstead) : out;
}

std::string CutTo(std::string name, std::size_t bytes) {
  if (name.size() <= bytes) return name;
  name.resize(base::CutText(name, bytes).size());
  while (name.ends_with(imap::kHierarchyDelimiter)) name.pop_back();
  return name;
}

// `room_bytes` are left for what is added behind it.
std::string Fitting(std::string name, std::size_t room_bytes) {
  name = CutTo(std::move(name), imap::kMailboxNameBytesMax - room_bytes);
  if (imap::EncodeMailboxName(name).size() + room_bytes <= imap::kMailboxNameBytesMax) return name;
  return CutTo(std::move(name), kSafeBytes - room_bytes);
}

std::string PossibleName(const FolderLevels& levels) {
  std::string name;
  for (std::size_t i = 0; i < levels.size(); ++i) {
    if (i > 0) name.push_back(i < kLevelsMax ? imap::kHierarchyDelimiter : kInstead);
    name += PossibleLevel(levels[i]);
  }
  if (levels.empty()) name = kInstead;
  const std::size_t first = std::min(name.find(imap::kHierarchyDelimiter), name.size());
  if (imap::EqualsIgnoreCase(std::string_view(name).substr(0, first), "INBOX")) name.replace(0, first, "INBOX");
  return Fitting(std::move(name), 0);
}

}  // namespace

std::string JoinLevels(const FolderLevels& levels) {
  std::string name;
  for (std::size_t i = 0; i < levels.size(); ++i) {
    if (i > 0) name.push_back(imap::kHierarchyDelimiter);
    name += levels[i];
  }
  return name;
}

FolderLevels LevelsOfName(std::string_view mailbox) {
  FolderLevels levels;
  for (;;) {
    const std::size_t at = mailbox.find(imap::kHierarchyDelimiter);
    levels.emplace_back(mailbox.substr(0, at));
    if (at == std::string_view::npos) return levels;
    mailbox.remove_prefix(at + 1);
  }
}

std::vector<std::string> ChooseMailboxNames(const std::vector<FolderLevels>& folders) {
  std::vector<std::string> names;
  names.reserve(folders.size());
  std::unordered_set<std::string> taken;
  std::vector<std::size_t> others;
  for (std::size_t i = 0; i < folders.size(); ++i) {
    names.push_back(PossibleName(folders[i]));
    const bool is_kept = names[i] == JoinLevels(folders[i]) && taken.insert(names[i]).second;
    if (!is_kept) others.push_back(i);
  }
  std::unordered_map<std::string, std::size_t> count;
  for (const std::size_t i : others) {
    constexpr std::size_t kNumberBytes = 16;
    const std::string wanted = names[i];
    while (!taken.insert(names[i]).second) {
      names[i] = fmt::format("{} ({})", Fitting(wanted, kNumberBytes), ++count.try_emplace(wanted, 1).first->second);
    }
  }
  return names;
}

}  // namespace transfer
