#include "filter/filter.h"

#include <algorithm>
#include <cmath>
#include <iterator>
#include <optional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "async/deadline.h"
#include "async/side_by_side.h"
#include "base/check.h"
#include "filter/attachments/attached_links.h"
#include "filter/client_address.h"
#include "filter/external/reasons.h"
#include "filter/floor.h"
#include "filter/inquiry.h"
#include "filter/recipient_judge.h"
#include "filter/reputation/campaign_copies.h"
#include "filter/reputation/campaign_points.h"
#include "filter/reputation/trusted_relay.h"
#include "filter/sender/authentication_results.h"
#include "filter/sender/received_from.h"
#include "filter/steps/learn_step.h"
#include "filter/steps/reverse_dns.h"
#include "filter/steps/signals_step.h"
#include "mail/address/spam_trap.h"
#include "mail/header/verdict_fields.h"

namespace filter {
namespace {

std::vector<std::string> UsersOf(const Arrival& arrival) {
  std::vector<std::string> users(arrival.accounts.begin(), arrival.accounts.end());
  std::erase(users, std::string_view());
  std::erase(users, mail::kSpamTrapAccount);
  std::ranges::sort(users);
  users.erase(std::ranges::unique(users).begin(), users.end());
  return users;
}

Mail MailOf(const Arrival& arrival, base::WallTime now) {
  return {.client_ip = std::string(arrival.client_ip),
          .helo = std::string(arrival.helo),
          .sender = std::string(arrival.sender),
          .recipients = {arrival.recipients.begin(), arrival.recipients.end()},
          .accounts = UsersOf(arrival),
          .is_for_spam_trap = std::ranges::count(arrival.accounts, mail::kSpamTrapAccount) > 0,
          .received = arrival.is_queued ? arrival.received : now};
}

// Authentication-Results, with what was asked and answered; empty: nothing was.
std::string SenderFields(const Mail& mail, const std::string& server) {
  sender::AuthenticationResults results{.server = server};
  results.entries.reserve(4);
  const Findings& known = mail.known;
  if (known.spf) Add(*known.spf, mail.sender, &results);
  if (known.signatures) Add(known.signatures->dkim, &results);
  if (known.dmarc) Add(*known.dmarc, &results);
  if (known.signatures) Add(known.signatures->arc, &results);
  return results.entries.empty() ? std::string() : WriteResults(results);
}

// Whether a server of ours in front of this one has the address.
bool IsInFront(const Rules& rules, std::string_view ip) {
  return rules.is_in_front && rules.is_in_front(std::string(ip));
}

// Before the steps have run, only a user who has logged in is trusted. Users shall not wait for a decoder.
bool IsDecoded(const Rules& rules, const Mail& mail) {
  return rules.decoders != nullptr && !mail.known.is_sender_trusted;
}

bool IsSpam(mail::Class cls) {
  return cls == mail::Class::kSuspect || cls == mail::Class::kHeld;
}

// Points have one decimal wherever they are shown, and there they add up to the score.
double ToTenths(double points) {
  return std::round(points * 10) / 10 + 0.0;  // Not -0.
}

class RunningInspection final : public Inspection {
 public:
  // `guests` may be null: nobody else is asked.
  RunningInspection(std::shared_ptr<Inquiry> inquiry, std::shared_ptr<const Rules> rules, const Filter::World* world,
                    std::shared_ptr<guests::ExternalFilters> guests, const Arrival& arrival)
      : inquiry_(std::move(inquiry)),
        rules_(std::move(rules)),
        world_(world),
        guests_(std::move(guests)),
        id_(arrival.id),
        is_of_user_(!arrival.account.empty()),
        is_queued_(arrival.is_queued),
        is_trial_(arrival.is_trial),
        is_judged_anew_(arrival.is_trial || (is_queued_ && arrival.cls != mail::Class::kUnjudged)),
        is_put_off_(arrival.cls == mail::Class::kUnjudged && !is_queued_) {
    awaits_client_ = IsInFront(*rules_, inquiry_->mail().client_ip);
    if (!awaits_client_) BeginInquiry();
  }

  void Add(std::string_view bytes) override {
    if (is_put_off_ && guests_ == nullptr) return;
    Mail& mail = inquiry_->mail();
    mail.size_bytes += bytes.size();
    const std::size_t before = mail.text.size();
    mail.text.append(bytes.substr(0, Mail::kTextBytesMax - before));
    if (!is_put_off_) reading_ += TimeOf([&] { mail.Read(bytes); });
    if (mail.header_bytes == 0) {
      mail.header_bytes = EndOfHeader(mail.text, before);
      if (mail.header_bytes == 0) return;
      // The rest of the piece is body.
      bytes.remove_prefix(std::min(bytes.size(), mail.header_bytes - before));
      if (awaits_client_) FindClient();
      if (mail.signatures) mail.signatures->Header(mail.header());
    }
    if (mail.signatures) digesting_ += TimeOf([&] { mail.signatures->Body(bytes); });
  }

  void ReadFrom(guests::MailBytes* bytes) override { bytes_ = bytes; }

  async::Task<Judgement> End() override {
    if (inquiry_->mail().header_bytes == 0) EndInHeader();
    if (!is_put_off_) Observe(kTextStep, reading_ + TimeOf([this] { inquiry_->mail().EndReading(); }));
    Observe(kDigestStep, digesting_);
    if (!is_put_off_ && world_->senders != nullptr && world_->senders->MayLackCorrespondents())
      co_await RecallCorrespondents();
    if (!is_put_off_ && HasAttachments(inquiry_->mail())) co_await ReadAttachments();
    if (!is_put_off_ && world_->recipients != nullptr)
      recipients_ = co_await world_->recipients->Load(inquiry_->mail().accounts);
    guests::Report report;
    std::vector<async::Task<void>> tasks;
    if (!is_put_off_) tasks.push_back(inquiry_->RunToEnd());
    if (guests_ != nullptr && bytes_ != nullptr) tasks.push_back(AskGuests(&report));
    co_await async::SideBySide(std::move(tasks));
    // Nothing is counted or learned: the mail will come again.
    if (report.is_deferred)
      co_return Judgement{.verdict = {}, .refusal = std::move(report.refusal), .is_deferred = true};
    Judgement judgement{.refusal = std::move(report.refusal), .changes = std::move(report.changes)};
    Mail& judged = inquiry_->mail();
    if (judged.is_for_spam_trap && !is_put_off_) AddSpamTrap(judged, &judged.known);
    WithdrawSignalsBySender(&judged);
    judgement.verdict = AddUp(std::move(judged.known.reasons), std::move(report.reasons));
    RaiseCampaignPoints(judged.known, rules_->suspect_from, &judgement.verdict);
    if (is_put_off_ && !report.holds) {
      PutOff(&judgement);
    } else {
      Conclude(report.holds, &judgement);
    }
    co_return judgement;
  }

 private:
  template <class Work>
  std::chrono::steady_clock::duration TimeOf(Work work) const {
    const base::SteadyTime began = world_->clock->SteadyNow();
    work();
    return world_->clock->SteadyNow() - began;
  }
  async::Task<void> RecallCorrespondents() const {
    const Mail& mail = inquiry_->mail();
    return world_->senders->RecallCorrespondents(mail.accounts, {AuthorOf(mail).address, ListAddressIn(mail.header())});
  }
  async::Task<void> ReadAttachments() {
    std::optional<mail::Reason> unread = co_await AddAttachedLinks(&inquiry_->mail(), DecodingOfMail());
    // The reason is switched off with the other reasons about attachments.
    const auto is_attachment_step = [](const auto& step) { return step->name() == "attachment"; };
    if (unread && std::ranges::any_of(rules_->steps, is_attachment_step))
      inquiry_->mail().known.reasons.push_back(*std::move(unread));
  }
  Decoding DecodingOfMail() const {
    const Mail& mail = inquiry_->mail();
    if (!IsDecoded(*rules_, mail)) return {};
    Arrival client;
    client.client_ip = mail.client_ip;
    const bool is_known =
        !IsPublicAddress(mail.client_ip) || (world_->senders != nullptr && world_->senders->IsGood(client));
    return {.decoders = rules_->decoders.get(),
            .settings = &rules_->decoding,
            .lane = is_known ? decoder::Lane::kKnownClients : decoder::Lane::kOthers};
  }
  // Lines end in CRLF here. 0: it has not come.
  static std::size_t EndOfHeader(std::string_view text, std::size_t seen_before) {
    constexpr std::string_view kEmptyLine = "\r\n\r\n";
    if (text.starts_with("\r\n")) return 2;
    const std::size_t from = seen_before < kEmptyLine.size() ? 0 : seen_before - kEmptyLine.size() + 1;
    const std::size_t found = text.find(kEmptyLine, from);
    return found == std::string_view::npos ? 0 : found + kEmptyLine.size();
  }
  // The mail is judged by who brought it to the servers in front of us, which their fields tell.
  void FindClient() {
    Mail& mail = inquiry_->mail();
    sender::ReceivedFrom client = sender::FindOutsideClient(mail.header(), rules_->is_in_front);
    mail.client_ip = std::move(client.client_ip);
    mail.helo = std::move(client.helo);
    awaits_client_ = false;
    BeginInquiry();
  }
  void BeginInquiry() {
    if (!is_put_off_) inquiry_->Begin();
  }
  // Of a mail without a body; or its header is longer than any that is honest.
  void EndInHeader() {
    Mail& mail = inquiry_->mail();
    mail.header_bytes = mail.text.size();
    if (mail.size_bytes > mail.text.size()) mail.signatures.reset();
    if (mail.signatures) mail.signatures->Header(mail.header());
    if (awaits_client_) FindClient();
  }
  static mail::Verdict AddUp(std::vector<mail::Reason> ours, std::vector<mail::Reason> of_guests) {
    mail::Verdict verdict{.reasons = std::move(ours)};
    std::ranges::move(of_guests, std::back_inserter(verdict.reasons));
    for (mail::Reason& reason : verdict.reasons) {
      reason.weight = ToTenths(reason.weight);
      verdict.score += reason.weight;
    }
    verdict.score = ToTenths(verdict.score);
    return verdict;
  }
  // What others have found is kept for the verdict to come.
  void PutOff(Judgement* judgement) const {
    mail::Verdict& verdict = judgement->verdict;
    verdict.cls = mail::Class::kUnjudged;
    if (!verdict.reasons.empty()) judgement->fields = mail::MakeVerdictFields(verdict, rules_->suspect_from);
    if (world_->metrics.put_off != nullptr) world_->metrics.put_off->Add();
  }
  void Conclude(bool is_held, Judgement* judgement) const {
    const Mail& mail = inquiry_->mail();
    mail::Verdict& verdict = judgement->verdict;
    guests::EnforceSpamMark(rules_->suspect_from, &verdict);
    std::string refusal = RefusalOf(mail.known);
    // Who is in the queue can be refused by nobody any more.
    const bool is_refused_too_late = is_queued_ && !refusal.empty();
    verdict.cls = is_held || is_refused_too_late ? mail::Class::kHeld : ClassOf(verdict, mail.known);
    // Nobody would release it, and the traps' account is a quarantine itself.
    const bool is_for_traps_only =
        mail.is_for_spam_trap && mail.recipients.size() == 1 && judgement->changes.added.empty();
    if (is_for_traps_only && verdict.cls == mail::Class::kHeld) verdict.cls = mail::Class::kSuspect;
    if (!is_queued_ && !refusal.empty()) judgement->refusal = std::move(refusal);
    // Reputation counts for all users, so what one of them knows must not worsen it. It only withholds a good one.
    // The same holds for a floor, because an honest forwarder also passes on mail that fails DMARC.
    const bool is_spam_for_all = IsSpam(verdict.cls);
    if (is_spam_for_all) LearnReputation(verdict);
    const std::vector<Floor> floors = is_of_user_ ? std::vector<Floor>() : FloorsOf(mail);
    for (const Floor& floor : floors) RaiseToFloor(floor, rules_->suspect_from, &verdict);
    const RecipientJudge::Outcome personal = JudgeForRecipients(*judgement, &verdict);
    if (!is_spam_for_all && floors.empty() && !personal.has_impersonation) LearnReputation(verdict);
    judgement->fields = SenderFields(mail, rules_->server) + mail::MakeVerdictFields(verdict, rules_->suspect_from) +
                        personal.personal_fields;
    judgement->checks = {.spf = mail.known.spf, .dmarc = mail.known.dmarc};
    if (mail.known.signatures) judgement->checks.dkim = mail.known.signatures->dkim;
    if (!judgement->changes.removed.empty()) judgement->fields_if_left = FieldsIfLeft(verdict);
    if (is_judged_anew_) return;
    if (judgement->refusal.empty()) RememberCopy(mail, verdict);
    const auto counter = world_->metrics.mails.find(verdict.cls);
    if (counter != world_->metrics.mails.end()) counter->second->Add();
    if (world_->on_verdict) world_->on_verdict(mail.accounts, verdict);
    CountForAuthor(mail, *judgement);
  }
  void LearnReputation(const mail::Verdict& verdict) const {
    if (is_judged_anew_ || world_->senders == nullptr) return;
    // Likeness says nothing of who sent this copy, and must not come back as a bad reputation.
    const double likeness = PointsOfReason(verdict, kReportedReason);
    const bool is_by_likeness = likeness > 0 && verdict.score - likeness < rules_->suspect_from;
    if (!is_by_likeness) world_->senders->Learn(inquiry_->mail(), verdict, rules_->suspect_from);
  }
  RecipientJudge::Outcome JudgeForRecipients(const Judgement& judgement, mail::Verdict* verdict) const {
    if (world_->recipients == nullptr || !judgement.refusal.empty()) return {};
    const RecipientJudge::Occasion occasion{
        .mail_id = id_, .suspect_from = rules_->suspect_from, .learns = !is_judged_anew_, .is_trial = is_trial_};
    return world_->recipients->Judge(inquiry_->mail(), recipients_, occasion, verdict);
  }
  void RememberCopy(const Mail& mail, const mail::Verdict& verdict) const {
    if (world_->copies == nullptr || !mail.known.sketch || mail.accounts.empty() || IsSpam(verdict.cls)) return;
    if (!WouldBeSuspectAsCampaign(mail.known, rules_->suspect_from, verdict)) return;
    world_->copies->Add({id_, mail.received, *mail.known.sketch, SendersOf(mail), mail.accounts});
  }
  // By this reason it stays held when it is judged anew.
  std::string FieldsIfLeft(mail::Verdict verdict) const {
    const mail::Reason reason{.name = std::string(guests::kMilterReason),
                              .weight = rules_->held_from,
                              .detail = "it removed recipients and added none"};
    verdict = AddUp(std::move(verdict.reasons), {reason});
    verdict.cls = mail::Class::kHeld;
    return SenderFields(inquiry_->mail(), rules_->server) + mail::MakeVerdictFields(verdict, rules_->suspect_from);
  }
  mail::Class ClassOf(const mail::Verdict& verdict, const Findings& known) const {
    const mail::Class cls = rules_->ClassOf(verdict.score);
    // What mails look like is never enough to hold one, however low the threshold is.
    const auto speaks_for_itself = [](const mail::Reason& reason) {
      return reason.weight > 0 && !IsOfClassifier(reason.name);
    };
    if (cls == mail::Class::kHeld && std::ranges::none_of(verdict.reasons, speaks_for_itself)) {
      return mail::Class::kSuspect;
    }
    const double of_campaign = PointsOfReason(verdict, kReportedReason) + PointsOfReason(verdict, kSpamTrapReason);
    if (cls == mail::Class::kHeld && ToTenths(verdict.score - of_campaign) < rules_->held_from)
      return mail::Class::kSuspect;
    if (cls != mail::Class::kNormal) return cls;
    if (known.is_sender_known) return mail::Class::kKnown;
    return known.is_bulk ? mail::Class::kBulk : cls;
  }
  // By a rule of the operator, or since he follows what domains ask for. With its name, so that whoever is refused by
  // mistake can say what to mend.
  std::string RefusalOf(const Findings& known) const {
    if (!known.refused_by.empty()) {
      return "5.7.1 This server refuses such mail, by its rule " + known.refused_by;
    }
    const bool is_unwanted = known.dmarc && known.dmarc->state == sender::Dmarc::State::kFail &&
                             known.dmarc->policy == sender::Dmarc::Policy::kReject;
    if (!rules_->enforces_dmarc || !is_unwanted || known.relay != Relay::kNone) return {};
    return fmt::format(
        "5.7.1 Neither SPF nor DKIM proves that this is from {}, whose policy is to reject such mail (DMARC)",
        known.dmarc->domain);
  }
  void CountForAuthor(const Mail& mail, const Judgement& judgement) const {
    const Findings& known = mail.known;
    if (world_->tally == nullptr || !known.dmarc) return;
    world_->tally->Add({.client_ip = mail.client_ip,
                        .spf = known.spf ? &*known.spf : nullptr,
                        .signatures = known.signatures ? &known.signatures->dkim : nullptr,
                        .dmarc = &*known.dmarc,
                        .is_suspect = IsSpam(judgement.verdict.cls),
                        .is_refused = !judgement.refusal.empty()});
  }
  async::Task<void> AskGuests(guests::Report* report) {
    const Mail& mail = inquiry_->mail();
    const std::string client_name = co_await FindClientName();
    *report = co_await guests_->Ask({.id = id_,
                                     .server = rules_->server,
                                     .client_ip = mail.client_ip,
                                     .client_name = client_name,
                                     .helo = mail.helo,
                                     .sender = mail.sender,
                                     .recipients = mail.recipients,
                                     .mail = bytes_});
  }
  // Empty: it has none. The step `reverse_dns` has usually left the answers in the resolver's cache, but it may
  // be switched off, or run only when the mail is in the queue.
  async::Task<std::string> FindClientName() {
    const std::string ip = inquiry_->mail().client_ip;
    if (ip == "127.0.0.1" || ip == "::1") co_return "localhost";
    const bool is_wanted = rules_->guests.rspamd || !rules_->guests.milters.empty();
    if (!is_wanted || world_->resolver == nullptr || !IsPublicAddress(ip)) co_return std::string();
    const auto found = co_await async::WithDeadline(LookUpReverseDns(world_->resolver, ip), rules_->dns_wait);
    co_return found && found->state == ReverseDns::State::kConfirmed ? found->name : std::string();
  }
  void Observe(std::string_view step, std::chrono::duration<double> seconds) const {
    const auto histogram = world_->metrics.step_seconds.find(step);
    if (histogram != world_->metrics.step_seconds.end()) histogram->second->Observe(seconds.count());
  }

  std::shared_ptr<Inquiry> inquiry_;
  std::shared_ptr<const Rules> rules_;
  const Filter::World* world_;
  std::shared_ptr<guests::ExternalFilters> guests_;
  std::string id_;
  bool is_of_user_;
  bool is_queued_;
  bool is_trial_;
  bool is_judged_anew_;                       // Nothing is learned from a mail twice, and it is counted once.
  bool is_put_off_;                           // The steps run when the mail is in the queue.
  std::vector<RecipientRecords> recipients_;  // Of Mail::accounts.
  guests::MailBytes* bytes_ = nullptr;        // Null: nobody can read the mail again.
  std::chrono::steady_clock::duration reading_{};
  std::chrono::steady_clock::duration digesting_{};
  bool awaits_client_ = false;  // The client is a server in front of us, and the header is not here yet.
};

}  // namespace

mail::Class Rules::ClassOf(double score) const {
  if (score >= held_from) return mail::Class::kHeld;
  return score >= suspect_from ? mail::Class::kSuspect : mail::Class::kNormal;
}

FilterMetrics AddFilterMetrics(base::MetricsRegistry* registry) {
  FilterMetrics metrics;
  for (const std::string_view step : kStepNames) {
    metrics.step_seconds[step] =
        &registry->AddHistogram("posthorn_filter_step_seconds", "CPU time per message in each filter step.",
                                {0.00001, 0.0001, 0.001, 0.01, 0.1}, fmt::format("step=\"{}\"", step));
  }
  for (const mail::Class cls :
       {mail::Class::kKnown, mail::Class::kNormal, mail::Class::kBulk, mail::Class::kSuspect, mail::Class::kHeld}) {
    metrics.mails[cls] = &registry->AddCounter("posthorn_filter_mails", "Messages scored by the filter, by class.",
                                               fmt::format("class=\"{}\"", ToString(cls)));
  }
  metrics.unanswered = &registry->AddCounter("posthorn_filter_unanswered", "Filter steps whose DNS lookups timed out.");
  metrics.put_off = &registry->AddCounter("posthorn_filter_put_off",
                                          "Messages that were accepted first and scanned later, from the queue.");
  metrics.guests = guests::AddGuestMetrics(registry);
  return metrics;
}

Filter::Filter(World world, Rules rules) : world_(std::move(world)), asking_(world_.executor, "filter") {
  SetRules(std::move(rules));
}

void Filter::SetRules(Rules rules) {
  // Else its time would be measured and never shown.
  for (const auto& step : rules.steps) CHECK(std::ranges::find(kStepNames, step->name()) != std::end(kStepNames));
  // Those that stay keep what is known of them: who is silent is not waited for again after each reload.
  if (rules.guests.empty()) {
    guests_ = nullptr;
  } else if (guests_ == nullptr || guests_->rules() != rules.guests) {
    guests_ = std::make_shared<guests::ExternalFilters>(
        guests::ExternalFilters::World{
            .executor = world_.executor, .clock = world_.clock, .metrics = world_.metrics.guests},
        rules.guests);
  }
  rules_ = std::make_shared<const Rules>(std::move(rules));
}

mail::Class Filter::AtEnvelope(const Arrival& arrival) {
  if (IsPutOff(arrival)) return mail::Class::kUnjudged;
  return IsFromStranger(arrival) && world_.senders->IsSuspect(arrival) ? mail::Class::kSuspect : mail::Class::kNormal;
}

void Filter::SeeUnknownRecipient(const Arrival& arrival) {
  if (IsFromStranger(arrival)) world_.senders->LearnUnknownRecipient(arrival);
}

bool Filter::KnowsClient(std::string_view client_ip) const {
  Arrival arrival;
  arrival.client_ip = client_ip;
  return !IsPublicAddress(client_ip) || !IsFromStranger(arrival) || world_.senders->IsGood(arrival);
}

// Servers in front of us, and trusted ones, bring mail of all kinds: that is no word about them.
bool Filter::IsFromStranger(const Arrival& arrival) const {
  return rules_->is_on && world_.senders != nullptr && !arrival.is_trusted && !IsInFront(*rules_, arrival.client_ip);
}

bool Filter::LooksAt(const Arrival& arrival) const {
  if (!rules_->is_on) return false;
  return !arrival.account.empty() || !arrival.is_trusted || IsInFront(*rules_, arrival.client_ip);
}

bool Filter::IsPutOff(const Arrival& arrival) const {
  // The queue has a mail as milters have changed it, and no signature holds for that.
  return rules_->judges_after_commit && arrival.account.empty() && LooksAt(arrival) && rules_->guests.milters.empty();
}

std::unique_ptr<Inspection> Filter::Inspect(const Arrival& arrival) {
  if (!LooksAt(arrival)) return nullptr;
  net::Resolver* const resolver = arrival.may_ask_dns ? world_.resolver : nullptr;
  const Inquiry::World world{
      .asking = &asking_, .clock = world_.clock, .resolver = resolver, .metrics = &world_.metrics};
  auto inquiry = std::make_shared<Inquiry>(world_.executor, world, rules_, MailOf(arrival, world_.clock->WallNow()));
  if (arrival.found != nullptr) inquiry->mail().known.reasons = *arrival.found;
  inquiry->mail().known.is_sender_trusted = !arrival.account.empty();
  inquiry->mail().known.is_client_masked =
      rules_->masking_ip == arrival.client_ip && !IsInFront(*rules_, arrival.client_ip);
  const bool is_decoded = IsDecoded(*rules_, inquiry->mail());
  inquiry->mail().parts.KeepDocuments(&document_memory_, is_decoded ? &rules_->decoding : nullptr);
  const bool is_put_off = arrival.cls == mail::Class::kUnjudged && !arrival.is_queued;
  if (resolver != nullptr && !is_put_off) {
    inquiry->mail().signatures = std::make_unique<sender::DkimVerifier>(&keys_);
  }
  // Other filters see what comes from outside, while its client waits. Of a user's mail they would make more than the
  // rules here do.
  const std::shared_ptr<guests::ExternalFilters> guests =
      arrival.account.empty() && !arrival.is_queued ? guests_ : nullptr;
  return std::make_unique<RunningInspection>(std::move(inquiry), rules_, &world_, guests, arrival);
}

}  // namespace filter
