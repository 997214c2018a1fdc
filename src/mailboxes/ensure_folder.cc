#include "mailboxes/ensure_folder.h"

#include <utility>
#include <vector>

#include "gateway/email_log.h"
#include "mail/shared_names.h"

namespace mailboxes {

async::Task<base::Result<EnsuredFolder>> EnsureFolder(gateway::Client* client, store::AccountId account,
                                                      std::string name, EnsureOptions options) {
  const std::string personal = mail::PersonalFolderName(name);
  // A folder that an older version has made under the reserved name knows what was imported into it.
  std::vector<std::string> names{name};
  if (personal != name) names.push_back(personal);
  for (const std::string& candidate : names) {
    const base::Result<store::Mailbox> found = co_await client->FindMailbox(account, candidate);
    if (found && found->exists) co_return EnsuredFolder{*found};
    if (!found && found.error().code() != base::Errc::kNotFound) co_return base::Error(found.error());
  }
  const base::Result<> made =
      co_await (options.use == store::SpecialUse::kNone ? client->CreateMailbox(account, personal)
                                                        : client->CreateSpecialMailbox(account, personal, options.use));
  if (!made && made.error().code() != base::Errc::kExists)
    co_return base::Error(made.error()).In("create the folder " + personal);
  if (options.subscribes) CO_RETURN_IF_ERROR(co_await client->Subscribe(account, personal, true));
  ASSIGN_OR_CO_RETURN(store::Mailbox mailbox, co_await client->FindMailbox(account, personal));
  co_return EnsuredFolder{std::move(mailbox), true};
}

}  // namespace mailboxes
