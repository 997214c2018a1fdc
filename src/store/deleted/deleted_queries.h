// What is asked of the rows of deleted mail.
#pragma once

#include <cstdint>
#include <string>
#include <vector>

#include "base/result.h"
#include "store/deleted/deleted_mail.h"
#include "store/deleted/deleted_rows.h"
#include "store/deleted/holds.h"
#include "store/engine/stored_bytes.h"
#include "store/index/queries.h"
#include "store/log/entries.h"

namespace store {

// Without staged messages. Errors: kNotFound (there is no such account).
base::Result<DeletedPage> QueryDeleted(const ReadView& view, AccountId account, const DeletedQuery& query);

// In the order of `numbers`. Empty for a number that is no message.
base::Result<std::vector<StoredBytes>> QueryDeletedBytes(const ReadView& view, AccountId account,
                                                         const std::vector<std::uint32_t>& numbers);

// Errors: kNotFound.
base::Result<StoredBytes> QueryDeletedMessage(const ReadView& view, AccountId account, std::uint32_t number);

// Selects the accounts that are held, or all others.
struct HoldFilter {
  const Holds* holds = nullptr;  // Null: no account is held.
  bool wants_held = false;

  base::Result<bool> Selects(const ReadView& view, AccountId account) const;
};

// An account's items are in the order of their times, except those that a wrong clock has dated ahead.
// Here and in ForgetLimits, an item's time is its base::AgeOf() before now.
base::Result<DeletedSurvey> QueryDeletedSurvey(const ReadView& view, replog::PartitionId partition,
                                               const base::Clock& clock, const HoldFilter& filter);

// See DeletedMail::FindExcessive().
struct ExcessLimits {
  std::uint64_t bytes_allowed = 0;
  QuotaLimits configured;
  const Holds* holds = nullptr;  // As in HoldFilter.
};
base::Result<std::vector<ExcessiveAccount>> QueryExcessive(const ReadView& view, replog::PartitionId partition,
                                                           const ExcessLimits& limits);

struct ForgetLimits {
  const base::Clock* clock = nullptr;
  base::WallTime now;
  base::WallTime before;         // Items deleted before this time are forgotten.
  base::WallTime staged_before;  // Staged messages must also be older than this.
  std::uint64_t bytes_max = 0;   // No further item is taken once so many bytes are.
  const Holds* holds = nullptr;  // As in HoldFilter.
};
// The state of a walk through the accounts of a partition.
struct ForgetWalk {
  std::uint32_t account = 1;  // Where it goes on. 0: it is over.
  std::uint32_t number = 0;
  Usage taken;
};
// The next items to be forgotten, as many as fit into an entry.
base::Result<ForgetEntry> QueryForgettable(const ReadView& view, replog::PartitionId partition,
                                           const ForgetLimits& limits, ForgetWalk* walk);

}  // namespace store
