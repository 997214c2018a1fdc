// What is done for single recipients of held mail, what they are told of it, and how a mail is removed. No call drops
// an archive's copy that can still be read.
#include <algorithm>
#include <iterator>
#include <utility>

#include "base/check.h"
#include "base/log.h"
#include "queue/entry.h"
#include "queue/held_mail.h"
#include "queue/mail_queue.h"
#include "queue/mail_queue_state.h"

namespace queue {
namespace {

std::vector<std::uint32_t> CopiesHeldByFilter(const QueuedMail& mail) {
  std::vector<std::uint32_t> copies = ArchiveCopiesLeft(mail);
  std::erase_if(copies, [&mail](std::uint32_t copy) { return !IsHeldByFilter(mail.recipients[copy]); });
  return copies;
}

// Returns whether neither this node nor any replica that answers can read the mail. No archive can get such a mail, so
// its entry would stay for ever.
async::Task<bool> AreBytesLost(MailQueue* queue, QueueId id, std::uint64_t size_bytes) {
  for (std::uint64_t offset = 0; offset < size_bytes; offset += replog::BodyWriter::kPartBytes) {
    const auto piece = co_await queue->ReadBody(id, offset, replog::BodyWriter::kPartBytes);
    if (!piece) co_return piece.error().code() == base::Errc::kCorrupt || piece.error().code() == base::Errc::kNotFound;
  }
  co_return false;
}

void LogRemoval(const QueuedMail& mail, const std::string& by) {
  base::LogWarning(
      "mail_removed",
      {{"id", mail.id.ToString()}, {"from", mail.envelope.sender}, {"bytes", mail.size_bytes}, {"by", by}});
}

}  // namespace

async::Task<base::Result<>> MailQueue::Release(QueueId id, std::vector<std::uint32_t> recipients, mail::Class cls) {
  CHECK(!recipients.empty());
  if (const std::optional<QueuedMail> mail = Show(id)) {
    const auto leaves_filter = [&mail](std::uint32_t i) {
      return i < mail->recipients.size() && IsHeldByFilter(mail->recipients[i]);
    };
    if (std::ranges::any_of(recipients, leaves_filter))
      std::ranges::copy(CopiesHeldByFilter(*mail), std::back_inserter(recipients));
  }
  co_return co_await Control(id, Operation::kRelease, cls, std::move(recipients));
}

async::Task<base::Result<>> MailQueue::Drop(QueueId id, std::vector<std::uint32_t> recipients) {
  CHECK(!recipients.empty());
  if (const std::optional<QueuedMail> mail = Show(id))
    std::erase_if(recipients,
                  [&mail](std::uint32_t i) { return i < mail->recipients.size() && IsArchiveCopy(*mail, i); });
  if (!recipients.empty())
    CO_RETURN_IF_ERROR(co_await Control(id, Operation::kRemove, mail::Class::kHeld, std::move(recipients)));
  co_return co_await ReleaseLoneCopies(id);
}

// After a crash before this the copies stay in quarantine, until it expires or an administrator releases them.
async::Task<base::Result<>> MailQueue::ReleaseLoneCopies(QueueId id) {
  const std::optional<QueuedMail> mail = Show(id);
  if (!mail || !OthersLeft(*mail).empty() || HasVirus(*mail)) co_return base::Result<>();
  std::vector<std::uint32_t> copies = CopiesHeldByFilter(*mail);
  if (copies.empty()) co_return base::Result<>();
  co_return co_await Control(id, Operation::kRelease, mail::Class::kSuspect, std::move(copies));
}

async::Task<base::Result<>> MailQueue::Remove(QueueId id, std::string by) {
  const std::optional<QueuedMail> mail = Show(id);
  const bool has_copies = mail && !ArchiveCopiesLeft(*mail).empty();
  if (!has_copies || OthersLeft(*mail).empty()) {
    if (has_copies && !co_await AreBytesLost(this, id, mail->size_bytes)) {
      co_return base::Error(base::Errc::kDenied,
                            "only a copy for an archive is left of this mail, and such a copy is never removed; "
                            "`posthorn queue release` or `posthorn queue replace-archive` sends it");
    }
    CO_RETURN_IF_ERROR(co_await Control(id, Operation::kRemove, mail::Class::kNormal));
    if (mail) LogRemoval(*mail, by);
    co_return base::Result<>();
  }
  CO_RETURN_IF_ERROR(co_await RemoveAllButCopies(*mail));
  LogRemoval(*mail, by);
  co_return co_await ReleaseLoneCopies(id);
}

// An entry drops single recipients only if they are held, and holds only whole mails. A crash between the entries
// leaves the mail on hold.
async::Task<base::Result<>> MailQueue::RemoveAllButCopies(QueuedMail mail) {
  const auto is_held = [&mail](std::uint32_t i) { return mail.recipients[i].state == RecipientState::kHeld; };
  std::vector<std::uint32_t> others = OthersLeft(mail);
  std::vector<std::uint32_t> stopped;
  if (!std::ranges::all_of(others, is_held)) {
    stopped = ArchiveCopiesLeft(mail);
    std::erase_if(stopped, is_held);
    CO_RETURN_IF_ERROR(co_await Hold(mail.id));
  }
  // The deliveries that were under way may have ended the mail.
  if (Contains(mail.id))
    CO_RETURN_IF_ERROR(co_await Control(mail.id, Operation::kRemove, mail::Class::kNormal, std::move(others)));
  const MailState* const left = state_->FindMail(mail.id);
  if (left == nullptr || stopped.empty()) co_return base::Result<>();
  const base::Result<> released = co_await Control(mail.id, Operation::kRelease, left->cls, std::move(stopped));
  co_return Contains(mail.id) ? released : base::Result<>();
}

async::Task<base::Result<>> MailQueue::ReplaceArchive(QueueId id, std::vector<std::uint32_t> copies,
                                                      std::string archive) {
  CHECK(!copies.empty() && !archive.empty());
  if (FormKnownTo(*state_->log, id.partition) != mail::Form::kTyped) {
    co_return base::Error(base::Errc::kUnsupported,
                          "an archive can be replaced only from cluster version 7 on; upgrade all nodes first, and the "
                          "copies stay in the queue until then");
  }
  CO_RETURN_IF_ERROR(co_await Propose(id.partition, {.mail = id.index,
                                                     .operation = Operation::kReplaceArchive,
                                                     .now = state_->clock->WallNow(),
                                                     .recipients = copies,
                                                     .archive = std::move(archive)}));
  // The apply must not go by the reason of a hold, which replicas may have read differently from old answers.
  const std::optional<QueuedMail> mail = Show(id);
  if (!mail) co_return base::Result<>();
  std::erase_if(copies, [&mail](std::uint32_t i) {
    return i >= mail->recipients.size() || mail->recipients[i].last.hold != queue::Hold::kFailedArchiveCopy;
  });
  if (copies.empty()) co_return base::Result<>();
  co_return co_await Control(id, Operation::kRelease, mail->cls, std::move(copies));
}

async::Task<base::Result<>> MailQueue::TellOfHeld(replog::PartitionId partition, std::vector<NamedInDigest> named,
                                                  Notice digest) {
  replog::Draft draft;
  draft.type = static_cast<std::uint8_t>(EntryType::kDigest);
  draft.cls = digest.envelope.cls;
  draft.stream = mffs::Stream::kTransit;
  draft.meta = DigestEntry{.named = std::move(named),
                           .digest = {.queued_at = state_->clock->WallNow(),
                                      .envelope = InForm(FormToWrite(), std::move(digest.envelope))}}
                   .Encode();
  draft.body = std::move(digest.body);
  CO_RETURN_IF_ERROR(co_await state_->log->Propose(partition, std::move(draft)));
  co_return base::Result<>();
}

}  // namespace queue
