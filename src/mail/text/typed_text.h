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

// A file's bytes as UTF-8, where they are UTF-16 or UTF-32, marked or not, as Windows saves "Unicode". Others stay.
std::string SavedText(std::string bytes);

// That of a whole file, with LF where its lines end in CRLF or, as on Macs until 2001, in CR, and without the mark at
// its beginning.
std::string TextOfFile(std::string bytes);

}  // namespace mail
