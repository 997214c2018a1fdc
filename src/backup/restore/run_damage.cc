#include "backup/restore/run_damage.h"

#include <algorithm>
#include <functional>
#include <optional>
#include <ranges>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "backup/partition_reader.h"
#include "backup/restore/damaged_extent.h"
#include "backup/restore/row_keys.h"
#include "base/utc_time.h"
#include "collections/readable.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/trace.h"
#include "store/blobs/blob_rows.h"
#include "store/deleted/deleted_rows.h"
#include "store/index/rows.h"
#include "store/site_table.h"

namespace backup {

using base::Result;
using store::RowKind;

namespace {

// Fills in what the header tells, as far as it is readable. `prefix` has the fields that stand before the body.
Result<> DescribeByHeader(Repository* repository, std::string_view prefix, const BodyEntry& body,
                          DamagedMessage* message) {
  constexpr std::size_t kFieldBytesMax = 200;
  std::string header(prefix);
  if (!body.extents.empty()) {
    // As a later extent, so that a notice has no subject of its own.
    ASSIGN_OR_RETURN(const auto start, ReadDamagedExtent(repository, body.extents.front(), 1));
    header += start.value_or("");
  }
  header.resize(mail::HeaderSize(header));
  const auto field = [&header](std::string_view name) {
    return std::string(mail::Trim(mail::Unfold(mail::FindHeader(header, name).value_or(""))).substr(0, kFieldBytesMax));
  };
  if (message->id.empty()) message->id = mail::MailIdOf(header);
  if (message->sender.empty()) message->sender = field("Return-Path");
  message->subject = field("Subject");
  message->message_id = field("Message-ID");
  return {};
}

// The accounts and mailboxes of a partition, by their numbers.
struct PartitionNames {
  std::map<std::uint32_t, std::string> accounts;
  std::map<std::uint32_t, store::MailboxRow> mailboxes;

  Result<> Add(const Row& row) {
    if (row.key.size() != kRowNumberEnd) return {};
    if (store::AccountRow account; KindOfRow(row) == RowKind::kAccount && account.DecodeFrom(row.value))
      accounts[NumberOfRow(row)] = std::move(account.address);
    if (store::MailboxRow mailbox; KindOfRow(row) == RowKind::kMailbox && mailbox.DecodeFrom(row.value))
      mailboxes[NumberOfRow(row)] = std::move(mailbox);
    return {};
  }
};

// Nothing: the row is no message, or has another body.
Result<std::optional<DamagedMessage>> DamagedMessageIn(Repository* repository, const Row& row,
                                                       const DamagedBodies& bodies, PartitionNames* names) {
  DamagedMessage message;
  if (store::MessageRow kept; IsMessageRow(row) && kept.DecodeFrom(row.value) && bodies.contains(kept.body)) {
    const store::MailboxRow& mailbox = names->mailboxes[NumberOfRow(row)];
    message = {.date = base::WallTime(std::chrono::microseconds(kept.date_us)),
               .size_bytes = kept.size_bytes,
               .account = names->accounts[mailbox.account],
               .mailbox = collections::ReadableMailboxName(mailbox.name),
               .uid = store::KeyU32(row.key, kRowNumberEnd + 1)};
    RETURN_IF_ERROR(DescribeByHeader(repository, kept.prefix, bodies.at(kept.body), &message));
    return std::optional(std::move(message));
  }
  if (store::BlobRow blob;
      KindOfRow(row) == RowKind::kBlob && blob.DecodeFrom(row.value) && bodies.contains(blob.body)) {
    return std::optional(DamagedMessage{.place = DamagedMessage::Place::kBlob,
                                        .date = blob.created,
                                        .size_bytes = blob.size_bytes,
                                        .account = names->accounts[NumberOfRow(row)]});
  }
  if (KindOfRow(row) != RowKind::kDeleted || row.key.size() <= kRowNumberEnd) return std::optional<DamagedMessage>();
  store::DeletedRow deleted;
  if (!deleted.DecodeFrom(row.value) || !bodies.contains(deleted.body)) return std::optional<DamagedMessage>();
  message = {.place = DamagedMessage::Place::kDeleted,
             .date = deleted.item.internal_date,
             .size_bytes = deleted.item.size_bytes,
             .account = names->accounts[NumberOfRow(row)],
             .mailbox = collections::ReadableMailboxName(deleted.item.mailbox_name),
             .uid = deleted.item.uid};
  RETURN_IF_ERROR(DescribeByHeader(repository, deleted.prefix, bodies.at(deleted.body), &message));
  return std::optional(std::move(message));
}

std::string OfSavedNode(const SavedNode& node) {
  return node.number == 0 ? "" : fmt::format(" of node {}", node.number);
}

Result<> NameDamageInQueuePiece(Repository* repository, replog::PartitionId partition, const StatePiece& piece,
                                const DamagedBodies& bodies, RunDamage* damage) {
  ASSIGN_OR_RETURN(const std::vector<queue::SavedMail> mails, queue::DecodePiece(piece.bytes));
  for (const queue::SavedMail& mail : mails) {
    const auto body = bodies.find(mail.index.value());
    if (body != bodies.end()) RETURN_IF_ERROR(NameDamagedQueuedMail(repository, partition, mail, body->second, damage));
  }
  return {};
}

Result<> FindPartitionDamage(Repository* repository, const Manifest& manifest, const SavedPartition& partition,
                             std::span<const BlobId> lost, RunDamage* damage) {
  PartitionReader reader(repository, partition);
  DamagedBodies bodies;
  RETURN_IF_ERROR(reader.VisitPieces([&](const StatePiece& piece) -> Result<> {
    for (const BodyEntry& body : piece.bodies) {
      bool is_damaged = !body.is_complete();
      body.VisitBlobs([&](const BlobId& id) { is_damaged = is_damaged || std::ranges::binary_search(lost, id); });
      if (is_damaged) bodies.emplace(body.number, body);
    }
    if (!partition.is_queue() || bodies.empty()) return {};
    return NameDamageInQueuePiece(repository, partition.id, piece, std::exchange(bodies, {}), damage);
  }));
  if (!reader.lost().empty()) return NameLostState(repository, manifest, partition.id, damage);
  if (!bodies.empty()) RETURN_IF_ERROR(NameDamagedMessages(repository, partition, bodies, damage));
  return {};
}

}  // namespace

std::string DamagedMessage::ToString() const {
  std::string text = place == Place::kQueue
                         ? fmt::format("queued message {} to {}", queue_id, fmt::join(recipients, ", "))
                         : fmt::format("{}, {}, UID {}{}", account.empty() ? "a removed account" : account, mailbox,
                                       uid, place == Place::kDeleted ? " (deleted)" : "");
  if (place == Place::kBlob) text = "an upload or a scheduled message of " + account;
  text += fmt::format(": {} bytes, received {}", size_bytes,
                      base::FormatUtc(std::chrono::floor<std::chrono::seconds>(date)));
  for (const auto& [label, value] :
       {std::pair("from", &sender), {"subject", &subject}, {"Message-ID", &message_id}, {"id", &id}}) {
    if (!value->empty()) text += fmt::format(", {} {}", label, *value);
  }
  return text;
}

void RunDamage::Add(DamagedMessage message) {
  message_count += 1;
  if (messages.size() < kMessagesMax) messages.push_back(std::move(message));
}

Result<std::set<std::uint32_t>> NameDamagedMessages(Repository* repository, const SavedPartition& partition,
                                                    const DamagedBodies& bodies, RunDamage* damage) {
  PartitionReader reader(repository, partition);
  PartitionNames names;
  RETURN_IF_ERROR(reader.VisitOtherRows("", std::bind_front(&PartitionNames::Add, &names)));
  std::set<std::uint32_t> mailboxes;
  RETURN_IF_ERROR(reader.VisitRows("", [&](const Row& row) -> Result<> {
    ASSIGN_OR_RETURN(std::optional<DamagedMessage> message, DamagedMessageIn(repository, row, bodies, &names));
    if (!message.has_value()) return {};
    if (message->place == DamagedMessage::Place::kMailbox) mailboxes.insert(NumberOfRow(row));
    damage->Add(*std::move(message));
    return {};
  }));
  return mailboxes;
}

Result<> NameDamagedQueuedMail(Repository* repository, replog::PartitionId partition, const queue::SavedMail& mail,
                               const BodyEntry& body, RunDamage* damage) {
  DamagedMessage message{.place = DamagedMessage::Place::kQueue,
                         .date = mail.queued_at,
                         .size_bytes = mail.body.size_bytes,
                         .id = mail.envelope.id,
                         .sender = "<" + mail.envelope.sender + ">",
                         .queue_id = queue::QueueId{partition, mail.index}.ToString()};
  for (std::size_t i = 0; i < mail.recipients.size(); ++i) {
    const queue::RecipientState state = mail.recipients[i].state;
    if (state == queue::RecipientState::kWaiting || state == queue::RecipientState::kHeld)
      message.recipients.push_back(mail.envelope.recipients[i].address);
  }
  RETURN_IF_ERROR(DescribeByHeader(repository, "", body, &message));
  damage->Add(std::move(message));
  return {};
}

Result<> NameLostState(Repository* repository, const Manifest& manifest, replog::PartitionId partition,
                       RunDamage* damage) {
  const SavedPartition* const saved = manifest.FindPartition(partition);
  damage->losses[partition] = RunDamage::kAll;
  if (partition >= replog::kFirstQueuePartition) {
    damage->others.push_back(
        fmt::format("{} queued messages whose ids begin with {:08x} are lost, with their envelopes",
                    saved != nullptr ? "some" : "all", partition.value()));
    return {};
  }
  PartitionNames names;
  if (saved != nullptr) {
    const std::string accounts(1, static_cast<char>(RowKind::kAccount));
    RETURN_IF_ERROR(
        PartitionReader(repository, *saved).VisitOtherRows(accounts, std::bind_front(&PartitionNames::Add, &names)));
  }
  damage->lacks_accounts = true;
  damage->others.push_back(fmt::format(
      "mailbox partition {} is {}, so a full restore lacks {}its accounts{}{}; bring them back with `restore --account`",
      partition.value(), saved != nullptr ? "damaged" : "not in the backup",
      partition == store::PartitionOf(store::kSiteTableAccount)
          ? "the site's domains, aliases, roles and DKIM keys, and "
          : "",
      names.accounts.empty() ? "" : ": ", fmt::join(names.accounts | std::views::values, ", ")));
  return {};
}

void NameLostFile(const SavedNode& node, const SavedFile& file, RunDamage* damage) {
  damage->others.push_back(fmt::format(
      "the copy of {}{} is damaged", file.path.empty() ? "the cluster's configuration" : file.path, OfSavedNode(node)));
}

void NameLostHistory(const SavedNode& node, RunDamage* damage) {
  std::string sentence =
      fmt::format("a part of the history{} is lost, which only `posthorn trace` needs", OfSavedNode(node));
  if (std::ranges::count(damage->others, sentence) > 0) return;
  damage->others.push_back(std::move(sentence));
  damage->others_of_history += 1;
}

Result<RunDamage> FindRunDamage(Repository* repository, const Manifest& manifest, std::span<const BlobId> lost) {
  RunDamage damage;
  for (const SavedPartition& partition : manifest.partitions) {
    if (!lost.empty() || partition.sizes.bodies_incomplete > 0)
      RETURN_IF_ERROR(FindPartitionDamage(repository, manifest, partition, lost, &damage));
  }
  for (const replog::PartitionId partition : manifest.partitions_missing)
    RETURN_IF_ERROR(NameLostState(repository, manifest, partition, &damage));
  const auto is_lost = [lost](const BlobId& id) { return std::ranges::binary_search(lost, id); };
  for (const SavedNode& node : manifest.nodes) {
    for (const SavedFile& file : node.files) {
      if (std::ranges::any_of(file.blobs, is_lost)) NameLostFile(node, file, &damage);
    }
    if (std::ranges::any_of(node.history, is_lost, &SavedEvents::blob)) NameLostHistory(node, &damage);
  }
  return damage;
}

}  // namespace backup
