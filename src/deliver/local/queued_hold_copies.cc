#include "deliver/local/queued_hold_copies.h"

#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/archive/hold_copies.h"
#include "deliver/local/claimed_bytes.h"
#include "mail/digest.h"
#include "smtp/submission/hold_copies.h"

namespace deliver {

std::set<std::string> AddressesNamedByServer(const mail::Envelope& envelope) {
  const bool is_written_here = mail::IsNotice(envelope.origin) || envelope.origin == mail::Origin::kDmarcReport;
  std::set<std::string> named;
  if (!is_written_here && !mail::IsSentByRule(envelope)) return named;
  for (const mail::Recipient& recipient : envelope.recipients) {
    // The members of a list were followed with its post.
    if (recipient.role == mail::Role::kListMember || recipient.role == mail::Role::kListRest) continue;
    if (!recipient.sent_to.empty() || recipient.role == mail::Role::kListPost) named.insert(mail::SentTo(recipient));
  }
  return named;
}

async::Task<base::Result<>> KeepQueuedForBypassed(QueuedHoldCopies world, const queue::Claim* claim,
                                                  std::set<std::string> named) {
  if (named.empty() || !accounts::MayHaveHolds(*world.mail)) co_return base::Result<>();
  const ClaimedBytes::World bytes_world{.executor = world.mail->home(),
                                        .queue = world.queue,
                                        .shared = &world.mail->shared_messages(),
                                        .clock = world.clock,
                                        .await_spare_time = {}};
  ClaimedBytes bytes(&bytes_world, *claim, 1);
  accounts::HoldCopy copy{
      .time = world.clock->WallNow(),
      .need = mffs::Need::kAccepted,
      .write_body = [&bytes, claim](replog::BodyWriter writer) { return bytes.Copy(claim->cls, std::move(writer)); }};
  // A queued id is unique in a partition, so it could serve only one account there. Redirects keep the id of their
  // cause, but their scripts may have edited them.
  const std::string identity = fmt::format("{} {}", claim->envelope.id, fmt::join(claim->envelope.redirectors, " "));
  copy.delivery_id = {.form = mail::DeliveryId::Form::kDirect, .bytes = mail::DigestOf(identity)};
  smtp::NamedRecipients recipients{.sender = claim->envelope.sender, .named = std::move(named), .reached = {}};
  co_return co_await smtp::KeepCopiesForBypassed(world.mail, std::move(world.book), std::move(recipients),
                                                 std::move(copy));
}

}  // namespace deliver
