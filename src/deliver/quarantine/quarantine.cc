#include "deliver/quarantine/quarantine.h"

#include <algorithm>
#include <span>
#include <string_view>
#include <utility>

#include "base/random.h"
#include "mail/header/verdict_fields.h"
#include "queue/ticket.h"

namespace deliver::held {
namespace {

constexpr const char* kName = "held/release-key";  // Of the site value.
constexpr std::size_t kKeyBytes = 32;
constexpr std::string_view kVirusReason = "virus_found";  // As in docs/reference/filter.md.

}  // namespace

bool IsForUsers(const queue::QueuedMail& mail) {
  const auto verdict = mail::ReadVerdict(mail::FindVerdict(mail.envelope.fields));
  return !verdict || std::ranges::find(verdict->reasons, kVirusReason, &mail::Reason::name) == verdict->reasons.end();
}

bool AwaitsReview(const queue::QueuedMail& mail, const queue::RecipientStatus& recipient) {
  if (recipient.state != queue::RecipientState::kHeld) return false;
  const std::string& answer = recipient.last.answer;
  return (mail.cls == mail::Class::kHeld && !recipient.was_released) || answer.starts_with(kQuarantinedByScript) ||
         answer == kWithdrawnAnswer || answer == queue::kNoTicket;
}

std::vector<std::uint32_t> QuarantinedRecipientsOf(const queue::QueuedMail& mail,
                                                   const WithdrawnRecipients& withdrawn) {
  const std::vector<std::uint32_t> hidden = withdrawn ? withdrawn(mail.envelope) : std::vector<std::uint32_t>();
  std::vector<std::uint32_t> held;
  for (std::uint32_t i = 0; i < mail.recipients.size(); ++i) {
    if (IsHeldFor(mail, mail.recipients[i]) && !std::ranges::binary_search(hidden, i)) held.push_back(i);
  }
  return held;
}

async::Task<base::Result<>> ReleaseKey::Load() {
  auto found = co_await store_->GetSiteValue(kName);
  if (found) {
    bytes_ = *std::move(found);
  } else if (found.error().code() != base::Errc::kNotFound) {
    co_return std::move(found).error();
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> ReleaseKey::Ensure() {
  if (!bytes_.empty()) co_return base::Result<>();
  const base::Result<> loaded = co_await Load();
  if (!loaded && loaded.error().code() != base::Errc::kCorrupt) co_return loaded;
  if (!bytes_.empty()) co_return loaded;
  std::string made(kKeyBytes, '\0');
  base::SecureRandom(std::as_writable_bytes(std::span(made)));
  CO_RETURN_IF_ERROR(co_await store_->PutSiteValue(kName, made));
  bytes_ = std::move(made);
  co_return base::Result<>();
}

}  // namespace deliver::held
