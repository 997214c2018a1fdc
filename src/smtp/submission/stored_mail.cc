#include "smtp/submission/stored_mail.h"

#include <algorithm>
#include <iterator>
#include <utility>

#include "async/turn.h"
#include "mail/header/header_watch.h"
#include "mail/line_ends.h"

namespace smtp {

using async::Task;
using base::Result;

namespace {

constexpr std::uint64_t kStoredPieceBytes = 64u << 10;

class TicketAnswer final : public Answer {
 public:
  TicketAnswer(queue::TicketMark mark, const std::vector<std::uint32_t>& queued) : mark_(std::move(mark)) {
    std::ranges::set_intersection(mark_.recipients, queued, std::back_inserter(repeated_));
    std::erase_if(mark_.recipients, [this](std::uint32_t one) { return std::ranges::binary_search(repeated_, one); });
  }

  bool IsFirst() const override { return repeated_.empty(); }
  Task<Result<std::vector<std::uint32_t>>> TakeRepeated() override { co_return repeated_; }
  std::string EncodedMark() const override { return mark_.Encode(); }
  std::optional<base::WallTime> date() const override { return std::nullopt; }
  // Whoever voids the ticket learns all this from the queue.
  void Stored(replog::PartitionId /*partition*/, replog::Index /*entry*/) override {}
  void MayBeStored(StoreAttempt /*attempt*/) override {}
  void Arrived() override {}

 private:
  queue::TicketMark mark_;
  std::vector<std::uint32_t> repeated_;
};

}  // namespace

Task<std::optional<Refusal>> StoredMail::Send(ClientFacts client) {
  client.has_ticket = true;
  if (auto refusal = co_await submission_->BeginMessage(client, this)) co_return refusal;
  replog::BodyWriter writer = submission_->intake()->NewBody();
  const std::string trace = submission_->TraceFields({.client_ip = client.ip, .protocol = client.protocol});
  if (const Result<> written = co_await writer.Write(trace); !written) co_return RefusalOf(written.error());
  SubmissionHeader header(submission_->FieldsToAdd().value_or(MissingFields()));
  mail::UnfitLineWatch unfit_lines;
  const Result<std::uint32_t> received_fields = co_await Copy(&header, &unfit_lines, &writer);
  if (!received_fields) co_return RefusalOf(received_fields.error());
  if (header.is_too_long()) co_return Refusal{552, "5.3.4 The header is longer than this server accepts"};
  // The ticket recognises a repetition, so the bytes are not hashed.
  mail::Digest digest;
  IntakeOutcome outcome = co_await submission_->Send(
      {std::move(writer), trace.size(), *received_fields, &digest, unfit_lines.found()}, &header);
  co_return outcome.is_accepted() ? std::nullopt : std::optional(std::move(outcome.refusal));
}

Task<Result<std::uint32_t>> StoredMail::Copy(SubmissionHeader* header, mail::UnfitLineWatch* unfit_lines,
                                             replog::BodyWriter* writer) {
  filter::Inspection* const inspection = submission_->intake()->inspection();
  mail::LineEndNormalizer line_ends;
  mail::HeaderWatch watch;
  async::Turn turn;
  bool holds_header = true;
  for (std::uint64_t offset = 0; offset < source_.size_bytes && !header->is_too_long();) {
    const std::uint64_t size = std::min(kStoredPieceBytes, source_.size_bytes - offset);
    ASSIGN_OR_CO_RETURN(const std::string stored, co_await source_.read(offset, size));
    if (stored.size() != size) co_return base::Error(base::Errc::kCorrupt, "the stored mail is cut short");
    offset += size;
    const bool is_last = offset == source_.size_bytes;
    std::string piece;
    line_ends.Append(stored, piece);
    if (is_last) line_ends.Finish(piece);
    watch.Add(piece);
    unfit_lines->Add(piece);
    if (inspection != nullptr) inspection->Add(piece);
    if (holds_header) {
      header->Add(piece);
      holds_header = !header->is_whole() && !is_last;
      if (holds_header) continue;
      piece = header->Mend();
    }
    CO_RETURN_IF_ERROR(co_await writer->Write(piece));
    if (turn.IsOver()) co_await turn.Pass();
  }
  co_return watch.received_count();
}

std::unique_ptr<Answer> StoredMail::BeginAnswer(MailMark mark) {
  return std::make_unique<TicketAnswer>(queue::TicketMark{.kind = queue::TicketMark::Kind::kMail,
                                                          .ticket = source_.ticket.ticket,
                                                          .mail = source_.ticket.mail,
                                                          .recipients = std::move(mark.recipients)},
                                        source_.queued);
}

Task<std::optional<Refusal>> StoredMail::AddRecipient(mail::Address address) {
  const RcptTo rcpt{.recipient = std::move(address)};
  const Recipients::Added added = co_await submission_->recipients()->AddForMilter(&rcpt);
  co_return added ? std::nullopt : std::optional(added.error());
}

Task<std::optional<Refusal>> StoredMail::CommitTo(std::uint32_t entries) {
  const Result<> committed = co_await source_.commit(entries);
  co_return committed ? std::nullopt : std::optional(RefusalOf(committed.error()));
}

}  // namespace smtp
