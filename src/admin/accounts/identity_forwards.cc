#include "admin/accounts/identity_forwards.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "accounts/policy.h"
#include "admin/accounts/forward_search.h"
#include "mail/address/address.h"

namespace admin {
namespace {

using accounts::StoredIdentity;
using async::Task;
using base::Result;

std::string TargetOfIdentityAddress(const std::string& email) {
  const auto address = mail::Address::Parse(email, mail::kStoredAddress);
  return address ? address->CanonicalKey() : email;
}

void RemoveIdentityTarget(const std::string& target, StoredIdentity::Addresses* addresses) {
  if (!addresses->has_value()) return;
  std::erase_if(**addresses, [&target](const auto& one) { return TargetOfIdentityAddress(one.second) == target; });
  if ((*addresses)->empty()) addresses->reset();
}

void RemoveIdentityForwards(const std::vector<Forward>& forwards, StoredIdentity* identity) {
  for (const Forward& forward : forwards)
    RemoveIdentityTarget(forward.to, forward.source == Forward::Source::kBcc ? &identity->bcc : &identity->reply_to);
}

}  // namespace

Task<Result<std::vector<Forward>>> FindIdentityForwards(const accounts::Site* site,
                                                        std::vector<StoredIdentity> identities) {
  std::set<std::pair<Forward::Source, std::string>> targets;
  const auto add = [&targets](Forward::Source source, const StoredIdentity::Addresses& addresses) {
    if (!addresses) return;
    for (const auto& [name, email] : *addresses) targets.emplace(source, TargetOfIdentityAddress(email));
  };
  for (const StoredIdentity& identity : identities) {
    add(Forward::Source::kBcc, identity.bcc);
    add(Forward::Source::kReplyTo, identity.reply_to);
  }
  std::vector<Forward> forwards;
  for (const auto& [source, target] : targets) {
    ASSIGN_OR_CO_RETURN(const bool is_outside, co_await LeadsOutside(site, target));
    if (is_outside || source == Forward::Source::kBcc)
      forwards.push_back({.to = target, .source = source, .is_outside = is_outside});
  }
  co_return forwards;
}

Task<Result<std::vector<Forward>>> ListIdentityForwards(const accounts::Site* site, store::AccountId id) {
  ASSIGN_OR_CO_RETURN(auto stored, co_await gateway::ListRecords<StoredIdentity>(site->mail, id));
  std::vector<StoredIdentity> identities;
  identities.reserve(stored.size());
  for (auto& [key, identity] : stored) identities.push_back(std::move(identity));
  co_return co_await FindIdentityForwards(site, std::move(identities));
}

Task<Result<std::vector<Forward>>> StopIdentityForwards(const accounts::Site* site, store::AccountId id) {
  ASSIGN_OR_CO_RETURN(std::vector<Forward> forwards, co_await ListIdentityForwards(site, id));
  if (!forwards.empty())
    CO_RETURN_IF_ERROR(co_await EditIdentities(site->mail, id, std::bind_front(RemoveIdentityForwards, forwards)));
  co_return forwards;
}

Task<Result<StoredIdentity>> WithoutForbiddenForwards(const accounts::Site* site, store::AccountId id,
                                                      StoredIdentity identity) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await site->mail->FindAccount(id));
  const accounts::Policy policy = accounts::PolicyOf(site->mail->site_table(), account.address, id);
  if (policy.forwarding() != accounts::ForwardingRule::kForbidden) co_return identity;
  ASSIGN_OR_CO_RETURN(std::vector<Forward> forwards, co_await FindIdentityForwards(site, {identity}));
  std::erase_if(forwards, [](const Forward& one) { return !one.is_outside; });
  RemoveIdentityForwards(forwards, &identity);
  co_return identity;
}

Task<Result<>> EditIdentities(gateway::Client* mail, store::AccountId id, std::function<void(StoredIdentity*)> edit) {
  ASSIGN_OR_CO_RETURN(const auto stored, co_await gateway::ListRecords<StoredIdentity>(mail, id));
  const auto edit_record = [&edit](std::optional<StoredIdentity>& identity) {
    if (identity) edit(&*identity);
    return Result<>();
  };
  for (const auto& entry : stored)
    CO_RETURN_IF_ERROR(co_await gateway::UpdateRecord<StoredIdentity>(mail, id, entry.first, edit_record));
  co_return Result<>();
}

}  // namespace admin
