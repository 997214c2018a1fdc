#include "deliver/local/rerouter.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <set>
#include <utility>

#include "accounts/final_recipients.h"
#include "deliver/courier.h"
#include "deliver/local/queued_hold_copies.h"
#include "gateway/current_table.h"
#include "mail/address/address.h"
#include "mail/address/address_domain.h"
#include "mail/envelope/personal_verdict.h"
#include "routing/existing_accounts.h"
#include "routing/lookup.h"

namespace deliver {
namespace {

using base::Errc;
using base::Error;

async::Task<base::Result<bool>> HasAccount(gateway::Client* mailboxes, std::string address) {
  const auto account = co_await mailboxes->FindAccount(std::move(address));
  if (account || account.error().code() == Errc::kNotFound) co_return account.has_value();
  co_return Error(account.error());
}

async::Task<base::Result<routing::Expansion>> ExpandToAccounts(std::shared_ptr<const routing::AddressBook> book,
                                                               gateway::Client* mailboxes, mail::Address address) {
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion,
                      co_await routing::LookUp(book, std::move(address), routing::LookupOf::kQueuedRecipient));
  // RCPT has judged nothing that a pattern or a catch-all leads to now, so its restrictions are deferred too.
  expansion.is_alias = true;
  co_return co_await routing::ReplaceMissingAccounts(book, std::move(expansion),
                                                     std::bind_front(HasAccount, mailboxes));
}

// Returns the outcome of a recipient whose mail went several ways: what is left to do counts, then what succeeded. A
// mailbox that has the mail does not get it again by another attempt.
queue::RecipientOutcome Merge(std::vector<queue::RecipientOutcome> outcomes) {
  const auto rank = [](const queue::RecipientOutcome& outcome) {
    if (outcome.outcome == queue::Outcome::kRetryLater) return 0;
    return outcome.outcome == queue::Outcome::kDelivered ? 1 : 2;
  };
  return std::move(*std::ranges::min_element(outcomes, {}, rank));
}

}  // namespace

async::Task<queue::RecipientOutcome> Rerouter::Reroute(const Copy* copy,
                                                       std::shared_ptr<const routing::AddressBook> book) {
  const queue::Claim* const claim = copy->claim;
  const std::uint32_t index = copy->recipient;
  const mail::Recipient& recipient = claim->envelope.recipients[index];
  if (book == nullptr) co_return OutcomeOfNobody(*claim, index);
  // An alias or a catch-all must not get the sent copies of a removed account. The next attempt follows a rename.
  if (mail::RulesOf(recipient.role).is_bound_to_account) {
    if (!book->OtherAddressOf(recipient.address)) co_return OutcomeOfNobody(*claim, index);
    co_return OutcomeOfFailure(index, {Errc::kBusy, "the account is being renamed"});
  }
  const auto look_up = recipient.role == mail::Role::kArchive ? LookUpArchive : LookUpAgain;
  auto found = co_await look_up(book, mailboxes_, recipient.address);
  if (!found) co_return OutcomeOfFailure(index, found.error());
  if (found->empty()) co_return OutcomeOfNobody(*claim, index);
  std::set<std::string> named{recipient.address};
  const auto kept = co_await KeepQueuedForBypassed({queue_, mailboxes_, clock_, book}, claim, std::move(named));
  if (!kept) co_return OutcomeOfFailure(index, kept.error());
  co_return co_await DeliverToAll(copy, *std::move(found));
}

async::Task<queue::RecipientOutcome> Rerouter::DeliverToAll(const Copy* copy,
                                                            std::vector<routing::Destination> destinations) {
  const auto delivered = [copy](const char* how) {
    return queue::RecipientOutcome::Own(copy->recipient, queue::Outcome::kDelivered, "2.0.0", how);
  };
  std::vector<routing::Destination> here;
  std::vector<routing::Destination> elsewhere;
  std::vector<queue::RecipientOutcome> outcomes;
  for (const routing::Destination& destination : destinations) {
    if (destination.is_discard()) {
      outcomes.push_back(delivered("discarded by an alias"));
    } else if (!destination.is_local() || copy->may_have_scripts(destination) ||
               mail::HasPersonalVerdicts(copy->claim->envelope.fields)) {
      // Scripts and verdicts need a recipient of their own in the queue, for their outcome and for the mail they cause.
      elsewhere.push_back(destination);
    } else {
      here.push_back(destination);
    }
  }
  copy->bytes->ExpectMoreCopies(destinations.size() - 1);
  std::vector<queue::RecipientOutcome> stored = co_await copy->deliver(std::move(here));
  std::ranges::move(stored, std::back_inserter(outcomes));
  // The others come last, because nothing keeps them from getting the mail again with another attempt.
  const bool waits = std::ranges::count(outcomes, queue::Outcome::kRetryLater, &queue::RecipientOutcome::outcome) > 0;
  if (!elsewhere.empty() && !waits) {
    const auto sent = co_await SendOn(copy, std::move(elsewhere));
    outcomes.push_back(sent ? delivered("forwarded by an alias") : OutcomeOfFailure(copy->recipient, sent.error()));
  }
  co_return Merge(std::move(outcomes));
}

async::Task<base::Result<>> Rerouter::SendOn(const Copy* copy, std::vector<routing::Destination> destinations) {
  const queue::Claim* const claim = copy->claim;
  const mail::Recipient& before = claim->envelope.recipients[copy->recipient];
  mail::Envelope envelope = claim->envelope;
  envelope.recipients.clear();
  envelope.cls = ClassOfOnwardMail(*claim);
  mail::DropPersonalVerdict(&envelope);
  const std::string sent_to = mail::SentTo(before);
  const mail::Role role = mail::IsArchive(before.role) ? before.role : mail::Role::kAddressee;
  for (const routing::Destination& destination : destinations) {
    envelope.recipients.push_back({.address = destination.address.ToString(),
                                   .notify = before.notify,
                                   .original = before.original,
                                   .sent_to = sent_to,
                                   .role = destination.is_list ? mail::Role::kListPost : role});
  }
  // The history finds the mail by these too.
  const bool is_named = std::ranges::find(envelope.aliases, before.address) != envelope.aliases.end();
  if (!is_named) envelope.aliases.push_back(before.address);
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await copy->bytes->Copy(claim->cls, queue_->NewNoticeBody()));
  CO_RETURN_IF_ERROR(co_await queue_->EnqueueAccepted(claim->id.partition, std::move(envelope), std::move(body)));
  co_return base::Result<>();
}

// Whoever has mail for a domain that has just moved here may not have made its accounts yet. Later mail was taken for
// accounts that were there.
queue::RecipientOutcome Rerouter::OutcomeOfNobody(const queue::Claim& claim, std::uint32_t recipient) const {
  const std::string& address = claim.envelope.recipients[recipient].address;
  const auto since = served_since_.find(mail::DomainOf(address));
  if (claim.queued_at < (since == served_since_.end() ? started_at_ : since->second)) {
    return queue::RecipientOutcome::Own(recipient, queue::Outcome::kRetryLater, "4.1.1",
                                        "there is no such account yet");
  }
  return queue::RecipientOutcome::Own(recipient, queue::Outcome::kRejected, "5.1.1", "there is no such account");
}

async::Task<base::Result<std::vector<routing::Destination>>> LookUpAgain(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mailboxes, std::string address) {
  std::vector<routing::Destination> found;
  const auto parsed = mail::Address::Parse(address, mail::kStoredAddress);
  if (!parsed) co_return found;
  ASSIGN_OR_CO_RETURN(routing::Expansion expansion, co_await gateway::DecideByCurrentTable(mailboxes, [&] {
                        return ExpandToAccounts(book, mailboxes, *parsed);
                      }));
  if (expansion.is_misconfigured()) co_return Error(Errc::kInvalid, expansion.reason);
  CO_RETURN_IF_ERROR(co_await accounts::CheckAllNodesJudge(book, mailboxes, &expansion));
  if (expansion.destinations.size() > routing::Limits().recipients_max)
    co_return Error(Errc::kInvalid, address + " has become a list that is too large for mail that is queued already");
  for (routing::Destination& destination : expansion.destinations) {
    if (std::ranges::find(found, destination) == found.end()) found.push_back(std::move(destination));
  }
  co_return found;
}

async::Task<base::Result<std::vector<routing::Destination>>> LookUpArchive(
    std::shared_ptr<const routing::AddressBook> book, gateway::Client* mailboxes, std::string address) {
  ASSIGN_OR_CO_RETURN(std::vector<routing::Destination> found, co_await LookUpAgain(book, mailboxes, address));
  std::erase_if(found, std::mem_fn(&routing::Destination::is_discard));
  const auto parsed = mail::Address::Parse(address, mail::kStoredAddress);
  if (!parsed) co_return found;
  const std::string account = book->AccountOf(*parsed);
  ASSIGN_OR_CO_RETURN(const routing::Expansion named,
                      co_await routing::LookUp(book, *parsed, routing::LookupOf::kQueuedRecipient));
  const auto leads_to_it = [&account](const std::vector<routing::Destination>& destinations) {
    return std::ranges::count(destinations, account, &routing::Destination::account) > 0;
  };
  if (!account.empty() && !book->OtherAddressOf(account) && leads_to_it(named.destinations) && !leads_to_it(found))
    found.clear();
  co_return found;
}

async::Task<base::Result<std::string>> FollowRename(std::shared_ptr<const routing::AddressBook> book,
                                                    gateway::Client* mailboxes, std::string account) {
  const auto existing = co_await mailboxes->FindAccount(account);
  if (existing) co_return account;
  if (existing.error().code() != Errc::kNotFound) co_return base::Error(existing.error());
  ASSIGN_OR_CO_RETURN(const auto found, co_await LookUpAgain(book, mailboxes, account));
  const bool is_renamed =
      found.size() == 1 && found.front().is_local() && !found.front().is_discard() && book->OtherAddressOf(account);
  co_return is_renamed ? found.front().account : account;
}

}  // namespace deliver
