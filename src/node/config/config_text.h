// The text of a configuration, as people type and save it, made TOML. Pure functions, linear in their input.
#pragma once

#include <string>
#include <string_view>

namespace node {

// What a file has, as TOML: UTF-8 with LF, without remarks, and with plain characters where word processors and web
// pages put others: no-break spaces, curly quotes around a text. TOML has none of these outside of texts and remarks,
// so a right file keeps its meaning. What stands in a text stays as it is, since it may be a password. Lines keep their
// numbers.
std::string PlainToml(std::string_view bytes);

// `text` as a TOML string of one line, with its quotes.
std::string TomlString(std::string_view text);

}  // namespace node
