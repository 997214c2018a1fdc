#include "deliver/reports/refused_forwards.h"

#include <algorithm>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "accounts/aliases.h"
#include "accounts/policy.h"
#include "accounts/tenure.h"
#include "base/log.h"
#include "deliver/courier.h"
#include "deliver/local/claimed_bytes.h"
#include "mail/envelope/personal_verdict.h"
#include "routing/lookup.h"
#include "sieve/limits.h"
#include "smtp/submission/mail_policies.h"

namespace deliver {
namespace {

// The slot of a script's last redirect, which a recipient that fails has not used.
constexpr std::uint8_t kReturnSlot = sieve::kRedirectedMailsMax - 1;

// Returns the account that gets the mail of this address's owner, or an empty text if none may receive it.
async::Task<base::Result<std::string>> FindReceivingAccount(const ForwardsWorld* world, std::string address,
                                                            base::WallTime accepted) {
  ASSIGN_OR_CO_RETURN(const std::optional<std::string> owner,
                      co_await accounts::FindDeliveryAddress(world->mail, world->clock, std::move(address), accepted));
  if (!owner) co_return std::string();
  const std::string account = accounts::CurrentAddress(world->mail->site_table(), *owner);
  const base::Result<store::Recipient> found = co_await world->mail->FindRecipient(account);
  if (accounts::IsNotFound(found)) co_return std::string();
  CO_RETURN_IF_ERROR(found);
  if (!accounts::MayHaveMailPolicies(world->mail->site_table())) co_return account;
  ASSIGN_OR_CO_RETURN(mail::Address parsed, mail::Address::Parse(account, mail::kStoredAddress));
  routing::Expansion expansion;
  expansion.destinations.push_back({.address = std::move(parsed), .account = account});
  ASSIGN_OR_CO_RETURN(const auto refusal, co_await smtp::RemoveNonReceivers(world->mail, &expansion));
  co_return refusal ? std::string() : account;
}

// A list has a role of its own, which does not say whether the account has kept a copy. Two copies are better than
// none.
bool NeedsWayBack(const routing::AddressBook& book, const mail::Envelope& envelope, const mail::Recipient& failed) {
  if (envelope.redirectors.empty()) return false;
  if (failed.role != mail::Role::kListPost) return failed.role == mail::Role::kForwarded;
  // In the batch of an outer list the alias is that list, and in a redirect it is the account.
  return std::ranges::any_of(envelope.aliases,
                             [&](const std::string& alias) {
                               const auto address = mail::Address::Parse(alias, mail::kStoredAddress);
                               return address && book.AccountOf(*address) == envelope.redirectors.back();
                             }) &&
         std::ranges::count(envelope.recipients, mail::Role::kForwarded, &mail::Recipient::role) == 0;
}

// Only the first target counts, so that the account gets one copy if several of them fail.
bool DivertsAllTo(const routing::Expansion& alias, const std::string& key, const std::string& target) {
  if (alias.destinations.empty()) return false;
  const routing::Destination& first = alias.destinations.front();
  return (!alias.has_list || first.is_list) && first.address.ToString() == target &&
         std::ranges::count(alias.destinations, key, &routing::Destination::account) == 0;
}

// Returns the account whose mail an alias has diverted to the recipient, or an empty text.
async::Task<base::Result<std::string>> FindDivertedAccount(const ForwardsWorld* world, const mail::Recipient* recipient,
                                                           base::WallTime accepted) {
  const auto named = mail::Address::Parse(recipient->sent_to, mail::kStoredAddress);
  if (!named) co_return std::string();
  std::set<std::string> keys;
  CO_RETURN_IF_ERROR(co_await routing::LookUp(world->tables, *named, routing::LookupOf::kMembers, &keys));
  if (keys.empty())
    CO_RETURN_IF_ERROR(co_await routing::LookUp(world->tables, *named, routing::LookupOf::kUnknown, &keys));
  for (const std::string& key : keys) {
    const auto address = mail::Address::Parse(key, mail::kStoredAddress);
    if (!address) continue;
    ASSIGN_OR_CO_RETURN(const routing::Expansion alias, co_await routing::LookUp(world->tables, *address));
    if (!DivertsAllTo(alias, key, recipient->address)) continue;
    ASSIGN_OR_CO_RETURN(std::string account, co_await FindReceivingAccount(world, key, accepted));
    if (!account.empty()) co_return account;
  }
  co_return std::string();
}

}  // namespace

async::Task<base::Result<bool>> ReturnToForwarder(ForwardsWorld world, const queue::Claim* claim,
                                                  std::uint32_t recipient) {
  const mail::Recipient& failed = claim->envelope.recipients[recipient];
  std::string account;
  if (NeedsWayBack(*world.tables, claim->envelope, failed)) {
    ASSIGN_OR_CO_RETURN(account,
                        co_await FindReceivingAccount(&world, claim->envelope.redirectors.back(), claim->queued_at));
  } else if (failed.role == mail::Role::kAddressee || failed.role == mail::Role::kListMember ||
             failed.role == mail::Role::kListPost) {
    ASSIGN_OR_CO_RETURN(account, co_await FindDivertedAccount(&world, &failed, claim->queued_at));
  }
  if (account.empty()) co_return false;

  queue::Notice notice{.envelope = claim->envelope};
  notice.envelope.cls = ClassOfOnwardMail(*claim);
  // The account has no verdict yet.
  notice.envelope.fields = mail::FieldsForOthers(claim->envelope.fields);
  notice.envelope.recipients = {
      {.address = account, .notify = failed.notify, .original = failed.original, .role = mail::Role::kReturned}};
  const ClaimedBytes::World bytes_world{.executor = world.mail->home(),
                                        .queue = world.queue,
                                        .shared = &world.mail->shared_messages(),
                                        .clock = world.clock,
                                        .await_spare_time = nullptr};
  ClaimedBytes bytes(&bytes_world, *claim, 1);
  ASSIGN_OR_CO_RETURN(notice.body, co_await bytes.Copy(notice.envelope.cls, world.queue->NewNoticeBody()));
  CO_RETURN_IF_ERROR(co_await world.queue->FollowUp(claim->id, recipient, kReturnSlot, std::move(notice)));
  base::LogWarning("forwarding_failed", {{"id", claim->envelope.id},
                                         {"account", account},
                                         {"to", failed.address},
                                         {"do", "the mail stays in this account; check its forwarding"}});
  co_return true;
}

}  // namespace deliver
