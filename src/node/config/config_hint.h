// What somebody meant whose configuration has something that there is not.
#pragma once

#include <cstddef>
#include <string>
#include <string_view>

namespace node {

// How the key is written that was typed as "Mail.Domains", "domain" or "size-max"; where all stand if nobody can know.
std::string HintAtKey(std::string_view typed);

// What to write in place of a line that is no TOML: "domains = example.org". `line` counts from 1.
std::string HintAtLine(std::string_view toml, std::size_t line);

}  // namespace node
