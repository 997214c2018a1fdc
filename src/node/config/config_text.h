// The text of a configuration, as people type and save it, made TOML. Pure functions, linear in their input.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace node {

enum class TomlComments : std::uint8_t { kDrop, kKeep };

// What a file has, as TOML: UTF-8 with LF, and with plain characters where word processors and web
// pages put others: no-break spaces, curly quotes around a text. TOML has none of these outside of texts and remarks,
// so a right file keeps its meaning. What stands in a text stays as it is, since it may be a password. Lines keep their
// numbers.
std::string PlainToml(std::string_view bytes, TomlComments comments = TomlComments::kDrop);

// `text` as a TOML string of one line, with its quotes.
std::string TomlString(std::string_view text);
// `texts` as a TOML list of one line.
std::string TomlList(std::vector<std::string> texts);

}  // namespace node
