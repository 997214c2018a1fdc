#include "smtp/intake/route.h"

#include <algorithm>
#include <utility>

#include "gateway/sharing.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/trace.h"
#include "mail/header/verdict_fields.h"
#include "mail/header/warnings.h"

namespace smtp {
namespace {

// A direct delivery has the same folder for all recipients, and no keywords.
bool AreCopiesFiledAlike(const Transaction& transaction) {
  if (transaction.is_blocked_by_some()) return false;
  const mail::CopyVerdicts& copies = transaction.copy_verdicts();
  if (copies.evidence.empty()) return mail::FindWarnings(transaction.verdict_fields()).empty();
  return std::ranges::all_of(transaction.recipients(), [&](const Accepted& accepted) {
    const mail::CopyVerdicts::Group* const group = accepted.has_own_verdict() ? copies.Find(accepted.account) : nullptr;
    // A milter has added this account.
    if (accepted.has_own_verdict() && group == nullptr) return false;
    const mail::Verdict& verdict = group != nullptr ? group->verdict : copies.common;
    const bool has_folder_of_all =
        mail::IsSpamClass(verdict.cls) ? verdict.cls == transaction.cls() : !mail::IsSpamClass(transaction.cls());
    return has_folder_of_all && std::ranges::none_of(verdict.reasons, mail::IsWarningReason, &mail::Reason::name);
  });
}

std::string VerdictFieldsOf(const Transaction& transaction, const Accepted& recipient) {
  const mail::CopyVerdicts& copies = transaction.copy_verdicts();
  if (copies.groups.empty()) return transaction.verdict_fields();
  const mail::CopyVerdicts::Group* const group = recipient.has_own_verdict() ? copies.Find(recipient.account) : nullptr;
  if (group != nullptr) return mail::WithVerdictFields(transaction.verdict_fields(), group->fields);
  return mail::WithVerdictFields(transaction.verdict_fields(),
                                 mail::MakeVerdictFields(copies.common, copies.spam_from));
}

bool RequiresQueue(const Transaction& transaction, const IntakeSettings& settings) {
  // Quarantined and unfiltered mail waits in the queue. Spam and bulk mail does not: it has waited at admission, and
  // writing it twice would take twice as much of the disk from good mail.
  if (transaction.cls() == mail::Class::kHeld || transaction.cls() == mail::Class::kUnjudged) return true;
  // An archive's copy may go to another folder than those of the users.
  if (transaction.cls() == mail::Class::kSuspect && !transaction.archives().empty()) return true;
  if (!AreCopiesFiledAlike(transaction)) return true;
  // Only the queue sends notifications of success (RFC 3461 §4.1), files into a team's Sent folder, and keeps the role
  // of a sent copy for `trace`.
  const auto needs_courier = [](const Accepted& accepted) {
    return (accepted.recipient.notify & mail::kNotifySuccess) != 0 || mail::IsCopyOfSentMail(accepted.recipient.role);
  };
  if (std::ranges::any_of(transaction.recipients(), needs_courier)) return true;
  const auto may_name_folder = [&settings](const Accepted& accepted) {
    const std::string& address = accepted.recipient.address;
    return settings.folder_delimiter != '\0' && address.find(settings.folder_delimiter) < address.rfind('@');
  };
  if (std::ranges::any_of(transaction.recipients(), may_name_folder)) return true;
  // A direct delivery is a single entry in the log of a single mailbox partition.
  return !transaction.CommonPartition().has_value() || !transaction.HasRoomForPrefixes();
}

}  // namespace

Route ChooseRoute(const IntakeContext& context, std::optional<BodyFacts> body) {
  const Transaction& transaction = *context.transaction;
  const gateway::Client& mailboxes = *context.services->mail;
  if (context.settings->path == Path::kQueue || context.client.has_ticket ||
      RequiresQueue(transaction, *context.settings))
    return {Route::Kind::kQueueRequired};
  if (mailboxes.IsHeldUp(*transaction.CommonPartition())) return {Route::Kind::kQueueFallback};
  // Only delivery from the queue marks mail from outside.
  const auto& may_be_marked = context.client.may_be_marked_for;
  if (may_be_marked && std::ranges::any_of(transaction.recipients(), may_be_marked, &Accepted::account))
    return {Route::Kind::kQueueFallback};
  if (!body.has_value()) return {Route::Kind::kDirect};
  // The forecast was the queue. Its streams are for short-lived data, so a mailbox must not keep a body there.
  if (!body->is_in_mailbox_stream) return {Route::Kind::kQueueFallback};
  // Only delivery from the queue applies an invitation to the calendar.
  if (body->may_have_invitation) return {Route::Kind::kQueueFallback};
  const bool has_records = !transaction.archives().empty() && context.record_envelope;
  const EnvelopeRecords records = has_records ? context.record_envelope() : EnvelopeRecords();
  std::size_t record_bytes = 0;
  for (const auto& [recipient, fields] : records) record_bytes += fields.size();
  if (!transaction.HasRoomForPrefixes(record_bytes)) return {Route::Kind::kQueueFallback};
  Route route{Route::Kind::kDirect};
  for (const Accepted& accepted : transaction.recipients()) {
    store::DeliveryTarget target;
    const std::string_view shard = accepted.recipient.shard;
    target.address = shard.empty() ? std::string_view(accepted.account) : shard;
    target.prefix = DirectPrefix(transaction, accepted);
    const auto record = records.find(static_cast<std::uint32_t>(route.targets.size()));
    const bool has_record = record != records.end();
    if (has_record) target.prefix += record->second;
    if (accepted.recipient.role != mail::RoleOfDirectTarget(route.targets.empty(), has_record))
      return {Route::Kind::kQueueFallback};
    // A direct delivery succeeds for all recipients or for none, whereas the queue has an outcome for each.
    if (!mailboxes.TakesDirectly(target.address, body->size_bytes + target.prefix.size())) {
      return {Route::Kind::kQueueFallback};
    }
    route.targets.push_back(std::move(target));
  }
  return route;
}

std::string DirectPrefix(const Transaction& transaction, const Accepted& recipient) {
  return mail::DeliveryPrefix(transaction.return_path(), recipient.recipient.address, recipient.recipient.sent_to) +
         VerdictFieldsOf(transaction, recipient);
}

}  // namespace smtp
