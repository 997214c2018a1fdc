#include "migration/migrator.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <functional>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>

#include "accounts/login/api_tokens.h"
#include "async/deadline.h"
#include "auth/sealed_text.h"
#include "base/log.h"
#include "base/utf8.h"
#include "mail/ascii.h"
#include "migration/collection_copy.h"
#include "net/blocking_call.h"

namespace migration {
namespace {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using State = accounts::Migration::State;

constexpr std::size_t kFetchedAtOnce = 4;
constexpr std::size_t kRowTroubleBytesMax = 500;
constexpr std::chrono::seconds kBackoffMin{2};
constexpr std::chrono::seconds kBackoffMax{300};
constexpr std::chrono::seconds kLoginBackoffMax{3600};  // Frequent wrong passwords would lock the account there.
constexpr std::chrono::minutes kFollowedEvery{10};

// Takes a key out of a set at the end of its scope, also when a task is cancelled.
template <class Key>
struct Membership {
  Membership(std::set<Key>* in, Key with, std::function<void()> then)
      : set(in), key(std::move(with)), on_left(std::move(then)) {
    set->insert(key);
  }
  Membership(const Membership&) = delete;
  Membership& operator=(const Membership&) = delete;
  ~Membership() {
    set->erase(key);
    on_left();
  }
  std::set<Key>* set;
  Key key;
  std::function<void()> on_left;
};

std::string TroubleForRow(std::string_view text) {
  return std::string(base::CutText(text, kRowTroubleBytesMax));
}

// Until a round is through, its counts start from nothing, and are below those of the round before.
void SetTotals(const Totals& totals, bool is_through, accounts::Migration* row) {
  const auto set = [is_through](std::uint64_t* stored, std::uint64_t count) {
    *stored = is_through ? count : std::max(*stored, count);
  };
  set(&row->mails_fetched, totals.copied.mails);
  set(&row->bytes_fetched, totals.copied.bytes);
  set(&row->mails_total, totals.source.mails);
  set(&row->mails_left_out, totals.mails_left_out);
  if (is_through) row->bytes_total = totals.source.bytes;
}

// The number alone does not tell: a migration that is removed and added with another login may have the same.
bool IsSameRound(const accounts::Migration& row, const accounts::Migration& began) {
  return std::tie(row.account, row.login, row.first_login, row.round) ==
         std::tie(began.account, began.login, began.first_login, began.round);
}

// For the backoff, which a migration must not inherit from one that was removed.
std::uint32_t TagOfRound(const accounts::Migration& row) {
  return row.round + static_cast<std::uint32_t>(row.first_login.time_since_epoch().count());
}

// Errors: kNotFound, if the migration has been removed, or another round has been started.
Task<Result<>> PublishProgress(gateway::Client* mail, std::string address, accounts::Migration began, Totals totals) {
  co_return co_await gateway::UpdateRecord<accounts::Migration>(
      mail, store::kSiteTableAccount, std::move(address), [&](std::optional<accounts::Migration>& row) -> Result<> {
        if (!row || !IsSameRound(*row, began)) return Error(Errc::kNotFound, "the round has ended");
        SetTotals(totals, false, &*row);
        if (row->state != State::kFollowing) row->trouble.clear();
        return {};
      });
}

// A password that has worked is only given up at RFC 5530's code, because a busy server says NO too. The site login is
// never given up.
Error ErrorOfRefusedLogin(const Error& error, bool is_users_password) {
  if (error.code() == Errc::kBusy) return error;
  const bool is_final = is_users_password && error.code() == Errc::kDenied &&
                        mail::LowerAscii(error.message()).contains("[authenticationfailed]");
  return {is_final ? Errc::kDenied : Errc::kLimit, error.message()};
}

// What a worker needs for a turn. It owns all of it but the client and the collections.
struct TurnJob {
  Settings settings;
  std::string address;
  accounts::Migration row;
  std::optional<std::string> password;  // Nothing: the site login.
  std::uint64_t download_bytes_max = UINT64_MAX;
  gateway::Client* mail = nullptr;
  collections::Collections* collections = nullptr;
  EngineLink link;

  // Errors: kBusy.
  Result<bool> IsRoundCurrent() const {
    const auto stored = link.Await(accounts::ReadRow<accounts::Migration>(mail, address));
    if (!stored) return Error(Errc::kBusy, stored.error().message());
    return *stored && IsSameRound(**stored, row);
  }

  Result<TurnResult> Run(transfer::ImapSession* session) const {
    if (const Result<> opened = session->Open(); !opened)
      return ErrorOfRefusedLogin(opened.error(), password.has_value());
    // A login can take long, and a wrong name is often corrected at once.
    ASSIGN_OR_RETURN(const bool is_current, IsRoundCurrent());
    if (!is_current) return TurnResult();
    Result<TurnResult> turn = CopyAll(session);
    if (!turn) return Error(Errc::kBusy, turn.error().message());
    return turn;
  }

  Result<TurnResult> CopyAll(transfer::ImapSession* session) const {
    CollectionCopy calendars({.settings = &settings,
                              .row = &row,
                              .password = password,
                              .store = collections,
                              .link = &link,
                              .breaker = session->options().breaker,
                              .must_stop = [this] { return !IsRoundCurrent().value_or(false); }});
    ASSIGN_OR_RETURN(const bool is_taken, calendars.TakeFirstTurn());
    if (is_taken) return TurnResult();
    transfer::ImapSource source(
        session, {.folders = {.excluded = settings.excluded},
                  .uidl_format = pop3::UidlFormat::Parse(settings.uidl_format).value_or(pop3::UidlFormat())});
    LinkedAccount account(link, mail, row.account);
    TurnOptions options{.login = session->options().url.user,
                        .round = row.round,
                        .is_dry_run = row.state == State::kChecking,
                        .takes_newest_first = password.has_value() && row.state != State::kChecking};
    bool is_current = true;
    options.progress = [&](const Totals& totals) {
      is_current = link.Await(PublishProgress(mail, address, row, totals)).has_value();
    };
    options.must_stop = [&] { return !is_current || session->received_bytes() >= download_bytes_max; };
    ASSIGN_OR_RETURN(TurnResult turn, RunTurn(&source, &account, options));
    RETURN_IF_ERROR(calendars.Conclude(&turn));
    return turn;
  }
};

}  // namespace

Task<Result<bool>> TakesOldPassword(gateway::Client* mail, store::Account account) {
  ASSIGN_OR_CO_RETURN(const auto row, co_await accounts::ReadRow<accounts::Migration>(mail, account.address));
  if (!row) co_return false;
  ASSIGN_OR_CO_RETURN(const auto known, co_await gateway::ReadRecord<OldPassword>(mail, account.id));
  co_return row->state == State::kWaiting || known.has_value();
}

Migrator::Migrator(World world)
    : world_(std::move(world)),
      census_(world_.site, world_.metrics),
      checked_(world_.site->mail->home()),
      tasks_(world_.site->mail->home(), "migration") {}

void Migrator::Set(Settings settings) {
  settings_ = std::move(settings);
  if (!settings_.server.empty() && !logins_) {
    logins_.emplace(async::WorkerPool::Options{.name = "migrate-login", .threads = 8, .jobs_max = 256});
    fetchers_.emplace(async::WorkerPool::Options{.name = "migrate", .threads = kFetchedAtOnce});
  }
  has_server_ = !settings_.server.empty();
  next_turn_.clear();  // The new settings may be what an account is waiting for.
  Wake();
}

service::Job Migrator::CensusJob() {
  return {.name = "census of migrations",
          .watches = [this] { return 2 * world_.site->mail->site_table().revision() + (has_server_ ? 1 : 0); },
          .run = [this] { return Count(); }};
}

service::Job Migrator::TurnsJob() {
  return {.name = "migrations",
          .where = service::Where::kCoordinator,
          .trigger = &turns_,
          .watches = [this] { return world_.site->mail->site_table().revision(); },
          .run = [this] { return StartTurns(); }};
}

Task<std::string> Migrator::FindStuck() {
  base::Ignore(co_await census_.Update(has_server_));  // The job reports the error.
  co_return census_.warning();
}

bool Migrator::IsMigrating(std::string_view address) const {
  const std::optional<Row> row = accounts::FindRow<Row>(world_.site->mail->site_table(), address);
  return has_server_ && row && (row->state == State::kWaiting || row->is_running());
}

// One at a time for an account, so that guesses on many connections cannot overtake their count.
Task<Result<bool>> Migrator::CheckPassword(std::string address, std::string password) {
  while (checking_.contains(address)) co_await checked_.Wait();
  const Membership<std::string> turn(&checking_, address, [this] {
    checked_.NotifyAll();
    Wake();
  });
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
  ASSIGN_OR_CO_RETURN(const bool may_try, co_await TakesOldPassword(mail, account));
  if (!may_try) co_return false;
  // Dovecot delays a login by up to 15 s after others from the same address have failed.
  constexpr std::chrono::seconds kLoginTakesMax{25};
  const auto log_in = [settings = settings_, login = row->login, password](net::SocketBreaker* breaker) -> Result<> {
    ASSIGN_OR_RETURN(transfer::ImapSessionOptions options, SessionOptionsOf(settings, login, breaker));
    options.credentials = {.password = password};
    return transfer::ImapSession(std::move(options)).Open();
  };
  const Result<> opened = co_await net::CallBlocking<void>(&*logins_, kLoginTakesMax, log_in);
  const bool is_wrong = !opened && opened.error().code() == Errc::kDenied;
  if (is_wrong) base::LogInfo("migration_login_refused", {{"account", address}, {"error", opened.error().message()}});
  if (opened) {
    const OldPassword kept{.sealed = auth::Seal(world_.secret(), accounts::KeyOf(account.id), password)};
    CO_RETURN_IF_ERROR(co_await mail->ChangeValues(account.id, {accounts::PutRow({}, kept)}));
  }
  const std::string refusal = opened ? "" : TroubleForRow(opened.error().message());
  const auto note = [&, now = world_.site->clock->WallNow()](std::optional<Row>& stored) -> Result<> {
    if (!stored || stored->login != row->login) return Error(Errc::kBusy, "the migration has changed meanwhile");
    if (stored->state != State::kWaiting) return {};
    stored->trouble = refusal;
    if (opened) std::tie(stored->state, stored->first_login) = std::pair(State::kFetching, now);
    return {};
  };
  if (opened) CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<Row>(world_.site, address, note));
  // Only the first reason of a kind is written, since a client may retry without end. The log has them all.
  constexpr std::size_t kKindBytes = 80;
  if (!opened && row->state == State::kWaiting && row->trouble.substr(0, kKindBytes) != refusal.substr(0, kKindBytes))
    base::Ignore(co_await accounts::UpdateRow<Row>(world_.site, std::move(address), note));
  if (!opened && !is_wrong) co_return Error(opened.error());
  co_return !is_wrong;
}

Task<Result<service::NextRun>> Migrator::Count() {
  CO_RETURN_IF_ERROR(co_await census_.Update(has_server_));
  co_return service::NextRun::WhenWoken();
}

Task<Result<service::NextRun>> Migrator::StartTurns() {
  const bool has_work = has_server_ && world_.site->mail->site_table().MayHave(Row::kName);
  if (!has_work || fetching_.size() >= kFetchedAtOnce) co_return service::NextRun::WhenWoken();
  ASSIGN_OR_CO_RETURN(Rows due, co_await FindDue());
  for (auto& [address, row] : std::span(due).first(std::min(due.size(), kFetchedAtOnce - fetching_.size()))) {
    fetching_.insert(row.account);
    tasks_.Spawn(TakeTurn(std::move(address), std::move(row)));
  }
  // Each account has a pause and a backoff of its own.
  co_return service::NextRun::After(std::chrono::seconds(1));
}

Task<Result<Migrator::Rows>> Migrator::FindDue() {
  const store::SiteTable& table = world_.site->mail->site_table();
  // A turn that ends during the search may have changed its row behind it.
  const std::set<store::AccountId> busy = fetching_;
  const auto search = [&table, now = world_.site->clock->WallNow()] {
    Rows rows;
    table.ForEach(Row::kName, [&](std::string_view address, std::string_view bytes) {
      auto decoded = base::DecodeRecord<Row>(bytes);
      if (!decoded || !decoded->record.is_running()) return;
      if (decoded->record.paused_until > now) return;
      if (decoded->record.state == State::kFollowing && now - decoded->record.last_round < kFollowedEvery) return;
      rows.emplace_back(address, std::move(decoded->record));
    });
    return rows;
  };
  ASSIGN_OR_CO_RETURN(Rows due, co_await world_.site->worker->Run(search));
  const auto turn_of = [this](const std::pair<std::string, Row>& one) {
    const auto next = next_turn_.find(one.second.account);
    return next == next_turn_.end() || next->second.round != TagOfRound(one.second) ? base::SteadyTime::min()
                                                                                    : next->second.at;
  };
  const base::SteadyTime now = world_.site->clock->SteadyNow();
  std::erase_if(due, [&](const auto& one) { return busy.contains(one.second.account) || turn_of(one) > now; });
  std::ranges::sort(due, {},
                    [&](const auto& one) { return std::pair(one.second.state == State::kFollowing, turn_of(one)); });
  co_return due;
}

Task<void> Migrator::TakeTurn(std::string address, Row row) {
  const Membership<store::AccountId> turn(&fetching_, row.account, [this] { Wake(); });
  Result<Outcome> fetched = co_await Fetch(address, row);
  const Outcome outcome = fetched ? *std::move(fetched) : Outcome{.turn = std::move(fetched).error()};
  const Result<> recorded = co_await Record(address, row, outcome);
  const Result<TurnResult>& result = outcome.turn;
  const bool has_failed = !result || !result->failure.empty() || (result->is_through && !result->trouble.empty());
  const bool is_refused = !result && result.error().code() == Errc::kLimit;
  NextTurn& next = next_turn_[row.account];
  if ((result && result->has_new_mail) || next.round != TagOfRound(row)) next.backoff = {};
  next.backoff = recorded && !has_failed
                     ? std::chrono::seconds(0)
                     : std::clamp(4 * next.backoff, kBackoffMin, is_refused ? kLoginBackoffMax : kBackoffMax);
  next.at = world_.site->clock->SteadyNow() + next.backoff;
  next.round = TagOfRound(row);
  if (recorded && !has_failed && result->is_through) next_turn_.erase(row.account);
}

Task<Result<Migrator::Outcome>> Migrator::Fetch(std::string address, Row row) {
  gateway::Client* const mail = world_.site->mail;
  const EngineLink::Owner owner(mail->home(), &tasks_);
  TurnJob job{.settings = settings_,
              .address = std::move(address),
              .row = row,
              .password = {},
              .mail = mail,
              .collections = world_.collections,
              .link = owner.Link()};
  if (!job.settings.has_site_login()) {
    ASSIGN_OR_CO_RETURN(job.password, co_await ReadPassword(row.account));
  }
  if (const std::uint64_t limit = job.settings.download_bytes_per_day; limit != 0) {
    row.downloads.Expire(world_.site->clock->WallNow());
    job.download_bytes_max = limit - std::min(row.downloads.bytes, limit);
  }
  const auto run = [job = std::move(job)](net::SocketBreaker* breaker) mutable -> Result<Outcome> {
    Outcome outcome;
    ASSIGN_OR_RETURN(transfer::ImapSessionOptions options, SessionOptionsOf(job.settings, job.row.login, breaker));
    if (job.password) options.credentials = {.password = *job.password};
    // The worker goes to another account meanwhile.
    options.wait = [&outcome](std::chrono::milliseconds pause, const std::string& /*reply*/) {
      outcome.pause = pause;
      return false;
    };
    transfer::ImapSession session(std::move(options));
    job.link.WatchWith(breaker);
    outcome.turn = job.Run(&session);
    outcome.downloaded_bytes = session.received_bytes();
    return outcome;
  };
  // Each read and write has a timeout of its own, and a turn may be long if it must list a large view.
  constexpr std::chrono::hours kTurnTakesMax{24};
  co_return co_await net::CallBlocking<Outcome>(&*fetchers_, kTurnTakesMax, run);
}

Task<Result<std::string>> Migrator::ReadPassword(store::AccountId account) {
  const auto kept = co_await gateway::ReadRecord<OldPassword>(world_.site->mail, account);
  if (!kept) co_return Error(Errc::kBusy, kept.error().message());
  if (!*kept) co_return Error(Errc::kLimit, "no password is stored; set migration.master_user or OAuth again");
  std::optional<std::string> password = auth::Unseal(world_.secret(), accounts::KeyOf(account), (*kept)->sealed);
  if (!password) co_return Error(Errc::kDenied, "the stored password cannot be decrypted with this node's secret");
  co_return *std::move(password);
}

Task<Result<>> Migrator::Record(std::string address, Row before, Outcome outcome) {
  const base::WallTime now = world_.site->clock->WallNow();
  std::optional<Row> after;  // Not after a rename: the row under the new address still needs the password.
  CO_RETURN_IF_ERROR(co_await accounts::UpdateRow<Row>(world_.site, address, [&](std::optional<Row>& row) {
    after.reset();
    if (!row || row->account != before.account) return Result<>();
    if (outcome.pause.count() > 0) row->paused_until = now + outcome.pause;
    if (const std::uint64_t limit = settings_.download_bytes_per_day; limit != 0) {
      row->downloads.Add(outcome.downloaded_bytes, now);
      if (row->downloads.bytes >= limit)
        row->paused_until = std::max(row->paused_until, row->downloads.TimeBelow(limit));
    }
    // A command may have started another round meanwhile, which this turn says nothing about.
    if (!IsSameRound(*row, before)) return Result<>();
    Conclude(outcome, now, &*row);
    after = row;
    return Result<>();
  }));
  if (!after) co_return Result<>();
  if (!after->trouble.empty()) {
    base::LogWarning("migration_trouble",
                     {{"account", address}, {"error", after->trouble}, {"do", "see `posthorn migrate status`"}});
  }
  if (after->state == before.state) co_return Result<>();
  base::LogInfo("migration_state",
                {{"account", address}, {"state", Row::kStateNames.at(static_cast<std::size_t>(after->state))}});
  if (after->state != State::kDone && after->state != State::kFailed) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await world_.site->mail->ChangeValues(before.account, {accounts::RemoveRow<OldPassword>({})}));
  co_return Result<>();
}

void Migrator::Conclude(const Outcome& outcome, base::WallTime now, Row* row) const {
  if (!outcome.turn) {
    const bool is_final = outcome.turn.error().code() == Errc::kDenied;
    if (is_final) row->state = State::kFailed;
    row->trouble =
        TroubleForRow(outcome.turn.error().message() + (is_final ? "; `posthorn import` fetches the rest" : ""));
    return;
  }
  const TurnResult& turn = *outcome.turn;
  SetTotals(turn.totals, turn.is_through, row);
  if (!turn.is_through) {
    if (!turn.failure.empty() || row->state != State::kFollowing) row->trouble = TroubleForRow(turn.failure);
    return;
  }
  const char* const joint = turn.trouble.empty() || turn.left_out.empty() ? "" : "; ";
  row->trouble = TroubleForRow(turn.trouble + joint + turn.left_out);
  if (!turn.trouble.empty() && row->state != State::kChecking) return;
  row->last_round = now;
  // Only an administrator gives up on messages that are left out, or ends what the site login copies ahead of a
  // cutover.
  const bool is_over =
      row->trouble.empty() && !settings_.has_site_login() && now - row->first_login >= settings_.follow;
  if (row->state == State::kChecking) {
    row->state = State::kChecked;
  } else if (row->state == State::kFollowing && is_over) {
    row->StartRound(State::kFetching);  // The last word belongs to a round that has compared everything.
  } else {
    row->state = row->state == State::kFinishing || is_over ? State::kDone : State::kFollowing;
  }
}

}  // namespace migration
