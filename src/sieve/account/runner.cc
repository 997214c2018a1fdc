#include "sieve/account/runner.h"

#include <fmt/format.h>

#include "sieve/account/account_scripts.h"

namespace sieve {
namespace {

using SharedScripts = std::shared_ptr<const CompiledScripts>;

}  // namespace

SharedScripts CompileListing(const ScriptListing& listing, bool wants_all) {
  std::vector<std::string> names;
  for (const auto& [name, text] : listing.texts) {
    if (wants_all || name == listing.active) names.push_back(name);
  }
  CompiledScripts compiled{.scripts = {listing.texts, std::move(names)},
                           .active = listing.active,
                           .administrator_targets = listing.rules.administrator_targets,
                           .former_owners = listing.former_owners,
                           .revision = listing.revision};
  if (!listing.rules.script.empty())
    compiled.rules = ScriptSet({{kConsoleScript, listing.rules.script}}, {kConsoleScript});
  return std::make_shared<const CompiledScripts>(std::move(compiled));
}

async::Task<base::Result<SharedScripts>> Runner::ActiveScriptsOf(store::Recipient account) {
  if (account.script_revision == 0) co_return none_;
  co_return co_await Load(account.id, account.script_revision, false);
}

// That account needs no active script, so only the revision of all its values tells of a change.
async::Task<base::Result<SharedScripts>> Runner::GlobalScripts() {
  if (settings_.global_account.empty()) co_return none_;
  auto account = co_await client()->FindAccount(settings_.global_account);
  if (!account && account.error().code() == base::Errc::kNotFound) co_return none_;
  if (!account) co_return std::move(account).error();
  co_return co_await Load(account->id, account->values_revision, true);
}

async::Task<base::Result<>> Runner::RunCostly(store::AccountId account, std::function<void()> run) {
  CO_RETURN_IF_ERROR(CheckNoCostlyRun(account));
  costly_accounts_.insert(account);
  const auto forget = [account](std::set<store::AccountId>* accounts) { accounts->erase(account); };
  const std::unique_ptr<std::set<store::AccountId>, decltype(forget)> until_done(&costly_accounts_, forget);
  co_return co_await costly_worker_.Run(std::move(run));
}

base::Result<> Runner::CheckNoCostlyRun(store::AccountId account) const {
  if (!costly_accounts_.contains(account)) return {};
  return base::Error(base::Errc::kBusy, "the account's Sieve script is slow, and still busy with another message");
}

async::Task<async::TaskLock::Held> Runner::LockDuplicates(store::AccountId account) {
  return duplicate_locks_.try_emplace(store::PartitionOf(account), client()->home()).first->second.Take();
}

async::Task<base::Result<SharedScripts>> Runner::Load(store::AccountId account, std::uint64_t revision,
                                                      bool is_global) {
  const std::string key = fmt::format("{:x}{}", account.value(), is_global ? "g" : "");
  if (const Cached* const cached = cache_.Find(key); cached != nullptr && cached->revision == revision) {
    co_return cache_.Touch(key).compiled;
  }
  const AccountScripts scripts(client(), account);
  ASSIGN_OR_CO_RETURN(const ScriptListing listing, co_await scripts.List());
  ASSIGN_OR_CO_RETURN(SharedScripts compiled, co_await worker_.Run([&] { return CompileListing(listing, is_global); }));
  Keep(key, {revision, compiled, kCachedBytesMin + compiled->scripts.memory_bytes() + compiled->rules.memory_bytes()});
  co_return compiled;
}

void Runner::Keep(const std::string& key, Cached cached) {
  Cached& entry = cache_.Touch(key);
  cached_bytes_ = cached_bytes_ - entry.bytes + cached.bytes;
  entry = std::move(cached);
  if (cached_bytes_ <= kCacheBytesMax) return;
  // A quarter goes at once, since this walks the whole table. The least recently used come first.
  cache_.EraseIf([this](const std::string&, const Cached& old) {
    if (cached_bytes_ <= kCacheBytesMax / 4 * 3) return false;
    cached_bytes_ -= old.bytes;
    return true;
  });
}

}  // namespace sieve
