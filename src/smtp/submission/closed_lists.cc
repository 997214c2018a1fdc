#include "smtp/submission/closed_lists.h"

#include <algorithm>
#include <string_view>

#include "routing/networks.h"

namespace smtp {
namespace {

// Gateways tag their users' bounce addresses as in "prvs=TAG=ann@example.org" and "btv1==TAG==ann@example.org".
std::string_view WithoutBounceTag(std::string_view sender) {
  const bool has_tag = sender.starts_with("prvs=") || sender.starts_with("msprvs1=") || sender.starts_with("btv1==");
  return has_tag ? sender.substr(sender.rfind('=') + 1) : sender;
}

bool AdmitsSender(const SubmissionContext& context, const Transaction& transaction,
                  const routing::Expansion& expansion) {
  return context.services->addresses->MayPost(expansion.restrictions, {.account = context.account,
                                                                       .author = WithoutBounceTag(transaction.sender()),
                                                                       .is_trusted = context.is_trusted()});
}

// Such a client may name any author, so its From field would prove no more than its envelope.
bool IsBelieved(const SubmissionContext& context) {
  return !context.account.empty() ||
         (context.is_trusted() && !routing::Networks::Of(context.settings->gateways).Contains(context.client_ip));
}

}  // namespace

std::optional<Refusal> CheckPoster(const SubmissionContext& context, const Transaction& transaction,
                                   const routing::Expansion& expansion) {
  if (expansion.restrictions.empty()) return std::nullopt;
  // A server that delivers by LMTP hands on the mail of strangers, and can repeat a deferred recipient.
  const bool may_ask_from = !transaction.sender().empty() && (!IsBelieved(context) || context.settings->lmtp);
  if (may_ask_from || AdmitsSender(context, transaction, expansion)) return std::nullopt;
  return context.RefusalOfRight("5.7.2 Only members may write to this list");  // RFC 3463 §3.8.
}

std::optional<ClosedLists> ClosedListsToAsk(const SubmissionContext& context, const Transaction& transaction,
                                            const routing::Expansion& expansion) {
  if (expansion.restrictions.empty()) return std::nullopt;
  const bool admits_sender = AdmitsSender(context, transaction, expansion);
  if (admits_sender && IsBelieved(context)) return std::nullopt;
  return ClosedLists{
      .admit =
          [book = context.services->addresses, restrictions = expansion.restrictions,
           is_trusted = context.is_trusted()](std::string_view author) {
            return book->MayPost(restrictions, {.account = {}, .author = author, .is_trusted = is_trusted});
          },
      .admit_sender = admits_sender,
      .need_proof = std::ranges::any_of(expansion.restrictions,
                                        [](const routing::Restriction& one) { return !one.list->is_moderated; })};
}

std::optional<Refusal> KeepClosedListsApart(const SubmissionContext& context, const Transaction& transaction,
                                            const routing::Expansion& expansion) {
  if (transaction.recipients().empty() || expansion.destinations.empty()) return std::nullopt;
  const std::optional<ClosedLists> next = ClosedListsToAsk(context, transaction, expansion);
  const std::vector<ClosedLists>& before = transaction.closed_lists();
  if (!next && before.empty()) return std::nullopt;
  if (next && !before.empty() && next->admit_sender && before.front().admit_sender &&
      next->need_proof == before.front().need_proof)
    return std::nullopt;
  return Refusal{452, "4.5.3 A members-only list needs a mail of its own; send this one in another transaction"};
}

}  // namespace smtp
