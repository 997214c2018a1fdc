// AccountScripts: the Sieve scripts of one account, as account values. docs/format/account-values.md
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <tuple>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/fields.h"
#include "base/result.h"
#include "gateway/client.h"
#include "sieve/script_set.h"

namespace sieve {

inline constexpr std::size_t kScriptsPerAccountMax = 64;
inline constexpr std::size_t kScriptBytesPerAccountMax = 2u << 20;

struct StoredScript {
  static constexpr std::string_view kName = "sieve/scripts/";
  static constexpr std::uint8_t kRecordVersion = 1;
  std::string text;
  friend auto Fields(base::Of<StoredScript> auto& v) { return std::tie(v.text); }
};

// Exists only while a script is active.
struct ActiveScript {
  static constexpr std::string_view kName = store::kActiveScript;
  static constexpr std::uint8_t kRecordVersion = 1;
  std::string name;
  friend auto Fields(base::Of<ActiveScript> auto& v) { return std::tie(v.name); }
};

struct ScriptListing {
  ScriptTexts texts;
  std::string active;  // Empty: none is.
};

// Whether the account could store a script of this name and size. Errors: kInvalid (the name), kLimit.
base::Result<> CheckRoomForScript(const ScriptListing& listing, std::string_view name, std::uint64_t size_bytes);

// Compiles on the worker, since regular expressions can take long. Errors: those of Compile, and kBusy.
async::Task<base::Result<>> CheckScript(async::WorkerPool* worker, std::string text);

// Each change is atomic, and durable when it returns. The active script exists, whatever other writers do meanwhile.
//
// Thread: any. Borrows the client. Errors: those of the client, kNotFound (no such script), and as noted.
class AccountScripts {
 public:
  AccountScripts(gateway::Client* client, store::AccountId account) : client_(client), account_(account) {}

  async::Task<base::Result<ScriptListing>> List() const;
  async::Task<base::Result<std::string>> Get(std::string name) const;
  // The caller has checked the script. Errors: those of CheckRoomForScript.
  async::Task<base::Result<>> Put(std::string name, std::string text, bool activates) const;
  // An empty name leaves no script active.
  async::Task<base::Result<>> Activate(std::string name) const;
  // Errors: kInvalid, kExists.
  async::Task<base::Result<>> Rename(std::string from, std::string to) const;
  // Errors: kDenied (it is active).
  async::Task<base::Result<>> Remove(std::string name) const;

 private:
  // `edit` runs again after a conflict with another writer.
  async::Task<base::Result<>> Change(std::function<base::Result<>(ScriptListing&)> edit) const;

  gateway::Client* client_;
  store::AccountId account_;
};

}  // namespace sieve
