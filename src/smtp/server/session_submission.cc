// What the mail of our users is held to, and what it is given (RFC 6409), wherever they log in.
// Clients of trusted networks, who need not, are given the same.

#include <fmt/format.h>

#include "base/log.h"
#include "gateway/current_table.h"
#include "gateway/sharing.h"
#include "mail/date.h"
#include "routing/lookup.h"
#include "smtp/server/session.h"

namespace smtp {

// Asked for each mail, so that a right that was taken away ends at once.
async::Task<void> Session::FindTeam() {
  MailFrom from = *std::exchange(pending_sender_, std::nullopt);
  const auto refusal =
      co_await gateway::DecideByCurrentTable(services_->mail, [&] { return CheckSender(&from.sender); });
  if (!refusal) co_return RefuseSender(from, 451, kNotLookedUp);
  if (*refusal) co_return RefuseSender(from, (*refusal)->code, (*refusal)->text);
  BeginTransaction(std::move(from));
}

// For a sender that is not the user's own address. Sets `team_`.
async::Task<base::Result<std::optional<Refusal>>> Session::CheckSender(const mail::Address* sender) {
  const std::string account = services_->addresses->AccountOf(*sender);
  team_.clear();
  // A team that is renamed may have either address, and can change it between two lookups.
  std::vector<std::string> teams;
  if (!account.empty()) teams.push_back(account);
  if (const auto other = services_->addresses->OtherAddressOf(account)) teams.insert(teams.end(), {*other, account});
  for (const std::string& team : teams) {
    ASSIGN_OR_CO_RETURN(const bool is_member, co_await gateway::MaySendAsTeam(services_->mail, team, account_));
    if (!is_member) continue;
    team_ = team;
    co_return std::nullopt;
  }
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await routing::LookUp(services_->addresses, *sender));
  if (!settings_->check_sender || services_->addresses->MaySendAs(account_, *sender, expansion)) co_return std::nullopt;
  co_return RefusalOfRight(fmt::format("5.7.1 {} may not send mail as {}", account_, sender->ToString()));
}

// During a rename of the user, aliases and lists may have the other address than the session, so the answer is not
// final.
Refusal Session::RefusalOfRight(std::string text) const {
  if (services_->addresses->OtherAddressOf(account_))
    return {451, "4.3.0 Your account is being renamed, try again later"};
  return {550, std::move(text)};
}

// The copy is a recipient of the same mail, so that it is as durable as the mail and is filed once.
void Session::AddSentCopy() {
  if (team_.empty()) return;
  transaction_->Add(
      {.recipient = {.address = team_, .notify = mail::kNotifyNever, .original = std::string(gateway::kSentCopy)},
       .account = team_,
       .partition = services_->mail->PartitionOf(team_)});
}

// Counts the mail, once its recipients are known. What the client is told when it has sent enough.
async::Task<std::optional<Refusal>> Session::TakeFromAllowance() {
  using Verdict = SubmissionLimit::Verdict;
  if (account_.empty() || services_->submission_limit == nullptr) co_return std::nullopt;
  const SubmissionLimit::Rates rates = settings_->submission_rates;
  const std::size_t recipients = transaction_->recipients().size();
  const Verdict verdict =
      co_await services_->submission_limit->TakeAnywhere(account_, recipients, rates, services_->clock->SteadyNow());
  if (verdict == Verdict::kMaySend) co_return std::nullopt;
  base::LogWarning("submission_limited", {{"account", account_},
                                          {"client", connection_->peer().ip},
                                          {"recipients", recipients},
                                          {"limit", verdict == Verdict::kTooManyMails ? "mails" : "recipients"}});
  if (verdict == Verdict::kTooManyMails) {
    co_return Refusal{
        450, fmt::format("4.7.1 {} may send {} mails an hour, try again later", account_, rates.mails_per_hour)};
  }
  if (verdict == Verdict::kNever) {
    co_return Refusal{550, fmt::format("5.7.1 {} may send to {} recipients an hour, and this mail has {}", account_,
                                       rates.recipients_per_hour, recipients)};
  }
  co_return Refusal{450, fmt::format("4.7.1 {} may send to {} recipients an hour, try again later", account_,
                                     rates.recipients_per_hour)};
}

// RFC 6409 §8.2, §8.3. Programs on the machine itself send as trusted clients; why servers that relay their users' mail
// through us are treated the same, docs/reference/configuration.md says. Nothing: it is a stranger's mail, and stays as
// it is (RFC 5321 §6.4).
std::optional<MissingFields> Session::FieldsForSubmission() const {
  // Of trusted clients the filter looks only at those that hand on mail of strangers.
  const bool is_handed_on = settings_->lmtp || (account_.empty() && intake_->inspection() != nullptr);
  if (!is_trusted() || is_handed_on) return std::nullopt;
  const base::WallTime now = services_->clock->WallNow();
  const auto seconds = std::chrono::duration_cast<std::chrono::seconds>(now.time_since_epoch()).count();
  const std::string& sender = transaction_->sender();
  const std::string author = !sender.empty() ? sender : account_;
  return MissingFields{.date = mail::FormatDate(now),
                       .message_id = fmt::format("<{:x}.{}@{}>", seconds, transaction_->id(), settings_->hostname),
                       .author = !author.empty() ? author : "postmaster@" + settings_->domain_of_names,
                       .domain = settings_->domain_of_names,
                       .reads_authors = ChecksAuthors()};
}

bool Session::ChecksAuthors() const {
  return !account_.empty() && settings_->check_from;
}

async::Task<void> Session::CheckAuthors() {
  const SubmissionHeader* const header = body_->submission();
  if (header == nullptr) co_return;
  if (!header->names_authors()) {
    co_return body_->Refuse({550, "5.7.1 The mail needs a From field that names its author's address"});
  }
  for (const mail::Address& author : header->authors()) {
    if (services_->addresses->AccountOf(author) == account_) continue;
    const auto refusal = co_await gateway::DecideByCurrentTable(services_->mail, [&] { return CheckAuthor(&author); });
    if (!refusal) co_return body_->Refuse({451, std::string(kNotLookedUp)});
    if (*refusal) co_return body_->Refuse(**refusal);
  }
}

async::Task<base::Result<std::optional<Refusal>>> Session::CheckAuthor(const mail::Address* author) {
  const std::string account = services_->addresses->AccountOf(*author);
  if (!team_.empty() && (account == team_ || services_->addresses->OtherAddressOf(account) == team_))
    co_return std::nullopt;
  ASSIGN_OR_CO_RETURN(const routing::Expansion expansion, co_await routing::LookUp(services_->addresses, *author));
  if (services_->addresses->MaySendAs(account_, *author, expansion)) co_return std::nullopt;
  co_return RefusalOfRight(fmt::format("5.7.1 {} may not send mail with this From field", account_));
}

std::optional<Refusal> Session::CheckPermission() {
  if (!user_.is_ended()) return std::nullopt;
  return Refusal{451, "4.7.0 Not sent: " + std::string(user_.reason())};
}

}  // namespace smtp
