#include "migration/migrator.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "accounts/api_tokens.h"
#include "async/deadline.h"
#include "auth/sealed_text.h"
#include "base/log.h"

namespace migration {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using State = accounts::Migration::State;

constexpr std::size_t kFetchedAtOnce = 4;
constexpr std::chrono::seconds kTurn{60};
constexpr std::chrono::seconds kRetryAfter{30};
constexpr std::chrono::minutes kFollowedEvery{10};

// Takes a key out of a set at the end of its scope, also when a task is cancelled.
template <class Key>
struct Membership {
  Membership(std::set<Key>* in, Key with, async::Notifier* telling) : set(in), key(std::move(with)), changed(telling) {
    set->insert(key);
  }
  Membership(const Membership&) = delete;
  Membership& operator=(const Membership&) = delete;
  ~Membership() {
    set->erase(key);
    changed->NotifyAll();
  }
  std::set<Key>* set;
  Key key;
  async::Notifier* changed;
};

}  // namespace

Migrator::Migrator(World world)
    : world_(std::move(world)), changed_(world_.site->mail->home()), tasks_(world_.site->mail->home(), "migration") {}

void Migrator::Set(Settings settings) {
  settings_ = std::move(settings);
  if (!settings_.server.empty() && !logins_) {
    logins_.emplace(async::WorkerPool::Options{.name = "migrate-login", .threads = 8, .jobs_max = 256});
    fetchers_.emplace(async::WorkerPool::Options{.name = "migrate", .threads = kFetchedAtOnce});
  }
  has_server_ = !settings_.server.empty();
}

bool Migrator::IsMigrating(std::string_view address) const {
  const std::optional<Row> row = accounts::FindRow<Row>(world_.site->mail->site_table(), address);
  return has_server_ && row && (row->state == State::kWaiting || row->has_password());
}

// One at a time for an account, so that guesses on many connections cannot overtake their count.
Task<Result<bool>> Migrator::CheckPassword(std::string address, std::string password) {
  while (checking_.contains(address)) co_await changed_.Wait();
  const Membership<std::string> turn(&checking_, address, &changed_);
  const std::string digest = accounts::DigestOfSecret(world_.secret() + password);
  const GuessLimit::Verdict verdict = guesses_.Judge(address, digest, world_.site->clock->SteadyNow());
  if (verdict == GuessLimit::Verdict::kIsWrong) co_return false;
  if (verdict == GuessLimit::Verdict::kTryLater)
    co_return Error(Errc::kBusy, "too many wrong passwords have been tried at the old server");
  Result<bool> is_right = co_await TryPassword(address, std::move(password));
  if (is_right) {
    if (!*is_right) guesses_.NoteWrong(address, digest, world_.site->clock->SteadyNow());
    co_return is_right;
  }
  base::LogWarning("migration_login_failed", {{"account", address},
                                              {"error", is_right.error().message()},
                                              {"do", "check migration.server; the client is told to try later"}});
  co_return Error(Errc::kBusy, is_right.error().message());
}

Task<Result<bool>> Migrator::TryPassword(std::string address, std::string password) {
  gateway::Client* const mail = world_.site->mail;
  ASSIGN_OR_CO_RETURN(const std::optional<Row> row, co_await accounts::ReadRow<Row>(mail, address));
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail->FindAccount(address));
  if (!row || row->account != account.id || !logins_) co_return false;
  const Result<OldServer> server = co_await OldServer::LogIn(&*logins_, settings_, row->login, password);
  if (!server && server.error().code() == Errc::kDenied) co_return false;
  if (!server) co_return Error(server.error());
  const OldPassword kept{.sealed = auth::Seal(world_.secret(), accounts::KeyOf(account.id), password)};
  CO_RETURN_IF_ERROR(co_await mail->ChangeValues(account.id, {accounts::PutRow({}, kept)}));
  const base::WallTime now = world_.site->clock->WallNow();
  CO_RETURN_IF_ERROR(
      co_await accounts::UpdateRow<Row>(world_.site, std::move(address), [now](std::optional<Row>& stored) {
        if (stored && stored->state == State::kWaiting)
          std::tie(stored->state, stored->first_login) = std::pair(State::kFetching, now);
        return Result<>();
      }));
  co_return true;
}

Task<void> Migrator::Watch() {
  for (;;) {
    Rows due;
    if (has_server_ && world_.is_coordinator() && fetching_.size() < kFetchedAtOnce) due = co_await FindDue();
    for (auto& [address, row] : std::span(due).first(std::min(due.size(), kFetchedAtOnce - fetching_.size()))) {
      fetching_.insert(row.account);
      tasks_.Spawn(TakeTurn(std::move(address), std::move(row)));
    }
    co_await changed_.WaitFor(std::chrono::seconds(1));
  }
}

Task<Migrator::Rows> Migrator::FindDue() {
  const store::SiteTable& table = world_.site->mail->site_table();
  if (!table.MayHave(Row::kName)) co_return Rows();
  // A turn that ends during the search may have changed its row behind it.
  const std::set<store::AccountId> busy = fetching_;
  const auto search = [&table, now = world_.site->clock->WallNow()] {
    Rows rows;
    table.ForEach(Row::kName, [&](std::string_view address, std::string_view bytes) {
      auto decoded = base::DecodeRecord<Row>(bytes);
      if (!decoded || !decoded->record.has_password()) return;
      if (decoded->record.state == State::kFollowing && now - decoded->record.last_round < kFollowedEvery) return;
      rows.emplace_back(address, std::move(decoded->record));
    });
    return rows;
  };
  Rows due = (co_await world_.site->worker->Run(search)).value_or(Rows());
  const auto turn_of = [this](const std::pair<std::string, Row>& one) {
    const auto next = next_turn_.find(one.second.account);
    return next == next_turn_.end() ? base::SteadyTime::min() : next->second;
  };
  const base::SteadyTime now = world_.site->clock->SteadyNow();
  std::erase_if(due, [&](const auto& one) { return busy.contains(one.second.account) || turn_of(one) > now; });
  std::ranges::sort(due, {},
                    [&](const auto& one) { return std::pair(one.second.state == State::kFollowing, turn_of(one)); });
  co_return due;
}

Task<void> Migrator::TakeTurn(std::string address, Row row) {
  const Membership<store::AccountId> turn(&fetching_, row.account, &changed_);
  Result<Fetched> fetched = co_await Fetch(row);
  const bool is_complete = fetched && fetched->is_complete;
  const bool has_trouble = !fetched || (!is_complete && !fetched->trouble.empty());
  const Result<> recorded = co_await Record(address, row, std::move(fetched));
  next_turn_[row.account] =
      world_.site->clock->SteadyNow() + (has_trouble || !recorded ? kRetryAfter : std::chrono::seconds(0));
  if (is_complete && recorded) next_turn_.erase(row.account);
}

Task<Result<Fetched>> Migrator::Fetch(Row row) {
  gateway::Client* const mail = world_.site->mail;
  ASSIGN_OR_CO_RETURN(const std::optional<OldPassword> kept,
                      co_await gateway::ReadRecord<OldPassword>(mail, row.account));
  std::optional<std::string> password =
      kept ? auth::Unseal(world_.secret(), accounts::KeyOf(row.account), kept->sealed) : std::nullopt;
  if (!password) co_return Error(Errc::kDenied, "the stored password cannot be decrypted with this node's secret");
  ASSIGN_OR_CO_RETURN(OldServer server,
                      co_await OldServer::LogIn(&*fetchers_, settings_, row.login, *std::move(password)));
  co_return co_await FetchMail(mail, row.account, &server, kTurn);
}

Task<Result<>> Migrator::Record(std::string address, Row before, Result<Fetched> fetched) {
  const base::WallTime now = world_.site->clock->WallNow();
  Fetched outcome = fetched ? *fetched : Fetched{.trouble = fetched.error().message()};
  State state = before.state;
  if (!fetched && fetched.error().code() == Errc::kDenied) {
    state = State::kFailed;
    outcome.trouble += "; `posthorn import` fetches the rest";
  }
  if (outcome.is_complete)
    state =
        state == State::kFinishing || now - before.first_login >= settings_.follow ? State::kDone : State::kFollowing;
  if (!outcome.trouble.empty()) {
    base::LogWarning("migration_trouble",
                     {{"account", address}, {"error", outcome.trouble}, {"do", "see `posthorn migrate status`"}});
  }
  CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<Row>(world_.site, address, [&](std::optional<Row>& row) {
    if (!row) return Result<>();
    // `migrate finish` may have come meanwhile, and gets a round of its own.
    if (row->state == before.state || state == State::kDone || state == State::kFailed) row->state = state;
    if (outcome.is_complete) row->last_round = now;
    row->mails_fetched = std::max(row->mails_fetched, outcome.mails);
    row->mails_left_out = std::max(row->mails_left_out, outcome.mails_left_out);
    if (!outcome.trouble.empty() || row->mails_left_out == 0) row->trouble = outcome.trouble.substr(0, 500);
    return Result<>();
  }));
  if (state == before.state) co_return Result<>();
  base::LogInfo("migration_state",
                {{"account", address}, {"state", Row::kStateNames.at(static_cast<std::size_t>(state))}});
  if (state == State::kFollowing) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await world_.site->mail->ChangeValues(before.account, {accounts::RemoveRow<OldPassword>({})}));
  co_return Result<>();
}

}  // namespace migration
