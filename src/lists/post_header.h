// The header of a post as the members of a list get it. Pure functions of hostile bytes.
#pragma once

#include <string>
#include <string_view>

#include "lists/list.h"

namespace lists {

// Whether the mail has been through this list before.
bool HasPassed(std::string_view header, const List& list);

// Adds the mark of HasPassed(). A list with List- fields also replaces those of any other list by its own (RFC 2369 §4,
// RFC 2919 §7). Takes and returns whole fields, without the empty line after them.
std::string HeaderForMembers(std::string_view header, const List& list);

// The fields with which one member unsubscribes, if the list has List- fields. `url_start` is empty if the site serves
// no links.
std::string UnsubscribeFields(const List& list, std::string_view member, std::string_view url_start);

}  // namespace lists
