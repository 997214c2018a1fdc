// The header fields that clients list mailboxes by: those of IMAP's ENVELOPE, and what else common clients ask for to
// show a list of messages and its threads.
//
// Pure functions of hostile bytes, linear.
#pragma once

#include <string>
#include <string_view>

namespace mail {

// In any case.
bool IsListField(std::string_view name);

// These fields of a header, as they stand there and in their order, and the empty line. What is looked for in them is
// what would be found in the whole header.
std::string ListFieldsOf(std::string_view header);

}  // namespace mail
