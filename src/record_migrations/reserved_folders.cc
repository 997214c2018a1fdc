#include <algorithm>
#include <set>
#include <string>
#include <utility>
#include <vector>

#include "mail/shared_names.h"
#include "record_migrations/steps.h"
#include "store/names.h"

namespace record_migrations {
namespace {

using async::Task;
using base::Result;

bool IsInTree(const store::Mailbox& mailbox, const std::string& root) {
  return mailbox.exists && (mailbox.name == root || store::IsBelow(mailbox.name, root));
}

Task<Result<>> RenameReservedTree(gateway::Client* client, store::AccountId account, std::string root,
                                  const std::vector<store::Mailbox>* own) {
  std::string to = mail::PersonalFolderName(root);
  const auto is_in_the_way = [&to](const store::Mailbox& mailbox) { return IsInTree(mailbox, to); };
  for (int number = 2; std::ranges::any_of(*own, is_in_the_way); ++number)
    to = mail::PersonalFolderName(root) + " (" + std::to_string(number) + ")";
  // First, so that no crash leaves them unsubscribed. The old subscriptions stay: they may be a shared folder's.
  for (const store::Mailbox& mailbox : *own) {
    if (IsInTree(mailbox, root))
      CO_RETURN_IF_ERROR(co_await client->Subscribe(account, to + mailbox.name.substr(root.size()), true));
  }
  co_return co_await client->RenameMailbox(account, std::move(root), std::move(to));
}

}  // namespace

Task<Result<>> RenameReservedFolders(const accounts::Site* site, store::AccountId account) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> own, co_await site->mail->ListMailboxes(account));
  std::set<std::string> roots;
  for (const store::Mailbox& mailbox : own) {
    const std::string& name = mailbox.name;
    if (mailbox.exists && mail::LooksShared(name)) roots.insert(name.substr(0, name.find('/', name.find('/') + 1)));
  }
  for (const std::string& root : roots)
    CO_RETURN_IF_ERROR(co_await RenameReservedTree(site->mail, account, root, &own));
  co_return Result<>();
}

}  // namespace record_migrations
