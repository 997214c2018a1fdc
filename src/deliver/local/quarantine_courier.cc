#include "deliver/local/quarantine_courier.h"

#include <algorithm>
#include <optional>
#include <utility>

#include "mail/address/address.h"
#include "mail/ascii.h"
#include "mail/header/header.h"
#include "queue/delivery_log.h"

namespace deliver {
namespace {

constexpr std::uint64_t kHeaderBytesMax = 64u << 10;

// Nothing: it is no release address.
std::optional<mail::Address> ReleaseAddressOf(const queue::Claim& claim, std::uint32_t recipient) {
  auto address = mail::Address::Parse(claim.envelope.recipients[recipient].address, mail::kStoredAddress);
  if (!address || !held::Releases::IsReleaseAddress(*address)) return std::nullopt;
  return *std::move(address);
}

}  // namespace

async::Task<void> QuarantineCourier::Deliver(queue::Claim claim, std::vector<queue::RecipientOutcome>* outcomes) {
  // A session takes a release address alone.
  const std::uint32_t first = claim.recipients.front();
  if (claim.recipients.size() > 1 || !ReleaseAddressOf(claim, first)) {
    co_await mailboxes_->Deliver(std::move(claim), outcomes);
    co_return;
  }
  queue::RecipientOutcome outcome = co_await Release(&claim, first);
  outcome.relay = "local";
  LogDelivery(claim, outcome, clock_->WallNow());
  outcomes->push_back(std::move(outcome));
}

async::Task<queue::RecipientOutcome> QuarantineCourier::Release(const queue::Claim* claim, std::uint32_t recipient) {
  using queue::Outcome;
  using queue::RecipientOutcome;
  const base::Result<bool> is_automatic = co_await IsAutomatic(claim);
  if (!is_automatic)
    co_return RecipientOutcome::Own(recipient, Outcome::kRetryLater, "4.3.0", is_automatic.error().message());
  if (*is_automatic)
    co_return RecipientOutcome::Own(recipient, Outcome::kDelivered, "2.0.0", "an automatic reply releases nothing");
  const base::Result<> released = co_await releases_->Release(*ReleaseAddressOf(*claim, recipient));
  if (released)
    co_return RecipientOutcome::Own(recipient, Outcome::kDelivered, "2.0.0", "the quarantined mail is released");
  const base::Errc code = released.error().code();
  if (code == base::Errc::kNotFound || code == base::Errc::kDenied)
    co_return RecipientOutcome::Own(recipient, Outcome::kRejected, "5.7.1", released.error().message());
  co_return RecipientOutcome::Own(recipient, Outcome::kRetryLater, "4.3.0", released.error().message());
}

// RFC 3834 §5. Such as that of somebody who is on holiday.
async::Task<base::Result<bool>> QuarantineCourier::IsAutomatic(const queue::Claim* claim) {
  ASSIGN_OR_CO_RETURN(const std::string header, co_await queue_->ReadBody(*claim, 0, kHeaderBytesMax));
  const auto submitted = mail::FindHeader(header, "Auto-Submitted");
  co_return submitted.has_value() && !mail::StartsWithIgnoreCase(mail::Trim(*submitted), "no");
}

}  // namespace deliver
