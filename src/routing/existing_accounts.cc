#include "routing/existing_accounts.h"

#include <algorithm>
#include <deque>
#include <iterator>
#include <memory>
#include <utility>

#include "routing/lookup.h"

namespace routing {
namespace {

// During a rename each address leads to the other. The account can get its new address between the lookup of that and
// the lookup of the old one, so the new one has to be looked up a second time.
constexpr int kRenamesFollowedMax = 2;

struct Candidate {
  Destination destination;
  int renames_followed = 0;
  bool is_of_catch_all = false;  // Or of a pattern. Then neither applies again.
};

}  // namespace

async::Task<base::Result<Expansion>> ReplaceMissingAccounts(std::shared_ptr<const AddressBook> book,
                                                            Expansion expansion, AccountLookup exists,
                                                            void (*edit_replacement)(Expansion*)) {
  // A members-only list that stands in for one target of an alias or a list must refuse only its own copy.
  const LookupOf kind = expansion.is_alias ? LookupOf::kUnknownTarget : LookupOf::kUnknown;
  std::deque<Candidate> candidates;
  for (Destination& destination : std::exchange(expansion.destinations, {}))
    candidates.push_back({.destination = std::move(destination)});
  for (; !candidates.empty(); candidates.pop_front()) {
    Candidate candidate = std::move(candidates.front());
    bool is_deliverable = true;
    if (candidate.destination.is_local()) {
      ASSIGN_OR_CO_RETURN(is_deliverable, co_await exists(candidate.destination.account));
    }
    if (is_deliverable) {
      expansion.destinations.push_back(std::move(candidate.destination));
      continue;
    }
    const bool is_renamed = book->OtherAddressOf(candidate.destination.account).has_value();
    Expansion replacement;
    if (is_renamed ? candidate.renames_followed < kRenamesFollowedMax : !candidate.is_of_catch_all) {
      ASSIGN_OR_CO_RETURN(replacement, co_await LookUp(book, candidate.destination.address, kind));
    }
    if (edit_replacement != nullptr) edit_replacement(&replacement);
    if (replacement.is_misconfigured()) co_return replacement;
    if (replacement.destinations.empty()) expansion.missing.push_back(candidate.destination.account);
    expansion.has_list = expansion.has_list || replacement.has_list;
    expansion.has_deferred_restriction = expansion.has_deferred_restriction || replacement.has_deferred_restriction;
    std::ranges::move(replacement.subscribers, std::back_inserter(expansion.subscribers));
    std::ranges::move(replacement.restrictions, std::back_inserter(expansion.restrictions));
    for (Destination& destination : replacement.destinations) {
      expansion.is_alias = true;
      candidates.push_back({.destination = std::move(destination),
                            .renames_followed = candidate.renames_followed + (is_renamed ? 1 : 0),
                            .is_of_catch_all = candidate.is_of_catch_all || !is_renamed});
    }
  }
  co_return expansion;
}

}  // namespace routing
