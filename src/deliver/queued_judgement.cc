#include "deliver/queued_judgement.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "filter/external/reasons.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "mail/header/verdict_fields.h"

namespace deliver {
namespace {

constexpr std::uint64_t kPieceBytes = 64u << 10;  // Many mails are judged at once.

// As the client named it.
std::string_view SenderOf(const mail::Envelope& envelope) {
  const std::string_view path = mail::Trim(mail::FindHeader(envelope.fields, filter::kJudgedSenderField).value_or(""));
  return path.size() < 2 ? envelope.sender : path.substr(1, path.size() - 2);
}

}  // namespace

async::Task<base::Result<std::optional<filter::Judgement>>> JudgeQueued(const QueuedJudging* judging,
                                                                        const queue::QueuedMail* mail) {
  const mail::Envelope& envelope = mail->envelope;
  filter::Arrival arrival{.client_ip = envelope.client_ip,
                          .helo = envelope.helo,
                          .account = envelope.auth_account,
                          .sender = SenderOf(envelope),
                          .recipients = {},
                          .cls = mail->cls,
                          .id = envelope.id,
                          .is_queued = true,
                          .received = envelope.received};
  std::vector<std::string> accounts;
  accounts.reserve(envelope.recipients.size());
  // The opinions of archives and of those who get a policy's copy do not count.
  const auto is_copy = [](const mail::Recipient& one) {
    return mail::IsArchive(one.role) || one.role == mail::Role::kPolicyCopy;
  };
  const bool has_others = !std::ranges::all_of(envelope.recipients, is_copy);
  for (const mail::Recipient& recipient : envelope.recipients) {
    if (has_others && is_copy(recipient)) continue;
    arrival.recipients.push_back(recipient.address);
    accounts.push_back(judging->account_of(recipient.address));
  }
  arrival.accounts.assign(accounts.begin(), accounts.end());
  // What other filters have found while its client waited. They are not asked again.
  mail::Verdict before = mail::ReadVerdict(mail::FindVerdict(envelope.fields)).value_or(mail::Verdict());
  std::erase_if(before.reasons, std::not_fn(filter::guests::IsOfGuests));
  arrival.found = &before.reasons;
  const std::unique_ptr<filter::Inspection> inspection = judging->judge->Inspect(arrival);
  if (inspection == nullptr) co_return std::nullopt;
  // Unjudged mails lie together, and each is read, here and by its courier.
  const bool is_unjudged = mail->cls == mail::Class::kUnjudged;
  const auto prefetch = is_unjudged ? replog::Prefetch::kNeighbours : replog::Prefetch::kNone;
  for (std::uint64_t offset = 0; offset < mail->size_bytes; offset += kPieceBytes) {
    // A read from the cache does not suspend, and the filter works on each piece.
    if (offset > 0) co_await asio::post(co_await asio::this_coro::executor, async::use_task);
    ASSIGN_OR_CO_RETURN(
        const std::string piece,
        co_await (judging->all_queues ? judging->all_queues->ReadBody(mail->id, offset, kPieceBytes)
                                      : judging->queue->ReadBody(mail->id, offset, kPieceBytes, prefetch)));
    const std::size_t ours = offset == 0 ? OwnTraceBytes(piece, envelope.id) : 0;
    inspection->Add(std::string_view(piece).substr(ours));
  }
  co_return co_await inspection->End();
}

std::size_t OwnTraceBytes(std::string_view header, std::string_view mail_id) {
  mail::HeaderReader reader(header);
  while (const auto field = reader.Next()) {
    if (!mail::EqualsIgnoreCase(field->name, "Received")) continue;
    return field->body.contains(mail_id) ? reader.position() : 0;
  }
  return 0;
}

}  // namespace deliver
