#include "auth/session_registry.h"

#include <atomic>
#include <optional>
#include <set>
#include <utility>

#include <fmt/format.h>

#include "base/check.h"
#include "base/log.h"
#include "base/random.h"

namespace auth {

// Changed under the registry's lock, but for `disconnect`, which only the session's thread touches.
struct SessionRegistry::Entry {
  SessionFacts facts;
  std::string password_hash;                // Empty until the credentials were read.
  std::optional<async::Executor> executor;  // Set when the login has succeeded.
  std::function<void()> disconnect;
  EndReason reason = EndReason::kKicked;  // Set once, before `is_ended`.
  std::atomic<bool> is_ended{false};

  bool is_listed() const { return executor.has_value() && !is_ended; }
};

namespace {

// No address has a tab, so the keys of one account are adjacent.
std::string KeyPrefixOf(const std::string& account) {
  return account + '\t';
}

template <class Entries>
auto EntriesOf(Entries& entries, const std::string& account) {
  const std::string prefix = KeyPrefixOf(account);
  return std::pair(entries.lower_bound(prefix), entries.lower_bound(prefix + '\xff'));
}

}  // namespace

std::string_view ToString(EndReason reason) {
  switch (reason) {
    case EndReason::kPasswordChanged:
      return "the password was changed";
    case EndReason::kAccountRemoved:
      return "the account was removed";
    case EndReason::kKicked:
      break;
  }
  return "the administrator has ended this session";
}

SessionRegistry::SessionRegistry(const base::Clock* clock, std::string node)
    : clock_(clock), node_(std::move(node)), table_(Table{.entries = {}, .next_number = base::SecureRandom64() / 2}) {}

std::vector<SessionFacts> SessionRegistry::List(const SessionQuery& query) const {
  const std::string prefix = query.account.empty() ? "" : KeyPrefixOf(query.account);
  return table_.With([&](const Table& table) {
    std::vector<SessionFacts> page;
    auto row = table.entries.upper_bound(std::max(prefix, query.after));
    for (; row != table.entries.end() && row->first.starts_with(prefix) && page.size() < query.limit; ++row) {
      if (row->second->is_listed()) page.push_back(row->second->facts);
    }
    return page;
  });
}

std::vector<SessionCredentials> SessionRegistry::CredentialsInUse() const {
  std::set<SessionCredentials> all;
  table_.With([&all](const Table& table) {
    for (const auto& [key, entry] : table.entries) {
      if (entry->is_ended || entry->password_hash.empty()) continue;
      all.insert(all.end(), {.account = entry->facts.account, .password_hash = entry->password_hash});
    }
  });
  return {all.begin(), all.end()};
}

std::uint32_t SessionRegistry::End(const std::string& account, EndReason reason) {
  return EndMatching(account, {}, reason);
}

std::uint32_t SessionRegistry::End(const SessionCredentials& credentials, EndReason reason) {
  CHECK(!credentials.password_hash.empty());
  return EndMatching(credentials.account, credentials.password_hash, reason);
}

std::uint32_t SessionRegistry::EndMatching(const std::string& account, std::string_view password_hash,
                                           EndReason reason) {
  const std::uint32_t count = table_.With([&](Table& table) {
    std::uint32_t ended = 0;
    for (auto [row, end] = EntriesOf(table.entries, account); row != end; ++row) {
      const std::shared_ptr<Entry>& entry = row->second;
      if (entry->is_ended || (!password_hash.empty() && entry->password_hash != password_hash)) continue;
      entry->reason = reason;
      entry->is_ended = true;
      if (!entry->executor) continue;
      ended += 1;
      // Under the lock: while the session is in the table, its thread exists.
      asio::post(*entry->executor, [entry] {
        if (entry->disconnect) std::exchange(entry->disconnect, nullptr)();
      });
    }
    return ended;
  });
  if (count > 0) {
    base::LogInfo("sessions_ended", {{"account", account}, {"sessions", count}, {"reason", ToString(reason)}});
  }
  return count;
}

void SessionRegistry::Keep(const SessionCredentials& old, const std::string& new_password_hash) {
  table_.With([&](Table& table) {
    for (auto [row, end] = EntriesOf(table.entries, old.account); row != end; ++row) {
      if (row->second->password_hash == old.password_hash) row->second->password_hash = new_password_hash;
    }
  });
}

// ---- UserSession ----

void UserSession::BeginLogin(SessionRegistry* registry, const std::string& account) {
  Leave();
  registry_ = registry;
  entry_ = std::make_shared<SessionRegistry::Entry>();
  entry_->facts.account = account;
  entry_->facts.node = registry->node_;
  registry_->table_.With([this, &account](SessionRegistry::Table& table) {
    entry_->facts.key = fmt::format("{}{:016x}", KeyPrefixOf(account), table.next_number++);
    table.entries.emplace(entry_->facts.key, entry_);
  });
}

void UserSession::SetPasswordHash(std::string password_hash) {
  registry_->table_.With([&](SessionRegistry::Table&) { entry_->password_hash = std::move(password_hash); });
}

base::Result<> UserSession::Open(async::Executor executor, std::string_view protocol, const net::Connection& connection,
                                 std::function<void()> disconnect) {
  CHECK(entry_ != nullptr && !is_open_);
  entry_->disconnect = std::move(disconnect);
  const base::WallTime now = registry_->clock_->WallNow();
  is_open_ = registry_->table_.With([&](SessionRegistry::Table&) {
    if (entry_->is_ended) return false;
    entry_->facts.protocol = protocol;
    entry_->facts.client_ip = connection.peer().ip;
    entry_->facts.is_tls = connection.is_tls();
    entry_->facts.since = now;
    entry_->executor = std::move(executor);
    return true;
  });
  if (is_open_) return {};
  Leave();
  return base::Error(base::Errc::kBusy, "the account's sessions were ended during the login");
}

bool UserSession::is_ended() const {
  return is_open_ && entry_->is_ended;
}

std::string_view UserSession::reason() const {
  CHECK(is_ended());
  return ToString(entry_->reason);
}

void UserSession::Leave() {
  if (entry_ == nullptr) return;
  registry_->table_.With([this](SessionRegistry::Table& table) { table.entries.erase(entry_->facts.key); });
  entry_->disconnect = nullptr;
  entry_ = nullptr;
  is_open_ = false;
}

}  // namespace auth
