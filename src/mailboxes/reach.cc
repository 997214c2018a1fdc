#include "mailboxes/reach.h"

#include <optional>
#include <string>

#include "gateway/account_records.h"

namespace mailboxes {

gateway::AccountAccess Reach(Mailboxes* user, store::AccountId account) {
  const Actor& actor = user->actor();
  return {&user->client_, account, account == actor.account ? std::string() : actor.address};
}

async::Task<void> DropMetadata(gateway::AccountAccess account, std::uint32_t uid_validity) {
  base::Ignore(co_await gateway::UpdateRecord<MailboxMetadata>(
      account.client(), account.id(), std::to_string(uid_validity), [](std::optional<MailboxMetadata>& record) {
        record.reset();
        return base::Result<>();
      }));
}

}  // namespace mailboxes
