#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "record_migrations/steps.h"
#include "sieve/account/script_layout.h"

namespace record_migrations {

async::Task<base::Result<>> AdoptLegacyRules(const accounts::Site* site, store::AccountId account) {
  using sieve::ActiveScript;
  ASSIGN_OR_CO_RETURN(const auto stored, co_await site->mail->ListValues(account, std::string(store::kScriptPrefix)));
  const auto value = std::ranges::find(stored.values, ActiveScript::kName, &store::AccountValue::name);
  if (value == stored.values.end()) co_return base::Result<>();
  ASSIGN_OR_CO_RETURN(const auto active, store::DecodeValue<ActiveScript>(*value));
  ASSIGN_OR_CO_RETURN(sieve::ScriptListing listing, sieve::DecodeListing(stored));
  const auto script = listing.texts.find(active.record.name);
  if (active.record.is_migrated || script == listing.texts.end()) co_return base::Result<>();
  std::optional<sieve::LegacyRules> legacy = sieve::ReadLegacyRules(script->second);
  if (!legacy) co_return base::Result<>();

  listing.texts.erase(script);
  listing.rules = std::move(legacy->rules);
  listing.active = listing.texts.contains(legacy->included) ? legacy->included : std::string();
  // One batch, so the two forms never both run.
  std::vector<store::ValueChange> changes = sieve::ChangesToStore(stored, listing);
  for (store::ValueChange& change : changes) {
    if (change.name != ActiveScript::kName || !change.bytes) continue;
    // The old revision tells who had the addresses to which the rules forward.
    ASSIGN_OR_CO_RETURN(auto adopted, base::DecodeRecord<ActiveScript>(*change.bytes));
    adopted.record.saved_revision = listing.revision;
    change.bytes = base::EncodeRecord(adopted.record);
  }
  CO_RETURN_IF_ERROR(co_await site->mail->ChangeValues(account, std::move(changes)));
  co_return base::Result<>();
}

}  // namespace record_migrations
