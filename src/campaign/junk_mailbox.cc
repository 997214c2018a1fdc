#include "campaign/junk_mailbox.h"

#include <algorithm>
#include <string>
#include <vector>

#include "mailboxes/ensure_folder.h"
#include "store/special_use.h"

namespace campaign {

async::Task<base::Result<store::Mailbox>> FindJunk(gateway::Client* mail, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> mailboxes, co_await mail->ListMailboxes(account));
  const auto junk = std::ranges::find(mailboxes, store::SpecialUse::kJunk, &store::Mailbox::use);
  if (junk != mailboxes.end()) co_return *junk;
  const std::vector<store::SpecialName> names = store::ChooseSpecialNames(mailboxes);
  const std::string name = std::ranges::find(names, store::SpecialUse::kJunk, &store::SpecialName::first)->second;
  ASSIGN_OR_CO_RETURN(const auto ensured, co_await mailboxes::EnsureFolder(mail, account, name, {.subscribes = false}));
  co_return ensured.mailbox;
}

}  // namespace campaign
