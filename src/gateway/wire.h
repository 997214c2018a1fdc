// The field lists (base/fields.h) of the types that RPCs carry between nodes. docs/format/rpc.md
//
// A released list never changes, because the nodes of a cluster are upgraded one by one. To send more, add a call.
#pragma once

#include <tuple>
#include <vector>

#include "base/fields.h"
#include "base/result.h"
#include "gateway/queue_host.h"
#include "mail/envelope/envelope.h"
#include "mail/text/text_filter.h"
#include "queue/mail_queue.h"
#include "store/emails/email_types.h"
#include "store/mail_store.h"

namespace mffs {

constexpr auto LastOf(Need /*any*/) {
  return Need::kAccepted;
}

}  // namespace mffs

namespace mail {

auto Fields(base::Of<TextFilter::Text> auto& v) {
  return std::tie(v.text, v.in_header);
}
auto Fields(base::Of<DeliveryId> auto& v) {
  return std::tie(v.form, v.bytes);
}
constexpr auto LastOf(DeliveryId::Form /*any*/) {
  return DeliveryId::Form::kDirect;
}
constexpr auto LastOf(Class /*any*/) {
  return static_cast<Class>(kClassCount - 1);
}
void PutField(base::FieldWriter& out, const Envelope& envelope);
void GetField(base::FieldReader& in, Envelope& envelope);

}  // namespace mail

namespace replog {

auto Fields(base::Of<OpenAnswer> auto& v) {
  return std::tie(v.partition, v.index, v.accepted, v.mark);
}
auto Fields(base::Of<ClosedAnswers> auto& v) {
  return std::tie(v.indexes, v.changed);
}
// A mail travels beside the arguments.
auto Fields(base::Of<Body> auto& /*body*/) {
  return std::tie();
}

}  // namespace replog

namespace queue {

auto Fields(base::Of<QueueId> auto& v) {
  return std::tie(v.partition, v.index);
}
auto Fields(base::Of<Pause> auto& v) {
  return std::tie(v.until, v.reason);
}
void PutField(base::FieldWriter& out, const QueuedMail& mail);
void GetField(base::FieldReader& in, QueuedMail& mail);
auto Fields(base::Of<QueueStatus> auto& v) {
  return std::tie(v.mails, v.recipients_waiting, v.recipients_claimed, v.recipients_held, v.bytes, v.destinations,
                  v.destinations_paused);
}
constexpr auto LastOf(RecipientState /*any*/) {
  return kLastRecipientState;
}

}  // namespace queue

namespace store {

auto Fields(base::Of<Usage> auto& v) {
  return std::tie(v.bytes, v.mails);
}
auto Fields(base::Of<OwnQuota> auto& v) {
  return std::tie(v.bytes, v.mails);
}
auto Fields(base::Of<Credentials> auto& v) {
  return std::tie(v.password_hash, v.scram_keys);
}
auto Fields(base::Of<Mailbox> auto& v) {
  return std::tie(v.id, v.name, v.subscribed, v.exists, v.use, v.uid_validity, v.uid_next, v.highest_modseq, v.messages,
                  v.unseen, v.bytes, v.keywords);
}
auto Fields(base::Of<MailboxListing> auto& v) {
  return std::tie(v.mailbox, v.uids, v.first_unseen);
}
auto Fields(base::Of<MessageState> auto& v) {
  return std::tie(v.uid, v.modseq, v.modseq_before, v.flags, v.internal_date, v.size_bytes);
}
// Where its mail lies means nothing to another node.
auto Fields(base::Of<Message> auto& v) {
  return std::tie(v.uid, v.modseq, v.modseq_before, v.flags, v.internal_date, v.size_bytes, v.prefix, v.uidl, v.body.id,
                  v.body.size_bytes);
}
auto Fields(base::Of<Changes> auto& v) {
  return std::tie(v.highest_modseq, v.uid_next, v.changed, v.expunged, v.left, v.mailbox_gone);
}
auto Fields(base::Of<SiftedMail> auto& v) {
  return std::tie(v.is_ruled_out, v.text);
}
auto Fields(base::Of<FlagsStored> auto& v) {
  return std::tie(v.changed, v.modified);
}
auto Fields(base::Of<Copied> auto& v) {
  return std::tie(v.uid_validity, v.uids);
}
auto Fields(base::Of<Appended> auto& v) {
  return std::tie(v.uid_validity, v.uid);
}
auto Fields(base::Of<DeliveryTarget> auto& v) {
  return std::tie(v.address, v.delivery_id, v.prefix);
}
auto Fields(base::Of<Settled> auto& v) {
  return std::tie(v.queue_partition, v.below, v.except);
}
auto Fields(base::Of<Delivery> auto& v) {
  return std::tie(v.cls, v.internal_date, v.targets, v.need, v.settled);
}
auto Fields(base::Of<Filing::Copy> auto& v) {
  return std::tie(v.mailbox, v.flags);
}
auto Fields(base::Of<Filing> auto& v) {
  return std::tie(v.delivery, v.copies, v.script_revision);
}
auto Fields(base::Of<DeliveryOrigin> auto& v) {
  return std::tie(v.mail_id, v.client_ip, v.helo, v.auth_account, v.protocol, v.aliases, v.mark);
}
auto Fields(base::Of<Delivered> auto& v) {
  return std::tie(v.entry, v.refused);
}
auto Fields(base::Of<ImportedMessage> auto& v) {
  return std::tie(v.uid, v.flags, v.internal_date, v.origin, v.uidl);
}
auto Fields(base::Of<Imported> auto& v) {
  return std::tie(v.uid, v.was_there);
}
auto Fields(base::Of<KnownOrigin> auto& v) {
  return std::tie(v.uid, v.is_here);
}
auto Fields(base::Of<SourceFlags> auto& v) {
  return std::tie(v.origin, v.flags);
}
auto Fields(base::Of<FlagsImported> auto& v) {
  return std::tie(v.changed, v.kept, v.refused);
}
auto Fields(base::Of<AccountValue> auto& v) {
  return std::tie(v.name, v.revision, v.bytes);
}
auto Fields(base::Of<ValueListing> auto& v) {
  return std::tie(v.revision, v.values);
}
auto Fields(base::Of<ValueChange> auto& v) {
  return std::tie(v.name, v.bytes, v.expected_revision);
}
auto Fields(base::Of<ValueBatch> auto& v) {
  return std::tie(v.id, v.created, v.changes);
}
constexpr auto LastOf(FlagsChange /*any*/) {
  return FlagsChange::kRemove;
}
constexpr auto LastOf(MailPart /*any*/) {
  return MailPart::kWhole;
}
void PutField(base::FieldWriter& out, const UidList& uids);
void GetField(base::FieldReader& in, UidList& uids);
// While its values_revision is 0, each of these two has the bytes that cluster versions 2 and 3 know. It is 0 until all
// nodes have version 4, since no value can be written before.
void PutField(base::FieldWriter& out, const Account& account);
void GetField(base::FieldReader& in, Account& account);
// Only as the last thing in a message.
void PutField(base::FieldWriter& out, const Recipient& recipient);
void GetField(base::FieldReader& in, Recipient& recipient);

}  // namespace store

namespace gateway {

// What one node knows of a question about several partitions.
template <class Row>
struct Share {
  std::vector<replog::PartitionId> partitions;  // Those that it has answered for.
  std::vector<Row> rows;
  friend auto Fields(base::Of<Share> auto& v) { return std::tie(v.partitions, v.rows); }
};

constexpr auto LastOf(QueueChange /*any*/) {
  return QueueChange::kRemove;
}
constexpr auto LastOf(QuarantineChange /*any*/) {
  return QuarantineChange::kReclass;
}

namespace wire {

// For a message of another node that cannot be decoded.
base::Error Unreadable();

}  // namespace wire

}  // namespace gateway
