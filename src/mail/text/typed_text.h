// Texts that people type, paste and save, as one sees them. For what operators give: arguments and tables; never for
// passwords, nor for what mail says. Pure functions, linear in their input.
#pragma once

#include <string>
#include <string_view>

namespace mail {

// Without what nobody sees (soft hyphens, spaces without width, byte order marks, marks of direction), and with plain
// characters where word processors, web pages and keyboards of East Asia put others that look like them: spaces,
// quotes, hyphens, commas, full-width forms. Bytes that are no UTF-8 stay.
std::string AsSeen(std::string text);

// The address of what was meant as one: "ann@x.test" of " ann@x.test", "<ann@x.test>", "Ann <ann@x.test>",
// "mailto:ann@x.test" and "ann@x.test,". "<>", the empty sender, stays. Says nothing of its syntax.
std::string TypedAddress(std::string text);

// Converts a file's bytes to UTF-8 if a byte order mark labels them, and removes the mark. Other bytes stay.
std::string SavedText(std::string bytes);

// SavedText, with LF where the lines end in CRLF or, as on Macs until 2001, in CR. For formats that label their own
// text (vCard), that must be UTF-8 (JSON, TOML), or whose bytes must not change (file names).
std::string LabelledTextOfFile(std::string bytes);

// LabelledTextOfFile, with each line read as UTF-8 or windows-1252 (ToUtf8 without a charset). The result is valid
// UTF-8 unless it has a NUL: such a file is no text, and stays undecoded so that the caller can tell what it is.
std::string TextOfFile(std::string bytes);

}  // namespace mail
