// What a user's label says about the sender of a message, and so about the user's allowlist. Pure.
// docs/design/impersonation.md, "Decisions"
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "filter/training/learn_labels.h"
#include "store/types.h"

namespace filter {

struct SenderDecision {
  std::string sender;       // The verified From address, canonical.
  bool is_allowed = false;  // False: an earlier decision is taken back.

  friend bool operator==(const SenderDecision&, const SenderDecision&) = default;
};

// `message` is as it lies in a mailbox, and `flags` are those that it has after the label.
std::optional<SenderDecision> DecisionOf(std::string_view message, Label label, const store::Flags& flags);

// Whether they include the keyword that a message with a warning is delivered with.
bool HasWarningKeyword(const store::Flags& flags);

}  // namespace filter
