#include "transfer/mail_source.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "imap/proto/flags.h"
#include "mail/system_flags.h"
#include "mail/text/charset.h"

namespace transfer {

namespace {

constexpr std::size_t kKeywordBytesMax = 128;  // As the store has it.

bool IsKeyword(std::string_view flag) {
  return !flag.empty() && flag.size() <= kKeywordBytesMax && std::ranges::all_of(flag, [](char c) {
    return c > 0x20 && c < 0x7f && !std::string_view("(){%*\"\\]").contains(c);
  });
}

}  // namespace

base::Result<MailPage> MailSource::Page(const SourceFolder& folder, std::uint32_t /*first_uid*/) {
  ASSIGN_OR_RETURN(std::vector<SourceMail> mails, Mails(folder));
  return MailPage{.mails = std::move(mails)};
}

void MailSource::NameFolders(const std::vector<FolderLevels>& levels, std::vector<SourceFolder>* folders) {
  std::vector<std::string> names = ChooseMailboxNames(levels);
  for (std::size_t i = 0; i < folders->size(); ++i) {
    // Any case of INBOX is the same name.
    const bool is_same = imap::EqualsIgnoreCase(names[i], JoinLevels(levels[i]));
    if (!is_same) AddNote(fmt::format("the folder \"{}\" is called \"{}\" here", JoinLevels(levels[i]), names[i]));
    (*folders)[i].name = mail::ToUtf8(JoinLevels(levels[i]), "");
    (*folders)[i].mailbox = std::move(names[i]);
  }
}

std::vector<std::string> LeaveOutForeignFlags(std::vector<SourceMail>* mails) {
  std::vector<std::string> foreign;
  const auto is_foreign = [&](const std::string& flag) {
    if (mail::FindSystemFlag(flag) != nullptr || IsKeyword(flag)) return false;
    const bool is_new = !flag.starts_with('\\') && std::ranges::find(foreign, flag) == foreign.end();
    if (is_new && foreign.size() < kForeignKeywordsMax) foreign.push_back(flag);
    return true;
  };
  for (SourceMail& mail : *mails) std::erase_if(mail.flags, is_foreign);
  return foreign;
}

}  // namespace transfer
