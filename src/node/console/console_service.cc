#include "node/console/console_service.h"

#include <chrono>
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
#include "node/public/public_site.h"

namespace node {
namespace {

constexpr std::chrono::minutes kLevelsSampledEvery{1};
constexpr std::chrono::minutes kStatisticsStoredEvery{5};
constexpr std::chrono::minutes kArrivedReportsReadEvery{1};
constexpr std::chrono::hours kDayRowsExpireEvery{1};

}  // namespace

ConsoleService::ConsoleService(const World& world)
    : world_(world),
      is_on_(ServesConsole(*world.config)),
      site_(*world.accounts->site()),
      activity_(site_.mail, site_.clock),
      statistics_(site_.mail, site_.clock),
      reports_(&site_),
      people_(&site_, std::bind_front(&AccountService::IsCoordinator, world.accounts)),
      people_parts_{.site = &site_,
                    .index = &people_,
                    .names = world.accounts->colleague_names(),
                    .records_logins = std::bind_front(&ConsoleService::is_on, this),
                    .suggests_colleagues = &world.config->console_suggest_colleagues},
      tasks_(site_.mail->home(), "console") {
  site_.worker = &workers_;
}

void ConsoleService::AddCommands(admin::CommandTable* table, const admin::UserCommands* users, filter::Labels* labels) {
  const admin::AccountParts* const accounts = world_.accounts->command_parts();
  admin::AddSecondFactorCommands(accounts, &activity_, table);
  admin::AddRuleCommands(accounts, table);
  mail_commands_.emplace(&site_, users, &activity_, labels).AddTo(table);
  const admin::StatisticsCommands::World world{
      .parts = accounts,
      .flush = std::bind_front(&ConsoleService::FlushStatistics, this),
      .read_reports = [this](std::string domain) { return ReadReports({std::move(domain)}); }};
  statistics_commands_.emplace(world).AddTo(table);
  admin::AddPeopleCommands(&people_parts_, table);
  admin::AddBulkCommands(accounts, table);
}

void ConsoleService::Start() {
  tasks_.Spawn(activity_.KeepWriting());
  tasks_.Spawn(people_.KeepCurrent());
}

std::vector<service::Job> ConsoleService::Jobs() {
  return {
      {.name = "levels for the console", .first_after = kLevelsSampledEvery, .run = [this] { return SampleLevels(); }},
      {.name = "statistics of the console",
       .first_after = kStatisticsStoredEvery,
       .retry_min = std::chrono::minutes(1),
       .retry_max = kStatisticsStoredEvery,
       .run = [this] { return StoreStatistics(); }},
      {.name = "reading of DMARC and TLS reports",
       .where = service::Where::kCoordinator,
       .first_after = kArrivedReportsReadEvery,
       .retry_min = kArrivedReportsReadEvery,
       .run = [this] { return ReadAllReports(); }},
      {.name = "expiry of statistics",
       .where = service::Where::kCoordinator,
       .first_after = kDayRowsExpireEvery,
       .retry_min = std::chrono::minutes(1),
       .retry_max = kDayRowsExpireEvery,
       .run = [this] { return ExpireDays(); }}};
}

async::Task<void> ConsoleService::Stop() {
  co_await tasks_.Stop();
  // With many domains or without a quorum, this must not hold up the stop for long.
  if (statistics_commands_) base::Ignore(co_await async::WithDeadline(FlushStatistics({}), std::chrono::seconds(1)));
}

void ConsoleService::SeeLogin(const std::string& account, const auth::LoginClient& client, auth::LoginOutcome outcome) {
  if (!is_on_) return;
  if (outcome == auth::LoginOutcome::kSucceeded) return activity_.NoteLogin(account, client.service, client.ip);
  activity_.NoteFailedLogin(account, client.service, client.ip);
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
  const mffs::VolumeStatus volume = world_.volume->Status();
  statistics_.NoteLevels(world_.queue->OldestAge(queue::RecipientState::kWaiting),
                         1000 * volume.space.live_bytes / volume.space.capacity_bytes);
}

// A node that has written anything cannot join a cluster.
async::Task<base::Result<>> ConsoleService::FlushStatistics(std::vector<std::string> domains) {
  if (!is_on_ || !world_.accounts->HasUsedLog()) co_return base::Result<>();
  NoteLevels();
  co_return co_await statistics_.Flush(std::move(domains));
}

async::Task<base::Result<>> ConsoleService::ReadReports(std::vector<std::string> domains) {
  std::vector<std::string> addresses = world_.config->console_report_addresses;
  for (const std::string& domain : domains) addresses.push_back("postmaster@" + domain);
  co_return co_await reports_.Read(std::move(addresses));
}

async::Task<base::Result<service::NextRun>> ConsoleService::SampleLevels() {
  if (is_on_) NoteLevels();
  co_return service::NextRun::After(kLevelsSampledEvery);
}

async::Task<base::Result<service::NextRun>> ConsoleService::StoreStatistics() {
  CO_RETURN_IF_ERROR(co_await FlushStatistics({}));
  co_return service::NextRun::After(kStatisticsStoredEvery);
}

async::Task<base::Result<service::NextRun>> ConsoleService::ReadAllReports() {
  if (is_on_) CO_RETURN_IF_ERROR(co_await ReadReports(world_.accounts->domains().served()));
  co_return service::NextRun::After(kArrivedReportsReadEvery);
}

async::Task<base::Result<service::NextRun>> ConsoleService::ExpireDays() {
  if (is_on_) {
    const base::WallTime now = base::EarliestPossibleNow(*site_.clock);
    CO_RETURN_IF_ERROR(co_await console::RemoveOldDays<console::DayStatistics>(site_.mail, now));
    CO_RETURN_IF_ERROR(co_await console::RemoveOldDays<console::DayReports>(site_.mail, now));
  }
  co_return service::NextRun::After(kDayRowsExpireEvery);
}

}  // namespace node
