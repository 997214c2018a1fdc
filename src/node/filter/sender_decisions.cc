#include "node/filter/sender_decisions.h"

#include <algorithm>
#include <cstddef>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include "accounts/listed_senders.h"
#include "base/log.h"
#include "filter/impersonation/parties.h"
#include "filter/training/sender_decision.h"
#include "mail/address/address_domain.h"
#include "mail/address/spam_trap.h"
#include "node/accounts/account_service.h"
#include "node/node_parts.h"
#include "store/names.h"

namespace node {
namespace {

using filter::known::Opinion;

// Whoever empties a whole folder has not looked at each sender.
constexpr std::size_t kMailsOfOneDecisionMax = 20;
// The rest of a user's lists stays free for what the user enters by hand, above all for blocking a sender.
constexpr std::size_t kEntriesWithDecisionsMax = filter::known::SenderLists::kOfOneMax - 100;

async::Task<base::Result<>> AllowIfThereIsRoom(accounts::ListedSenders* lists, std::string account,
                                               std::string sender) {
  ASSIGN_OR_CO_RETURN(const auto entries, co_await lists->List(account));
  if (entries.size() >= kEntriesWithDecisionsMax)
    co_return base::Error(base::Errc::kLimit, "the allowlist is nearly full; its user should remove some senders");
  co_return co_await lists->Put({.user = account, .sender = sender, .opinion = Opinion::kGood});
}

async::Task<bool> AreInInbox(Node::Parts* parts, const filter::LabelledMails* mails) {
  const auto account = co_await parts->mail->FindAccount(mails->account);
  if (!account) co_return false;
  const auto all = co_await parts->mail->ListMailboxes(account->id);
  co_return all&& std::ranges::any_of(
      *all, [mails](const store::Mailbox& one) { return one.id == mails->mailbox && one.name == store::kInbox; });
}

std::optional<Opinion> OpinionOf(const Node::Parts& parts, const std::string& account, const std::string& sender) {
  return parts.known_senders->lists().Find(
      account, sender, std::bind_front(accounts::FindListedRow, std::cref(parts.mail->site_table())));
}

async::Task<void> EndBlocks(Node::Parts* parts, std::string account, std::vector<std::string> senders) {
  accounts::ListedSenders* const lists = parts->accounts->listed_senders();
  for (const std::string& sender : senders) {
    if (lists == nullptr || OpinionOf(*parts, account, sender) != Opinion::kBad) continue;
    base::Result<> ended = co_await lists->Remove(account, sender);
    // A block of the whole domain stays, and this address becomes its exception. The bounce address of another domain
    // does not, because all customers of a mail service may share it.
    const bool is_authors =
        filter::OwnedDomainOf(mail::DomainOf(sender)) == filter::OwnedDomainOf(mail::DomainOf(senders.front()));
    if (is_authors && OpinionOf(*parts, account, sender) == Opinion::kBad)
      ended = co_await lists->Put({.user = account, .sender = sender, .opinion = Opinion::kGood});
    if (ended || ended.error().code() == base::Errc::kNotFound) continue;
    base::LogWarning("allowlist_unchanged", {{"account", account}, {"why", ended.error().message()}});
  }
}

async::Task<void> KeepDecision(Node::Parts* parts, std::string account,
                               std::optional<filter::SenderDecision> decision) {
  accounts::ListedSenders* const lists = parts->accounts->listed_senders();
  if (!decision || lists == nullptr || account == mail::kSpamTrapAccount) co_return;
  // The label may have waited while the account was renamed or removed.
  if (!co_await parts->mail->FindAccount(account)) co_return;
  const std::optional<Opinion> listed = OpinionOf(*parts, account, decision->sender);
  base::Result<> kept;
  if (decision->is_allowed && !listed) {
    kept = co_await AllowIfThereIsRoom(lists, account, decision->sender);
  } else if (!decision->is_allowed && listed == Opinion::kGood) {
    kept = co_await lists->Remove(account, decision->sender);
  }
  // An entry for the whole domain is not found, and stays.
  if (kept || kept.error().code() == base::Errc::kNotFound) co_return;
  base::LogWarning("allowlist_unchanged", {{"account", account}, {"why", kept.error().message()}});
}

}  // namespace

async::Task<void> KeepDecisionOfLabel(Node::Parts* parts, const filter::LabelledMails* mails, std::uint32_t uid,
                                      std::string message) {
  filter::LabelledState state;
  if (mails->label != filter::Label::kSpam) {
    if (mails->uids.size() > kMailsOfOneDecisionMax) co_return;
    const auto states = co_await parts->mail->ListStates(mails->mailbox, uid, uid, 1);
    if (!states || states->empty()) co_return;
    state.flags = states->front().flags;
    if (mails->label == filter::Label::kGood) state.is_in_inbox = co_await AreInInbox(parts, mails);
    state.was_reported = state.is_in_inbox && parts->teacher->WasReportedBy(mails->account, message);
  }
  co_await EndBlocks(parts, mails->account, filter::UnblockedBy(message, mails->label, state));
  co_await KeepDecision(parts, mails->account, filter::DecisionOf(message, mails->label, state));
}

async::Task<void> KeepDecisionOfRelease(Node::Parts* parts, std::string account, std::string message) {
  co_await EndBlocks(parts, account, filter::UnblockedBy(message, filter::Label::kGood, {.is_released = true}));
  co_await KeepDecision(parts, std::move(account), filter::DecisionOf(message, filter::Label::kGood, {}));
}

}  // namespace node
