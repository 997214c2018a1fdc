#include "gateway/wire.h"

#include <cstdint>
#include <string>
#include <utility>

#include "queue/old_answer.h"

namespace mail {

void PutField(base::FieldWriter& out, const Envelope& envelope) {
  std::string text;
  Encode(envelope, text);
  out.Put(text);
}

void GetField(base::FieldReader& in, Envelope& envelope) {
  in.Require(DecodeEnvelope(in.Text(), &envelope).has_value());
}

}  // namespace mail

namespace queue {

void PutField(base::FieldWriter& out, const QueuedMail& mail) {
  out.PutAll(std::tie(mail.id, mail.cls, mail.envelope, mail.queued_at, mail.size_bytes));
  out.Put(mail.recipients.size());
  for (const RecipientStatus& one : mail.recipients) {
    const std::string last = WriteAttempt(one.last, one.state, mail.form);
    out.PutAll(std::tie(one.address, one.state, one.attempts, one.next_attempt, last, one.destination, one.was_told,
                        one.was_released, one.pause));
  }
}

void GetField(base::FieldReader& in, QueuedMail& mail) {
  in.GetAll(std::tie(mail.id, mail.cls, mail.envelope, mail.queued_at, mail.size_bytes));
  mail.recipients.clear();
  for (std::uint64_t left = in.UpTo(in.remaining()); left > 0 && in.ok(); --left) {
    RecipientStatus& one = mail.recipients.emplace_back();
    std::string bytes;
    in.GetAll(std::tie(one.address, one.state, one.attempts, one.next_attempt, bytes, one.destination, one.was_told,
                       one.was_released, one.pause));
    std::optional<Attempt> last = ReadAttempt(bytes, {.state = one.state,
                                                      .was_released = one.was_released,
                                                      .was_tried = one.attempts > 0,
                                                      .hold_of_class = HoldOfClass(mail.cls, mail.envelope)});
    in.Require(last.has_value());
    one.last = std::move(last).value_or(Attempt());
  }
}

}  // namespace queue

namespace store {

void PutField(base::FieldWriter& out, const UidList& uids) {
  out.Put(uids.size());
  std::uint32_t last = 0;
  uids.VisitFrom(0, [&](std::uint32_t uid) {
    out.Put(uid - std::exchange(last, uid));
    return true;
  });
}

void GetField(base::FieldReader& in, UidList& uids) {
  uids = {};
  std::uint32_t last = 0;
  for (std::uint64_t left = in.UpTo(in.remaining()); left > 0 && in.ok(); --left) {
    const auto gap = static_cast<std::uint32_t>(in.UpTo(UINT32_MAX - last));
    in.Require(gap > 0);
    if (in.ok()) uids.Put(last += gap);
  }
}

// Accounts also travel in lists, where no field can be appended. So the revision shares a number with the last flag.
void PutField(base::FieldWriter& out, const Account& account) {
  out.PutAll(std::tie(account.id, account.address, account.usage, account.own_quota, account.has_special_mailboxes));
  out.Put(2 * account.values_revision + (account.has_scram_keys ? 1 : 0));
  if (account.values_revision != kNoRevision) out.Put(account.script_revision);
}

void GetField(base::FieldReader& in, Account& account) {
  in.GetAll(std::tie(account.id, account.address, account.usage, account.own_quota, account.has_special_mailboxes));
  const std::uint64_t number = in.UpTo(UINT64_MAX);
  account.values_revision = number / 2;
  account.has_scram_keys = number % 2 == 1;
  account.script_revision = account.values_revision == kNoRevision ? 0 : in.UpTo(UINT64_MAX);
}

void PutField(base::FieldWriter& out, const Recipient& recipient) {
  out.PutAll(std::tie(recipient.id, recipient.usage, recipient.own_quota));
  if (recipient.values_revision != kNoRevision)
    out.PutAll(std::tie(recipient.values_revision, recipient.script_revision));
}

void GetField(base::FieldReader& in, Recipient& recipient) {
  in.GetAll(std::tie(recipient.id, recipient.usage, recipient.own_quota));
  recipient.values_revision = in.remaining() > 0 ? in.UpTo(UINT64_MAX) : kNoRevision;
  recipient.script_revision = recipient.values_revision == kNoRevision ? 0 : in.UpTo(UINT64_MAX);
}

}  // namespace store

namespace gateway::wire {

base::Error Unreadable() {
  return {base::Errc::kUnsupported, "another node of the cluster sent a message that this node cannot read"};
}

}  // namespace gateway::wire
