#include "transfer/maildir_names.h"

#include <algorithm>
#include <utility>

#include "imap/proto/mailbox_name.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/text/charset.h"
#include "transfer/text_pieces.h"

namespace transfer {

namespace {

constexpr std::pair<char, std::string_view> kLetters[] = {{'D', "\\Draft"},    {'F', "\\Flagged"}, {'P', "$Forwarded"},
                                                          {'R', "\\Answered"}, {'S', "\\Seen"},    {'T', "\\Deleted"}};
constexpr std::string_view kDot = "&AC4-";

// In the place of ':' before "2,": what is written on purpose, what unpackers put there, and what stands for a colon in
// copies: U+F03A (Windows, SMB), U+F022 (macOS), U+FF1A (rclone), U+A789.
constexpr std::string_view kSeparators[] = {
    ";", "!", "_", "-", "+", "=", ".", "%3A", "%3a", "\xef\x80\xba", "\xef\x80\xa2", "\xef\xbc\x9a", "\xea\x9e\x89"};

// The name without its flags, and these.
struct SplitName {
  std::string_view base;
  std::string_view flags;
};

SplitName Split(std::string_view name) {
  const std::size_t colon = name.find(':');
  if (colon != std::string_view::npos) {
    const std::string_view info = name.substr(colon + 1);
    return {name.substr(0, colon), info.starts_with("2,") ? info.substr(2) : std::string_view()};
  }
  std::size_t letters = name.size();
  while (letters > 0 && mail::IsAsciiAlpha(name[letters - 1])) --letters;
  const std::string_view front = name.substr(0, letters);
  if (!front.ends_with("2,")) return {name, {}};
  const std::string_view base = front.substr(0, front.size() - 2);
  for (const std::string_view separator : kSeparators) {
    if (base.ends_with(separator)) return {base.substr(0, base.size() - separator.size()), name.substr(letters)};
  }
  return {name, {}};
}

std::vector<std::string_view> SplitLevels(std::string_view name, char separator) {
  std::vector<std::string_view> levels;
  for (;;) {
    const std::size_t at = name.find(separator);
    levels.push_back(name.substr(0, at));
    if (at == std::string_view::npos) return levels;
    name.remove_prefix(at + 1);
  }
}

std::string Replaced(std::string_view text, std::string_view from, std::string_view to) {
  std::string out;
  for (std::size_t at = text.find(from); at != std::string_view::npos; at = text.find(from)) {
    out.append(text.substr(0, at)).append(to);
    text.remove_prefix(at + from.size());
  }
  return out.append(text);
}

}  // namespace

std::string_view MaildirBaseName(std::string_view file_name) {
  return Split(file_name).base;
}

std::vector<std::string> FlagsOfFileName(std::string_view file_name, const std::vector<std::string>& keywords) {
  std::vector<std::string> flags;
  for (const char letter : Split(file_name).flags) {
    std::string flag;
    for (const auto& [known, name] : kLetters) {
      if (letter == known) flag = name;
    }
    const auto position = static_cast<std::size_t>(letter - 'a');
    if (letter >= 'a' && letter <= 'z' && position < keywords.size()) flag = keywords[position];
    if (!flag.empty() && std::ranges::find(flags, flag) == flags.end()) flags.push_back(std::move(flag));
  }
  return flags;
}

std::string FlagSuffix(const std::vector<std::string>& flags, const std::vector<std::string>& keywords,
                       std::uint64_t* lost) {
  std::string letters;
  for (const std::string& flag : flags) {
    const auto known = std::ranges::find(kLetters, flag, &std::pair<char, std::string_view>::second);
    const auto keyword = std::ranges::find(keywords, flag);
    if (known != std::end(kLetters)) {
      letters.push_back(known->first);
    } else if (keyword != keywords.end() && keyword - keywords.begin() < 26) {
      letters.push_back(static_cast<char>('a' + (keyword - keywords.begin())));
    } else {
      *lost += 1;
    }
  }
  std::ranges::sort(letters);
  return ":2," + letters;
}

std::string DecodeLevel(std::string_view level) {
  const std::string with_dots = Replaced(level, kDot, ".");
  auto decoded = with_dots.contains('&') ? imap::DecodeMailboxName(with_dots)
                                         : base::Result<std::string>(mail::ToUtf8(with_dots, ""));
  // Servers that keep names in UTF-8 (Dovecot's UTF-8 option) write no '&' in front of anything but itself.
  // What is no UTF-8 either was made by a program that knew only its own charset, mostly Latin-1.
  return decoded.has_value() ? *std::move(decoded) : mail::ToUtf8(with_dots, "");
}

std::string EncodeLevel(std::string_view level) {
  return Replaced(imap::EncodeMailboxName(level), ".", kDot);
}

std::string StandInFor(std::string_view mailbox) {
  return "mailbox-" + HexOf(mail::DigestOf(mailbox));
}

FolderLevels LevelsOfFolder(std::string_view folder, MaildirLayout layout) {
  if (folder.empty()) return {"INBOX"};
  const bool is_flat = layout == MaildirLayout::kMaildirPlusPlus;
  if (is_flat) folder.remove_prefix(1);
  FolderLevels levels;
  for (const std::string_view level : SplitLevels(folder, is_flat ? '.' : '/')) levels.push_back(DecodeLevel(level));
  return levels;
}

std::string FolderOfMailbox(std::string_view mailbox, MaildirLayout layout) {
  if (mailbox == "INBOX") return {};
  const bool is_flat = layout == MaildirLayout::kMaildirPlusPlus;
  std::string folder;
  bool is_possible = true;
  for (const std::string_view level : SplitLevels(mailbox, '/')) {
    const std::string encoded = EncodeLevel(level);
    is_possible = is_possible && encoded.size() <= kFileNameBytesMax;
    if (!is_flat && (level == "cur" || level == "new" || level == "tmp")) is_possible = false;
    if (is_flat) folder.push_back('.');
    if (!is_flat && !folder.empty()) folder.push_back('/');
    folder += encoded;
  }
  if (is_possible && (!is_flat || folder.size() <= kFileNameBytesMax)) return folder;
  return (is_flat ? "." : "") + StandInFor(mailbox);
}

}  // namespace transfer
