#include "node/accounts/session_checks.h"

#include <chrono>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/json/object.hpp>

#include "accounts/site.h"

namespace node {
namespace {

using async::Task;
using base::Result;

constexpr std::chrono::seconds kSessionsRecheckedEvery{5};
constexpr int kCacheTimesPerRecheck = 5;

Result<service::NextRun> AfterRecheck(bool has_all, service::NextRun next) {
  if (!has_all) return base::Error(base::Errc::kBusy, "the accounts of some sessions cannot be read");
  return next;
}

}  // namespace

void SessionChecks::AddTo(admin::CommandTable* table) {
  table->Add<admin::op::NodeRecheckSessions>(&SessionChecks::Recheck, this);
}

std::vector<service::Job> SessionChecks::Jobs() {
  return {{.name = "check of all sessions",
           .retry_min = kSessionsRecheckedEvery,
           .retry_max = kSessionsRecheckedEvery,
           .trigger = &incomplete_,
           .run = [this] { return RecheckAll(); }},
          {.name = "check of administrators' sessions",
           .retry_min = kSessionsRecheckedEvery,
           .retry_max = kSessionsRecheckedEvery,
           .run = [this] { return RecheckAdministrators(); }},
          {.name = "check of directory users' sessions",
           .retry_min = kSessionsRecheckedEvery,
           .watches = [this] { return static_cast<std::uint64_t>(directories_->ShortestCacheTime().count()); },
           .run = [this] { return RecheckDirectoryUsers(); }}};
}

admin::Answer SessionChecks::Recheck(admin::op::NodeRecheckSessions request) {
  const bool has_all = co_await authenticator_->RecheckSessions([&request](const std::string& account) {
    return request.address.text().empty() || account == request.address.text();
  });
  if (has_all) co_return boost::json::object();
  incomplete_.Wake();
  co_return base::Error(base::Errc::kBusy, "the account cannot be read now");
}

// A session must not outlive its permission because its account could not be read at that moment.
Task<Result<service::NextRun>> SessionChecks::RecheckAll() {
  const bool has_all = co_await authenticator_->RecheckSessions();
  co_return AfterRecheck(has_all, service::NextRun::WhenWoken());
}

// Such a session also rests on things that change without a command, such as a directory or the configuration.
Task<Result<service::NextRun>> SessionChecks::RecheckAdministrators() {
  const bool has_all = co_await authenticator_->RecheckAdministratorSessions();
  co_return AfterRecheck(has_all, service::NextRun::After(kSessionsRecheckedEvery));
}

// A directory tells nobody when a user is disabled.
Task<Result<service::NextRun>> SessionChecks::RecheckDirectoryUsers() {
  const auto next = service::NextRun::After(kCacheTimesPerRecheck * directories_->ShortestCacheTime());
  if (directories_->is_empty()) co_return next;
  const bool has_all = co_await authenticator_->RecheckSessions(
      [this](const std::string& account) { return directories_->Has(accounts::DomainOf(account)); });
  co_return AfterRecheck(has_all, next);
}

}  // namespace node
