#include "filter/reputation/known_keeper.h"

#include <algorithm>
#include <utility>

#include "base/log.h"

namespace filter {
namespace {

using base::Errc;
using base::Error;
using base::Result;
using Part = KnownSenders::Part;

constexpr std::string_view kListsName = known::SenderLists::kSiteValueName;

std::string NameOf(Part part) {
  constexpr std::string_view kNames[] = {"senders/correspondents", "senders/reputation", "senders/accounts"};
  return std::string(kNames[static_cast<std::size_t>(part)]);
}

void LogLost(std::string_view name, const Error& error) {
  base::LogWarning("senders_forgotten",
                   {{"name", name},
                    {"why", error.message()},
                    {"do", "nothing for reputation data; enter the sender allowlist and blocklist again"}});
}

}  // namespace

KnownKeeper::KnownKeeper(World world) : world_(std::move(world)), background_(world_.executor, "known senders") {}

async::Task<void> KnownKeeper::Load() {
  for (const Part part : KnownSenders::kParts) {
    const Result<std::string> text = co_await world_.get(NameOf(part));
    if (!text && text.error().code() == Errc::kNotFound) continue;
    const Result<> read = text ? world_.senders->Read(part, *text) : Result<>(std::unexpected(text.error()));
    if (!read) LogLost(NameOf(part), read.error());
  }
  const Result<std::string> text = co_await world_.get(std::string(kListsName));
  if (!text && text.error().code() == Errc::kNotFound) co_return;
  Result<known::SenderLists> lists = text ? known::SenderLists::Read(*text) : std::unexpected(text.error());
  if (lists) {
    world_.senders->SetLists(*std::move(lists));
  } else {
    LogLost(kListsName, lists.error());
  }
}

std::vector<service::Job> KnownKeeper::Jobs() {
  return {{.name = "saving sender reputation",
           .where = service::Where::kCoordinator,
           .first_after = kEvery,
           .retry_min = kEvery,
           .retry_max = kEvery,
           .log_failure = [](const Error&) {},  // KeepNew() has logged it.
           .run = [this] { return KeepNew(); }}};
}

async::Task<void> KnownKeeper::Stop() {
  co_await background_.Stop();
  if (world_.is_kept_elsewhere && world_.is_kept_elsewhere()) co_return;
  base::Ignore(co_await KeepNew());  // KeepNew() has logged it.
}

async::Task<Result<service::NextRun>> KnownKeeper::KeepNew() {
  Result<service::NextRun> outcome = service::NextRun::After(kEvery);
  for (const Part part : KnownSenders::kParts) {
    const Result<> kept = co_await Keep(part);
    if (kept) continue;
    base::LogWarning("senders_not_kept",
                     {{"name", NameOf(part)},
                      {"why", kept.error().message()},
                      {"note", "it is retried automatically; a restart would lose the unsaved changes"}});
    outcome = std::unexpected(kept.error());
  }
  co_return outcome;
}

async::Task<Result<>> KnownKeeper::Keep(Part part) {
  const std::uint64_t changes = world_.senders->changes(part);
  std::uint64_t& kept = kept_[static_cast<std::size_t>(part)];
  if (changes == kept) co_return Result<>();
  CO_RETURN_IF_ERROR(co_await world_.put(NameOf(part), world_.senders->Write(part)));
  kept = changes;
  co_return Result<>();
}

// ---- Stopped accounts ----

void KnownKeeper::KeepStopped(std::string account) {
  world_.stopped_accounts->Add();
  base::LogWarning(
      "account_stopped",
      {{"account", account},
       {"why", "it has suddenly started to send spam, or was reported for it; its outgoing mail is quarantined"},
       {"do", "run `posthorn user secure`, then remove or release what `posthorn queue list --class held` shows"}});
  background_.Spawn(TellStopped(std::move(account)));
}

// Kept first: after a crash between the two nobody is told twice, and the log has it.
async::Task<void> KnownKeeper::TellStopped(std::string account) {
  Result<> done = co_await Keep(Part::kAccounts);
  if (done) done = co_await world_.tell(account);
  if (!done) base::LogWarning("account_stop_not_told", {{"account", account}, {"why", done.error().message()}});
}

// ---- Lists ----

async::Task<Result<>> KnownKeeper::PutListed(known::SenderLists::Entry entry) {
  known::SenderLists before = world_.senders->lists();
  known::SenderLists lists = before;
  CO_RETURN_IF_ERROR(lists.Put(std::move(entry)));
  world_.senders->SetLists(std::move(lists));
  co_return co_await KeepLists(std::move(before));
}

async::Task<Result<>> KnownKeeper::RemoveListed(std::string user, std::string sender) {
  // Any user can ask for this at any rate, so a miss must not cost a copy of all lists.
  if (std::ranges::count(world_.senders->lists().List(user), sender, &known::SenderLists::Entry::sender) == 0) {
    co_return Error(Errc::kNotFound, sender + " is not listed there; `posthorn filter senders` shows all");
  }
  known::SenderLists before = world_.senders->lists();
  known::SenderLists lists = before;
  lists.Remove(user, sender);
  world_.senders->SetLists(std::move(lists));
  co_return co_await KeepLists(std::move(before));
}

// In force already, so that two commands at once lose nothing of each other.
async::Task<Result<>> KnownKeeper::KeepLists(known::SenderLists before) {
  Result<> kept = co_await world_.put(std::string(kListsName), world_.senders->lists().Write());
  if (!kept) world_.senders->SetLists(std::move(before));
  co_return kept;
}

}  // namespace filter
