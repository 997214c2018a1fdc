#include "deliver/queued_judgement.h"

#include <algorithm>
#include <cstdint>
#include <functional>
#include <memory>
#include <vector>

#include "filter/external/reasons.h"
#include "mail/address/spam_trap.h"
#include "mail/ascii.h"
#include "mail/envelope/personal_verdict.h"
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

struct MailToRead {
  queue::QueueId id;
  std::string mail_id;
  std::uint64_t size_bytes = 0;
  replog::Prefetch prefetch = replog::Prefetch::kNone;
};

async::Task<base::Result<filter::Judgement>> Inspect(const QueuedJudging* judging, MailToRead mail,
                                                     filter::Inspection* inspection) {
  for (std::uint64_t offset = 0; offset < mail.size_bytes; offset += kPieceBytes) {
    // A read from the cache does not suspend, and the filter works on each piece.
    if (offset > 0) co_await asio::post(co_await asio::this_coro::executor, async::use_task);
    ASSIGN_OR_CO_RETURN(
        const std::string piece,
        co_await (judging->all_queues ? judging->all_queues->ReadBody(mail.id, offset, kPieceBytes)
                                      : judging->queue->ReadBody(mail.id, offset, kPieceBytes, mail.prefetch)));
    const std::size_t ours = offset == 0 ? OwnTraceBytes(piece, mail.mail_id) : 0;
    inspection->Add(std::string_view(piece).substr(ours));
  }
  co_return co_await inspection->End();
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
  for (const mail::Recipient& recipient : envelope.recipients) {
    if (mail::IsCopyForSite(recipient.role)) continue;
    arrival.recipients.push_back(recipient.address);
    accounts.push_back(mail::HasOwnVerdict(recipient.role) ? judging->account_of(recipient.address) : "");
  }
  arrival.accounts.assign(accounts.begin(), accounts.end());
  // What other filters have found while its client waited. They are not asked again.
  mail::Verdict before = mail::ReadVerdict(mail::FindVerdict(envelope.fields)).value_or(mail::Verdict());
  // A replay has asked for new verdicts, and nothing is learned from the mail twice.
  if (mail::HasPersonalVerdicts(envelope.fields)) arrival.cls = before.cls;
  std::erase_if(before.reasons, std::not_fn(filter::guests::IsOfGuests));
  arrival.found = &before.reasons;
  const std::unique_ptr<filter::Inspection> inspection = judging->judge->Inspect(arrival);
  if (inspection == nullptr) co_return std::nullopt;
  // Unjudged mails lie together, and each is read, here and by its courier.
  const bool is_unjudged = mail->cls == mail::Class::kUnjudged;
  const auto prefetch = is_unjudged ? replog::Prefetch::kNeighbours : replog::Prefetch::kNone;
  co_return co_await Inspect(judging, {mail->id, envelope.id, mail->size_bytes, prefetch}, inspection.get());
}

std::string FieldsOfJudged(const QueuedJudging& judging, const mail::Envelope& envelope,
                           const filter::Judgement& judgement) {
  std::vector<std::string> accounts;
  accounts.reserve(envelope.recipients.size());  // The readers have views into it.
  std::vector<mail::CopyReader> readers;
  for (const mail::Recipient& recipient : envelope.recipients) {
    if (mail::IsCopyForSite(recipient.role)) continue;
    const std::string& account = accounts.emplace_back(AccountToJudge(judging, recipient));
    readers.push_back({account.empty() ? recipient.address : account, !account.empty()});
  }
  std::string fields = mail::FieldsForQueue(judgement.fields, envelope.id, judgement.copies, readers, judgement.cls());
  // A replay must not forget the sender by which it has judged.
  if (const auto sender = mail::FindHeader(envelope.fields, filter::kJudgedSenderField))
    fields.append(filter::kJudgedSenderField).append(":").append(*sender).append("\r\n");
  return fields;
}

async::Task<base::Result<mail::CopyVerdicts>> JudgeFurtherAccounts(const QueuedJudging* judging,
                                                                   const queue::Claim* claim,
                                                                   std::vector<std::string> accounts,
                                                                   std::string evidence) {
  const mail::Envelope& envelope = claim->envelope;
  const filter::Arrival arrival{.sender = envelope.sender,
                                .recipients = {accounts.begin(), accounts.end()},
                                .accounts = {accounts.begin(), accounts.end()},
                                .id = envelope.id,
                                .is_queued = true,
                                .received = envelope.received,
                                .evidence = evidence};
  const std::unique_ptr<filter::Inspection> inspection = judging->judge->Inspect(arrival);
  if (inspection == nullptr) co_return mail::CopyVerdicts();
  ASSIGN_OR_CO_RETURN(filter::Judgement judgement,
                      co_await Inspect(judging, {claim->id, envelope.id, claim->body.size_bytes}, inspection.get()));
  co_return std::move(judgement.copies);
}

std::string AccountToJudge(const QueuedJudging& judging, const mail::Recipient& recipient) {
  if (!mail::HasOwnVerdict(recipient.role)) return {};
  std::string account = judging.account_of(recipient.address);
  return account == mail::kSpamTrapAccount ? std::string() : account;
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
