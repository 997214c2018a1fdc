#include "app/transfer/special.h"

#include <algorithm>
#include <string_view>

#include <fmt/format.h>

#include "admin/commands/mailbox_json.h"
#include "store/special_use.h"

namespace app {

using transfer::SourceFolder;

namespace {

using Folders = std::vector<SourceFolder>;

// What the source says its use is; where it says nothing, what programs call such folders.
const SourceFolder* FindOfUse(const Folders& folders, std::string_view use, std::string_view usual_name) {
  auto found = std::ranges::find(folders, use, &SourceFolder::use);
  if (found == folders.end()) found = std::ranges::find(folders, usual_name, &SourceFolder::mailbox);
  return found == folders.end() ? nullptr : &*found;
}

bool HasMailbox(const AccountListing& account, std::string_view name) {
  return std::ranges::any_of(account.mailboxes,
                             [&](const AccountMailbox& mailbox) { return mailbox.target.name == name; });
}

// In a mailbox that never had mail, or has had this folder's.
bool CanKeepUids(const transfer::TargetMailbox& here, const SourceFolder& folder) {
  return folder.uid_validity == 0 || here.uid_next <= 1 || here.uid_validity == folder.uid_validity;
}

void Rename(const std::string& from, const std::string& to, Folders* folders) {
  for (SourceFolder& folder : *folders) {
    const bool is_below = folder.mailbox.starts_with(from + "/");
    if (is_below || folder.mailbox == from) folder.mailbox.replace(0, from.size(), to);
  }
}

}  // namespace

std::vector<std::string> AdoptSpecialFolders(const AccountListing& account, bool new_uids, Folders* folders) {
  std::vector<store::Mailbox> there;
  for (const SourceFolder& folder : *folders) there.emplace_back().name = folder.mailbox;
  std::vector<std::string> notes;
  for (const auto& [use, usual_name] : store::ChooseSpecialNames(there)) {
    const std::string_view text = admin::NameOfUse(use);
    const auto here = std::ranges::find(account.mailboxes, text, &AccountMailbox::use);
    const SourceFolder* const folder = FindOfUse(*folders, text, usual_name);
    if (here == account.mailboxes.end() || folder == nullptr) continue;
    const std::string from = folder->mailbox;
    const std::string& to = here->target.name;
    const bool is_taken =
        HasMailbox(account, from) || std::ranges::find(*folders, to, &SourceFolder::mailbox) != folders->end();
    if (is_taken || !(new_uids || CanKeepUids(here->target, *folder))) continue;
    Rename(from, to, folders);
    notes.push_back(fmt::format("the folder \"{}\" goes into \"{}\", which clients use for it here", from, to));
  }
  return notes;
}

}  // namespace app
