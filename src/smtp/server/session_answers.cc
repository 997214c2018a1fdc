// Whether the client knows that we have its mail. docs/design/mail-flow.md, "Deduplication"
#include <algorithm>

#include "async/deadline.h"
#include "base/log.h"
#include "smtp/server/session.h"

namespace smtp {

Answers* Session::AnswersOf(const Services& services) {
  Answers* const far = services.far_answers ? services.far_answers() : nullptr;
  return far != nullptr ? far : services.answers;
}

// Once a mail, behind its last byte.
MailMark Session::MarkOfMail() {
  MailMark mark;
  digest_->Update(std::string_view("\0", 1));
  digest_->Update(transaction_->sender());
  mark.digest = digest_->Finish();
  for (const Accepted& accepted : transaction_->recipients()) {
    mark.recipients.push_back(MailMark::ChecksumOf(accepted.recipient.address));
  }
  std::ranges::sort(mark.recipients);
  const auto doubles = std::ranges::unique(mark.recipients);
  mark.recipients.erase(doubles.begin(), doubles.end());
  return mark;
}

// False: the mail may be one that comes again. That is found out before all that may have changed since it was
// accepted, as its verdict and the room that its recipients have.
bool Session::BeginAnswer() {
  answer_ = open_answers_->Begin(MarkOfMail(), connection_.get());
  return answer_->IsFirst();
}

// The recipients who have the mail, because it was accepted before and its client has sent it again.
async::Task<void> Session::LeaveOutRepeated() {
  const auto found = co_await answer_->TakeRepeated();
  if (!found) co_return body_->Refuse(RefuseFor(found.error()));
  const std::vector<std::uint32_t>& repeated = *found;
  if (repeated.empty()) co_return;
  transaction_->RemoveRecipients([&repeated](const Accepted& accepted) {
    return std::ranges::binary_search(repeated, MailMark::ChecksumOf(accepted.recipient.address));
  });
  base::LogInfo("mail_repeated", {{"id", transaction_->id()},
                                  {"from", transaction_->sender()},
                                  {"client", connection_->peer().ip},
                                  {"recipients", repeated.size()},
                                  {"note", "duplicate of an accepted mail whose 250 the client had not received"}});
}

void Session::BeginAttempt(replog::PartitionId partition) {
  const std::optional<base::WallTime> given = answer_->date();
  attempt_ = {.partition = partition, .date = given ? *given : services_->clock->WallNow()};
}

// The client has said more, or we are about to leave.
void Session::NoteArrival() {
  // What could not be written has not arrived either.
  if (answers_.empty() || !out_.empty() || !connection_->ReceiptOfWritten().has_all) return;
  for (const std::unique_ptr<Answer>& answer : answers_) answer->Arrived();
  answers_.clear();
}

// The client has closed its side, or has asked us to close ours before it could read the answer to its mail: what it
// says to that answer is under way.
async::Task<void> Session::AwaitArrival() {
  constexpr std::chrono::milliseconds kWaitMax{1'000};
  for (std::chrono::milliseconds wait{1};; wait *= 2) {
    NoteArrival();
    if (answers_.empty()) co_return;
    const bool is_gone = !out_.empty() || connection_->ReceiptOfWritten().peer == net::Receipt::Peer::kGone;
    if (is_gone || wait > kWaitMax) break;
    co_await async::Sleep(wait);
  }
  answers_.clear();
}

}  // namespace smtp
