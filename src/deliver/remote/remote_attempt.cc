#include "deliver/remote/remote_attempt.h"

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "base/log.h"
#include "deliver/remote/hop_policy.h"
#include "deliver/remote/throttling.h"
#include "deliver/tls_policy/report_mail.h"
#include "queue/delivery_log.h"

namespace deliver {
namespace {

constexpr int kGoodbye = 421;
constexpr std::size_t kLocalPartBytesMax = 64;  // RFC 5321 §4.5.3.1.1.
// As many attempts end with the first host that puts the mail off: it may be greylisting, which the next host would
// begin anew. Later ones go on to the next host, which may have what this one lacks.
constexpr std::uint32_t kAttemptsAtOneHost = 2;

std::string_view StatusOf(const base::Error& error) {
  switch (error.code()) {
    case base::Errc::kBusy:
      return "4.3.2";
    case base::Errc::kDenied:
      return "4.7.0";
    case base::Errc::kInvalid:
      return "4.5.0";
    case base::Errc::kUnsupported:
      return "4.7.5";
    default:
      return "4.4.1";
  }
}

queue::Outcome OutcomeOf(smtp::Fate fate) {
  switch (fate) {
    case smtp::Fate::kAccepted:
      return queue::Outcome::kDelivered;
    case smtp::Fate::kRefused:
      return queue::Outcome::kRejected;
    case smtp::Fate::kTryAgain:
      break;
  }
  return queue::Outcome::kRetryLater;
}

// The remote's words, as a notice quotes them, and whose they are. Ours begin with the status.
std::string AnswerOf(const smtp::RecipientFate& fate, const std::string& relay) {
  if (fate.code == 0) return fmt::format("{} {}: {}", fate.status, relay, fate.answer);
  return fmt::format("{} {} ({})", fate.code, fate.answer, relay);
}

queue::Handover HandoverOf(const NextHop& hop, const smtp::RecipientFate& fate) {
  // The server behind LMTP answers for the mailbox itself.
  if (hop.kind == NextHop::Kind::kLmtp) return queue::Handover::kDelivered;
  return fate.dsn_passed_on ? queue::Handover::kRelayedWithDsn : queue::Handover::kRelayed;
}

// "TLSv1.3 TLS_AES_256_GCM_SHA384, DANE".
std::string CipherOf(const HopSession& session) {
  const net::TlsFacts& tls = session.session->tls();
  if (tls.version.empty()) return {};
  return fmt::format("{} {}{}{}", tls.version, tls.cipher, session.verified_by.empty() ? "" : ", ",
                     session.verified_by);
}

// RFC 5321 §4.5.3.1.10; with another status 452 is about a mailbox or a disk.
bool IsSurplus(const smtp::RecipientFate& fate) {
  return fate.status == "4.5.3" || (fate.code == 452 && fate.status == "4.0.0");
}

// A host that says goodbye to every mail or falls silent is as one that cannot be reached: it had better be left alone.
bool IsAnswer(const smtp::RecipientFate& fate) {
  return fate.code != 0 && fate.code != kGoodbye;
}

// Why a host ended the dialogue: a 421 mostly says what it has against us, and the queue shows that for as long as the
// destination is paused.
std::string WordsOfGoodbye(const std::vector<smtp::RecipientFate>& fates, const std::string& relay) {
  const auto goodbye = std::ranges::find(fates, kGoodbye, &smtp::RecipientFate::code);
  if (goodbye == fates.end()) return relay + " closed the session early";
  return fmt::format("{}: {} {}", relay, goodbye->code, goodbye->answer);
}

}  // namespace

// What Send() said so far. When its task is cancelled, what happened is told all the same; what then looks like a
// failure that passes may be the cancellation's doing.
class RemoteCourier::Attempt::Settling {
 public:
  Settling(Attempt* attempt, const HopSession* session) : attempt_(attempt), session_(session) {}
  ~Settling() {
    std::erase_if(fates, [](const auto& fate) { return fate.fate == smtp::Fate::kTryAgain; });
    Settle();
  }
  Settling(const Settling&) = delete;
  Settling& operator=(const Settling&) = delete;

  void Settle() {
    attempt_->Settle(*session_, fates);
    fates.clear();
  }
  // Takes those out that were one too many beside others which were accepted: they go in another mail.
  void DropSurplus() {
    const bool any_accepted =
        std::ranges::any_of(fates, [](const auto& fate) { return fate.fate == smtp::Fate::kAccepted; });
    if (any_accepted) std::erase_if(fates, IsSurplus);
  }

  std::vector<smtp::RecipientFate> fates;

 private:
  Attempt* attempt_;
  const HopSession* session_;
};

RemoteCourier::Attempt::Attempt(RemoteCourier* courier, queue::Claim claim, NextHop hop,
                                std::vector<queue::RecipientOutcome>* outcomes)
    : courier_(courier),
      claim_(std::move(claim)),
      hop_(std::move(hop)),
      outcomes_(outcomes),
      place_(courier->workplaces_),
      // Who answers for a mailbox is no stranger.
      bytes_(courier->world_.queue, &claim_, hop_.kind == NextHop::Kind::kLmtp ? nullptr : courier->world_.signer,
             &courier->world_.confirm),
      busy_since_(courier->world_.clock->SteadyNow()) {}

async::Task<void> RemoteCourier::Attempt::Run() {
  std::vector<Departure> departures;
  Forwarding* const forwarding = courier_->world_.forwarding;
  if (forwarding == nullptr || hop_.kind == NextHop::Kind::kLmtp) {
    departures.push_back({.sender = claim_.envelope.sender, .recipients = claim_.recipients});
  } else {
    departures = co_await forwarding->DeparturesOf(&claim_);
  }
  for (Departure& departure : departures) {
    if (const base::Result<> set = co_await bytes_.SetAuthor(departure.author); !set) {
      for (const std::uint32_t recipient : departure.recipients)
        Add(OutcomeFor(recipient, {.status = "4.3.0", .words = set.error().message()}));
      continue;
    }
    co_await SendAs(std::move(departure));
    if (refused_long_sender_.empty()) continue;
    // No shorter address of ours could hold the way back for bounces (decision 0112).
    base::LogInfo("rewritten_sender_too_long", {{"id", claim_.envelope.id}, {"from", claim_.envelope.sender}});
    Departure again{.sender = claim_.envelope.sender, .recipients = std::exchange(refused_long_sender_, {})};
    co_await SendAs(std::move(again));
  }
}

async::Task<void> RemoteCourier::Attempt::SendAs(Departure departure) {
  rewritten_.reset();
  if (departure.sender != claim_.envelope.sender) {
    rewritten_ = claim_.envelope;
    rewritten_->sender = std::move(departure.sender);
  }
  std::map<std::uint32_t, std::string> records;
  if (courier_->world_.recorder) records = courier_->world_.recorder(claim_.envelope);
  // A recipient with fields of its own gets the mail in a transaction of its own, since no other may see them.
  Recipients alike;
  for (const std::uint32_t recipient : departure.recipients) {
    std::string own(mail::OwnFieldsOf(claim_.envelope.recipients[recipient]));
    if (const auto record = records.find(recipient); record != records.end()) own += record->second;
    if (own.empty()) {
      alike.push_back(recipient);
      continue;
    }
    bytes_.SetOwnFields(own);
    pending_ = {recipient};
    co_await SendTogether();
  }
  bytes_.SetOwnFields({});
  const std::size_t together = courier_->options_.recipients_max;
  for (std::size_t at = 0; at < alike.size(); at += together) {
    const std::size_t end = std::min(alike.size(), at + together);
    pending_.assign(alike.begin() + static_cast<std::ptrdiff_t>(at), alike.begin() + static_cast<std::ptrdiff_t>(end));
    co_await SendTogether();
  }
}

async::Task<void> RemoteCourier::Attempt::SendTogether() {
  // Nothing is tried again for the rest of a long list of recipients, so nothing is reported again.
  if (!failed_) {
    was_reached_ = false;
    failure_ = {};
    co_await AskHosts();
    if (!was_reached_) failed_ = true;
    const bool stands = failure_.outcome == queue::Outcome::kRejected;
    const bool was_unreachable = !was_reached_ && !tls_failed_ && !stands;
    const queue::Reach reach = failure_.is_throttling ? queue::Reach::kThrottled : queue::Reach::kUnreachable;
    if (was_unreachable) courier_->world_.queue->Report(claim_, reach, failure_.words);
  }
  SettlePending(failure_);
}

async::Task<void> RemoteCourier::Attempt::AskHosts() {
  std::optional<Endpoint> asked;
  while (!asked.has_value()) {
    std::optional<HopSession> idle = courier_->pool_.Take(claim_.destination);
    if (!idle.has_value()) break;
    Endpoint endpoint = idle->endpoint;
    const Answered answered = co_await SendOver(*std::move(idle));
    if (answered == Answered::kYes) asked = std::move(endpoint);
  }
  if (!pending_.empty()) co_await FindEndpoints();
  for (std::size_t i = 0; !failed_ && !pending_.empty() && i < endpoints_.size(); ++i) {
    if (asked.has_value() && asked->IsSameAddress(endpoints_[i])) continue;
    co_await SendToEndpoint(i);
  }
}

async::Task<void> RemoteCourier::Attempt::FindEndpoints() {
  if (!endpoints_.empty()) co_return;
  const RemoteCourierOptions& options = courier_->options_;
  Endpoints found = co_await place_.Await(
      deliver::FindEndpoints(courier_->world_.resolver, hop_, &options.hosts, &courier_->random_));
  if (found.kind != MailHosts::Kind::kHosts) {
    const bool is_final = found.kind == MailHosts::Kind::kNever;
    failed_ = true;
    failure_ = {.outcome = is_final ? queue::Outcome::kRejected : queue::Outcome::kRetryLater,
                .status = std::move(found.status),
                .words = std::move(found.reason)};
    co_return;
  }
  endpoints_ = std::move(found.list);
  courier_->address_order_.Arrange(&endpoints_, options.endpoints_max);
  if (FollowsPolicies()) sts_ = co_await place_.Await(courier_->tls_policies_->FindSts(hop_.host));
}

async::Task<void> RemoteCourier::Attempt::SendToEndpoint(std::size_t index) {
  Endpoint endpoint = endpoints_[index];
  tls_policy::Demand demand;
  if (FollowsPolicies()) demand = co_await place_.Await(DemandOf(endpoint));
  if (demand.way == tls_policy::Demand::Way::kNever) {
    NoteFailure({.status = "4.7.5", .words = std::move(demand.why), .is_of_host = true});
    co_return;
  }
  for (;;) {
    std::optional<HopSession> idle = courier_->pool_.TakeEndpoint(PoolScope(endpoint, demand), endpoint);
    if (!idle.has_value()) break;
    const Answered answered = co_await SendOver(*std::move(idle));
    if (answered == Answered::kYes) co_return;
  }
  const std::string relay = endpoint.ToString();
  AddressOrder::Trial trial(&courier_->address_order_, endpoints_, index);
  base::Result<HopSession> opened = co_await place_.Await(OpenAsDemanded(std::move(endpoint), &demand));
  trial.Note(opened);
  if (!opened.has_value()) {
    if (opened.error().code() == base::Errc::kUnsupported) {
      tls_failed_ = true;
      ReportReached();
    }
    NoteFailure({.status = std::string(StatusOf(opened.error())),
                 .words = opened.error().message(),
                 .is_of_host = opened.error().code() != base::Errc::kNotFound,
                 .is_throttling = opened.error().code() == base::Errc::kBusy});
    co_return;
  }
  courier_->opened_ += 1;
  courier_->world_.queue->Report(claim_, queue::Reach::kAnswered, "");
  const Answered answered = co_await SendOver(*std::move(opened));
  if (answered == Answered::kNo) {
    NoteFailure({.status = "4.4.2", .words = relay + " closed the connection", .is_of_host = true});
  }
}

async::Task<base::Result<HopSession>> RemoteCourier::Attempt::Open(Endpoint endpoint,
                                                                   const tls_policy::Demand* demand) {
  const RemoteCourierOptions& options = courier_->options_;
  smtp::ClientSettings settings = courier_->world_.table->ClientSettingsFor(hop_, options.client);
  DemandTls(*demand, &settings);
  if (courier_->workplaces_ != nullptr && courier_->workplaces_->is_crowded()) {
    settings.greeting_timeout = std::min(settings.greeting_timeout, options.crowded_timeout);
    settings.command_timeout = std::min(settings.command_timeout, options.crowded_timeout);
  }
  const AfterFailedTls after_failed_tls = claim_.attempts == 0 ? AfterFailedTls::kWait : AfterFailedTls::kGoWithout;
  co_return co_await OpenHopSession(&courier_->world_.dial, courier_->world_.clock, std::move(endpoint),
                                    std::move(settings), after_failed_tls);
}

// A wrong password or a refusal by one host must not hide behind another that is not there (localhost has two addresses
// and most servers one). Of several hosts the best stands for all. That decides what people read, and never whether the
// mail waits: before a host has heard of the mail only the DNS can refuse it for good.
void RemoteCourier::Attempt::NoteFailure(Reason reason) {
  if (failure_.words.empty() || (reason.is_of_host && !failure_.is_of_host)) failure_ = std::move(reason);
}

async::Task<RemoteCourier::Attempt::Answered> RemoteCourier::Attempt::SendOver(HopSession session) {
  const std::string relay = session.endpoint.ToString();
  // Only asked because a better host has put the mail off. Other mail must ask that one first: what this one refuses
  // would be final there.
  const bool is_substitute = !put_off_.empty();
  Recipients unanswered = pending_;
  session.heard->place = &place_;
  // A report may go where other mail of its domain may not.
  if (claim_.envelope.origin == mail::Origin::kTlsReport) session.is_stopgap = true;
  while (!unanswered.empty()) {
    Settling settling(this, &session);
    const std::uint64_t heard_before = session.heard->bytes;
    session.mails += 1;
    co_await session.session->Send(&envelope(), unanswered, &bytes_, &settling.fates);
    const bool is_usable = session.session->is_usable();
    // Between two mails a server may close at any moment. One that closes before it has said a word to the first of
    // them is broken, and the next host may be better.
    if (session.session->had_gone_stale() || (!is_usable && session.heard->bytes == heard_before)) {
      settling.fates.clear();
      co_return Answered::kNo;
    }
    if (is_usable) settling.DropSurplus();
    ReportReplies(&session, settling.fates);
    for (const smtp::RecipientFate& fate : settling.fates) std::erase(unanswered, fate.recipient);
    const bool is_stuck = settling.fates.empty();
    settling.Settle();
    if (!is_usable || is_stuck) break;
  }
  for (const std::uint32_t recipient : unanswered) {
    Add(OutcomeFor(recipient, {.status = "4.5.0", .words = relay + " did not answer for this recipient"}));
  }
  session.heard->place = nullptr;
  if (session.session->is_usable()) {
    const std::string scope = session.scope;
    courier_->pool_.Put(is_substitute ? "" : claim_.destination, scope, std::move(session));
  }
  co_return Answered::kYes;
}

void RemoteCourier::Attempt::ReportReplies(HopSession* session, const std::vector<smtp::RecipientFate>& fates) {
  const std::string relay = session->endpoint.ToString();
  const auto is_throttling = [this](const smtp::RecipientFate& fate) { return IsThrottling(fate, claim_.cls); };
  if (!session->session->is_usable() && std::ranges::none_of(fates, IsAnswer)) {
    NoteFailure({.status = "4.4.2",
                 .words = WordsOfGoodbye(fates, relay),
                 .is_of_host = true,
                 .is_throttling = std::ranges::any_of(fates, is_throttling)});
    return;
  }
  was_reached_ = true;
  if (fates.empty() || !std::ranges::all_of(fates, is_throttling)) return ReportReached();
  // To a server that counts connections this one is one too many for as long as it is open.
  session->is_stopgap = true;
  // The further addresses and recipients of this attempt add nothing to the load.
  if (std::exchange(was_throttled_, true)) return;
  courier_->world_.queue->Report(claim_, queue::Reach::kThrottled, AnswerOf(fates.front(), relay));
}

void RemoteCourier::Attempt::ReportReached() {
  const base::SteadyTime now = courier_->world_.clock->SteadyNow();
  const bool is_slow = now - std::exchange(busy_since_, now) > courier_->options_.slow_after;
  courier_->world_.queue->Report(claim_, is_slow ? queue::Reach::kReachedSlowly : queue::Reach::kReached, "");
}

void RemoteCourier::Attempt::Settle(const HopSession& session, const std::vector<smtp::RecipientFate>& fates) {
  const std::string relay = session.endpoint.ToString();
  const std::string cipher = CipherOf(session);
  for (const smtp::RecipientFate& fate : fates) {
    if (MayBeForLongSender(fate)) {
      std::erase(pending_, fate.recipient);
      refused_long_sender_.push_back(fate.recipient);
      continue;
    }
    queue::RecipientOutcome outcome{.recipient = fate.recipient,
                                    .outcome = OutcomeOf(fate.fate),
                                    .answer = AnswerOf(fate, relay),
                                    .status = fate.status,
                                    .remote_mta = fate.code == 0 ? "" : session.endpoint.name,
                                    .relay = relay,
                                    .cipher = cipher,
                                    .handover = HandoverOf(hop_, fate)};
    // The trace shows it: notices of that server and others come to this address, and a refusal may be about it.
    if (rewritten_.has_value() && fate.fate != smtp::Fate::kTryAgain && fate.code != 0) {
      outcome.answer += fmt::format(", sent as {}", rewritten_->sender.empty() ? "<>" : rewritten_->sender);
    }
    if (MayGoOn(fate)) {
      put_off_[fate.recipient] = std::move(outcome);
      continue;
    }
    // Whoever is only asked because a better host has put the recipient off cannot refuse it for good.
    const bool is_overruled = fate.fate == smtp::Fate::kRefused && put_off_.contains(fate.recipient);
    if (!is_overruled) Add(std::move(outcome));
  }
}

bool RemoteCourier::Attempt::MayGoOn(const smtp::RecipientFate& fate) const {
  return fate.may_go_elsewhere && (!IsAnswer(fate) || claim_.attempts >= kAttemptsAtOneHost);
}

// Servers have no common reply for it, and some give theirs only at RCPT.
bool RemoteCourier::Attempt::MayBeForLongSender(const smtp::RecipientFate& fate) const {
  if (!rewritten_.has_value() || rewritten_->sender.empty()) return false;
  if (rewritten_->sender.rfind('@') <= kLocalPartBytesMax) return false;
  const bool is_about_mailbox = fate.status == "5.1.1" || fate.status.starts_with("5.2.");
  return fate.fate == smtp::Fate::kRefused && fate.code != 0 && fate.is_of_envelope && !is_about_mailbox &&
         !put_off_.contains(fate.recipient);
}

void RemoteCourier::Attempt::SettlePending(const Reason& reason) {
  for (const std::uint32_t recipient : Recipients(pending_)) {
    const auto put_off = put_off_.find(recipient);
    Add(put_off == put_off_.end() ? OutcomeFor(recipient, reason) : put_off->second);
  }
  put_off_.clear();
}

queue::RecipientOutcome RemoteCourier::Attempt::OutcomeFor(std::uint32_t recipient, const Reason& reason) {
  return {.recipient = recipient,
          .outcome = reason.outcome,
          .answer = fmt::format("{} {}", reason.status, reason.words),
          .status = reason.status};
}

void RemoteCourier::Attempt::Add(queue::RecipientOutcome outcome) {
  std::erase(pending_, outcome.recipient);
  LogDelivery(claim_, outcome, courier_->world_.clock->WallNow());
  outcomes_->push_back(std::move(outcome));
}

}  // namespace deliver
