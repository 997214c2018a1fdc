#include "mailboxes/emails/account_folders.h"

#include <utility>

#include "gateway/email_log.h"
#include "gateway/sharing.h"
#include "mailboxes/emails/visible_folders.h"
#include "mailboxes/reach.h"

namespace mailboxes {

using async::Task;
using base::Result;

Task<Result<std::vector<ReachedAccount>>> ListReachedAccounts(Mailboxes* user) {
  const Actor& actor = user->actor();
  gateway::Client* const client = Reach(user, actor.account).client();
  std::vector<ReachedAccount> accounts{{actor.account, actor.address}};
  ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(client, actor.account));
  for (const store::Account& owner : owners) {
    // After a rename, a record may name the user's own address.
    if (owner.id == actor.account) continue;
    const gateway::AccountAccess shared = Reach(user, owner.id);
    ASSIGN_OR_CO_RETURN(const store::SharedMailboxes listed, co_await shared.List());
    if (listed.mailboxes.empty()) continue;
    store::Rights rights = 0;
    for (const store::SharedMailbox& mailbox : listed.mailboxes) rights |= mailbox.rights;
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(client, owner.id));
    const store::UserAccess access = store::AccessOfUser(list, owner.address, actor.address);
    accounts.push_back(DescribeSharedAccount(owner.id, owner.address, access, rights));
  }
  co_return accounts;
}

Task<Result<AccountStates>> ReadAccountStates(Mailboxes* user, store::AccountId account) {
  const gateway::EmailLog log(Reach(user, account).client(), account);
  ASSIGN_OR_CO_RETURN(store::LogPage page, co_await log.Read({}, store::LogDetail::kSummary));
  AccountSummary summary;
  summary.Apply(&page);
  CO_RETURN_IF_ERROR(summary.CheckIsReachedBy(user->actor()));
  ASSIGN_OR_CO_RETURN(const auto subscriptions, co_await VisibleFolders::ReadSubscriptions(user, account));
  co_return VisibleFolders(std::move(summary), user->actor(), subscriptions).states();
}

}  // namespace mailboxes
