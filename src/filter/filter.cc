#include "filter/filter.h"

#include <algorithm>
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
#include "filter/copy_verdict.h"
#include "filter/evidence.h"
#include "filter/external/reasons.h"
#include "filter/inquiry.h"
#include "filter/recipient_judge.h"
#include "filter/reputation/campaign_copies.h"
#include "filter/reputation/campaign_points.h"
#include "filter/reputation/trusted_relay.h"
#include "filter/sender/authentication_results.h"
#include "filter/sender/received_from.h"
#include "filter/steps/reverse_dns.h"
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
          .received = arrival.is_queued ? arrival.received : now,
          .has_evidence = !arrival.evidence.empty()};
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

constexpr std::string_view kAttachmentsUnchecked = "4.3.0 The attachments cannot be checked now; try again later";

// Whether a server of ours in front of this one has the address.
bool IsInFront(const Rules& rules, std::string_view ip) {
  return rules.is_in_front && rules.is_in_front(std::string(ip));
}

// Users shall not wait for a decoder.
bool IsDecoded(const Rules& rules, const Mail& mail) {
  return rules.decoders != nullptr && !mail.known.is_of_user && !mail.has_evidence;
}

// Whether the mail also goes to a spam trap or to a mailbox elsewhere, or has no recipient at all.
bool HasReadersWithoutAccount(const Arrival& arrival) {
  return arrival.accounts.empty() || std::ranges::any_of(arrival.accounts, [](std::string_view account) {
           return account.empty() || account == mail::kSpamTrapAccount;
         });
}

void AddToGroup(const std::string& account, mail::Verdict verdict, mail::CopyVerdicts* copies) {
  auto group = std::ranges::find(copies->groups, verdict, &mail::CopyVerdicts::Group::verdict);
  if (group == copies->groups.end()) {
    std::string fields = mail::MakeVerdictFields(verdict, copies->spam_from);
    group = copies->groups.insert(group, {.verdict = std::move(verdict), .fields = std::move(fields)});
  }
  group->accounts.push_back(account);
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
        has_other_readers_(HasReadersWithoutAccount(arrival)),
        is_queued_(arrival.is_queued),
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

  // Before the first byte, for a mail that has been judged for other accounts.
  void UseEvidence(Evidence evidence) {
    evidence_ = std::move(evidence);
    inquiry_->mail().known.senders = evidence_.sender;
    inquiry_->mail().known.content = evidence_.content;
  }

  void ReadFrom(guests::MailBytes* bytes) override { bytes_ = bytes; }

  async::Task<Judgement> End() override {
    if (inquiry_->mail().header_bytes == 0) EndInHeader();
    if (!is_put_off_) Observe(kTextStep, reading_ + TimeOf([this] { inquiry_->mail().EndReading(); }));
    if (inquiry_->mail().has_evidence) ForgetFieldsOfOurList();
    Observe(kDigestStep, digesting_);
    if (!is_put_off_ && world_->senders != nullptr && world_->senders->MayLackCorrespondents())
      co_await RecallCorrespondents();
    if (!is_put_off_ && !inquiry_->mail().has_evidence && HasAttachments(inquiry_->mail())) {
      const bool needs_retry = co_await ReadAttachments();
      // `bytes_` is set while a client waits, who can try again. Other mail gets the floor of a program.
      if (needs_retry && bytes_ != nullptr)
        co_return Judgement{.verdict = {}, .refusal = std::string(kAttachmentsUnchecked), .is_deferred = true};
    }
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
    if (is_put_off_ && !report.holds) {
      PutOff(std::move(report.reasons), &judgement);
      co_return judgement;
    }
    if (!inquiry_->mail().has_evidence) {
      evidence_ = TakeEvidence(&inquiry_->mail());
      evidence_.of_guests = std::move(report.reasons);
      evidence_.is_held_by_guest = report.holds;
      evidence_.is_for_spam_trap = evidence_.is_for_spam_trap && !is_put_off_;
    }
    Conclude(&judgement);
    co_return judgement;
  }

 private:
  template <class Work>
  std::chrono::steady_clock::duration TimeOf(Work work) const {
    const base::SteadyTime began = world_->clock->SteadyNow();
    work();
    return world_->clock->SteadyNow() - began;
  }
  // A member's training is to weigh the same words as if the message had come alone.
  void ForgetFieldsOfOurList() {
    std::erase_if(inquiry_->mail().parsed.fields, [this](const mail::HeaderField& field) {
      const bool is_of_lists = field.name.starts_with("List-") || field.name == "Precedence";
      return field.name == "X-Loop" || (is_of_lists && !evidence_.is_bulk);
    });
  }
  async::Task<void> RecallCorrespondents() const {
    const Mail& mail = inquiry_->mail();
    std::vector<std::string> addresses{AuthorOf(mail).address, ListAddressIn(mail.header())};
    for (const Relay& relay : evidence_.sender.relays) addresses.push_back(relay.address);
    return world_->senders->RecallCorrespondents(mail.accounts, std::move(addresses));
  }
  // Returns whether trouble of ours has kept us from looking for programs.
  async::Task<bool> ReadAttachments() {
    UnreadFiles unread = co_await AddAttachedLinks(&inquiry_->mail(), DecodingOfMail());
    // The reason is switched off with the other reasons about attachments.
    const auto is_attachment_step = [](const auto& step) { return step->name() == "attachment"; };
    if (std::ranges::none_of(rules_->steps, is_attachment_step)) co_return false;
    if (unread.reason) inquiry_->mail().known.reasons.push_back(*std::move(unread.reason));
    co_return unread.needs_retry;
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
  // What others have found is kept for the verdict to come.
  void PutOff(std::vector<mail::Reason> of_guests, Judgement* judgement) const {
    mail::Verdict& verdict = judgement->verdict;
    verdict = AddUp(std::move(of_guests));
    verdict.cls = mail::Class::kUnjudged;
    if (!verdict.reasons.empty()) judgement->fields = mail::MakeVerdictFields(verdict, rules_->suspect_from);
    if (world_->metrics.put_off != nullptr) world_->metrics.put_off->Add();
  }
  void Conclude(Judgement* judgement) {
    const Mail& mail = inquiry_->mail();
    std::string refusal = is_queued_ ? std::string() : RefusalOfAll();
    const Thresholds thresholds{rules_->suspect_from, rules_->held_from, rules_->enforces_dmarc, !refusal.empty(),
                                rules_->takes_earned_threshold};
    if (!refusal.empty()) judgement->refusal = std::move(refusal);
    CopyVerdict common = JudgeCopy(evidence_, KnowledgeOf(0), thresholds);
    // Nobody would release it, and the traps' account is a quarantine itself.
    const bool is_for_traps_only =
        mail.is_for_spam_trap && mail.recipients.size() == 1 && judgement->changes.added.empty();
    if (is_for_traps_only && common.verdict.cls == mail::Class::kHeld) common.verdict.cls = mail::Class::kSuspect;
    std::vector<CopyVerdict> of_accounts = JudgeForAccounts(thresholds, judgement->refusal.empty());
    if (!is_judged_anew_) LearnReputation(common, of_accounts, thresholds);
    if (Learns() && judgement->refusal.empty()) RememberCopies(of_accounts);

    mail::CopyVerdicts& copies = judgement->copies;
    copies = {.common = std::move(common.verdict), .spam_from = rules_->suspect_from};
    for (std::size_t i = 0; i < of_accounts.size(); ++i)
      AddToGroup(mail.accounts[i], std::move(of_accounts[i].verdict), &copies);
    Summarize(judgement);
    if (!mail.known.is_of_user) copies.evidence = EncodeEvidence(std::move(evidence_));
    if (is_judged_anew_) return;
    const auto counter = world_->metrics.mails.find(judgement->cls());
    if (counter != world_->metrics.mails.end()) counter->second->Add();
    if (world_->on_verdict) world_->on_verdict(mail.accounts, judgement->verdict);
    CountForAuthor(mail, *judgement);
  }
  // Reader 0 is a stranger, and the accounts follow.
  Knowledge KnowledgeOf(std::size_t reader) const {
    const Mail& mail = inquiry_->mail();
    Knowledge knowledge;
    if (reader > 0) knowledge.account = mail.accounts[reader - 1];
    if (!mail.known.acquaintances.empty()) knowledge.sender = mail.known.acquaintances[reader];
    if (!mail.known.opinions.empty()) knowledge.opinion = mail.known.opinions[reader];
    return knowledge;
  }
  // A reply is for all recipients, so one who takes the mail prevents it.
  std::string RefusalOfAll() const {
    std::string refusal;
    for (std::size_t reader = has_other_readers_ ? 0 : 1; reader <= inquiry_->mail().accounts.size(); ++reader) {
      refusal = RefusalOf(evidence_, KnowledgeOf(reader).sender, rules_->enforces_dmarc);
      if (refusal.empty()) break;
    }
    return refusal;
  }
  // Whether the copies count for floods, contacts and campaigns.
  bool Learns() const { return !is_judged_anew_ || inquiry_->mail().has_evidence; }
  std::vector<CopyVerdict> JudgeForAccounts(const Thresholds& thresholds, bool is_taken) const {
    const Mail& mail = inquiry_->mail();
    std::vector<CopyVerdict> copies;
    copies.reserve(mail.accounts.size());
    const auto decide = [&](std::size_t index, std::optional<Impersonation> impersonation, bool is_flooded) {
      Knowledge knowledge = KnowledgeOf(index + 1);
      knowledge.impersonation = std::move(impersonation);
      knowledge.is_flooded = is_flooded;
      return mail::IsSpamClass(copies.emplace_back(JudgeCopy(evidence_, knowledge, thresholds)).verdict.cls);
    };
    if (is_taken && !recipients_.empty()) {
      world_->recipients->Examine(mail, evidence_, recipients_, Learns(), std::ref(decide));
    } else {
      for (std::size_t i = 0; i < mail.accounts.size(); ++i) decide(i, std::nullopt, false);
    }
    return copies;
  }
  // Fills in what the judgement says of the whole mail.
  void Summarize(Judgement* judgement) const {
    const Mail& mail = inquiry_->mail();
    const mail::CopyVerdicts& copies = judgement->copies;
    const bool is_shared =
        copies.groups.size() == 1 && (!has_other_readers_ || copies.groups.front().verdict == copies.common);
    judgement->verdict = is_shared ? copies.groups.front().verdict : copies.common;
    judgement->fields = SenderFields(mail, rules_->server);
    if (is_shared) {
      judgement->fields += copies.groups.front().fields;
    } else {
      judgement->fields += mail::MakeVerdictFields(copies.common, copies.spam_from);
      mail::Class best = has_other_readers_ ? copies.common.cls : mail::Class::kHeld;
      for (const mail::CopyVerdicts::Group& group : copies.groups) best = mail::BetterClassOf(best, group.verdict.cls);
      judgement->best_class = best;
    }
    if (!judgement->changes.removed.empty()) judgement->fields_if_left = FieldsIfLeft(judgement->verdict);
  }
  // Reputation counts for all users, so it learns from the copy with the fewest points: what one user knows must not
  // worsen it for the others. A floor or a warning in any copy withholds a good one.
  void LearnReputation(const CopyVerdict& common, const std::vector<CopyVerdict>& of_accounts,
                       const Thresholds& thresholds) const {
    if (world_->senders == nullptr) return;
    const Mail& mail = inquiry_->mail();
    const auto best =
        std::ranges::min_element(of_accounts, {}, [](const CopyVerdict& one) { return one.verdict.score; });
    const bool is_common =
        best == of_accounts.end() || (has_other_readers_ && common.verdict.score < best->verdict.score);
    const std::size_t reader = is_common ? 0 : static_cast<std::size_t>(best - of_accounts.begin()) + 1;
    const CopyVerdict& copy = is_common ? common : *best;
    if (!copy.teaches_reputation) return;
    const bool is_spam = mail::IsSpamClass(copy.verdict.cls);
    if (!is_spam && !std::ranges::all_of(of_accounts, &CopyVerdict::teaches_reputation)) return;
    // The points of an impersonation come from one account's contacts.
    std::optional<CopyVerdict> by_points;
    if (is_spam) by_points = JudgeCopy(evidence_, KnowledgeOf(reader), thresholds);
    const mail::Verdict& verdict = by_points ? by_points->verdict : copy.verdict;
    // Likeness says nothing of who sent this copy, and must not come back as a bad reputation.
    const double likeness = PointsOfReason(verdict, kReportedReason);
    if (likeness > 0 && verdict.score - likeness < rules_->suspect_from) return;
    world_->senders->Learn(mail, verdict, rules_->suspect_from, is_common ? std::string() : mail.accounts[reader - 1]);
  }
  void RememberCopies(const std::vector<CopyVerdict>& of_accounts) const {
    const Mail& mail = inquiry_->mail();
    if (world_->copies == nullptr || mail.known.opinions.empty()) return;
    std::vector<std::string> accounts;
    for (std::size_t i = 0; i < of_accounts.size(); ++i) {
      if (of_accounts[i].may_join_campaign) accounts.push_back(mail.accounts[i]);
    }
    if (accounts.empty()) return;
    world_->copies->Add(
        {id_, mail.received, mail.known.opinions.front().sketch, evidence_.sender.senders, std::move(accounts)});
  }
  // By this reason it stays held when it is judged anew.
  std::string FieldsIfLeft(mail::Verdict verdict) const {
    verdict.reasons.push_back({.name = std::string(guests::kMilterReason),
                               .weight = rules_->held_from,
                               .detail = "it removed recipients and added none"});
    verdict = AddUp(std::move(verdict.reasons));
    verdict.cls = mail::Class::kHeld;
    return SenderFields(inquiry_->mail(), rules_->server) + mail::MakeVerdictFields(verdict, rules_->suspect_from);
  }
  void CountForAuthor(const Mail& mail, const Judgement& judgement) const {
    const Findings& known = mail.known;
    if (world_->tally == nullptr || !known.dmarc) return;
    world_->tally->Add({.client_ip = mail.client_ip,
                        .spf = known.spf ? &*known.spf : nullptr,
                        .signatures = known.signatures ? &known.signatures->dkim : nullptr,
                        .dmarc = &*known.dmarc,
                        .is_suspect = mail::IsSpamClass(judgement.cls()),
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
  bool has_other_readers_;
  bool is_queued_;
  bool is_judged_anew_;                       // Nothing is learned from a mail twice, and it is counted once.
  bool is_put_off_;                           // The steps run when the mail is in the queue.
  std::vector<RecipientRecords> recipients_;  // Of Mail::accounts.
  Evidence evidence_;
  guests::MailBytes* bytes_ = nullptr;  // Null: nobody can read the mail again.
  std::chrono::steady_clock::duration reading_{};
  std::chrono::steady_clock::duration digesting_{};
  bool awaits_client_ = false;  // The client is a server in front of us, and the header is not here yet.
};

}  // namespace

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

bool Filter::MayBlockUnfiltered() const {
  return rules_->is_on && world_.senders != nullptr && world_.senders->MayHaveBlocklists();
}

std::optional<mail::OwnVerdict> Filter::JudgeUnfiltered(std::string_view account,
                                                        std::span<const std::string> senders) const {
  if (!rules_->is_on || world_.senders == nullptr) return std::nullopt;
  const auto blocked = std::ranges::find_if(
      senders, [&](const std::string& sender) { return world_.senders->BlocksInside(account, sender); });
  if (blocked == senders.end()) return std::nullopt;
  mail::Verdict verdict = AddUp({ReasonOfBlock(*blocked, rules_->suspect_from)});
  verdict.cls = mail::Class::kSuspect;
  return mail::OwnVerdict{std::move(verdict), rules_->suspect_from};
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
  std::optional<Evidence> evidence;
  if (!arrival.evidence.empty()) {
    evidence = DecodeEvidence(arrival.evidence);
    if (!evidence) return nullptr;
  }
  net::Resolver* const resolver = arrival.may_ask_dns && !evidence ? world_.resolver : nullptr;
  const Inquiry::World world{
      .asking = &asking_, .clock = world_.clock, .resolver = resolver, .metrics = &world_.metrics};
  auto inquiry = std::make_shared<Inquiry>(world_.executor, world, rules_, MailOf(arrival, world_.clock->WallNow()));
  if (arrival.found != nullptr) inquiry->mail().known.reasons = *arrival.found;
  inquiry->mail().known.is_of_user = !arrival.account.empty();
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
  auto inspection = std::make_unique<RunningInspection>(std::move(inquiry), rules_, &world_, guests, arrival);
  if (evidence) inspection->UseEvidence(*std::move(evidence));
  return inspection;
}

}  // namespace filter
