#include "deliver/quarantine/digests.h"

#include <algorithm>
#include <iterator>
#include <span>

#include "async/turn.h"
#include "base/checked_clock.h"
#include "base/log.h"
#include "base/random.h"
#include "deliver/quarantine/reasons.h"
#include "deliver/quarantine/release_address.h"
#include "deliver/quarantine/time_of_day.h"
#include "mail/ascii.h"
#include "mail/envelope/personal_verdict.h"
#include "mail/header/envelope_fields.h"
#include "mail/text/text.h"
#include "queue/held_mail.h"
#include "queue/own_mail.h"
#include "vobject/time/site_zone.h"

namespace deliver::held {
namespace {

// The wall clock may be set, and a partition may come to this node, at any time. A look that finds neither is cheap.
constexpr std::chrono::seconds kLookEvery{5};
constexpr std::chrono::minutes kTryAgainAfter{10};
constexpr std::uint64_t kHeaderBytesMax = 64u << 10;
constexpr std::uint32_t kListedAtOnce = 8;  // A mail may have a thousand recipients.
constexpr base::WallTime kNoEnd{};

}  // namespace

Digests::Digests(World world, DigestRules rules) : world_(std::move(world)), rules_(std::move(rules)) {}

void Digests::SetRules(const DigestRules& rules) {
  if (rules != rules_) served_.clear();
  rules_ = rules;
  rules_changed_.Wake();
}

service::Job Digests::DigestJob() {
  const auto log_failure = [](const base::Error& error) {
    base::LogWarning("held_digests_late", {{"why", error.message()}, {"do", "they are sent once the cause is gone"}});
  };
  return {.name = "quarantine digests",
          .retry_min = kTryAgainAfter,
          .retry_max = kTryAgainAfter,
          .trigger = &rules_changed_,
          .log_failure = log_failure,
          .run = [this] { return RunAndPlan(); }};
}

async::Task<base::Result<service::NextRun>> Digests::RunAndPlan() {
  CO_RETURN_IF_ERROR(co_await Run());
  co_return rules_.at ? service::NextRun::After(kLookEvery) : service::NextRun::WhenWoken();
}

async::Task<base::Result<>> Digests::Run() {
  const base::WallTime now = world_.clock->WallNow();
  if (!rules_.at || now < base::kEarliestNow) co_return base::Result<>();
  const base::WallTime due = LatestTimeOfDay(now, *rules_.at, rules_.time_zone);
  std::vector<replog::PartitionId> partitions = world_.queue->SitePartitions();
  if (world_.node_queues) std::ranges::copy(world_.node_queues(), std::back_inserter(partitions));
  for (const replog::PartitionId partition : partitions) {
    // Another node of the cluster may send them.
    if (served_[partition] != due && !world_.queue->IsReadOnly(partition))
      CO_RETURN_IF_ERROR(co_await RunIn(partition, due));
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> Digests::RunIn(replog::PartitionId partition, base::WallTime due) {
  queue::QueueId after{partition, {}};
  for (bool is_end = false; !is_end;) {
    Found found;
    ASSIGN_OR_CO_RETURN(is_end, co_await Gather(due, &after, &found));
    for (auto& [user, places] : found.untold) CO_RETURN_IF_ERROR(co_await Tell(user, std::move(places)));
    for (Place& place : found.expired) CO_RETURN_IF_ERROR(co_await End(std::move(place)));
  }
  served_[partition] = due;
  co_return base::Result<>();
}

// ---- What there is to do ----

async::Task<base::Result<bool>> Digests::Gather(base::WallTime due, queue::QueueId* after, Found* found) const {
  async::Turn turn;
  while (found->size < kFoundMax) {
    if (turn.IsOver()) co_await turn.Pass();
    const std::vector<queue::QueuedMail> mails = world_.queue->ListPartition(*after, kListedAtOnce);
    if (mails.empty()) co_return true;
    *after = mails.back().id;
    for (const queue::QueuedMail& mail : mails) {
      if (mail.queued_at <= due && std::ranges::any_of(mail.recipients, IsInQuarantine) && IsForUsers(mail))
        CO_RETURN_IF_ERROR(co_await Add(&mail, found));
    }
  }
  co_return false;
}

async::Task<base::Result<>> Digests::Add(const queue::QueuedMail* mail, Found* found) const {
  if (std::vector<std::uint32_t> expired = ExpiredOf(*mail); !expired.empty()) {
    found->expired.push_back({mail->id, std::move(expired)});
    found->size += 1;
    co_return base::Result<>();
  }
  for (const std::uint32_t i : QuarantinedRecipientsOf(*mail, world_.withdrawn)) {
    if (!MustBeNamed(mail->recipients[i])) continue;
    ASSIGN_OR_CO_RETURN(std::string account, co_await world_.owner_of(mail->recipients[i].address, mail->queued_at));
    if (account.empty()) continue;
    std::vector<Place>& places = found->untold[{mail->id.partition, std::move(account)}];
    const bool is_known = !places.empty() && places.back().mail == mail->id;
    if (!is_known) places.push_back({mail->id, {}});
    places.back().recipients.push_back(i);
    found->size += 1;
  }
  co_return base::Result<>();
}

// Who was told that it is kept without an end is told again once there is one.
bool Digests::MustBeNamed(const queue::RecipientStatus& recipient) const {
  const bool has_new_end = rules_.keep.count() > 0 && recipient.next_attempt == kNoEnd;
  return !recipient.was_told || has_new_end;
}

// Only where nobody waits for the mail any more: its bytes are the same for all. The queue sends the archives' copies
// on instead of dropping them.
std::vector<std::uint32_t> Digests::ExpiredOf(const queue::QueuedMail& mail) const {
  if (rules_.keep.count() == 0 || base::AgeOf(*world_.clock, mail.queued_at) < rules_.keep) return {};
  std::vector<std::uint32_t> expired;
  for (std::uint32_t i = 0; i < mail.recipients.size(); ++i) {
    const queue::RecipientStatus& recipient = mail.recipients[i];
    if (queue::IsOver(recipient.state)) continue;
    if (queue::IsArchiveCopy(mail, i)) {
      if (IsInQuarantine(recipient)) expired.push_back(i);
      continue;
    }
    // Of who was told, the queue keeps there what the digest said.
    const base::WallTime kept_until = recipient.next_attempt;
    const bool is_over = IsInQuarantine(recipient) && recipient.was_told && kept_until != kNoEnd &&
                         kept_until <= world_.clock->WallNow() &&
                         base::AgeOf(*world_.clock, kept_until - kNamedBefore) >= kNamedBefore;
    if (!is_over) return {};
    expired.push_back(i);
  }
  return expired;
}

// ---- Digests ----

async::Task<base::Result<>> Digests::Tell(User user, std::vector<Place> places) {
  const auto account = co_await world_.find_account(user.second);
  if (!account && account.error().code() == base::Errc::kNotFound) co_return base::Result<>();
  CO_RETURN_IF_ERROR(account);
  CO_RETURN_IF_ERROR(co_await world_.key->Ensure());
  for (std::size_t at = 0; at < places.size(); at += kItemsMax) {
    const std::size_t count = std::min(kItemsMax, places.size() - at);
    CO_RETURN_IF_ERROR(co_await Send(user, std::span(places).subspan(at, count)));
  }
  co_return base::Result<>();
}

async::Task<base::Result<>> Digests::Send(User user, std::span<const Place> places) {
  const base::WallTime now = world_.clock->WallNow();
  Digest digest{.account = user.second,
                .id = base::RandomHex(8),
                .now = now,
                .zone = vobject::SiteOffsetAt(now, rules_.time_zone)};
  std::vector<queue::NamedInDigest> named;
  for (const Place& place : places) {
    std::optional<queue::QueuedMail> mail = world_.queue->Show(place.mail);
    if (!mail || !IsInQuarantine(mail->recipients[place.recipients.front()])) continue;
    const base::WallTime end =
        rules_.keep.count() == 0 ? kNoEnd : std::max(mail->queued_at + rules_.keep, now + kNamedBefore);
    auto item = co_await Describe(*std::move(mail), place.recipients.front(), user.second);
    if (!item) continue;
    item->kept_until = end;
    digest.items.push_back(*std::move(item));
    for (const std::uint32_t recipient : place.recipients) named.push_back({place.mail.index, recipient, end});
  }
  if (digest.items.empty()) co_return base::Result<>();
  // Nobody is to hear of one that a full mailbox does not take.
  queue::OwnMail own{.id = digest.id,
                     .recipients = {{.address = user.second, .notify = mail::kNotifyNever}},
                     .now = now,
                     .text = ComposeDigest(digest)};
  ASSIGN_OR_CO_RETURN(queue::Notice notice, co_await queue::Originate(std::move(own), world_.queue->NewNoticeBody()));
  CO_RETURN_IF_ERROR(co_await world_.queue->TellOfHeld(user.first, std::move(named), std::move(notice)));
  if (world_.metrics.digests != nullptr) world_.metrics.digests->Add();
  base::LogInfo("held_digest_queued", {{"id", digest.id}, {"to", user.second}, {"mails", digest.items.size()}});
  co_return base::Result<>();
}

async::Task<std::optional<DigestItem>> Digests::Describe(queue::QueuedMail mail, std::uint32_t recipient,
                                                         std::string account) {
  const auto header = co_await world_.queue->ReadBody(mail.id, 0, kHeaderBytesMax);
  if (!header && header.error().code() == base::Errc::kNotFound) co_return std::nullopt;
  // One whose header cannot be read is named all the same.
  const mail::EnvelopeFields fields = mail::ParseEnvelopeFields(header ? *header : std::string());
  DigestItem item{.address = mail.envelope.sender, .came = mail.queued_at};
  if (!fields.from.empty()) {
    const mail::ListedAddress& author = fields.from.front();
    item.name = mail::DecodeHeaderText(author.name.value_or(""));
    item.address = mail::DecodeHeaderText(author.mailbox.value_or("") + "@" + author.host.value_or(""));
  }
  item.subject = mail::DecodeHeaderText(fields.subject.value_or(""));
  item.why =
      WhyHeld(mail::StoredVerdicts(mail.envelope.fields, mail.envelope.id).ShownTo(account).value_or(mail::Verdict()));
  ReleaseName name{.mail = mail.id, .recipient = recipient, .proof = {}};
  name.proof = ProofOf(world_.key->bytes(), name, mail.envelope.id, mail.recipients[recipient].address);
  item.release_address = name.ToString() + account.substr(account.rfind('@'));
  co_return item;
}

// ---- The end ----

async::Task<base::Result<>> Digests::End(Place place) {
  const std::optional<queue::QueuedMail> mail = world_.queue->Show(place.mail);
  if (mail && world_.check_expiry) {
    const base::Result<> allowed = co_await world_.check_expiry(*mail);
    if (!allowed) co_return allowed.error().code() == base::Errc::kDenied ? base::Result<>() : allowed;
  }
  const base::Result<> dropped = co_await world_.queue->Drop(place.mail, std::move(place.recipients));
  if (!dropped && dropped.error().code() == base::Errc::kNotFound) co_return base::Result<>();
  CO_RETURN_IF_ERROR(dropped);
  if (world_.metrics.expired != nullptr) world_.metrics.expired->Add();
  base::LogWarning("held_mail_expired", {{"queue_id", place.mail.ToString()},
                                         {"id", mail ? mail->envelope.id : ""},
                                         {"from", mail ? mail->envelope.sender : ""},
                                         {"bytes", mail ? mail->size_bytes : 0}});
  co_return base::Result<>();
}

}  // namespace deliver::held
