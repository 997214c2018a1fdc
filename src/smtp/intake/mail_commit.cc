#include "smtp/intake/mail_commit.h"

#include <string>
#include <utility>
#include <vector>

#include "base/log.h"
#include "mail/envelope/personal_verdict.h"

namespace smtp {

MailCommit::MailCommit(const IntakeContext* context, Answer* answer, std::uint32_t part)
    : transaction_(*context->transaction),
      client_(context->client),
      mail_(context->services->mail),
      clock_(context->services->clock),
      answer_(answer),
      part_(part),
      date_(answer->date().value_or(clock_->WallNow())) {}

async::Task<base::Result<Disposition>> MailCommit::Run(Route route, replog::Body body) {
  // The partition may have stalled while the mail waited for admission. An attempt cannot be taken back.
  if (route.is_direct() && !mail_->IsHeldUp(*transaction_.CommonPartition())) {
    CO_RETURN_IF_ERROR(CheckEra());
    const replog::PartitionId partition = *transaction_.CommonPartition();
    base::Result<store::Delivered> delivered =
        co_await mail_->DeliverDirectly(MakeDelivery(std::move(route.targets), body.Share()), MakeOrigin());
    if (delivered) {
      answer_->Stored(partition, delivered->entry);
      co_return Disposition::kDelivered;
    }
    if (!MayFallBack(delivered.error(), partition, body)) {
      co_return NoteFailure(std::move(delivered).error(), partition);
    }
  }
  CO_RETURN_IF_ERROR(CheckEra());
  // A release request goes to the site's queue, because the coordinator checks release addresses.
  const replog::PartitionId queue =
      transaction_.is_release() || client_.has_ticket
          ? replog::kFirstQueuePartition
          : mail_->ChooseQueue(transaction_.cls(), body, transaction_.recipients().front().account);
  base::Result<queue::QueueId> queued =
      co_await mail_->EnqueueInto(queue, MakeEnvelope(), std::move(body), answer_->EncodedMark(), date_);
  if (!queued) co_return NoteFailure(std::move(queued).error(), queue);
  answer_->Stored(queued->partition, queued->index);
  co_return Disposition::kQueued;
}

// When the era ends, this node has sent its clients away, and they will retry on another node. That node may already
// have looked for the mail and found nothing, so storing it now would deliver it twice.
base::Result<> MailCommit::CheckEra() const {
  if (mail_->era() == client_.era) return {};
  return base::Error(base::Errc::kBusy, "this node has lost its place in the cluster");
}

// gateway::Router gives these codes only if none of its attempts can have taken effect; otherwise it gives kTimeout.
bool MailCommit::MayFallBack(const base::Error& error, replog::PartitionId partition, const replog::Body& body) const {
  switch (error.code()) {
    case base::Errc::kBusy:       // The store is overloaded, or the partition has no leader.
    case base::Errc::kMayBeFull:  // The queue finds out which mailbox is full, and delivers to the others.
    case base::Errc::kNotFound:   // An account was removed since RCPT; the queue resolves its address again.
      break;
    case base::Errc::kNoSpace:
      // The queue helps only if it is on other volumes and still takes mail. The refusal has then stalled the
      // partition.
      if (!mail_->IsHeldUp(partition)) return false;
      break;
    default:
      return false;
  }
  // A leader that loses its partition after it has written the entry also says kBusy, but the body is used up.
  return !body.is_in_log();
}

base::Error MailCommit::NoteFailure(base::Error error, replog::PartitionId partition) {
  using base::Errc;
  const Errc code = error.code();
  if (code == Errc::kTimeout || code == Errc::kClosed) answer_->MayBeStored({.partition = partition, .date = date_});
  // A volume that is full, read-only or busy logs that itself, once and not for every mail.
  if (code != Errc::kNoSpace && code != Errc::kReadOnly && code != Errc::kBusy) {
    base::LogError("mail_not_stored", {{"id", transaction_.id()}, {"reason", error.message()}});
  }
  return error;
}

store::Delivery MailCommit::MakeDelivery(std::vector<store::DeliveryTarget> targets, replog::Body body) const {
  store::Delivery delivery;
  delivery.cls = transaction_.cls();
  delivery.internal_date = date_;
  delivery.targets = std::move(targets);
  delivery.body = std::move(body);
  return delivery;
}

store::DeliveryOrigin MailCommit::MakeOrigin() const {
  return {.mail_id = transaction_.id(),
          .client_ip = client_.ip,
          .helo = client_.helo,
          .auth_account = client_.account,
          .protocol = client_.protocol,
          .aliases = transaction_.aliases(),
          .mark = answer_->EncodedMark()};
}

mail::Envelope MailCommit::MakeEnvelope() const {
  mail::Envelope envelope;
  envelope.id = transaction_.id();
  envelope.cls = transaction_.cls();
  envelope.sender = transaction_.return_path();
  envelope.smtputf8 = transaction_.from().smtputf8;
  envelope.body = transaction_.from().body;
  envelope.dsn_return = transaction_.from().dsn_return;
  envelope.envelope_id = transaction_.from().envelope_id;
  envelope.client_ip = client_.ip;
  envelope.helo = client_.helo;
  envelope.auth_account = client_.account;
  envelope.protocol = client_.protocol;
  envelope.origin = client_.origin;
  envelope.owner = {client_.account_id, client_.account};
  envelope.received = clock_->WallNow();
  for (const Accepted& accepted : transaction_.recipients()) {
    if (accepted.part == part_) envelope.recipients.push_back(accepted.recipient);
  }
  envelope.aliases = transaction_.aliases();
  std::vector<mail::CopyReader> readers;
  for (const Accepted& accepted : transaction_.recipients()) {
    if (accepted.part != part_ || mail::IsCopyForSite(accepted.recipient.role)) continue;
    const bool is_account = accepted.has_own_verdict();
    readers.push_back({is_account ? accepted.account : accepted.recipient.address, is_account});
  }
  envelope.fields = mail::FieldsForQueue(transaction_.verdict_fields(), envelope.id, transaction_.copy_verdicts(),
                                         readers, envelope.cls);
  return envelope;
}

}  // namespace smtp
