#include "salvage/backup_mail.h"

#include <utility>

#include <fmt/format.h>

#include "mffs/finding.h"
#include "mffs/image_scan.h"
#include "mffs/recovery.h"
#include "mffs/volume_check.h"
#include "replog/format.h"
#include "salvage/mail_state.h"

namespace salvage {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;

BackupMail::BackupMail(BackupDevice* backup, std::uint64_t records_max)
    : reader_(backup, backup->geometry(), mffs::kSurveyDeadline), records_({.records_max = records_max}) {}

Task<Result<std::unique_ptr<BackupMail>>> BackupMail::Load(BackupDevice* backup, BackupMailOptions options) {
  auto mail = std::unique_ptr<BackupMail>(new BackupMail(backup, options.records_max));
  mffs::ImageScanOptions scan;
  scan.visit = [records = &mail->records_](const mffs::SurveyedRecord& record) {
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
  for (const mffs::CopiedSegment& copied : backup->run().volume.segments) scan.only_segments->push_back(copied.segment);
  scan.progress = [&options](std::uint64_t done, std::uint64_t total) {
    if (options.progress) options.progress("segments", done, total);
  };
  co_await mffs::ScanImage(backup, backup->geometry(), std::move(scan));
  CO_RETURN_IF_ERROR(co_await mail->records_.Finish(&mail->reader_));

  MailStateOptions state_options{.index_folder = options.scratch_folder};
  state_options.progress = [&options](std::uint64_t done, std::uint64_t total) {
    if (options.progress) options.progress("logs", done, total);
  };
  ASSIGN_OR_CO_RETURN(const mffs::Recovered recovered,
                      co_await mffs::Recover(backup, mffs::kSurveyDeadline, mffs::RecoveryBase::kSuperblock));
  if (!recovered.base.owner_state.empty()) {
    ASSIGN_OR_CO_RETURN(state_options.owner_state, replog::OwnerState::Decode(recovered.base.owner_state));
  }
  mffs::Findings findings;
  ASSIGN_OR_CO_RETURN(const auto state,
                      co_await MailState::Load(&mail->reader_, &mail->records_, std::move(state_options), &findings));
  auto account = state->mailboxes().FindAccount(options.address);
  if (!account) co_return std::move(account).error().In(backup->name());
  mail->account_ = *std::move(account);
  state->mailboxes().Rewind();
  for (;;) {
    ASSIGN_OR_CO_RETURN(auto message, state->mailboxes().Next());
    if (!message.has_value()) break;
    if (message->address == options.address) mail->messages_.push_back(*std::move(message));
  }
  co_return mail;
}

Task<Result<std::string>> BackupMail::Read(const store::SalvagedMessage* message) const {
  std::string bytes = message->prefix;
  if (message->body == 0) co_return bytes;
  const BodySource source(&reader_, &records_);
  const BodyLayout layout = source.LayoutOf({.partition = message->partition,
                                             .body = replog::BodyId(message->body),
                                             .size_bytes = message->size_bytes - message->prefix.size(),
                                             .places = message->body_ref});
  if (!layout.IsReadable()) {
    co_return Error(Errc::kCorrupt, fmt::format("the mail with UID {} in {} is damaged in the backup: {}", message->uid,
                                                message->mailbox_name, layout.Problem()));
  }
  for (const BodyPiece& piece : layout.pieces) {
    for (const BodyBytes& part : co_await source.Read(replog::BodyId(message->body), piece)) bytes += part.bytes;
  }
  co_return bytes;
}

}  // namespace salvage
