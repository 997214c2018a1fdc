#include "history/watch.h"

#include "history/entry_events.h"
#include "queue/entry.h"

namespace history {
namespace {

bool IsRefusedMail(const queue::MailQueue& queue, const replog::EntryView& entry) {
  if (static_cast<queue::EntryType>(entry.type) != queue::EntryType::kEnqueue) return false;
  return !queue.TakesMail(entry.partition, queue::EnqueueEntry::TicketMarkIn(entry.meta));
}

}  // namespace

async::Task<base::Result<replog::Index>> Watch::WriteSnapshot(replog::PartitionId partition,
                                                              replog::SnapshotWriter* writer) {
  ASSIGN_OR_CO_RETURN(const replog::Index reached, co_await machine_->WriteSnapshot(partition, writer));
  // The entries up to there may be cut off once this returns.
  co_await history_->AwaitWritten(partition);
  co_return reached;
}

void Watch::AddEvent(Event event, std::string_view header, Entry entry) {
  if (auto* const arrival = std::get_if<Arrival>(&event.what)) {
    Headline headline = HeadlineOf(header);
    headline.footer = std::move(arrival->headline.footer);
    arrival->headline = std::move(headline);
  }
  history_->Add(event, entry);
}

void MailboxWatch::Apply(const replog::EntryView& entry, std::function<void(base::Result<std::string>)> done) {
  if (history_->Wants(entry.partition, entry.index)) {
    if (auto event = EventOfMailboxEntry(entry, queue_->FormToWrite()); event.has_value())
      AddEvent(*std::move(event), entry.mail_header);
  }
  machine_->Apply(entry, std::move(done));
}

void QueueWatch::Apply(const replog::EntryView& entry, std::function<void(base::Result<std::string>)> done) {
  if (!history_->Wants(entry.partition, entry.index) || IsRefusedMail(*queue_, entry)) {
    machine_->Apply(entry, std::move(done));
    return;
  }
  auto event = EventOfQueueEntry(entry);
  auto notice = NoticeIn(entry);
  const auto* const control = event.has_value() ? std::get_if<Control>(&event->what) : nullptr;
  // The mail may have left the queue just before: then nothing is done to it.
  const bool is_idle = control != nullptr && !queue_->Contains({entry.partition, control->mail});
  if (event.has_value() && !is_idle)
    AddEvent(*std::move(event), entry.mail_header, notice.has_value() ? Entry::kGoesOn : Entry::kEnds);
  if (notice.has_value()) AddEvent(*std::move(notice), entry.mail_header);
  machine_->Apply(entry, std::move(done));
}

std::optional<Event> QueueWatch::NoticeIn(const replog::EntryView& entry) const {
  if (static_cast<queue::EntryType>(entry.type) != queue::EntryType::kOutcomeWithNotice) return std::nullopt;
  const auto both = queue::OutcomeWithNoticeEntry::Decode(entry.meta);
  // One that tells nothing new is not queued.
  const bool is_queued = both.has_value() && queue_->TakesNotice(entry.partition, both->outcome);
  return is_queued ? ArrivalOfQueueEntry(entry) : std::nullopt;
}

}  // namespace history
