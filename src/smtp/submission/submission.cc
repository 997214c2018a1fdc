#include "smtp/submission/submission.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/alias_patterns.h"
#include "accounts/footers.h"
#include "accounts/policy.h"
#include "base/counted.h"
#include "base/log.h"
#include "gateway/current_table.h"
#include "gateway/send_as.h"
#include "gateway/sharing.h"
#include "mail/header/date.h"
#include "routing/lookup.h"
#include "smtp/submission/envelope_record.h"
#include "smtp/submission/hold_copies.h"
#include "smtp/submission/outside_mail.h"

namespace smtp {

using async::Task;

namespace {

Task<base::Result<bool>> IsColleagueOf(gateway::Client* mail, std::string user, std::string address) {
  if (address == user) co_return false;
  co_return co_await gateway::IsPersonalAccount(mail, std::move(address));
}

// The account that an address would name, and its other address if it has been renamed.
std::vector<std::string> AccountsNamedBy(const routing::AddressBook& book, const mail::Address& address) {
  std::vector<std::string> owners;
  if (std::string owner = book.AccountOf(address); !owner.empty()) owners.push_back(std::move(owner));
  if (auto renamed = owners.empty() ? std::nullopt : book.OtherAddressOf(owners.front()))
    owners.push_back(*std::move(renamed));
  return owners;
}

// Those in the one partition that has all recipients.
std::vector<std::string> UnknownShards(const Transaction& transaction, const gateway::Client& mailboxes) {
  std::vector<std::string> shards;
  const auto partition = transaction.archives().empty() ? std::nullopt : transaction.CommonPartition();
  if (!partition || mailboxes.IsHeldUp(*partition)) return shards;
  for (const Accepted& accepted : transaction.recipients()) {
    const std::string_view shard = accepted.recipient.shard;
    if (!shard.empty() && !mailboxes.TakesDirectly(shard, 0)) shards.emplace_back(shard);
  }
  return shards;
}

}  // namespace

accounts::PolicyDefaults ConfiguredPolicyOf(const SubmissionSettings& settings) {
  using enum accounts::Setting;
  accounts::PolicyDefaults defaults;
  // A site that allows any envelope sender has senders that need any From too.
  defaults.values[kFromCheck] = settings.check_sender || settings.check_from ? 1 : 0;
  defaults.required[kFromCheck] = settings.check_from ? 1 : 0;
  defaults.values[kHideClientIp] = 1;
  defaults.values[kMailsPerHour] = defaults.required[kMailsPerHour] = settings.submission_rates.mails_per_hour;
  defaults.values[kRecipientsPerHour] = defaults.required[kRecipientsPerHour] =
      settings.submission_rates.recipients_per_hour;
  return defaults;
}

Submission::Submission(SubmissionContext context, MailFrom from)
    : context_(context),
      transaction_(std::move(from), fmt::format("{:016x}", context.services->random->Next())),
      recipients_(&context_, &transaction_) {}

Submission::Submission(SubmissionContext context, MailFrom from, KeptMail kept)
    : context_(context),
      kept_(std::move(kept)),
      transaction_(std::move(from), kept_.id),
      recipients_(&context_, &transaction_) {}

// Everybody may use the null sender, which receipts need (RFC 8098 §3).
bool Submission::NeedsSenderCheck() const {
  const MailFrom& from = transaction_.from();
  return !context_.account.empty() && !from.null_path &&
         context_.services->addresses->AccountOf(from.sender) != context_.account;
}

Task<std::optional<Refusal>> Submission::CheckSender(bool needs_right) {
  if (!NeedsSenderCheck()) co_return std::nullopt;
  const auto refusal =
      co_await gateway::DecideByCurrentTable(context_.services->mail, [&] { return DecideSender(needs_right); });
  co_return refusal.value_or(Refusal{451, std::string(kNotLookedUp)});
}

// Also sets `team_`.
Submission::Decision Submission::DecideSender(bool needs_right) {
  const mail::Address& sender = transaction_.from().sender;
  team_.clear();
  ASSIGN_OR_CO_RETURN(const SendingRight right, co_await FindRight(&sender));
  team_ = right.team;
  if (right.is_granted || !needs_right) co_return std::nullopt;
  co_return context_.RefusalOfRight(
      fmt::format("5.7.1 {} may not send mail as {}", context_.account, sender.ToString()));
}

Task<base::Result<Submission::SendingRight>> Submission::FindRight(const mail::Address* address) const {
  const SubmissionServices* const services = context_.services;
  const std::string account = services->addresses->AccountOf(*address);
  // A team that is renamed may have either address, and can change it between two lookups.
  std::vector<std::string> teams;
  if (!account.empty()) teams.push_back(account);
  if (const auto other = services->addresses->OtherAddressOf(account)) teams.insert(teams.end(), {*other, account});
  for (const std::string& team : teams) {
    ASSIGN_OR_CO_RETURN(const bool is_member,
                        co_await gateway::MaySendAsTeam(services->mail, team, std::string(context_.account)));
    if (is_member) co_return SendingRight{.is_granted = true, .team = team};
  }
  ASSIGN_OR_CO_RETURN(const bool has_right, co_await MayUseAddress(address));
  if (has_right) co_return SendingRight{.is_granted = true};
  ASSIGN_OR_CO_RETURN(const std::string team, co_await FindTeamOfAlias(address));
  co_return SendingRight{.is_granted = !team.empty(), .team = team};
}

Task<base::Result<bool>> Submission::MayUseAddress(const mail::Address* address) const {
  gateway::Client* const mail = context_.services->mail;
  const auto book = context_.services->addresses;
  const std::string user(context_.account);
  const std::vector<std::string> owners = AccountsNamedBy(*book, *address);
  for (const std::string& owner : owners) {
    ASSIGN_OR_CO_RETURN(const bool is_granted, co_await gateway::HasSendAsRight(mail, owner, user));
    if (is_granted) co_return true;
  }
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await routing::LookUp(book, *address));
  if (!book->MaySendAs(user, *address, expansion)) {
    ASSIGN_OR_CO_RETURN(const auto pattern, co_await accounts::FindPatternInForce(book, mail, *address));
    if (!pattern) co_return false;
    co_return co_await MayUseAddress(&*pattern);
  }
  if (book->MaySendAs(user, *address, routing::Expansion())) co_return true;
  // The right comes only from an alias, which gives no right to a colleague's address while From is checked.
  ASSIGN_OR_CO_RETURN(const accounts::Policy policy,
                      co_await accounts::FindPolicy(mail, user, ConfiguredPolicyOf(*context_.settings)));
  if (!policy.IsOn(accounts::Setting::kFromCheck)) co_return true;
  for (const std::string& owner : owners) {
    ASSIGN_OR_CO_RETURN(const bool is_colleague, co_await IsColleagueOf(mail, user, owner));
    if (is_colleague) co_return false;
  }
  ASSIGN_OR_CO_RETURN(const routing::Expansion direct,
                      co_await routing::LookUpWithout(book, *address, std::bind_front(IsColleagueOf, mail, user)));
  co_return book->MaySendAs(user, *address, direct);
}

Task<base::Result<std::string>> Submission::FindTeamOfAlias(const mail::Address* address) const {
  gateway::Client* const mail = context_.services->mail;
  const std::string user(context_.account);
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion,
                      co_await routing::LookUpWithout(context_.services->addresses, *address,
                                                      std::bind_front(IsColleagueOf, mail, user)));
  if (!expansion.is_alias) {
    ASSIGN_OR_CO_RETURN(const auto pattern,
                        co_await accounts::FindPatternInForce(context_.services->addresses, mail, *address));
    if (!pattern) co_return std::string();
    co_return co_await FindTeamOfAlias(&*pattern);
  }
  if (expansion.has_list) co_return std::string();
  // An alias such as ann+news@ has a key of its own, and is still Ann's address.
  const std::vector<std::string> owners = AccountsNamedBy(*context_.services->addresses, *address);
  for (const std::string& owner : owners) {
    ASSIGN_OR_CO_RETURN(const bool is_colleague, co_await IsColleagueOf(mail, user, owner));
    if (is_colleague) co_return std::string();
  }
  for (const routing::Destination& destination : expansion.destinations) {
    if (!destination.is_local()) continue;
    ASSIGN_OR_CO_RETURN(const bool is_member, co_await gateway::MaySendAsTeam(mail, destination.account, user));
    if (is_member) co_return destination.account;
  }
  co_return std::string();
}

std::optional<Refusal> Submission::CheckSize() const {
  const std::uint64_t size_bytes = transaction_.from().size_bytes;
  if (size_bytes > context_.settings->message_bytes_max)
    return Refusal{552, "5.3.4 The mail is larger than this server accepts"};
  const base::Result<> admitted = context_.services->mail->Admit(mffs::Stream::kTransit, size_bytes);
  return admitted ? std::nullopt : std::optional(RefusalOf(admitted.error()));
}

Task<std::optional<Refusal>> Submission::CheckAuthorsAhead(std::string header) {
  if (auto refusal = co_await ApplyPolicy(/*counts=*/false)) co_return refusal;
  if (!checks_authors_) co_return std::nullopt;
  SubmissionHeader read({.date = {}, .message_id = {}, .domain = context_.settings->domain_of_names});
  read.Add(header);
  read.Mend();
  co_return co_await CheckAuthors(&read);
}

Task<std::optional<Refusal>> Submission::BeginMessage(ClientFacts client, MailSource* source) {
  std::optional<Refusal> refusal;
  if (!context_.account.empty()) refusal = co_await ApplyPolicy(/*counts=*/!kept_.is_counted);
  if (context_.account.empty() && accounts::MayHaveMailPolicies(context_.services->mail->site_table())) {
    if (IsFromOutside(*context_.settings, *context_.services->addresses, {client.ip, {}, client.origin})) {
      client.may_be_marked_for = std::bind_front(MayMarkOutsideMail, context_.services->mail);
    } else {
      refusal = co_await ApplyPolicyOfSender();
    }
  }
  AddTeamCopy();
  intake_.emplace(IntakeContext{.settings = context_.settings,
                                .services = context_.services,
                                .transaction = &transaction_,
                                .client = std::move(client),
                                .record_envelope =
                                    [this] {
                                      return RecordForCopies(*context_.services->addresses,
                                                             EnvelopeToRecord(context_, transaction_));
                                    },
                                .complete_parts = [this] { recipients_.AddCopiesToParts(); },
                                .keep_for_holds = std::bind_front(KeepCopiesForHolds, &context_, &transaction_)},
                  source);
  co_return refusal ? refusal : intake_->CheckSpace();
}

// The copy is a recipient of the same mail, so that it is as durable as the mail and is filed once.
void Submission::AddTeamCopy() {
  if (team_.empty() || team_ == kept_.filed_in || std::exchange(has_team_copy_, true)) return;
  transaction_.Add({.recipient = {.address = team_, .notify = mail::kNotifyNever, .role = mail::Role::kTeamSentCopy},
                    .account = team_,
                    .partition = context_.services->mail->PartitionOf(team_)});
}

Task<std::optional<Refusal>> Submission::ApplyPolicy(bool counts) {
  using accounts::Setting;
  const base::Result<accounts::Policy> policy = co_await accounts::FindPolicy(
      context_.services->mail, std::string(context_.account), ConfiguredPolicyOf(*context_.settings));
  if (!policy) co_return Refusal{451, std::string(kNotLookedUp)};
  checks_authors_ = policy->IsOn(Setting::kFromCheck);
  hides_client_ = policy->IsOn(Setting::kHideClientIp);
  if (!counts || context_.services->submission_limit == nullptr) co_return std::nullopt;
  co_return co_await TakeFromRateLimit({.mails_per_hour = (*policy)[Setting::kMailsPerHour],
                                        .recipients_per_hour = (*policy)[Setting::kRecipientsPerHour]});
}

Task<std::optional<Refusal>> Submission::ApplyPolicyOfSender() {
  gateway::Client* const mail = context_.services->mail;
  const MailFrom& from = transaction_.from();
  const std::string account = from.null_path ? "" : context_.services->addresses->AccountOf(from.sender);
  base::Result<accounts::Policy> policy = accounts::PolicyOf(mail->site_table(), {}, std::nullopt);
  if (!account.empty()) policy = co_await accounts::FindPolicy(mail, account);
  if (!policy) co_return Refusal{451, std::string(kNotLookedUp)};
  hides_client_ = policy->IsOn(accounts::Setting::kHideClientIp);
  co_return std::nullopt;
}

Task<std::optional<Refusal>> Submission::TakeFromRateLimit(SubmissionLimit::Rates rates) {
  using Verdict = SubmissionLimit::Verdict;
  const std::string account(context_.account);
  // Otherwise nobody could write to all staff with the default limit. Members elsewhere count in full.
  const auto colleagues = static_cast<std::size_t>(std::ranges::count_if(
      transaction_.recipients(), [](const Accepted& one) { return one.is_list_member && one.is_local(); }));
  const std::size_t recipients = transaction_.outside_subscriber_count() + transaction_.recipients().size() -
                                 colleagues + std::min(colleagues, Transaction::kRecipientsPerEntryMax);
  const Verdict verdict = co_await context_.services->submission_limit->TakeAnywhere(
      account, recipients, rates, context_.services->clock->SteadyNow());
  if (verdict == Verdict::kMaySend) co_return std::nullopt;
  base::LogWarning("submission_limited", {{"account", account},
                                          {"client", context_.client_ip},
                                          {"recipients", recipients},
                                          {"limit", verdict == Verdict::kTooManyMails ? "mails" : "recipients"}});
  if (verdict == Verdict::kTooManyMails) {
    co_return Refusal{450, fmt::format("4.7.1 {} may send {} an hour, try again later", account,
                                       base::Counted(rates.mails_per_hour, "mail"))};
  }
  if (verdict == Verdict::kNever) {
    co_return Refusal{550, fmt::format("5.7.1 {} may send to {} recipients an hour, and this mail has {}", account,
                                       rates.recipients_per_hour, recipients)};
  }
  co_return Refusal{450, fmt::format("4.7.1 {} may send to {} recipients an hour, try again later", account,
                                     rates.recipients_per_hour)};
}

// Trusted clients get them too. docs/reference/configuration.md says why.
std::optional<MissingFields> Submission::FieldsToAdd() const {
  const SubmissionSettings& settings = *context_.settings;
  // Of trusted clients the filter looks only at those that hand on mail of strangers.
  const bool is_handed_on = settings.lmtp || (context_.account.empty() && intake_->inspection() != nullptr);
  if (is_handed_on || !context_.is_trusted()) return std::nullopt;
  const base::WallTime now = context_.services->clock->WallNow();
  const std::string author(transaction_.sender().empty() ? context_.account : transaction_.sender());
  return MissingFields{
      .date = mail::FormatDate(now),
      .message_id = fmt::format("<{:x}.{}@{}>", base::SecondsOf(now), transaction_.id(), settings.hostname),
      .author = !author.empty() ? author : "postmaster@" + settings.domain_of_names,
      .domain = settings.domain_of_names,
      .reads_authors = checks_authors_ || accounts::MayHaveMailPolicies(context_.services->mail->site_table()),
      .hides_client = hides_client_,
      .allows_utf8 = transaction_.from().smtputf8};
}

std::string Submission::TraceFields(mail::Trace trace) const {
  // The envelope keeps them for `posthorn trace`.
  if (hides_client_) trace.helo = trace.client_name = trace.client_ip = {};
  trace.by = context_.settings->hostname;
  trace.id = transaction_.id();
  trace.time = context_.services->clock->WallNow();
  const std::string_view forwarder = transaction_.forwarded_from();
  if (!forwarder.empty()) {
    trace.recipient = forwarder;
    // By this field it is known again when the next server sends it back.
    return fmt::format("{}: {}\r\n{}", kDeliveredTo, forwarder, mail::MakeReceived(trace));
  }
  // A bounce returns this field to the sender, who must not learn where an alias leads.
  if (transaction_.recipients().size() == 1)
    trace.recipient = mail::SentTo(transaction_.recipients().front().recipient);
  return mail::MakeReceived(trace);
}

Task<IntakeOutcome> Submission::Send(ReceivedMail received, const SubmissionHeader* header) {
  if (header != nullptr && checks_authors_) {
    if (auto refusal = co_await CheckAuthors(header)) co_return IntakeOutcome{.refusal = *std::move(refusal)};
    AddTeamCopy();
  }
  // The unread end of too long a header may have a signature too.
  if (header != nullptr && (header->is_signed() || header->is_too_long())) received.mends_body = false;
  base::Result<mail::Footer> footer;
  if (header != nullptr && accounts::MayHaveMailPolicies(context_.services->mail->site_table())) {
    footer = co_await FindFooter(header);
    if (!footer) co_return IntakeOutcome{.refusal = {451, std::string(kNotLookedUp)}};
    if (!footer->empty()) received.footer = &*footer;
  }
  // Only now, so that neither the filter nor the Received field knows of them.
  recipients_.AddArchiveCopies();
  if (recipients_.has_sent_copies() && !co_await recipients_.AddSentCopies())
    co_return IntakeOutcome{.refusal = {451, std::string(kNotLookedUp)}};
  // No RCPT has looked a shard up, and only a known account gets a direct delivery. If this fails, the mail is queued.
  for (const std::string& shard : UnknownShards(transaction_, *context_.services->mail))
    base::Ignore(co_await context_.services->mail->FindRecipient(shard));
  co_return co_await intake_->Accept(std::move(received));
}

Task<base::Result<mail::Footer>> Submission::FindFooter(const SubmissionHeader* header) const {
  const auto book = context_.services->addresses;
  const MailFrom& envelope = transaction_.from();
  const bool has_one_author = header->names_authors() && header->authors().size() == 1;
  std::string from = has_one_author ? header->authors().front().ToString() : std::string();
  std::string stand_in(context_.account);
  if (context_.account.empty()) {
    if (!envelope.null_path) stand_in = book->AccountOf(envelope.sender);
  } else if (has_one_author && book->AccountOf(header->authors().front()) != context_.account) {
    // Without the From check, a forged From would shed the user's footer or show a colleague's values.
    ASSIGN_OR_CO_RETURN(const SendingRight right, co_await FindRight(&header->authors().front()));
    if (!right.is_granted) from.clear();
    if (!right.team.empty()) stand_in = right.team;
  }
  co_return co_await accounts::FindFooter(context_.services->mail, accounts::kFooterSettings,
                                          accounts::Author::Of(*book, from, stand_in));
}

Task<std::optional<Refusal>> Submission::CheckAuthors(const SubmissionHeader* header) {
  if (!header->names_authors())
    co_return Refusal{550, "5.7.1 The mail needs a From field that names its author's address"};
  for (const mail::Address& author : header->authors()) {
    if (context_.services->addresses->AccountOf(author) == context_.account) continue;
    const auto refusal =
        co_await gateway::DecideByCurrentTable(context_.services->mail, [&] { return DecideAuthor(&author); });
    if (!refusal || *refusal) co_return refusal.value_or(Refusal{451, std::string(kNotLookedUp)});
  }
  co_return std::nullopt;
}

// Also sets `team_`, if the envelope has named no team.
Submission::Decision Submission::DecideAuthor(const mail::Address* author) {
  const SubmissionServices* const services = context_.services;
  const std::string account = services->addresses->AccountOf(*author);
  if (!team_.empty() && (account == team_ || services->addresses->OtherAddressOf(account) == team_))
    co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(const SendingRight right, co_await FindRight(author));
  if (team_.empty()) team_ = right.team;
  // Only one team gets a Sent copy, so a mail cannot be from two.
  if (right.is_granted && (right.team.empty() || right.team == team_)) co_return std::nullopt;
  co_return context_.RefusalOfRight(fmt::format("5.7.1 {} may not send mail with this From field", context_.account));
}

}  // namespace smtp
