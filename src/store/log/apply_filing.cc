// The apply of a delivery whose mailboxes a Sieve script has chosen.
#include <algorithm>

#include "store/deleted/deleted_rows.h"
#include "store/index/account_rows.h"
#include "store/index/message_rows.h"
#include "store/index/quota_rows.h"
#include "store/log/apply.h"
#include "store/names.h"

namespace store {
namespace {

struct Destination {
  OpenMailbox mailbox;
  const EntryFlags* flags = nullptr;
};

// Each mailbox once, with the flags of the first copy that goes there.
std::vector<Destination> DestinationsOf(Changeset& changes, replog::PartitionId partition, const FileEntry& entry) {
  std::vector<Destination> destinations;
  for (const FileEntry::Copy& copy : entry.copies) {
    const std::uint32_t number =
        MailboxOfDelivery(changes, partition, entry.delivery.targets.front().account, copy.mailbox);
    MailboxRow* const row = changes.FindMailbox(partition, number);
    const bool is_repeated =
        std::ranges::any_of(destinations, [number](const Destination& other) { return other.mailbox.id == number; });
    if (row->uid_next != UINT32_MAX && !is_repeated) destinations.push_back({{partition, number, row}, &copy.flags});
  }
  return destinations;
}

void KeepDiscarded(Changeset& changes, replog::PartitionId partition, std::uint32_t account, const MessageRow& row) {
  DeletedRows deleted(&changes, partition, account);
  deleted.Add(DeletedRowOf({.kind = DeletedKind::kDiscarded,
                            .deleted_at = base::WallTimeOf(row.date_us),
                            .mailbox = MakeId<MailboxId>(partition, account),
                            .mailbox_name = std::string(kInbox)},
                           0, row, {}));
  deleted.Write();
}

// Returns the number of references to the body.
base::Result<std::uint32_t> FileOnce(Changeset& changes, replog::PartitionId partition, const FileEntry& entry,
                                     const replog::BodyRef& body) {
  const DeliverEntry::Target& target = entry.delivery.targets.front();
  if (changes.FindMailbox(partition, target.account) == nullptr) return NoAccount();
  const bool has_id = target.delivery_id.form != mail::DeliveryId::Form::kNone;
  if (has_id && changes.KnowsDeliveryId(partition, target.account, target.delivery_id)) return 0;
  MessageRow row;
  row.date_us = entry.delivery.date_us;
  row.body = body.empty() ? 0 : body.id.value();
  row.prefix = target.prefix;
  row.size_bytes = body.size_bytes + target.prefix.size();
  const std::vector<Destination> destinations = DestinationsOf(changes, partition, entry);
  if (destinations.empty() && !entry.copies.empty()) return NoUidsLeft();
  const Usage more{.bytes = row.size_bytes * destinations.size(), .mails = destinations.size()};
  if (!destinations.empty() && !TakesMore(changes, partition, target.account, entry.quota, more)) return OverQuota();
  if (has_id) changes.AddDeliveryId(partition, target.account, target.delivery_id);
  if (destinations.empty()) {
    if (entry.keeps_discarded) KeepDiscarded(changes, partition, target.account, row);
    return entry.keeps_discarded ? 1 : 0;
  }
  WarningWatch watch(changes, partition, target.account);
  for (const auto& [mailbox, flags] : destinations) {
    row.system = flags->system & mail::kAllSystemFlags;
    row.keywords.clear();
    // A mailbox that has no room for more keywords still takes the mail.
    if (!flags->keywords.empty()) row.keywords = AddKeywords(changes, mailbox, flags->keywords).value_or(row.keywords);
    AddMessage(changes, mailbox, row);
  }
  watch.Added(entry.quota);
  return static_cast<std::uint32_t>(destinations.size());
}

}  // namespace

base::Result<std::string> Apply(Changeset& changes, replog::PartitionId partition, const FileEntry& entry,
                                const replog::BodyRef& body) {
  // Keywords, deleted mail and settled ids are read from rows that the batch may hold. First of all, since flushing may
  // forget mailboxes.
  const bool has_keywords =
      std::ranges::any_of(entry.copies, [](const auto& copy) { return !copy.flags.keywords.empty(); });
  if (has_keywords || entry.copies.empty() || !entry.delivery.settled.empty()) RETURN_IF_ERROR(changes.Flush());
  changes.AdvanceTime(partition, entry.delivery.date_us, entry.delivery.ids_kept_hours);
  base::Result<std::uint32_t> references = FileOnce(changes, partition, entry, body);
  changes.AddBody(body, partition, references.value_or(0));
  for (const DeliverEntry::Settled& mark : entry.delivery.settled) {
    changes.RaiseWatermark(partition, mark.queue_partition, mark.mark);
  }
  RETURN_IF_ERROR(std::move(references));
  return std::string();
}

}  // namespace store
