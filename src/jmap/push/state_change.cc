#include "jmap/push/state_change.h"

#include <algorithm>

#include "base/format.h"
#include "jmap/proto/request.h"
#include "jmap/proto/values.h"
#include "mail/digest.h"

namespace jmap {
namespace {

constexpr std::size_t kTypeDigestDigits = 12;

// By type.
std::map<std::string, std::string> TypeDigestsOf(const UserStates& states) {
  std::map<std::string, std::string> digests;
  for (const auto& [account, types] : states) {
    for (const auto& [type, state] : types) base::AppendFormat(&digests[type], "{} {} {}\n", account, type, state);
  }
  for (auto& [type, text] : digests) text = mail::HexDigestOf(text).substr(0, kTypeDigestDigits);
  return digests;
}

bool HasState(const UserStates& states, const std::string& account, const std::string& type, const std::string& state) {
  const auto types = states.find(account);
  if (types == states.end()) return false;
  const auto found = types->second.find(type);
  return found != types->second.end() && found->second == state;
}

}  // namespace

bool IsValidFilter(const TypeFilter& types) {
  const auto is_name = [](const std::string& name) { return IsId(name) && name.size() <= kTypeNameBytesMax; };
  return !types || (types->size() <= kPushTypesMax && std::ranges::all_of(*types, is_name));
}

bool Includes(const TypeFilter& types, std::string_view type) {
  return !types || std::ranges::find(*types, type) != types->end();
}

UserStates KnownStates::ChangesIn(const StateReading& reading) const {
  const auto digests = states_.empty() ? TypeDigestsOf(reading.states) : std::map<std::string, std::string>();
  UserStates changed;
  for (const auto& [account, types] : reading.states) {
    for (const auto& [type, state] : types) {
      const bool is_known =
          states_.empty() ? push_state_.contains(digests.at(type)) : HasState(states_, account, type, state);
      if (!is_known) changed[account].emplace(type, state);
    }
  }
  return changed;
}

void KnownStates::Learn(StateReading reading) {
  if (!reading.is_complete) reading.states.merge(states_);
  if (reading.states.empty()) return;
  states_ = std::move(reading.states);
  push_state_.clear();
  for (const auto& [type, digest] : TypeDigestsOf(states_)) push_state_ += digest;
}

json::object StateChangeOf(const UserStates& changed) {
  json::object accounts;
  for (const auto& [account, types] : changed) {
    json::object& states = accounts[account].emplace_object();
    for (const auto& [type, state] : types) states[type] = state;
  }
  return {{"@type", "StateChange"}, {"changed", std::move(accounts)}};
}

std::vector<std::string> StateChangeTexts(const UserStates& changed, std::size_t bytes_max) {
  std::vector<std::string> texts;
  UserStates together;
  for (const auto& account : changed) {
    together.insert(account);
    std::string text = Serialize(StateChangeOf(together));
    if (texts.empty() || text.size() > bytes_max) {
      together = {account};
      texts.push_back(Serialize(StateChangeOf(together)));
    } else {
      texts.back() = std::move(text);
    }
  }
  return texts;
}

}  // namespace jmap
