#include "mailboxes/ensure_folder.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include "gateway/email_log.h"
#include "gateway/mail_access.h"
#include "gateway/sharing.h"
#include "mail/shared_names.h"
#include "store/names.h"

namespace mailboxes {
namespace {

// Returns the existing folders above the name, outermost first. The name need not be valid.
async::Task<base::Result<std::vector<store::Mailbox>>> FindParentFolders(gateway::Client* client,
                                                                         store::AccountId account, std::string name) {
  std::vector<store::Mailbox> parents;
  for (const std::string_view parent : store::ParentNames(name)) {
    base::Result<store::Mailbox> found = co_await client->FindMailbox(account, std::string(parent));
    if (!found && found.error().code() == base::Errc::kInvalid) break;
    if (!found && found.error().code() != base::Errc::kNotFound) co_return base::Error(found.error());
    if (found && found->exists) parents.push_back(*std::move(found));
  }
  co_return parents;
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
  const gateway::AccountAccess own(client, account);
  const base::Result<> made = co_await own.CreateRestricted(personal, options.use);
  if (!made && made.error().code() != base::Errc::kExists)
    co_return base::Error(made.error()).In("create the folder " + personal);
  if (options.subscribes) CO_RETURN_IF_ERROR(co_await client->Subscribe(account, personal, true));
  ASSIGN_OR_CO_RETURN(store::Mailbox mailbox, co_await client->FindMailbox(account, personal));
  ASSIGN_OR_CO_RETURN(const auto parents, co_await FindParentFolders(client, account, personal));
  std::vector<store::MailboxId> created;
  for (const store::Mailbox& parent : parents) {
    if (std::ranges::count(old_parents, parent.id, &store::Mailbox::id) == 0) created.push_back(parent.id);
  }
  created.push_back(mailbox.id);
  co_return EnsuredFolder{std::move(mailbox), std::move(created)};
}

async::Task<base::Result<std::optional<store::Mailbox>>> EnsureSubstituteFolder(gateway::Client* client,
                                                                                store::AccountId account,
                                                                                std::string name) {
  ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessListWithPlaceholders(client, account));
  if (list.grants.empty()) co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(const auto parents, co_await FindParentFolders(client, account, std::move(name)));
  const std::uint32_t parent = parents.empty() ? store::kAllMailboxes : parents.back().uid_validity;
  ASSIGN_OR_CO_RETURN(const store::Mailbox inbox, co_await client->FindMailbox(account, std::string(store::kInbox)));
  if (list.MayStandInBelow(parent, inbox.uid_validity)) co_return std::nullopt;
  // A sender can choose the name, and must not be able to plant a mail among the sent ones or the drafts.
  if (!parents.empty() && parents.back().use == store::SpecialUse::kNone && list.MayStandInBelow(parent, parent))
    co_return parents.back();
  const std::string unfiled = parents.empty() ? "Unfiled" : parents.back().name + "/Unfiled";
  // An existing folder of that name may be open to more people, and its rights are its owner's to decide.
  for (int number = 1;; ++number) {
    const std::string candidate = number == 1 ? unfiled : unfiled + " " + std::to_string(number);
    ASSIGN_OR_CO_RETURN(const EnsuredFolder ensured, co_await EnsureFolder(client, account, candidate));
    // While a cluster has older nodes, the creation itself does not restrict the folder.
    CO_RETURN_IF_ERROR(
        co_await gateway::RestrictRecreated(client, account, ensured.created, gateway::MailboxPast::kNone));
    ASSIGN_OR_CO_RETURN(const store::AccessList now, co_await gateway::ReadAccessListWithPlaceholders(client, account));
    if (!ensured.created.empty() || now.MayStandInBelow(parent, ensured.mailbox.uid_validity))
      co_return ensured.mailbox;
  }
}

}  // namespace mailboxes
