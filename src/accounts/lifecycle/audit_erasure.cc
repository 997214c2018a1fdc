#include "accounts/lifecycle/audit_erasure.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/tenure.h"
#include "mail/address/address.h"
#include "mail/ascii.h"
#include "mail/text/typed_text.h"

namespace accounts {
namespace {

// These record who had access to whose mail, which an erasure must not cover up. Any other action is presumed to have
// personal details, so that a new command needs no entry here.
constexpr std::array<std::string_view, 12> kActionsOfAccess = {
    "acl.",   "compliance.", "hold.",         "login.",      "role.",       "send_as.",
    "token.", "user.erase",  "user.handover", "user.remove", "user.rename", "user.undelete"};

// The log has an address as it was typed.
bool IsTypedAs(const std::string& address, std::string_view text) {
  const auto parsed = mail::Address::Parse(mail::TypedAddress(std::string(text)), {.utf8 = true});
  return parsed && parsed->CanonicalKey() == address;
}

bool IsEntryAbout(const AuditEntry& entry, const std::string& address) {
  if (IsTypedAs(address, entry.target) || IsTypedAs(address, entry.target.substr(0, entry.target.find(' '))))
    return true;
  const std::string details = mail::LowerAscii(entry.details);
  return details.contains(fmt::format(R"("address":"{}")", address)) ||
         details.contains(fmt::format(R"("user":"{}")", address));
}

// An earlier or a later owner of the address keeps its entries.
bool IsOfOtherOwner(const Site* site, const AccountChange* change, const AuditEntry& bare) {
  const std::optional<Tenure> ended = FindEndedTenure(site->mail->site_table(), *site->clock, bare.target, bare.time);
  if (!ended) return change->has_successor && bare.target == change->account.address;
  const store::AccountId unknown;
  return ended->account != unknown && change->account.id != unknown && ended->account != change->account.id;
}

}  // namespace

std::optional<AuditEntry> WithoutPersonalDetails(const AuditEntry& entry, const std::vector<std::string>& addresses) {
  if (std::ranges::any_of(kActionsOfAccess, [&entry](std::string_view one) { return entry.action.starts_with(one); }))
    return std::nullopt;
  const auto address =
      std::ranges::find_if(addresses, [&entry](const std::string& one) { return IsEntryAbout(entry, one); });
  if (address == addresses.end()) return std::nullopt;
  AuditEntry bare = entry;
  bare.target = *address;
  bare.details.clear();
  if (!bare.error.empty()) bare.error = "the reason has been erased";
  return bare == entry ? std::nullopt : std::optional(std::move(bare));
}

async::Task<base::Result<>> EraseFromAuditLog(const Site* site, const AccountChange* change) {
  for (store::ValueQuery page{.limit = store::kBatchChangesMax};;) {
    ASSIGN_OR_CO_RETURN(const auto entries, co_await ListRows<AuditEntry>(site->mail, page, store::kAuditLogAccount));
    if (entries.empty()) co_return base::Result<>();
    page.after = entries.back().first;
    std::vector<store::ValueChange> changes;
    for (const auto& [key, entry] : entries) {
      if (entry.time > change->erased_at) continue;
      const std::optional<AuditEntry> bare = WithoutPersonalDetails(entry, change->erased_addresses);
      if (bare && !IsOfOtherOwner(site, change, *bare)) changes.push_back(PutRow(key, *bare));
    }
    CO_RETURN_IF_ERROR(co_await ChangeInBatches(site->mail, store::kAuditLogAccount, std::move(changes)));
  }
}

}  // namespace accounts
