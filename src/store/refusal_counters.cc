#include "store/refusal_counters.h"

namespace store {
namespace {

base::Counter* CounterOf(const RefusalCounters& counters, base::Errc code) {
  switch (code) {
    case base::Errc::kNoSpace:
      return counters.no_space;
    case base::Errc::kReadOnly:
      return counters.read_only;
    case base::Errc::kBusy:
      return counters.busy;
    case base::Errc::kOverQuota:
      return counters.over_quota;
    case base::Errc::kInvalid:
    case base::Errc::kNotFound:
    case base::Errc::kLimit:
    case base::Errc::kDenied:
      return nullptr;
    default:
      return counters.failed;
  }
}

}  // namespace

void RefusalCounters::Count(const base::Error& error) const {
  base::Counter* const counter = CounterOf(*this, error.code());
  if (counter != nullptr) counter->Add();
}

}  // namespace store
