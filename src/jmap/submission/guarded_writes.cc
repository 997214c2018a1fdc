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
  const bool is_conflict = !written && written.error().code() == base::Errc::kExists;
  may_have_written_ = may_have_written_ || !is_conflict;
  if (!is_conflict || !expected_) co_return written;
  ASSIGN_OR_CO_RETURN(const std::uint64_t revision, co_await ReadRevision());
  is_overtaken_ = revision != *expected_;
  if (is_overtaken_) co_return base::Error(base::Errc::kDenied, "the state has changed");
  co_return written;
}

async::Task<Outcome<>> GuardedWrites::Confirm(Call* call) {
  if (expected_ && !may_have_written_) {
    // The response counts an empty change as one, which would turn the error into serverPartialFail.
    call->has_changed_something = false;
    ASSIGN_OR_CO_RETURN(const std::uint64_t revision, co_await ReadRevision());
    is_overtaken_ = revision != *expected_;
  }
  if (is_overtaken_) co_return Failure("stateMismatch");
  co_return Outcome<>();
}

async::Task<base::Result<std::uint64_t>> GuardedWrites::ReadRevision() const {
  ASSIGN_OR_CO_RETURN(const auto value, co_await client_->GetValue(account_, name_));
  co_return value ? value->revision : store::kNoRevision;
}

}  // namespace jmap
