// Runner: what all runs of Sieve scripts on a node share: the site's settings, compiled scripts, and worker threads.
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/task_lock.h"
#include "async/worker_pool.h"
#include "base/bounded_table.h"
#include "base/result.h"
#include "base/worker_threads.h"
#include "mailboxes/services.h"
#include "sieve/account/script_layout.h"
#include "sieve/script_set.h"

namespace sieve {

struct SiteScripts {
  ScriptSet scripts;
  std::vector<std::string> before;  // Names in `scripts`.
  std::vector<std::string> after;
};

struct SiteSettings {
  std::string global_account{};  // Whose scripts `include :global` finds; empty: nobody's.
  char delimiter = '+';
  bool files_by_detail = false;
  double suspect_at = 6;
  std::size_t redirects_max = kDefaultRedirectsMax;
  std::string host{};
  std::string time_zone{};     // Of dates that name none. Empty: the machine's.
  std::string_view version{};  // Of the program.
  friend bool operator==(const SiteSettings&, const SiteSettings&) = default;
};

struct CompiledScripts {
  ScriptSet scripts;
  std::string active;                                // Empty: none is.
  ScriptSet rules{};                                 // The console's, as kConsoleScript. Empty if they do nothing.
  std::vector<std::string> administrator_targets{};  // As in ConsoleRules.
  std::vector<FormerOwner> former_owners{};          // As in ScriptListing.
  std::uint64_t revision = 0;                        // The same.
};

// The console's rules and the active script with those that it includes, or all scripts. It can take long.
std::shared_ptr<const CompiledScripts> CompileListing(const ScriptListing& listing, bool wants_all = false);

// Compiled scripts are shared by the cache and the runs that use them.
//
// Thread: the engine's; worker() is for any. Borrows the client. Errors: those of the client, and kBusy.
class Runner {
 public:
  static constexpr std::size_t kCacheBytesMax = 128u << 20;

  explicit Runner(gateway::Client* client) : mail_{.client = client} {}

  void SetSiteScripts(std::shared_ptr<const SiteScripts> scripts) { site_scripts_ = std::move(scripts); }
  void SetSettings(SiteSettings settings) { settings_ = std::move(settings); }

  gateway::Client* client() const { return mail_.client; }
  const mailboxes::Services* mail() const { return &mail_; }
  const std::shared_ptr<const SiteScripts>& site_scripts() const { return site_scripts_; }
  bool has_site_scripts() const { return !site_scripts_->before.empty() || !site_scripts_->after.empty(); }
  const SiteSettings& settings() const { return settings_; }
  // For what would hold up an event loop: compiling, and long runs.
  async::WorkerPool* worker() { return &worker_; }
  // For a run that needs more than kOrdinaryStepsMax. It has another pool, so that it delays no ordinary one.
  async::Task<base::Result<>> RunCostly(store::AccountId account, std::function<void()> run);
  // Errors: kBusy (such a run of the account is under way). Its mail then waits in the queue, and not with a worker.
  base::Result<> CheckNoCostlyRun(store::AccountId account) const;

  // The account's rules and its active script, with those that it includes.
  async::Task<base::Result<std::shared_ptr<const CompiledScripts>>> ActiveScriptsOf(store::Recipient account);
  async::Task<base::Result<std::shared_ptr<const CompiledScripts>>> GlobalScripts();
  // Held from a `duplicate` test until its id is stored. Otherwise two copies that arrive together would both pass.
  async::Task<async::TaskLock::Held> LockDuplicates(store::AccountId account);

 private:
  struct Cached {
    std::uint64_t revision = 0;
    std::shared_ptr<const CompiledScripts> compiled;
    std::size_t bytes = 0;
  };
  static constexpr std::size_t kCachedBytesMin = 1024;

  async::Task<base::Result<std::shared_ptr<const CompiledScripts>>> Load(store::AccountId account,
                                                                         std::uint64_t revision, bool is_global);
  void Keep(const std::string& key, Cached cached);

  mailboxes::Services mail_;
  std::shared_ptr<const SiteScripts> site_scripts_ = std::make_shared<SiteScripts>();
  SiteSettings settings_;
  std::shared_ptr<const CompiledScripts> none_ = std::make_shared<CompiledScripts>();
  base::BoundedTable<Cached> cache_{kCacheBytesMax / kCachedBytesMin + 1};  // Its bytes are the limit that is reached.
  std::size_t cached_bytes_ = 0;
  std::map<replog::PartitionId, async::TaskLock> duplicate_locks_;
  std::set<store::AccountId> costly_accounts_;
  async::WorkerPool worker_{{.name = "sieve", .threads = base::WorkerThreads()}};
  async::WorkerPool costly_worker_{{.name = "sieve-costly", .threads = base::WorkerThreads() / 2}};
};

}  // namespace sieve
