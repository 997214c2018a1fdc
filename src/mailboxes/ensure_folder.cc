#include "mailboxes/ensure_folder.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "gateway/email_log.h"
#include "mail/shared_names.h"
#include "store/names.h"

namespace mailboxes {
namespace {

// Returns the ids of the existing folders above the name, outermost first.
async::Task<base::Result<std::vector<store::MailboxId>>> FindParentFolders(gateway::Client* client,
                                                                           store::AccountId account, std::string name) {
  std::vector<store::MailboxId> ids;
  for (const std::string_view parent : store::ParentNames(name)) {
    const base::Result<store::Mailbox> found = co_await client->FindMailbox(account, std::string(parent));
    if (found && found->exists) ids.push_back(found->id);
    if (!found && found.error().code() != base::Errc::kNotFound) co_return base::Error(found.error());
  }
  co_return ids;
}

}  // namespace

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
  ASSIGN_OR_CO_RETURN(const auto old_parents, co_await FindParentFolders(client, account, personal));
  const base::Result<> made =
      co_await (options.use == store::SpecialUse::kNone ? client->CreateMailbox(account, personal)
                                                        : client->CreateSpecialMailbox(account, personal, options.use));
  if (!made && made.error().code() != base::Errc::kExists)
    co_return base::Error(made.error()).In("create the folder " + personal);
  if (options.subscribes) CO_RETURN_IF_ERROR(co_await client->Subscribe(account, personal, true));
  ASSIGN_OR_CO_RETURN(store::Mailbox mailbox, co_await client->FindMailbox(account, personal));
  ASSIGN_OR_CO_RETURN(std::vector<store::MailboxId> created, co_await FindParentFolders(client, account, personal));
  std::erase_if(created, [&old_parents](store::MailboxId id) { return std::ranges::count(old_parents, id) > 0; });
  created.push_back(mailbox.id);
  co_return EnsuredFolder{std::move(mailbox), std::move(created)};
}

}  // namespace mailboxes
