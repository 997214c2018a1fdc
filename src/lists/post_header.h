// The header of a post as the members of a list get it. Pure functions of hostile bytes.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include "lists/list.h"
#include "mail/address/address.h"

namespace lists {

struct Author {
  std::string name;  // Decoded; may be empty.
  mail::Address address;
};
// Nothing: the header has no From field with exactly one address, or has several such fields.
std::optional<Author> AuthorOf(std::string_view header);

// Whether the mail has been through this list before.
bool HasPassed(std::string_view header, const List& list);

// Both take and return whole fields, without the empty line after them.
// Replaces the List- fields of any other list by those that all members get (RFC 2369 §4, RFC 2919 §7).
std::string WithListFields(std::string_view header, const List& list);
// Makes the list the author, so that the mail passes DMARC with our signature. Replies still go to who wrote it.
std::string WithListAsAuthor(std::string_view header, const List& list);

// The fields with which one member unsubscribes. `url_start` is empty if the site serves no links.
std::string UnsubscribeFields(const List& list, std::string_view member, std::string_view url_start);

}  // namespace lists
