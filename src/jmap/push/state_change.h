// StateChange objects (RFC 8620 §7.1), and what one client knows of a user's states. Pure.
#pragma once

#include <cstddef>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "jmap/proto/failure.h"

namespace jmap {

// The names of the types that a client wants. Nothing: all. A name that this server does not have never changes.
using TypeFilter = std::optional<std::vector<std::string>>;
inline constexpr std::size_t kPushTypesMax = 32;
inline constexpr std::size_t kTypeNameBytesMax = 32;
bool IsValidFilter(const TypeFilter& types);
bool Includes(const TypeFilter& types, std::string_view type);

// By account id, then by type.
using UserStates = std::map<std::string, std::map<std::string, std::string>>;

struct StateReading {
  UserStates states{};
  bool is_complete = true;  // Otherwise some accounts could not be read, and are missing.
};

// It may report a state that the client has already, but never misses one. A value.
class KnownStates {
 public:
  // Of a client that was last given this token. One that was never given out stands for knowing nothing.
  explicit KnownStates(std::string push_state = {}) : push_state_(std::move(push_state)) {}

  UserStates ChangesIn(const StateReading& reading) const;
  void Learn(StateReading reading);

  // The event id of an event source, and the pushState of a WebSocket. It is the same at every node. It has a digest
  // for each type, so its length does not depend on the number of accounts.
  const std::string& push_state() const { return push_state_; }

 private:
  UserStates states_;  // Empty: only the token is known.
  std::string push_state_;
};

json::object StateChangeOf(const UserStates& changed);
// The same as JSON texts of at most `bytes_max` each, which is more than one account needs.
std::vector<std::string> StateChangeTexts(const UserStates& changed, std::size_t bytes_max);

}  // namespace jmap
