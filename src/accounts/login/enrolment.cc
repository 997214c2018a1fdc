#include "accounts/login/enrolment.h"

#include <algorithm>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "accounts/login/app_passwords.h"
#include "accounts/notices.h"
#include "accounts/role.h"
#include "async/deadline.h"
#include "base/log.h"
#include "base/utc_time.h"
#include "gateway/sharing.h"
#include "mail/address/removed_address.h"

namespace accounts {
namespace {

using async::Task;
using base::Result;

constexpr std::uint32_t kAccountsSweptAtOnce = 500;
constexpr std::chrono::minutes kSweepInterval{1};
// This keeps the sweeps of a large site at a small share of the engine's time.
constexpr std::chrono::milliseconds kPauseForEachAccount{5};

bool IsFactorRequired(const store::SiteTable& table, SecondFactorRule rule, store::AccountId id) {
  if (rule != SecondFactorRule::kAdministrators) return rule >= SecondFactorRule::kEverybody;
  return FindRow<Role>(table, KeyOf(id)).value_or(Role()).level != Level::kUser;
}

Task<Result<bool>> HasAnyEnrolmentPeriod(gateway::Client* mail) {
  const auto has_period = [](const PolicyRow& row) {
    const PolicyEntry* const days = row.Find(Setting::kEnrolmentDays);
    return days != nullptr && days->value > 0;
  };
  ASSIGN_OR_CO_RETURN(const auto shared, co_await ListAllRows<PolicyRow>(mail));
  if (std::ranges::any_of(shared, [&](const auto& row) { return has_period(row.second); })) co_return true;
  ASSIGN_OR_CO_RETURN(const auto own, co_await ListAllRows<AccountPolicyRow>(mail));
  co_return std::ranges::any_of(own, [&](const auto& row) { return has_period(row.second.own); });
}

void LogFailedEnrolmentSweep(const base::Error& error) {
  base::LogWarning("enrolment_sweep_failed",
                   {{"why", error.message()}, {"do", "if it repeats, see `posthorn status`"}});
}

}  // namespace

FactorDuty FactorDuty::Of(const store::SiteTable& table, const Policy& policy, store::AccountId id,
                          base::WallTime now) {
  FactorDuty duty{.rule = policy.second_factor(), .is_required = IsFactorRequired(table, policy.second_factor(), id)};
  if (duty.is_required && policy.IsOn(Setting::kEnrolmentDays)) {
    // Without a row, the requirement is so new that EnrolmentWatch has not told the user yet.
    const EnrolmentStart start = FindRow<EnrolmentStart>(table, KeyOf(id)).value_or(EnrolmentStart{now});
    duty.deadline = start.time + std::chrono::days(policy[Setting::kEnrolmentDays]);
  }
  duty.is_enforced = duty.is_required && duty.deadline.value_or(now) <= now;
  return duty;
}

FactorDuty FactorDuty::Of(const Site& site, const store::Account& account) {
  const store::SiteTable& table = site.mail->site_table();
  return Of(table, PolicyOf(table, account.address, account.id), account.id, site.clock->WallNow());
}

bool NeedsAppPasswords(const Site& site, const store::Account& account, bool has_factor) {
  return site.mail->site_table().Find(AppPasswordsOnly::kName, KeyOf(account.id)).has_value() ||
         FactorDuty::Of(site, account).RequiresAppPasswords(has_factor);
}

service::Job EnrolmentWatch::SweepJob() {
  return {.name = "periods for enrolling",
          .where = service::Where::kCoordinator,
          .first_after = std::chrono::seconds(1),
          .watches = [this] { return world_.site->mail->site_table().revision(); },
          .log_failure = LogFailedEnrolmentSweep,
          .run = [this] { return SweepAndPause(); }};
}

Task<Result<service::NextRun>> EnrolmentWatch::SweepAndPause() {
  if (!MayHaveMailPolicies(world_.site->mail->site_table())) co_return service::NextRun::WhenWoken();
  ASSIGN_OR_CO_RETURN(const std::size_t swept, co_await Sweep());
  // The pause is part of the run, so that a change of the table cannot shorten it.
  co_await async::Sleep(kPauseForEachAccount * swept);
  // A new account does not change the table.
  co_return service::NextRun::After(kSweepInterval);
}

Task<Result<std::size_t>> EnrolmentWatch::Sweep() {
  const Site* const site = world_.site;
  CO_RETURN_IF_ERROR(co_await site->mail->AwaitSiteRevision());
  ASSIGN_OR_CO_RETURN(bool has_more, co_await HasAnyEnrolmentPeriod(site->mail));
  const store::SiteTable& table = site->mail->site_table();
  const base::WallTime now = site->clock->WallNow();
  std::size_t count = 0;
  bool has_period_ended = false;
  Result<> all_told;
  for (store::AccountQuery query{.limit = kAccountsSweptAtOnce}; has_more;) {
    ASSIGN_OR_CO_RETURN(const std::vector<store::ListedAccount> page, co_await site->mail->SearchAccounts(query));
    std::vector<store::ValueChange> starts;
    for (const store::ListedAccount& listed : page) {
      const store::Account& account = listed.account;
      query.after = account.address;
      const auto deadline =
          FactorDuty::Of(table, PolicyOf(table, account.address, account.id), account.id, now).deadline;
      if (!deadline || mail::IsRemovedAddress(account.address)) continue;
      has_period_ended = has_period_ended || (swept_at_ < *deadline && *deadline <= now);
      if (table.Find(EnrolmentStart::kName, KeyOf(account.id))) continue;
      // The period starts only when its user has been told. If that fails, the next sweep tries again.
      if (Result<> told = co_await TellUser(account, *deadline); !told) {
        all_told = std::move(told).error().In(account.address);
        continue;
      }
      starts.push_back(PutRow(KeyOf(account.id), EnrolmentStart{now}));
    }
    if (!starts.empty()) {
      CO_RETURN_IF_ERROR(co_await Commit(site, starts));
      base::LogInfo("enrolment_started", {{"accounts", starts.size()}});
    }
    count += page.size();
    has_more = page.size() == kAccountsSweptAtOnce;
  }
  if (has_period_ended) co_await world_.recheck_sessions();
  swept_at_ = now;
  CO_RETURN_IF_ERROR(all_told);
  co_return count;
}

Task<Result<>> EnrolmentWatch::TellUser(store::Account account, base::WallTime deadline) const {
  if (account.values_revision != store::kNoRevision) {
    ASSIGN_OR_CO_RETURN(const store::AccessList list, co_await gateway::ReadAccessList(world_.site->mail, account.id));
    ASSIGN_OR_CO_RETURN(const bool has_factor, co_await world_.site->has_second_factor(account.id));
    if (list.is_team || has_factor) co_return Result<>();
  }
  const std::string time = base::FormatUtc(std::chrono::floor<std::chrono::seconds>(deadline), "%Y-%m-%d %H:%M UTC");
  co_return co_await world_.site->notices->PutOnce(
      account.id, "enrolment", "Add a second factor by " + time,
      fmt::format("Your mail account {} must have a second factor by\r\n{}. Add an authenticator app or a passkey on "
                  "the page\r\nSecurity of the web console:\r\n\r\n{}\r\n\r\n"
                  "Once you have one, and from that time on in any case, your mail apps need\r\n"
                  "an app password. You create it on the same page.\r\n",
                  account.address, time, world_.site->console_url()));
}

}  // namespace accounts
