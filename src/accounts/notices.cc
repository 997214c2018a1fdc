#include "accounts/notices.h"

#include <chrono>
#include <cstddef>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/login/password_links.h"
#include "accounts/policy.h"
#include "async/deadline.h"
#include "async/hop.h"
#include "base/log.h"
#include "base/printable.h"
#include "base/random.h"
#include "base/utc_time.h"
#include "mail/ascii.h"
#include "mail/digest.h"
#include "mail/mime/composer.h"
#include "queue/own_mail.h"

namespace accounts {
namespace {

constexpr std::size_t kChangesListedMax = 50;
constexpr std::size_t kNoticeWindowsMax = 100'000;
constexpr std::size_t kUnconfirmedNoticesMax = 1000;
constexpr std::chrono::seconds kLastNoticesTakeMax{10};
constexpr std::chrono::seconds kWaitingNoticesSentEvery{10};

std::string DescribeChange(const ReportedChange& change, base::WallTime now) {
  const std::string by = change.by.starts_with("uid ") ? "an administrator on the server, " + change.by : change.by;
  return fmt::format("{}  Time: {}\r\n  By:   {}\r\n{}",
                     mail::Paragraph("", base::ReplaceUnprintable(change.what, "?") + '.'),
                     base::FormatUtc(std::chrono::floor<std::chrono::seconds>(now), "%Y-%m-%d %H:%M UTC"),
                     base::ReplaceUnprintable(by, "?"),
                     change.client_ip.empty() ? "" : fmt::format("  From: {}\r\n", change.client_ip));
}

void LogFailedNotice(std::string_view account, const base::Error& error) {
  base::LogWarning("notice_failed", {{"account", account},
                                     {"why", error.message()},
                                     {"do", "tell the user of the change yourself; see `posthorn audit`"}});
}

// A leader that has lost its partition may have written the entry all the same.
bool MayHaveStoredNotice(const base::Error& error) {
  using enum base::Errc;
  return error.code() == kTimeout || error.code() == kClosed || error.code() == kBusy;
}

async::Task<base::Result<std::string>> FindRecipientOfCopies(const Site* site, store::AccountId id) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await site->mail->FindAccount(id));
  ASSIGN_OR_CO_RETURN(RecoveryAddress recovery, co_await FindRecipientOfLinks(site, std::move(account)));
  co_return std::move(recovery.address);
}

}  // namespace

service::Job Notices::SendingJob() {
  return {.name = "notices to users",
          .retry_min = kWaitingNoticesSentEvery,
          .retry_max = kWaitingNoticesSentEvery,
          .run = [this] { return SendWhatIsDue(); }};
}

async::Task<void> Notices::Stop() {
  // The audit log still has the changes that cannot be sent in time.
  base::Ignore(co_await async::WithDeadline(SendLast(), kLastNoticesTakeMax));
}

async::Task<void> Notices::SendLast() {
  co_await CloseWindowsOpenedBefore(base::SteadyTime::max());
  if (co_await RepeatUnconfirmed()) co_return;
  // A second notice is better than none.
  for (Unconfirmed& mail : std::exchange(unconfirmed_, {})) {
    const base::Result<store::Account> account = co_await world_.mail->FindAccount(mail.id);
    const base::Result<> sent = account
                                    ? co_await SendHere(account->address, std::move(mail.subject), std::move(mail.text))
                                    : base::Error(account.error());
    if (!sent && !IsNotFound(sent)) LogFailedNotice(KeyOf(mail.id), sent.error());
  }
}

async::Task<void> Notices::Report(std::string address, ReportedChange change) {
  co_await async::RunOn(world_.executor, [&] { return ReportHere(address, change); });
}

async::Task<base::Result<>> Notices::Send(std::string address, std::string subject, std::string text) {
  co_return co_await async::RunOn(world_.executor, [&] { return SendHere(address, subject, text); });
}

async::Task<void> Notices::ReportHere(std::string address, ReportedChange change) {
  const base::Result<store::Recipient> account = co_await world_.mail->FindRecipient(address);
  if (!account && !IsNotFound(account)) LogFailedNotice(address, account.error());
  if (!account || !PolicyOf(world_.mail->site_table(), address, account->id).IsOn(Setting::kNotices)) co_return;
  if (change.is_about_logins) {
    const base::Result<std::string> copy_to = co_await FindRecipientOfCopies(world_.site, account->id);
    if (!copy_to && !IsNotFound(copy_to)) LogFailedNotice(address, copy_to.error());
    change.copy_to = copy_to.value_or("");
  }
  std::string paragraph = DescribeChange(change, world_.clock->WallNow());
  if (windows_.size() < kNoticeWindowsMax || windows_.contains(account->id)) {
    Window& window = windows_.try_emplace(account->id, Window{.opened = world_.clock->SteadyNow()}).first->second;
    if (window.mails == kMailsPerWindow) {
      if (window.copy_to.empty()) window.copy_to = std::move(change.copy_to);
      if (window.waiting.size() == kChangesListedMax) window.left_out += 1;
      if (window.waiting.size() < kChangesListedMax) window.waiting.push_back(std::move(paragraph));
      co_return;
    }
    window.mails += 1;
  }
  co_await Deliver(account->id,
                   {base::ReplaceUnprintable(change.what, "?"), std::move(paragraph), std::move(change.copy_to)});
}

async::Task<base::Result<>> Notices::SendHere(std::string address, std::string subject, std::string text) {
  return SendToAll(std::vector<std::string>{std::move(address)}, std::move(subject), std::move(text));
}

async::Task<base::Result<>> Notices::SendToAll(std::vector<std::string> addresses, std::string subject,
                                               std::string text) {
  queue::OwnMail own{.id = base::RandomHex(8), .now = world_.clock->WallNow()};
  for (const std::string& address : addresses) own.recipients.push_back({.address = address});
  own.text = Compose(own.id, addresses, std::move(subject), std::move(text));
  ASSIGN_OR_CO_RETURN(queue::Notice notice, co_await queue::Originate(std::move(own), world_.mail->NewNoticeBody()));
  CO_RETURN_IF_ERROR(co_await world_.mail->Enqueue(std::move(notice.envelope), std::move(notice.body)));
  co_return base::Result<>();
}

async::Task<base::Result<service::NextRun>> Notices::SendWhatIsDue() {
  co_await CloseWindowsOpenedBefore(world_.clock->SteadyNow() - kWindow);
  CO_RETURN_IF_ERROR(co_await RepeatUnconfirmed());
  co_return service::NextRun::After(kWaitingNoticesSentEvery);
}

async::Task<void> Notices::CloseWindowsOpenedBefore(base::SteadyTime time) {
  std::vector<std::pair<store::AccountId, Window>> closed;
  std::erase_if(windows_, [&](const auto& entry) {
    const bool is_over = entry.second.opened <= time;
    if (is_over && !entry.second.waiting.empty()) closed.emplace_back(entry);
    return is_over;
  });
  for (auto& [id, window] : closed) {
    if (window.left_out > 0) window.waiting.push_back(fmt::format("There were {} more changes.\r\n", window.left_out));
    co_await Deliver(
        id, {"More changes to your account", fmt::format("{}", fmt::join(window.waiting, "\r\n")), window.copy_to});
  }
}

async::Task<void> Notices::Deliver(store::AccountId id, Letter letter) {
  const base::Result<> delivered = co_await DeliverOrFail(id, std::move(letter));
  if (!delivered && !IsNotFound(delivered)) LogFailedNotice(KeyOf(id), delivered.error());
}

async::Task<base::Result<>> Notices::DeliverOrFail(store::AccountId id, Letter letter) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await world_.mail->FindAccount(id));
  const std::string text = fmt::format(
      "This is about your mail account {}.\r\n\r\n{}\r\n"
      "If you did not make or expect this, tell your administrator at once.\r\n",
      account.address, letter.changes);
  Unconfirmed mail{.id = id, .occasion = base::RandomHex(16), .subject = letter.subject, .text = text};
  if (const base::Result<> put = co_await PutOnce(id, mail.occasion, mail.subject, mail.text); !put) {
    if (!MayHaveStoredNotice(put.error()) || unconfirmed_.size() == kUnconfirmedNoticesMax) co_return put;
    unconfirmed_.push_back(std::move(mail));
  }
  if (letter.copy_to.empty()) co_return base::Result<>();
  co_return co_await SendHere(std::move(letter.copy_to), std::move(letter.subject), text);
}

async::Task<base::Result<>> Notices::RepeatUnconfirmed() {
  base::Result<> all_confirmed;
  for (std::size_t left = unconfirmed_.size(); left > 0; --left) {
    const Unconfirmed mail = unconfirmed_.front();
    const base::Result<> put = co_await PutOnce(mail.id, mail.occasion, mail.subject, mail.text);
    unconfirmed_.pop_front();
    if (put || IsNotFound(put)) continue;
    if (MayHaveStoredNotice(put.error())) {
      unconfirmed_.push_back(mail);
      all_confirmed = put;
    } else {
      LogFailedNotice(KeyOf(mail.id), put.error());
    }
  }
  co_return all_confirmed;
}

// Whoever has stolen the account could have a script discard a mail that is delivered in the usual way.
async::Task<base::Result<>> Notices::PutOnce(store::AccountId id, std::string occasion, std::string subject,
                                             std::string text) {
  ASSIGN_OR_CO_RETURN(const store::Mailbox inbox, co_await world_.mail->FindMailbox(id, "INBOX"));
  co_return co_await PutOnceInto(inbox.id, id, std::move(occasion), std::move(subject), std::move(text));
}

async::Task<base::Result<>> Notices::PutOnceInto(store::MailboxId folder, store::AccountId id, std::string occasion,
                                                 std::string subject, std::string text) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await world_.mail->FindAccount(id));
  const base::Result<> put =
      co_await Import(folder, std::move(occasion), Compose(base::RandomHex(8), {account.address}, subject, text));
  if (put || MayHaveStoredNotice(put.error())) co_return put;
  // The queue may be on other volumes, and keeps trying.
  co_return co_await SendHere(account.address, std::move(subject), std::move(text));
}

// As an import, because a mailbox takes each origin only once.
async::Task<base::Result<>> Notices::Import(store::MailboxId folder, std::string occasion, std::string message) {
  replog::BodyWriter writer = world_.mail->NewBodyFor(store::PartitionOf(folder), world_.mail->StreamOf(folder));
  CO_RETURN_IF_ERROR(co_await writer.Write(message));
  ASSIGN_OR_CO_RETURN(replog::Body body, co_await writer.Finish());
  store::ImportedMessage imported{.flags = {},
                                  .internal_date = world_.clock->WallNow(),
                                  .origin = mail::DigestOf("notice " + occasion),
                                  .uidl = {}};
  CO_RETURN_IF_ERROR(co_await world_.mail->Import(folder, std::move(imported), std::move(body)));
  co_return base::Result<>();
}

std::string Notices::Compose(const std::string& id, const std::vector<std::string>& addresses, std::string subject,
                             std::string text) const {
  const Sender sender = world_.sender();
  std::vector<mail::NamedAddress> to;
  to.reserve(addresses.size());
  for (const std::string& address : addresses) to.push_back({.address = address});
  const mail::MessageHeader header{.from = {"Mail system", sender.address},
                                   .to = std::move(to),
                                   .subject = std::move(subject),
                                   .date = world_.clock->WallNow(),
                                   .message_id = id + "@" + sender.host_name,
                                   .other_fields = {{"Auto-Submitted", "auto-generated"}}};
  return mail::ComposeMessage(header, {.content = std::move(text)});
}

}  // namespace accounts
