#include "accounts/audit_log.h"

#include <algorithm>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/legal_hold.h"
#include "accounts/site.h"
#include "async/deadline.h"
#include "base/checked_clock.h"
#include "base/log.h"
#include "base/random.h"
#include "mail/ascii.h"

namespace accounts {
namespace {

constexpr std::size_t kAuditEntriesAtOnce = 16;

std::string KeyOfTime(base::WallTime time) {
  return fmt::format("{:016x}", ~static_cast<std::uint64_t>(base::MicrosOf(time)));
}

// An entry is about its actor, and about the address or domain with which its target begins.
async::Task<base::Result<>> CheckEntryNotHeld(gateway::Client* mail, AuditEntry entry) {
  const std::string target = mail::LowerAscii(entry.target.substr(0, entry.target.find(' ')));
  if (entry.actor.contains('@')) CO_RETURN_IF_ERROR(co_await CheckAddressNotHeld(mail, entry.actor));
  co_return co_await (target.contains('@') ? CheckAddressNotHeld(mail, target) : CheckDomainNotHeld(mail, target));
}

}  // namespace

async::Task<bool> AuditLog::Add(AuditEntry entry, std::chrono::milliseconds most) {
  if (waiting_.size() >= kWaitingMax) {
    base::LogError("audit_entry_lost",
                   {{"action", entry.action}, {"do", "see `posthorn status`; the line admin_command has the change"}});
    co_return false;
  }
  entry.time = world_.clock->WallNow();
  for (std::string* const text : {&entry.target, &entry.details, &entry.error})
    text->resize(std::min(text->size(), kTextBytesMax));
  waiting_.push_back(RowOf(entry));
  const std::uint64_t position = written_ + waiting_.size();
  changed_.NotifyAll();
  const auto end = std::chrono::steady_clock::now() + most;
  while (written_ < position && !is_failing_ && world_.may_write() && std::chrono::steady_clock::now() < end) {
    co_await changed_.WaitFor(end - std::chrono::steady_clock::now());
  }
  co_return written_ >= position;
}

store::ValueChange AuditLog::RowOf(const AuditEntry& entry) {
  return PutRow(KeyOfTime(entry.time) + base::RandomHex(4), entry);
}

bool AuditLog::IsRepeated(const AuditEntry& entry) {
  const std::string key =
      fmt::format("{}\n{}\n{}\n{}\n{}", entry.actor, entry.source, entry.action, entry.target, entry.error);
  const base::SteadyTime now = world_.clock->SteadyNow();
  const base::SteadyTime* const last = recent_.Find(key);
  if (last != nullptr && now - *last < std::chrono::minutes(1)) return true;
  recent_.Touch(key) = now;
  return false;
}

async::Task<base::Result<std::vector<std::pair<std::string, AuditEntry>>>> AuditLog::List(std::string after,
                                                                                          std::uint32_t limit) {
  return ListRows<AuditEntry>(world_.mail, {.after = std::move(after), .limit = limit}, store::kAuditLogAccount);
}

std::string AuditLog::KeyBefore(base::WallTime time) {
  return KeyOfTime(std::max(time - std::chrono::microseconds(1), base::WallTime()));
}

async::Task<base::Result<>> AuditLog::RemoveOlderThan(std::chrono::days age) {
  for (std::string after = KeyOfTime(std::max(world_.clock->WallNow() - age, base::WallTime()));;) {
    ASSIGN_OR_CO_RETURN(const auto old, co_await List(after, store::kBatchChangesMax));
    if (old.empty()) co_return base::Result<>();
    std::vector<store::ValueChange> removals;
    for (const auto& [key, entry] : old) {
      if (base::AgeOf(*world_.clock, entry.time) < age) continue;
      const base::Result<> allowed = co_await CheckEntryNotHeld(world_.mail, entry);
      if (!allowed && allowed.error().code() != base::Errc::kDenied) co_return allowed;
      if (allowed) removals.push_back(RemoveRow<AuditEntry>(key));
    }
    after = old.back().first;
    if (removals.empty()) continue;
    CO_RETURN_IF_ERROR(co_await world_.mail->ChangeValues(store::kAuditLogAccount, std::move(removals)));
  }
}

async::Task<void> AuditLog::KeepWriting() {
  for (;;) {
    while (waiting_.empty()) co_await changed_.Wait();
    if (!world_.may_write()) {
      co_await changed_.WaitFor(std::chrono::seconds(1));
      continue;
    }
    const auto count = static_cast<std::ptrdiff_t>(std::min(waiting_.size(), kAuditEntriesAtOnce));
    const auto stored =
        co_await world_.mail->ChangeValues(store::kAuditLogAccount, {waiting_.begin(), waiting_.begin() + count});
    if (stored) {
      waiting_.erase(waiting_.begin(), waiting_.begin() + count);
      written_ += static_cast<std::uint64_t>(count);
    } else if (!is_failing_) {
      base::LogWarning("audit_log_delayed",
                       {{"error", stored.error().message()}, {"do", "nothing; it is tried again each second"}});
    }
    is_failing_ = !stored;
    changed_.NotifyAll();
    if (is_failing_) co_await async::Sleep(std::chrono::seconds(1));
  }
}

}  // namespace accounts
