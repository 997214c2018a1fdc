// What somebody meant whose configuration has something that there is not.
#pragma once

#include <array>
#include <cstddef>
#include <string>
#include <string_view>

namespace node {

// Keys that a stored configuration may still have.
inline constexpr std::array<std::string_view, 1> kRemovedKeys = {"http.queue_clients"};

// How the key is written that was typed as "Mail.Domains", "domain" or "size-max"; where all stand if nobody can know.
std::string HintAtKey(std::string_view typed);

// What to write in place of a line that is no TOML: "domains = example.org". `line` counts from 1.
std::string HintAtLine(std::string_view toml, std::size_t line);

}  // namespace node
