// RecipientState: how far the queue has come with one recipient of a mail.
#pragma once

#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string_view>

namespace queue {

// On disk as one byte: never renumber.
enum class RecipientState : std::uint8_t {
  kWaiting = 0,  // Due at next_attempt.
  kClaimed = 1,  // With a courier now (in memory only: after a restart it is kWaiting).
  kDelivered = 2,
  kHeld = 3,     // Refused for good, or held by an operator: stays until released or removed.
  kBounced = 4,  // Failed for good, and the sender's notice of it is in the queue; or the sender asked for none.
};

inline constexpr RecipientState kLastRecipientState = RecipientState::kBounced;

struct NamedState {
  RecipientState state;
  std::string_view name;
};
// In the order of lists for people: first those that still need the mail.
inline constexpr std::array kRecipientStates{
    NamedState{RecipientState::kWaiting, "waiting"}, NamedState{RecipientState::kClaimed, "claimed"},
    NamedState{RecipientState::kHeld, "held"}, NamedState{RecipientState::kDelivered, "delivered"},
    NamedState{RecipientState::kBounced, "bounced"}};

// The mail is of no more use to the recipient.
constexpr bool IsOver(RecipientState state) {
  return state == RecipientState::kDelivered || state == RecipientState::kBounced;
}

// Whether a stored byte is a state.
constexpr bool IsRecipientState(std::uint8_t number) {
  return number < kRecipientStates.size();
}

constexpr std::string_view ToString(RecipientState state) {
  const auto* const named = std::ranges::find(kRecipientStates, state, &NamedState::state);
  return named == kRecipientStates.end() ? "unknown" : named->name;
}

constexpr std::optional<RecipientState> ParseRecipientState(std::string_view name) {
  const auto* const named = std::ranges::find(kRecipientStates, name, &NamedState::name);
  return named == kRecipientStates.end() ? std::nullopt : std::optional(named->state);
}

}  // namespace queue
