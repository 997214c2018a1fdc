// LookUpKeys: asks the DNS for the keys that the signatures of a mail name.
#pragma once

#include <chrono>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "filter/sender/dkim/signature_field.h"
#include "net/resolver.h"

namespace filter::sender {

struct KeyAnswer {
  std::vector<std::string> records;     // The texts at the name: bytes of a stranger, and not all need be keys.
  std::optional<SignatureFault> fault;  // Why there is none.
};

// Puts an answer for each of `names` into `answers`, in their order, as soon as it comes: until then it has none. A few
// questions at a time; what was not asked after `time_max` is a fault, as a question without an answer is. Both outlive
// the task. Cancellation is safe at any moment.
async::Task<void> LookUpKeys(net::Resolver* resolver, const std::vector<std::string>* names,
                             std::chrono::milliseconds time_max, std::vector<std::optional<KeyAnswer>>* answers);

}  // namespace filter::sender
