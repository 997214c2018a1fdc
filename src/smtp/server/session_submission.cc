// What the mail of our users is held to, and what it is given (RFC 6409), wherever they log in.
// Clients of trusted networks, who need not, are given the same.

#include <fmt/format.h>

#include "base/log.h"
#include "gateway/sharing.h"
#include "mail/date.h"
#include "routing/lookup.h"
#include "smtp/server/session.h"

namespace smtp {

// Of the null sender, which receipts need (RFC 8098 §3): everybody may. It says of nobody that they wrote the mail.
bool Session::MaySendAs(const MailFrom& from, const routing::Expansion& expansion) const {
  if (account_.empty() || !settings_->check_sender || from.null_path || !team_.empty()) return true;
  return services_->addresses->MaySendAs(account_, from.sender, expansion);
}

// Asked for each mail, so that a right that was taken away ends at once.
async::Task<void> Session::FindTeam() {
  MailFrom from = *std::exchange(pending_sender_, std::nullopt);
  const std::string account = services_->addresses->AccountOf(from.sender);
  base::Result<bool> is_member = false;
  if (!account.empty()) is_member = co_await gateway::MaySendAsTeam(services_->mail, account, account_);
  const base::Result<routing::Expansion> expansion = co_await routing::LookUp(services_->addresses, from.sender);
  if (!is_member || !expansion) co_return RefuseSender(from, 451, kNotLookedUp);
  team_ = *is_member ? account : std::string();
  BeginTransaction(std::move(from), *expansion);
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
    const std::string account = services_->addresses->AccountOf(author);
    if (account == account_ || (!team_.empty() && account == team_)) continue;
    const base::Result<routing::Expansion> expansion = co_await routing::LookUp(services_->addresses, author);
    if (!expansion) co_return body_->Refuse({451, std::string(kNotLookedUp)});
    if (services_->addresses->MaySendAs(account_, author, *expansion)) continue;
    co_return body_->Refuse({550, fmt::format("5.7.1 {} may not send mail with this From field", account_)});
  }
}

std::optional<Refusal> Session::CheckPermission() {
  if (!user_.is_ended()) return std::nullopt;
  return Refusal{451, "4.7.0 Not sent: " + std::string(user_.reason())};
}

}  // namespace smtp
