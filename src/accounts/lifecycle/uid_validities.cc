#include "accounts/lifecycle/uid_validities.h"

#include <algorithm>
#include <cstdint>
#include <optional>
#include <vector>

#include <fmt/format.h>

namespace accounts {

using async::Task;
using base::Result;

Task<Result<>> RecordUidValidities(const Site* site, store::Account account) {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Mailbox> mailboxes, co_await site->mail->ListMailboxes(account.id));
  co_return co_await gateway::UpdateRecord<UsedUidValidities>(
      site->mail, store::kSiteTableAccount, account.address, [&mailboxes](std::optional<UsedUidValidities>& row) {
        std::vector<std::uint32_t> values;
        const auto add = [&values](std::uint32_t value) {
          if (value != 0 && values.size() < UsedUidValidities::kValuesMax && std::ranges::count(values, value) == 0)
            values.push_back(value);
        };
        std::ranges::for_each(mailboxes, add, &store::Mailbox::uid_validity);
        if (row) std::ranges::for_each(row->values, add);
        row = UsedUidValidities{.values = values};
        return Result<>();
      });
}

Task<Result<>> CheckUidValidityIsUnused(gateway::Client* mail, store::AccountId id, std::uint32_t uid_validity) {
  if (!mail->site_table().MayHave(UsedUidValidities::kName)) co_return Result<>();
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await mail->FindAccount(id));
  const auto used = FindRow<UsedUidValidities>(mail->site_table(), account.address);
  if (!used || std::ranges::count(used->values, uid_validity) == 0) co_return Result<>();
  co_return base::Error(base::Errc::kExists,
                        fmt::format("a removed account of this address has used UIDVALIDITY {}", uid_validity));
}

}  // namespace accounts
