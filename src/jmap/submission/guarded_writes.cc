#include "jmap/submission/guarded_writes.h"

#include <utility>

#include "base/record.h"

namespace jmap {

async::Task<base::Result<>> GuardedWrites::Arm() {
  ASSIGN_OR_CO_RETURN(expected_, co_await ReadRevision());
  co_return base::Result<>();
}

async::Task<base::Result<std::uint64_t>> GuardedWrites::Write(std::vector<store::ValueChange> changes) {
  changes.push_back({.name = name_, .bytes = base::EncodeRecord(WriteMark()), .expected_revision = expected_});
  const base::Result<std::uint64_t> written = co_await client_->ChangeValues(account_, std::move(changes));
  if (written) expected_.reset();
  if (written || written.error().code() != base::Errc::kExists || !expected_) co_return written;
  ASSIGN_OR_CO_RETURN(const std::uint64_t revision, co_await ReadRevision());
  is_overtaken_ = revision != *expected_;
  if (is_overtaken_) co_return base::Error(base::Errc::kDenied, "the state has changed");
  co_return written;
}

async::Task<base::Result<std::uint64_t>> GuardedWrites::ReadRevision() const {
  ASSIGN_OR_CO_RETURN(const auto value, co_await client_->GetValue(account_, name_));
  co_return value ? value->revision : store::kNoRevision;
}

}  // namespace jmap
