// State: what a state string says. docs/design/jmap.md, "States and changes"
#pragma once

#include <array>
#include <cstddef>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

namespace mailboxes {

// They are part of the digests: never renumber.
enum class StateKind : std::uint8_t { kMailbox, kMailboxList, kThread, kEmail, kEmailDelivery };
inline constexpr std::size_t kStateKinds = 5;

struct State {
  // An intermediate state: of the changes from `from` to State::number, the client has those up to `position`.
  struct Progress {
    std::uint64_t from = 0;
    std::uint64_t position = 0;
    bool updates_all = false;  // Of mailboxes: the details were others at `from`.
  };

  std::uint32_t scope = 0;    // A digest of the kind, the era, the user and the folders that count.
  std::uint32_t details = 0;  // Of mailboxes: a digest of what changes them without a number, such as rights.
  std::uint64_t number = 0;
  std::optional<Progress> progress{};
};

// A state's numbers count the changes in all folders of the account, so only its owner may read them. For other users
// the text is encrypted with this key, and equal states still have equal texts.
using StateKey = std::optional<std::array<std::uint8_t, 16>>;

std::string FormatState(const State& state, const StateKey& key);
// Nothing: FormatState() never gives this text.
std::optional<State> ParseState(std::string_view text, const StateKey& key);

}  // namespace mailboxes
