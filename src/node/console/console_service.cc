#include "node/console/console_service.h"

#include <chrono>
#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/accounts/bulk_commands.h"
#include "admin/accounts/parts.h"
#include "async/deadline.h"
#include "base/checked_clock.h"
#include "console/day_rows.h"
#include "mail/header/verdict_fields.h"
#include "node/accounts/account_service.h"
#include "node/console/site_commands.h"
#include "node/node_parts.h"
#include "node/public/public_site.h"
#include "node/safety/safety_commands.h"

namespace node {

ConsoleService::ConsoleService(Node::Parts* parts)
    : parts_(parts),
      is_on_(ServesConsole(parts->config)),
      site_(*parts->accounts->site()),
      activity_(parts->mail.get(), parts->world.clock),
      statistics_(parts->mail.get(), parts->world.clock),
      reports_(&site_),
      people_(&site_, std::bind_front(&AccountService::IsCoordinator, parts->accounts.get())),
      people_parts_{.site = &site_,
                    .index = &people_,
                    .names = parts->accounts->colleague_names(),
                    .records_logins = std::bind_front(&ConsoleService::is_on, this),
                    .suggests_colleagues = &parts->config.console_suggest_colleagues},
      tasks_(parts->executor(), "console") {
  site_.worker = &workers_;
  parts->authenticator->SetLoginWatcher(
      [this](const std::string& account, const auth::LoginClient& client, auth::LoginOutcome outcome) {
        if (!is_on_) return;
        if (outcome == auth::LoginOutcome::kSucceeded) return activity_.NoteLogin(account, client.service, client.ip);
        activity_.NoteFailedLogin(account, client.service, client.ip);
      });
  parts->smtp_services.on_accepted = std::bind_front(&ConsoleService::SeeAccepted, this);
  parts->smtp_services.on_refused = std::bind_front(&ConsoleService::SeeRefused, this);
}

void ConsoleService::AddCommands() {
  admin::CommandTable* const table = parts_->commands->table();
  const admin::AccountParts* const accounts = parts_->accounts->command_parts();
  admin::AddSecondFactorCommands(accounts, &activity_, table);
  admin::AddRuleCommands(accounts, table);
  mail_commands_.emplace(&site_, parts_->commands->users(), &activity_, parts_->imap_services.mail.labels).AddTo(table);
  const admin::StatisticsCommands::World world{
      .parts = accounts,
      .flush = std::bind_front(&ConsoleService::FlushStatistics, this),
      .read_reports = [this](std::string domain) { return ReadReports({std::move(domain)}); }};
  statistics_commands_.emplace(world).AddTo(table);
  admin::AddPeopleCommands(&people_parts_, table);
  admin::AddBulkCommands(accounts, table);
  AddSiteCommands(parts_);
  AddSafetyCommands(parts_, std::bind_front(&ConsoleService::ReadReports, this));
}

void ConsoleService::Start() {
  tasks_.Spawn(activity_.KeepWriting());
  tasks_.Spawn(people_.KeepCurrent());
  tasks_.Spawn(WorkEachMinute());
}

async::Task<void> ConsoleService::Stop() {
  co_await tasks_.Stop();
  // With many domains or without a quorum, this must not hold up the stop for long.
  if (statistics_commands_) base::Ignore(co_await async::WithDeadline(FlushStatistics({}), std::chrono::seconds(1)));
}

void ConsoleService::SeeAccepted(std::string_view account, const std::vector<smtp::Accepted>& recipients) {
  if (!is_on_) return;
  std::vector<std::string> accounts;
  for (const smtp::Accepted& recipient : recipients) {
    if (recipient.is_local() && !recipient.is_archive) accounts.push_back(recipient.account);
  }
  if (account.empty() || !accounts.empty()) statistics_.CountReceived(accounts);
  if (!account.empty()) statistics_.CountSent(std::string(account));
}

void ConsoleService::SeeRefused(const smtp::RefusedDelivery& refused) {
  if (is_on_) activity_.NoteRefusal(refused.account, refused.sender, refused.header, refused.reply);
}

void ConsoleService::SeeVerdict(const std::vector<std::string>& accounts, const mail::Verdict& verdict) {
  // Outgoing mail would lower the share of spam.
  if (is_on_ && !accounts.empty()) statistics_.CountVerdict(accounts, verdict);
}

void ConsoleService::SeeLabel(std::string_view bytes, bool is_spam, const std::string& account) {
  if (!is_on_) return;
  if (const auto verdict = mail::ReadVerdict(mail::FindVerdict(bytes)))
    statistics_.CountLabel(account, *verdict, is_spam);
}

void ConsoleService::NoteLevels() {
  const mffs::VolumeStatus volume = parts_->volume->Status();
  statistics_.NoteLevels(parts_->queue->OldestAge(queue::RecipientState::kWaiting),
                         1000 * volume.space.live_bytes / volume.space.capacity_bytes);
}

// A node that has written anything cannot join a cluster.
async::Task<base::Result<>> ConsoleService::FlushStatistics(std::vector<std::string> domains) {
  if (!is_on_ || !parts_->accounts->HasUsedLog()) co_return base::Result<>();
  NoteLevels();
  co_return co_await statistics_.Flush(std::move(domains));
}

async::Task<base::Result<>> ConsoleService::ReadReports(std::vector<std::string> domains) {
  std::vector<std::string> addresses = parts_->config.console_report_addresses;
  for (const std::string& domain : domains) addresses.push_back("postmaster@" + domain);
  co_return co_await reports_.Read(std::move(addresses));
}

// What fails is tried again in a later round.
async::Task<void> ConsoleService::WorkEachMinute() {
  constexpr std::uint64_t kMinutesPerFlush = 5;
  constexpr std::uint64_t kMinutesPerExpiry = 60;
  for (std::uint64_t minute = 1;; ++minute) {
    co_await async::Sleep(std::chrono::minutes(1));
    if (!is_on_) continue;
    NoteLevels();
    if (minute % kMinutesPerFlush == 0) base::Ignore(co_await FlushStatistics({}));
    if (!parts_->accounts->IsCoordinator()) continue;
    base::Ignore(co_await ReadReports(parts_->accounts->domains().served()));
    if (minute % kMinutesPerExpiry != 0) continue;
    const base::WallTime now = base::EarliestPossibleNow(*parts_->world.clock);
    base::Ignore(co_await console::RemoveOldDays<console::DayStatistics>(parts_->mail.get(), now));
    base::Ignore(co_await console::RemoveOldDays<console::DayReports>(parts_->mail.get(), now));
  }
}

}  // namespace node
