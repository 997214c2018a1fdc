// Whether the client knows that we have its mail. docs/design/mail-flow.md, "Deduplication"
#include <utility>

#include "async/deadline.h"
#include "smtp/server/session.h"

namespace smtp {

Answers* Session::AnswersOf(const Services& services) {
  Answers* const far = services.far_answers ? services.far_answers() : nullptr;
  return far != nullptr ? far : services.answers;
}

std::unique_ptr<Answer> Session::BeginAnswer(MailMark mark) {
  return open_answers_->Begin(std::move(mark), connection_.get());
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
