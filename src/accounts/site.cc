#include "accounts/site.h"

#include <charconv>
#include <cstddef>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/used_address.h"

namespace accounts {

std::string KeyOf(store::AccountId account) {
  return fmt::format("{:016x}", account.value());
}

store::AccountId AccountOfKey(std::string_view key) {
  std::uint64_t value = 0;
  std::from_chars(key.data(), key.data() + key.size(), value, 16);
  return store::AccountId(value);
}

async::Task<base::Result<std::uint64_t>> ChangeInBatches(gateway::Client* mail, store::AccountId account,
                                                         std::vector<store::ValueChange> changes) {
  std::uint64_t revision = store::kNoRevision;
  for (auto next = changes.begin(); next != changes.end();) {
    std::vector<store::ValueChange> batch;
    for (std::size_t bytes = 0; next != changes.end() && batch.size() < store::kBatchChangesMax; ++next) {
      bytes += next->name.size() + (next->bytes ? next->bytes->size() : 0);
      if (bytes > store::kBatchBytesMax && !batch.empty()) break;
      batch.push_back(std::move(*next));
    }
    ASSIGN_OR_CO_RETURN(revision, co_await mail->ChangeValues(account, std::move(batch)));
  }
  co_return revision;
}

async::Task<base::Result<>> Commit(const Site* site, std::vector<store::ValueChange> changes) {
  // Aliases are removed in many ways, and all of them pass here.
  std::vector<store::ValueChange> used = co_await PlanUsedAliases(site->mail, &changes);
  CO_RETURN_IF_ERROR(co_await ChangeInBatches(site->mail, store::kSiteTableAccount, std::move(used)));
  ASSIGN_OR_CO_RETURN(const std::uint64_t revision,
                      co_await ChangeInBatches(site->mail, store::kSiteTableAccount, std::move(changes)));
  if (revision != store::kNoRevision) co_await site->spread(revision);
  co_return base::Result<>();
}

}  // namespace accounts
