#include "mailboxes/mailboxes.h"

#include <algorithm>
#include <map>
#include <set>
#include <utility>

#include "base/log.h"
#include "gateway/account_records.h"
#include "gateway/sharing.h"
#include "mail/shared_names.h"
#include "mailboxes/reach.h"
#include "store/names.h"

namespace mailboxes {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

Task<Result<Actor>> FindActor(const Services* services, std::string address) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await services->client->FindAccount(address));
  // While nothing can be written, the user logs in without them.
  if (!account.has_special_mailboxes) {
    if (const Result<> made = co_await services->client->MakeSpecialMailboxes(account.id); !made)
      base::LogInfo("special_mailboxes_not_made", {{"account", account.address}, {"reason", made.error().message()}});
  }
  co_return Actor{std::move(address), account.id};
}

bool MayBeShared(std::string_view prefix) {
  return std::ranges::any_of(mail::kSharedPrefixes, [prefix](std::string_view shared) {
    return shared.starts_with(prefix) || prefix.starts_with(shared);
  });
}

Mailboxes::Mailboxes(const Services* services, Actor actor, Reads reads)
    : services_(services),
      actor_(std::move(actor)),
      client_(*services->client, reads == Reads::kFenced ? &fence_ : nullptr) {}

// ---- Finding folders ----

Task<Result<FoundFolder>> Mailboxes::Find(std::string name, store::MailboxDetail detail) {
  ASSIGN_OR_CO_RETURN(Location location, co_await Locate(std::move(name)));
  ASSIGN_OR_CO_RETURN(store::SharedMailbox found, co_await location.account.Find(std::move(location.name), detail));
  co_return Describe(location, std::move(found));
}

// A name is personal unless it looks shared and its owner has shared something with the user.
Task<Result<Mailboxes::Location>> Mailboxes::Locate(std::string name) {
  if (const std::string owner(mail::OwnerInSharedName(name)); !owner.empty()) {
    const std::size_t prefix_size = name.find('/') + 1 + owner.size() + 1;
    const Result<store::AccountId> account = co_await gateway::FindSharingAccount(&client_, actor_.account, owner);
    if (!account && account.error().code() != Errc::kNotFound) co_return Error(account.error());
    if (account && name.size() > prefix_size) {
      co_return Location{
          {&client_, *account, actor_.address}, owner, name.substr(0, prefix_size), name.substr(prefix_size)};
    }
  }
  co_return Location{{&client_, actor_.account}, actor_.address, {}, std::move(name)};
}

FoundFolder Mailboxes::Describe(const Location& location, store::SharedMailbox found) {
  store::Mailbox& mailbox = found.listing.mailbox;
  Folder folder(this, {location.account, mailbox.id, found.rights}, location.owner, mailbox);
  mailbox.name.insert(0, location.prefix);
  return {std::move(folder), std::move(found.listing)};
}

Folder Mailboxes::OpenOwn(const store::Mailbox& listed) {
  return {this, {{&client_, actor_.account}, listed.id, store::right::kAll}, actor_.address, listed};
}

Task<Result<FoundFolder>> Mailboxes::FindToChange(std::string name) {
  std::optional<store::Mailbox> guess = co_await GuessOwn(name);
  if (!guess) co_return co_await Find(std::move(name), store::MailboxDetail::kName);
  fence_.Expect({.account = actor_.account, .name = std::move(name), .id = guess->id});
  FoundFolder found{OpenOwn(*guess), {}};
  found.listing.mailbox = *std::move(guess);
  co_return found;
}

Task<std::optional<store::Mailbox>> Mailboxes::GuessOwn(std::string name) {
  if (mail::LooksShared(name)) co_return std::nullopt;
  std::optional<store::Mailbox> guess = co_await client_.GuessMailbox(actor_.account, std::move(name));
  co_return guess && guess->exists ? std::move(guess) : std::nullopt;
}

Task<Result<std::vector<store::Mailbox>>> Mailboxes::ListOwn() {
  return client_.ListMailboxes(actor_.account);
}

Task<Result<std::vector<FoundFolder>>> Mailboxes::ListShared() {
  ASSIGN_OR_CO_RETURN(const auto owners, co_await gateway::ListSharingAccounts(&client_, actor_.account));
  std::vector<FoundFolder> shared;
  for (const store::Account& owner : owners) {
    Location location{{&client_, owner.id, actor_.address}, owner.address, {}, {}};
    ASSIGN_OR_CO_RETURN(store::SharedMailboxes listed, co_await location.account.List());
    location.prefix = gateway::PrefixOfShared(owner.address, {.is_team = listed.is_team});
    for (store::SharedMailbox& one : listed.mailboxes) shared.push_back(Describe(location, std::move(one)));
  }
  co_return shared;
}

Task<Result<std::vector<store::Mailbox>>> Mailboxes::ListAll() {
  ASSIGN_OR_CO_RETURN(std::vector<store::Mailbox> all, co_await ListOwn());
  ASSIGN_OR_CO_RETURN(const std::vector<FoundFolder> found, co_await ListShared());
  std::map<std::string, store::Mailbox> shared;
  for (const FoundFolder& one : found) shared.emplace(one.listing.mailbox.name, one.listing.mailbox);
  // The user's own account holds the subscriptions to shared folders.
  std::erase_if(all, [&shared](const store::Mailbox& own) {
    const auto same = shared.find(own.name);
    if (same != shared.end()) same->second.subscribed = own.subscribed;
    return same != shared.end();
  });
  for (auto& [name, mailbox] : shared) all.push_back(std::move(mailbox));
  co_return all;
}

// ---- Changing folders ----

Task<Result<Mailboxes::Location>> Mailboxes::LocateNew(std::string name) {
  ASSIGN_OR_CO_RETURN(Location location, co_await Locate(std::move(name)));
  if (location.account.is_owner() && mail::LooksShared(location.name))
    co_return Error(Errc::kDenied, "you do not have the right to create a mailbox there");
  co_return location;
}

Task<Result<>> Mailboxes::Create(std::string name, store::SpecialUse use) {
  ASSIGN_OR_CO_RETURN(const Location location, co_await LocateNew(std::move(name)));
  if (use == store::SpecialUse::kNone) co_return co_await location.account.Create(location.name);
  if (!location.account.is_owner())
    co_return Error(Errc::kUnsupported, "only its owner can give a mailbox a special use");
  const Result<> made = co_await client_.CreateSpecialMailbox(actor_.account, location.name, use);
  if (!made && made.error().code() == Errc::kDenied) co_return Error(Errc::kUnsupported, made.error().message());
  co_return made;
}

Task<Result<>> Mailboxes::CreateRestricted(std::string name) {
  ASSIGN_OR_CO_RETURN(const Location location, co_await LocateNew(std::move(name)));
  co_return co_await location.account.CreateRestricted(location.name, store::SpecialUse::kNone);
}

Task<Result<store::MailboxId>> Mailboxes::Delete(std::string name) {
  const Result<store::MailboxId> deleted = co_await DeleteOnce(name);
  co_return fence_.TakeWrongGuess() ? co_await DeleteOnce(name) : deleted;
}

Task<Result<store::MailboxId>> Mailboxes::DeleteOnce(std::string name) {
  const Result<FoundFolder> found = co_await FindToChange(name);
  if (!found) {
    // The store decides whether such a name can be deleted, and gives the reason.
    ASSIGN_OR_CO_RETURN(const Location location, co_await Locate(std::move(name)));
    CO_RETURN_IF_ERROR(co_await location.account.Delete(location.name));
    co_return store::MailboxId();
  }
  const Folder& folder = found->folder;
  CO_RETURN_IF_ERROR(co_await folder.account().Delete(folder.name_));
  co_await DropMetadata(folder.account(), found->listing.mailbox.uid_validity);
  co_return folder.id();
}

Task<Result<>> Mailboxes::Rename(std::string from, std::string to) {
  ASSIGN_OR_CO_RETURN(const Location target, co_await LocateNew(std::move(to)));
  ASSIGN_OR_CO_RETURN(const Location source, co_await Locate(std::move(from)));
  if (source.account.id() != target.account.id())
    co_return Error(Errc::kInvalid, "a mailbox cannot be renamed into another account; move its messages instead");
  co_return co_await source.account.Rename(source.name, target.name);
}

Task<Result<>> Mailboxes::Subscribe(std::string name, bool is_subscribed) {
  return client_.Subscribe(actor_.account, std::move(name), is_subscribed);
}

// ---- The user's own account ----

Task<Result<Quota>> Mailboxes::ReadQuota() {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await client_.FindAccount(actor_.account));
  co_return Quota{account.usage, store::LimitsOf(account.own_quota, client_.quota_rule().limits)};
}

Result<> Mailboxes::AdmitUpload(mffs::Stream stream, std::uint64_t size_bytes) const {
  const Result<> admitted = client_.Admit(stream, size_bytes);
  // During a failover a node takes no mail, but the partition's next leader will, and the upload waits for it.
  const bool leader_decides = !admitted && admitted.error().code() == Errc::kReadOnly && client_.MayBeInCluster();
  return leader_decides ? Result<>() : admitted;
}

Task<Result<std::optional<MailboxMetadata>>> Mailboxes::ReadMetadata(std::uint32_t uid_validity) {
  return gateway::ReadRecord<MailboxMetadata>(&client_, actor_.account, std::to_string(uid_validity));
}

Task<Result<>> Mailboxes::EditMetadata(std::uint32_t uid_validity, MetadataEdit edit) {
  return gateway::UpdateRecord<MailboxMetadata>(&client_, actor_.account, std::to_string(uid_validity),
                                                std::move(edit));
}

Task<void> Mailboxes::PrefetchRecent(std::string name, bool claims) {
  if (const auto guess = co_await GuessOwn(std::move(name))) fence_.AskAlong({.mailbox = guess->id, .claims = claims});
}

Task<void> Mailboxes::PrefetchAllRecent() {
  const auto guess = co_await client_.GuessMailboxes(actor_.account);
  if (!guess) co_return;
  for (const store::Mailbox& mailbox : *guess) {
    if (mailbox.exists) fence_.AskAlong({.mailbox = mailbox.id});
  }
}

}  // namespace mailboxes
