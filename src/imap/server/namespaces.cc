#include "imap/server/namespaces.h"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <utility>

#include "gateway/sharing.h"
#include "mail/shared_names.h"
#include "store/names.h"

namespace imap {
namespace {

async::Task<std::optional<store::Mailbox>> GuessOwnMailbox(const Conversation* c, std::string name) {
  if (mail::LooksShared(name)) co_return std::nullopt;
  std::optional<store::Mailbox> guess = co_await c->store()->GuessMailbox(c->account, std::move(name));
  co_return guess && guess->exists ? std::move(guess) : std::nullopt;
}

// Failures are ignored: LIST must work on a full volume too, and the next one tries again.
async::Task<void> RenameReservedTree(const Conversation* c, std::string root,
                                     const std::vector<store::Mailbox>* mailboxes) {
  const auto is_in = [](const store::Mailbox& mailbox, const std::string& tree) {
    return mailbox.exists && (mailbox.name == tree || store::IsBelow(mailbox.name, tree));
  };
  std::string to = mail::PersonalFolderName(root);
  const auto is_in_the_way = [&](const store::Mailbox& mailbox) { return is_in(mailbox, to); };
  for (int number = 2; std::ranges::any_of(*mailboxes, is_in_the_way); ++number)
    to = mail::PersonalFolderName(root) + " (" + std::to_string(number) + ")";
  // First, so that no crash leaves them unsubscribed. The old subscriptions stay: they may be a shared mailbox's.
  for (const store::Mailbox& mailbox : *mailboxes) {
    if (is_in(mailbox, root))
      base::Ignore(co_await c->store()->Subscribe(c->account, to + mailbox.name.substr(root.size()), true));
  }
  base::Ignore(co_await c->store()->RenameMailbox(c->account, std::move(root), std::move(to)));
}

}  // namespace

async::Task<base::Result<Location>> Locate(const Conversation* c, std::string name) {
  if (const std::string owner(mail::OwnerInSharedName(name)); !owner.empty()) {
    const std::size_t prefix_size = name.find('/') + 1 + owner.size() + 1;
    const base::Result<store::AccountId> account = co_await gateway::FindSharingAccount(c->store(), c->account, owner);
    if (!account.has_value() && account.error().code() != base::Errc::kNotFound) co_return base::Error(account.error());
    if (account.has_value() && name.size() > prefix_size) {
      co_return Location{.account = {c->store(), *account, c->address},
                         .owner = owner,
                         .prefix = name.substr(0, prefix_size),
                         .name = name.substr(prefix_size)};
    }
  }
  co_return Location{.account = {c->store(), c->account}, .owner = c->address, .prefix = {}, .name = std::move(name)};
}

async::Task<base::Result<FoundMailbox>> FindMailbox(const Conversation* c, std::string name,
                                                    store::MailboxDetail detail) {
  ASSIGN_OR_CO_RETURN(Location location, co_await Locate(c, std::move(name)));
  ASSIGN_OR_CO_RETURN(store::SharedMailbox found, co_await location.account.Find(std::move(location.name), detail));
  store::Mailbox& mailbox = found.listing.mailbox;
  std::string own_name = std::exchange(mailbox.name, location.prefix + mailbox.name);
  co_return FoundMailbox{.mail = {std::move(location.account), mailbox.id, found.rights},
                         .owner = std::move(location.owner),
                         .listing = std::move(found.listing),
                         .name = std::move(own_name)};
}

async::Task<base::Result<FoundMailbox>> FindMailboxToChange(Conversation* c, std::string name) {
  std::optional<store::Mailbox> guess = co_await GuessOwnMailbox(c, name);
  if (!guess) co_return co_await FindMailbox(c, std::move(name), store::MailboxDetail::kName);
  c->fence.Expect({.account = c->account, .name = std::move(name), .id = guess->id});
  FoundMailbox found{.mail = {{c->store(), c->account}, guess->id, store::right::kAll},
                     .owner = c->address,
                     .listing = {},
                     .name = guess->name};
  found.listing.mailbox = *std::move(guess);
  co_return found;
}

async::Task<void> AskAlongForRecent(Conversation* c, std::string name, bool claims) {
  if (c->rev2) co_return;
  if (const auto guess = co_await GuessOwnMailbox(c, std::move(name)))
    c->fence.AskAlong({.mailbox = guess->id, .claims = claims});
}

async::Task<base::Result<std::vector<store::Mailbox>>> ListOwnMailboxes(const Conversation* c) {
  ASSIGN_OR_CO_RETURN(std::vector<store::Mailbox> mailboxes, co_await c->store()->ListMailboxes(c->account));
  std::set<std::string> roots;
  for (const store::Mailbox& mailbox : mailboxes) {
    const std::string& name = mailbox.name;
    if (mailbox.exists && mail::LooksShared(name)) roots.insert(name.substr(0, name.find('/', name.find('/') + 1)));
  }
  if (roots.empty()) co_return mailboxes;
  for (const std::string& root : roots) co_await RenameReservedTree(c, root, &mailboxes);
  co_return co_await c->store()->ListMailboxes(c->account);
}

bool MayMatchShared(std::string_view pattern) {
  const std::string_view fixed = pattern.substr(0, pattern.find_first_of("*%"));
  return std::ranges::any_of(mail::kSharedPrefixes, [fixed](std::string_view prefix) {
    return prefix.starts_with(fixed) || fixed.starts_with(prefix);
  });
}

async::Task<base::Result<>> AddSharedMailboxes(const Conversation* c, std::vector<store::Mailbox>* mailboxes) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Account> owners,
                      co_await gateway::ListSharingAccounts(c->store(), c->account));
  std::map<std::string, store::Mailbox> shared;
  for (const store::Account& owner : owners) {
    const gateway::AccountAccess account(c->store(), owner.id, c->address);
    ASSIGN_OR_CO_RETURN(store::SharedMailboxes listed, co_await account.List());
    const std::string prefix =
        std::string(listed.is_team ? mail::kTeamsPrefix : mail::kOtherUsersPrefix) + owner.address + '/';
    for (store::SharedMailbox& one : listed.mailboxes) {
      store::Mailbox& mailbox = one.listing.mailbox;
      mailbox.name.insert(0, prefix);
      shared.emplace(mailbox.name, mailbox);
    }
  }
  std::erase_if(*mailboxes, [&shared](const store::Mailbox& own) {
    const auto same = shared.find(own.name);
    if (same != shared.end()) same->second.subscribed = own.subscribed;
    return same != shared.end();
  });
  for (auto& [name, mailbox] : shared) mailboxes->push_back(std::move(mailbox));
  co_return base::Result<>();
}

}  // namespace imap
