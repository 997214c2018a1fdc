#include "queue/held_mail.h"

#include <algorithm>
#include <string_view>

#include "mail/header/verdict_fields.h"

namespace queue {
namespace {

constexpr std::string_view kVirusReason = "virus_found";  // As in docs/reference/filter.md.

std::vector<std::uint32_t> RecipientsLeft(const QueuedMail& mail, bool are_copies) {
  std::vector<std::uint32_t> left;
  for (std::uint32_t i = 0; i < mail.recipients.size(); ++i) {
    if (!IsOver(mail.recipients[i].state) && IsArchiveCopy(mail, i) == are_copies) left.push_back(i);
  }
  return left;
}

}  // namespace

bool IsArchiveCopy(const QueuedMail& mail, std::uint32_t recipient) {
  // An untyped envelope that another node has sent may lack the role.
  if (mail.recipients[recipient].last.failed_copy == FailedCopy::kArchive) return true;
  return mail::IsArchive(mail.envelope.recipients[recipient].role) &&
         (mail.recipients.size() > 1 || mail.envelope.recipients[recipient].role == mail::Role::kArchive);
}

std::vector<std::uint32_t> ArchiveCopiesLeft(const QueuedMail& mail) {
  return RecipientsLeft(mail, true);
}

std::vector<std::uint32_t> OthersLeft(const QueuedMail& mail) {
  return RecipientsLeft(mail, false);
}

bool IsHeldByFilter(const RecipientStatus& recipient) {
  return recipient.last.hold.has_value() && IsOfFilter(*recipient.last.hold);
}

bool HasVirus(const QueuedMail& mail) {
  const auto verdict = mail::ReadVerdict(mail::FindVerdict(mail.envelope.fields));
  return verdict && std::ranges::count(verdict->reasons, kVirusReason, &mail::Reason::name) > 0;
}

}  // namespace queue
