#include "jmap/submission/identities.h"

#include <algorithm>
#include <map>
#include <ranges>
#include <set>

#include "accounts/domain/domain_identity.h"
#include "accounts/footers.h"
#include "accounts/profile.h"
#include "gateway/sharing.h"
#include "jmap/submission/envelope.h"
#include "mail/address/address_domain.h"
#include "mail/digest.h"

namespace jmap {

using async::Task;
using base::Result;

namespace {

// Each costs some lookups in every read.
constexpr std::size_t kAutomaticIdentitiesMax = 100;

struct IdentityCandidate {
  std::string address;
  std::string name;
  std::vector<std::string> former_addresses{};  // The oldest first.
};

std::string IdOfAutomaticIdentity(const std::string& address) {
  return 'I' + mail::HexDigestOf(address).substr(0, 16);
}

// The settings from before the latest rename of its account or its domain that has any. Null: there are none.
const StoredIdentity* FindFormerSettings(const store::SiteTable& table, const IdentityCandidate& candidate,
                                         const std::map<std::string, Identity>& stored) {
  std::vector<std::string> formers = candidate.former_addresses;
  const std::string domain = accounts::IdentityOfDomain(table, mail::DomainOf(candidate.address)).former_name;
  if (formers.empty() && !domain.empty())
    formers.push_back(candidate.address.substr(0, candidate.address.rfind('@') + 1) + domain);
  for (const std::string& former : formers | std::views::reverse) {
    if (const auto found = stored.find(IdOfAutomaticIdentity(former)); found != stored.end())
      return &found->second.stored;
  }
  return nullptr;
}

Task<Result<>> AddCandidatesOf(const SendingWorld* world, store::Account owner,
                               std::vector<IdentityCandidate>* candidates) {
  ASSIGN_OR_CO_RETURN(const accounts::Profile profile, co_await accounts::ReadProfile(world->mail, owner));
  candidates->push_back({owner.address, accounts::FullNameOf(profile), profile.former_addresses});
  ASSIGN_OR_CO_RETURN(const std::vector<std::string> others, co_await world->other_addresses(owner));
  for (const std::string& address : others)
    candidates->push_back({address.starts_with('@') ? '*' + address : address, accounts::FullNameOf(profile)});
  co_return Result<>();
}

// The account's own address comes first.
Task<Result<std::vector<IdentityCandidate>>> ListIdentityCandidates(const SendingWorld* world, const Account* account) {
  std::vector<IdentityCandidate> candidates;
  ASSIGN_OR_CO_RETURN(store::Account owner, co_await world->mail->FindAccount(account->store_id));
  CO_RETURN_IF_ERROR(co_await AddCandidatesOf(world, std::move(owner), &candidates));
  if (!account->is_personal) co_return candidates;
  ASSIGN_OR_CO_RETURN(auto sharing, co_await gateway::ListSharingAccounts(world->mail, account->store_id));
  for (store::Account& other : sharing) {
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(world->mail, other.id));
    if (list.is_team) CO_RETURN_IF_ERROR(co_await AddCandidatesOf(world, std::move(other), &candidates));
  }
  co_return candidates;
}

Task<Result<bool>> MayUseIdentity(const SendingWorld* world, std::string user, std::string address) {
  const std::optional<smtp::Refusal> refusal = co_await world->CheckRight(std::move(user), std::move(address));
  if (refusal && !IsPermanent(*refusal)) co_return base::Error(base::Errc::kBusy, refusal->text);
  co_return !refusal;
}

Task<Result<std::map<std::string, Identity>>> ReadStoredIdentities(gateway::Client* client, store::AccountId user) {
  ASSIGN_OR_CO_RETURN(const auto listing, co_await client->ListValues(user, std::string(StoredIdentity::kName)));
  std::map<std::string, Identity> identities;
  for (const store::AccountValue& value : listing.values) {
    ASSIGN_OR_CO_RETURN(const auto decoded, store::DecodeValue<StoredIdentity>(value));
    const std::string key = value.name.substr(StoredIdentity::kName.size());
    identities.emplace(key, Identity{key, decoded.record.email, key, decoded.record, value.revision});
  }
  co_return identities;
}

}  // namespace

bool Identity::Allows(std::string_view address) const {
  const Result<mail::Address> parsed = mail::Address::Parse(address, {.utf8 = true, .underscores = true});
  if (!parsed) return false;
  const std::string own = KeyOfAddress(email);
  if (own.starts_with("*@")) return mail::DomainOf(own) == parsed->domain;
  return parsed->CanonicalKey() == own || parsed->WithoutDetail('+').CanonicalKey() == own;
}

Task<Result<mail::Footer>> FindManagedSignature(const SendingWorld* world, std::string user, std::string email) {
  co_return co_await accounts::FindFooter(world->mail, accounts::kSignatureSettings,
                                          accounts::Author::Of(*world->submission().services->addresses, email, user));
}

Task<Outcome<std::vector<Identity>>> ListIdentities(const SendingWorld* world, Context* context,
                                                    const Account* account) {
  const mailboxes::Actor& user = context->user();
  ASSIGN_OR_CO_RETURN(const auto stored, co_await ReadStoredIdentities(world->mail, user.account));
  ASSIGN_OR_CO_RETURN(const auto candidates, co_await ListIdentityCandidates(world, account));
  std::vector<Identity> identities;
  std::set<std::string> seen;
  for (const IdentityCandidate& candidate : candidates) {
    const std::string& address = candidate.address;
    if (seen.size() == kAutomaticIdentitiesMax) break;
    if (!seen.insert(address).second) continue;
    const std::string id = IdOfAutomaticIdentity(address);
    // The settings of the user's own address follow a rename.
    const std::string key = address == user.address ? "own" : id;
    const auto settings = stored.find(key);
    Identity& identity = identities.emplace_back(Identity{id, address, key, {.name = candidate.name}});
    if (settings == stored.end()) {
      if (const auto* const former = FindFormerSettings(world->mail->site_table(), candidate, stored))
        identity.stored = *former;
      continue;
    }
    identity.stored = settings->second.stored;
    identity.revision = settings->second.revision;
  }
  for (const auto& [key, identity] : stored) {
    if (identity.may_delete() && identity.stored.shared_account == SharedIdOf(*account)) identities.push_back(identity);
  }
  std::vector<Identity> usable;
  for (Identity& identity : identities) {
    ASSIGN_OR_CO_RETURN(const bool may_use, co_await MayUseIdentity(world, user.address, identity.email));
    if (!may_use) continue;
    // Clients add these addresses themselves, so those that have become forbidden are kept from them.
    if (identity.stored.bcc || identity.stored.reply_to) {
      ASSIGN_OR_CO_RETURN(identity.stored, co_await world->permitted_identity(user.account, identity.stored));
    }
    ASSIGN_OR_CO_RETURN(identity.managed_signature, co_await FindManagedSignature(world, user.address, identity.email));
    usable.push_back(std::move(identity));
  }
  co_return usable;
}

}  // namespace jmap
