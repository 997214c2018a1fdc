#include "scheduling/sending.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <memory>
#include <span>
#include <utility>

#include <fmt/format.h>

#include "accounts/archive/hold_copies.h"
#include "accounts/final_recipients.h"
#include "accounts/policy.h"
#include "accounts/sending_rule.h"
#include "base/printable.h"
#include "gateway/blob_access.h"
#include "scheduling/room_privacy.h"
#include "vobject/itip/invitation_mail.h"

namespace scheduling {
namespace {

using async::Task;
using base::Result;

// No configuration allows fewer (RFC 5321 §4.5.3.1.8).
constexpr std::size_t kRecipientsOfMailMax = 100;

struct Draft {
  accounts::OutboxEntry entry;
  std::string bytes;
};

Draft MakeDraft(vobject::itip::InvitationMail invitation, std::span<const std::string> recipients,
                const Sending& sending, base::WallTime now) {
  Draft draft{.entry = {.id = accounts::OutboxEntry::NewId()}, .bytes = {}};
  accounts::SubmittedMail& mail = draft.entry.mail;
  mail::MessageHeader& header = invitation.header;
  header.date = now;
  header.message_id = fmt::format("{}@{}", draft.entry.id, mail::DomainOf(header.from.address));
  for (const std::string& address : recipients) {
    header.to.push_back({.address = address});
    mail.recipients.push_back({.address = {.email = address}});
  }
  draft.bytes = mail::ComposeMessage(header, invitation.body);
  mail.author = mail.sender.email = header.from.address;
  mail.subject = base::ReplaceUnprintable(header.subject, " ");
  mail.size_bytes = draft.bytes.size();
  mail.is_8bit = !mail::IsAscii(draft.bytes);
  mail.client_ip = sending.client_ip;
  mail.created = mail.send_at = mail.changed = now;
  mail.origin = sending.origin;
  mail.copy_to = sending.copy_to;
  return draft;
}

Task<Result<>> StageDraft(const World* world, const accounts::Outbox* outbox, Draft draft,
                          collections::Transaction* transaction) {
  replog::BodyWriter writer =
      gateway::BlobAccess(world->mail(), outbox->account(), store::BlobUse::kOutgoing).NewBody();
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await accounts::WriteText(std::move(draft.bytes), std::move(writer)));
  ASSIGN_OR_CO_RETURN(std::vector<store::ValueChange> changes, co_await outbox->Stage(&draft.entry, std::move(body)));
  std::ranges::move(changes, std::back_inserter(transaction->values));
  co_return Result<>();
}

// The outbox sends as the calendar's owner, and so keeps a copy only for a hold on that account.
Task<Result<>> KeepForHeldWriter(const World* world, std::string writer, const Draft* draft) {
  if (writer.empty() || !accounts::MayHaveHolds(*world->mail())) co_return Result<>();
  ASSIGN_OR_CO_RETURN(store::Account account, co_await world->mail()->FindAccount(std::move(writer)));
  accounts::HoldCopy copy{.account = std::move(account),
                          .time = draft->entry.mail.created,
                          .write_body = std::bind_front(accounts::WriteText, draft->bytes)};
  co_return co_await accounts::KeepCopyIfHeld(world->mail(), std::move(copy));
}

// Adds the id of each mail to `ids` before it is staged.
Task<Result<>> StageMessages(const World* world, const accounts::Outbox* outbox, const Sending* sending,
                             collections::Transaction* transaction, std::vector<std::string>* ids) {
  for (const vobject::itip::Outgoing& message : sending->messages) {
    const vobject::itip::InvitationMail invitation = ComposeInvitation(message, sending->writer);
    for (std::size_t at = 0; at < message.to.size(); at += kRecipientsOfMailMax) {
      const auto some = std::span(message.to).subspan(at, std::min(kRecipientsOfMailMax, message.to.size() - at));
      Draft draft = MakeDraft(invitation, some, *sending, world->collections->clock()->WallNow());
      CO_RETURN_IF_ERROR(co_await KeepForHeldWriter(world, sending->writer, &draft));
      ids->push_back(draft.entry.id);
      CO_RETURN_IF_ERROR(co_await StageDraft(world, outbox, std::move(draft), transaction));
    }
  }
  co_return Result<>();
}

// The outbox checks only the owner of the calendar.
Task<Result<>> ApplyPolicyOfWriter(const World* world, Sending* sending) {
  ASSIGN_OR_CO_RETURN(const accounts::Policy policy, co_await accounts::FindPolicy(world->mail(), sending->writer));
  if (!accounts::MaySendMail(policy))
    co_return base::Error(base::Errc::kDenied, "this change would send mail, which your account may not do");
  sending->copy_to = store::AccountId(policy[accounts::Setting::kSentCopy]);
  const accounts::SendingRule rule(policy);
  if (rule.AllowsAll()) co_return Result<>();
  const std::shared_ptr<const routing::AddressBook> book = world->addresses();
  for (const vobject::itip::Outgoing& message : sending->messages) {
    for (const std::string& to : message.to) {
      const Result<mail::Address> address = mail::Address::Parse(to, mail::kStoredAddress);
      if (!address) continue;
      ASSIGN_OR_CO_RETURN(const routing::Expansion expansion,
                          co_await accounts::FindFinalRecipients(book, world->mail(), *address));
      if (!rule.Allows(*book, expansion))
        co_return base::Error(base::Errc::kDenied, "this change would send mail to " + to +
                                                       ", and your account may write only to colleagues");
    }
  }
  co_return Result<>();
}

}  // namespace

Task<Result<>> CommitAndSend(const World* world, collections::Transaction transaction, Sending sending) {
  if (!sending.messages.empty() && !sending.writer.empty())
    CO_RETURN_IF_ERROR(co_await ApplyPolicyOfWriter(world, &sending));
  CO_RETURN_IF_ERROR(co_await MaskForRooms(world, &transaction.edits.front(), &sending.messages));
  const accounts::Outbox outbox(world->mail(), world->collections->clock(), transaction.edits.front().index->account());
  std::vector<std::string> ids;
  Result<> outcome = co_await StageMessages(world, &outbox, &sending, &transaction, &ids);
  if (outcome) outcome = co_await world->collections->Commit(std::move(transaction));
  // The bytes would go after an hour anyway, but many conflicts could fill the outbox until then.
  if (!outcome && !ids.empty()) base::Ignore(co_await outbox.Unstage(std::move(ids)));
  co_return outcome;
}

}  // namespace scheduling
