#include "deliver/local/sent_copy.h"

#include <algorithm>
#include <utility>
#include <vector>

#include "mailboxes/ensure_folder.h"
#include "store/sharing/user_view.h"

namespace deliver {
namespace {

async::Task<base::Result<store::MailboxId>> OpenSentFolder(gateway::Client* mail, store::AccountId team) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> folders, co_await mail->ListMailboxes(team));
  const auto sent = std::ranges::find(folders, store::SpecialUse::kSent, &store::Mailbox::use);
  if (sent != folders.end()) co_return sent->id;
  ASSIGN_OR_CO_RETURN(const auto ensured, co_await mailboxes::EnsureFolder(mail, team, "Sent", {.subscribes = false}));
  co_return ensured.mailbox.id;
}

}  // namespace

async::Task<base::Result<store::Filing>> FilingOfSentCopy(gateway::Client* mail, std::string team, std::string member) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail->FindAccount(std::move(team)));
  ASSIGN_OR_CO_RETURN(const store::MailboxId sent, co_await OpenSentFolder(mail, account.id));
  store::Filing filing;
  filing.copies.push_back({sent, {.keywords = {store::UserView(member).seen_mark()}}});
  filing.script_revision = account.script_revision;
  co_return filing;
}

}  // namespace deliver
