#include "salvage/segments/backup_mail.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "mffs/check/image_scan.h"
#include "mffs/check/volume_check.h"
#include "mffs/finding.h"
#include "mffs/recovery/recovery.h"
#include "replog/slot_map.h"
#include "salvage/account_settings.h"
#include "salvage/segments/backup_check.h"
#include "store/hidden_folders.h"
#include "store/site_table.h"

namespace salvage {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using filter::known::SenderLists;

BackupMail::BackupMail(BackupDevice* backup, std::uint64_t records_max)
    : reader_(backup, backup->geometry(), mffs::kSurveyDeadline), records_({.records_max = records_max}) {}

Task<Result<std::unique_ptr<BackupMail>>> BackupMail::Load(BackupDevice* backup, BackupMailOptions options) {
  auto mail = std::unique_ptr<BackupMail>(new BackupMail(backup, options.records_max));
  ASSIGN_OR_CO_RETURN(const mffs::Recovered recovered,
                      co_await mffs::Recover(backup, mffs::kSurveyDeadline, mffs::RecoveryBase::kSuperblock));
  bool fits_checkpoint = recovered.report.corruptions.empty() && !backup->LacksOwnCheckpoint();
  mffs::ImageScanOptions scan;
  scan.visit = [&, records = &mail->records_, left = &mail->left_](const mffs::SurveyedRecord& record) {
    if (IsOfOtherHistory(recovered.table, record.location, record.lsn)) fits_checkpoint = false;
    left->Add(record);
    records->Add({.key = record.header.key,
                  .location = record.location,
                  .lsn = record.lsn,
                  .head = record.head,
                  .body = record.body,
                  .is_readable = record.body_is_readable,
                  .is_live = true,
                  .is_copy = (record.header.flags & mffs::RecordHeader::kCopy) != 0});
  };
  scan.only_segments.emplace();
  for (const CopiedSegment& copied : backup->run().volume.segments) scan.only_segments->push_back(copied.segment);
  scan.progress = [&options](std::uint64_t done, std::uint64_t total) {
    if (options.progress) options.progress("segments", done, total);
  };
  co_await mffs::ScanImage(backup, backup->geometry(), std::move(scan));
  CO_RETURN_IF_ERROR(co_await mail->records_.Finish(&mail->reader_));

  MailStateOptions state_options{.index_folder = options.scratch_folder};
  state_options.progress = [&options](std::uint64_t done, std::uint64_t total) {
    if (options.progress) options.progress("logs", done, total);
  };
  if (!recovered.base.owner_state.empty()) {
    ASSIGN_OR_CO_RETURN(mail->checkpoint_, replog::OwnerState::Decode(recovered.base.owner_state));
    state_options.owner_state = mail->checkpoint_;
    mail->records_.NoteCheckpoint(mail->checkpoint_, false);
  }
  mffs::Findings findings;
  ASSIGN_OR_CO_RETURN(const auto state,
                      co_await MailState::Load(&mail->reader_, &mail->records_, std::move(state_options), &findings));
  CO_RETURN_IF_ERROR(mail->TakeAccount(state.get(), options.address));
  if (!fits_checkpoint) mail->is_complete_ = false;
  if (!mail->is_complete_) mail->AddUnlistedMailboxes();
  mail->ReadSiteTable(state.get(), options.address);
  co_return mail;
}

// A partition that has moved to other nodes replays like any other, but shows the accounts as they were when it left.
// Its log is first kept whole. Then it is erased: the checkpoint no longer names it, but its records stay until their
// segments are cleaned.
bool BackupMail::Holds(replog::PartitionId partition) const {
  if (left_.HasLeft(partition)) return false;
  return !records_.is_of_cluster() ||
         std::ranges::find(checkpoint_.partitions, partition, &replog::OwnerState::PartitionState::partition) !=
             checkpoint_.partitions.end();
}

Result<> BackupMail::TakeAccount(MailState* state, const std::string& address) {
  auto account = state->mailboxes().FindAccount(address);
  if (!account && account.error().code() != Errc::kNotFound) return std::move(account).error();
  const replog::PartitionId partition =
      account ? store::PartitionOf(account->id)
              : replog::MailboxPartitionOfSlot(replog::SlotOf(address), checkpoint_.mailbox_partitions);
  if (!Holds(partition)) return Error(Errc::kNotFound, "there is no account " + address);
  is_complete_ = state->IsComplete(partition);
  if (!account && !is_complete_) {
    return Error(Errc::kCorrupt, fmt::format("the log that would have the account {} is damaged", address));
  }
  ASSIGN_OR_RETURN(account_, std::move(account));
  ASSIGN_OR_RETURN(values_, state->ValuesOf(account_.id));
  state->mailboxes().Rewind();
  for (;;) {
    ASSIGN_OR_RETURN(auto message, state->mailboxes().Next());
    if (!message.has_value()) return {};
    // AddUnlistedMailboxes() would take a folder of withdrawn mail for one whose name was lost.
    if (message->address == address && !store::IsWithdrawnFolder(message->mailbox_name))
      messages_.push_back(*std::move(message));
  }
}

// Damage may have taken the name of a mailbox and left its mail.
void BackupMail::AddUnlistedMailboxes() {
  std::vector<store::Mailbox>& mailboxes = account_.mailboxes;
  for (const store::SalvagedMessage& message : messages_) {
    if (store::IsCollectionFolder(message.mailbox_name)) continue;
    const auto at = std::ranges::lower_bound(mailboxes, message.mailbox_name, {}, &store::Mailbox::name);
    if (at != mailboxes.end() && at->name == message.mailbox_name) continue;
    mailboxes.insert(at, {.id = store::MakeId<store::MailboxId>(message.partition, message.mailbox),
                          .name = message.mailbox_name,
                          .subscribed = true,
                          .uid_validity = message.uid_validity,
                          .keywords = {}});
  }
}

void BackupMail::ReadSiteTable(MailState* state, const std::string& address) {
  const Result<SalvagedValues> table = state->ValuesOf(store::kSiteTableAccount);
  if (!table) {
    listed_senders_ = Error(table.error());
    site_rows_ = Error(table.error());
    return;
  }
  const SiteRowFilter filter(account_.id, address, address);
  for (const store::AccountValue& row : table->values) {
    if (filter.Selects(row.name, row.bytes)) site_rows_->push_back(row);
  }
  Result<std::string> older = std::string();
  if (has_older_senders()) older = state->mailboxes().ReadSiteValue(std::string(SenderLists::kSiteValueName));
  if (older || older.error().code() == Errc::kNotFound) {
    listed_senders_ = ListedSendersOf(address, *site_rows_, older.value_or(""));
  } else {
    listed_senders_ = std::move(older).error();
  }
}

Task<Result<std::string>> BackupMail::Read(const store::SalvagedMessage* message) const {
  std::string bytes = message->prefix;
  if (message->body == 0) co_return bytes;
  BodySource source(&reader_, &records_);
  const BodyLayout layout = source.LayoutOf({.partition = message->partition,
                                             .body = replog::BodyId(message->body),
                                             .size_bytes = message->size_bytes - message->prefix.size(),
                                             .places = message->body_ref});
  const auto damaged = [message](std::string_view problem) {
    return Error(Errc::kCorrupt, fmt::format("the mail with UID {} in {} is damaged in the backup: {}", message->uid,
                                             message->mailbox_name, problem));
  };
  if (!layout.CanBeRescued()) co_return damaged(layout.Problem());
  for (const BodyPiece& piece : layout.pieces) {
    for (const BodyBytes& part : co_await source.Read(replog::BodyId(message->body), piece)) bytes += part.bytes;
  }
  if (bytes.size() != message->size_bytes) co_return damaged("it cannot be unpacked");
  co_return bytes;
}

}  // namespace salvage
