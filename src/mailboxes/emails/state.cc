#include "mailboxes/emails/state.h"

#include <algorithm>
#include <array>
#include <charconv>

#include <fmt/format.h>

namespace mailboxes {

std::string FormatState(const State& state) {
  std::string text = fmt::format("{:x}-{:x}", std::uint64_t{state.details} << 32 | state.scope, state.number);
  if (const auto& progress = state.progress)
    text += fmt::format("-{:x}-{:x}-{:d}", progress->from, progress->position, progress->updates_all);
  return text;
}

std::optional<State> ParseState(std::string_view text) {
  std::array<std::uint64_t, 5> fields{};
  std::size_t count = 0;
  for (std::string_view rest = text; !rest.empty() && count < fields.size(); ++count) {
    const std::string_view field = rest.substr(0, rest.find('-'));
    std::from_chars(field.data(), field.data() + field.size(), fields[count], 16);
    rest.remove_prefix(std::min(field.size() + 1, rest.size()));
  }
  State state{static_cast<std::uint32_t>(fields[0]), static_cast<std::uint32_t>(fields[0] >> 32), fields[1]};
  if (count == fields.size()) state.progress = {fields[2], fields[3], fields[4] != 0};
  if (FormatState(state) != text) return std::nullopt;
  return state;
}

}  // namespace mailboxes
