// AccountScripts: the Sieve scripts and the console's rules of one account, as account values.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/result.h"
#include "gateway/client.h"
#include "sieve/account/script_layout.h"

namespace sieve {

inline constexpr std::size_t kScriptsPerAccountMax = 64;
inline constexpr std::size_t kScriptBytesPerAccountMax = 2u << 20;

// A change that is about to be stored. It borrows the listings.
struct ScriptChange {
  const ScriptListing* before = nullptr;
  ScriptListing* after = nullptr;  // The guard sets its `former_owners`.
  std::function<async::Task<base::Result<>>()> commit;
};
// Either refuses the change, or commits it and returns the outcome.
using ScriptGuard = std::function<async::Task<base::Result<>>(ScriptChange)>;

// Whether the account could store a script of this name and size. Errors: kInvalid (the name), kLimit.
base::Result<> CheckRoomForScript(const ScriptListing& listing, std::string_view name, std::uint64_t size_bytes);

// Compiles on the worker, since regular expressions can take long. Errors: those of CompileNew, and kBusy.
async::Task<base::Result<>> CheckScript(async::WorkerPool* worker, std::string text);

// Each change is atomic, and durable when it returns. The active script exists, whatever other writers do meanwhile.
//
// Thread: any. Borrows the client. Errors: those of the client and the guard, kNotFound (no such script), and as noted.
class AccountScripts {
 public:
  AccountScripts(gateway::Client* client, store::AccountId account, ScriptGuard guard = nullptr)
      : client_(client), account_(account), guard_(std::move(guard)) {}

  async::Task<base::Result<ScriptListing>> List() const;
  async::Task<base::Result<std::string>> Get(std::string name) const;
  // The caller has checked the script. Errors: those of CheckRoomForScript.
  async::Task<base::Result<>> Put(std::string name, std::string text, bool activates) const;
  // An empty name leaves no script active. The console's rules run either way.
  async::Task<base::Result<>> Activate(std::string name) const;
  // Errors: kInvalid, kExists.
  async::Task<base::Result<>> Rename(std::string from, std::string to) const;
  // Errors: kDenied (it is active).
  async::Task<base::Result<>> Remove(std::string name) const;
  // Any other change. `edit` runs again after a conflict with another writer.
  async::Task<base::Result<>> Change(std::function<base::Result<>(ScriptListing&)> edit) const;

 private:
  async::Task<base::Result<>> Commit(std::vector<store::ValueChange> changes) const;

  gateway::Client* client_;
  store::AccountId account_;
  ScriptGuard guard_;  // May be null.
};

}  // namespace sieve
