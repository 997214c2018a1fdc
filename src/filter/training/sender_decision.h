// What a user's label says about the sender of a message, and so about the user's allowlist. Pure.
// docs/design/impersonation.md, "Decisions"
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "filter/training/learn_labels.h"
#include "store/types.h"

namespace filter {

struct SenderDecision {
  std::string sender;       // The verified From address, canonical.
  bool is_allowed = false;  // False: an earlier decision is taken back.

  friend bool operator==(const SenderDecision&, const SenderDecision&) = default;
};

// What a message is like after its label.
struct LabelledState {
  store::Flags flags{};
  bool is_in_inbox = false;
  bool was_reported = false;  // The user has called this very message spam before.
  bool is_released = false;   // From the quarantine.
};

// `message` is as it lies in a mailbox.
std::optional<SenderDecision> DecisionOf(std::string_view message, Label label, const LabelledState& state);

// Returns the senders whose block by the message's user ends with this label. They need no proof, as a block needs
// none.
std::vector<std::string> UnblockedBy(std::string_view message, Label label, const LabelledState& state);

// Whether they include the keyword with which the user of a mail client says "I know this sender".
bool HasConfirmingKeyword(const store::Flags& flags);

}  // namespace filter
