// The author of a mail, and how a forwarder or a list takes the author's place. Pure functions of hostile bytes.
#pragma once

#include <cstddef>
#include <optional>
#include <string>
#include <string_view>

#include "mail/address/address.h"

namespace mail {

struct Author {
  std::string name;  // Decoded; may be empty.
  Address address;
};
// Returns nothing if the header has no From field with exactly one address, or has several such fields.
std::optional<Author> AuthorOf(std::string_view header);

// A longer header is not rewritten.
inline constexpr std::size_t kRewrittenHeaderBytesMax = 256u << 10;

// Makes the mail one from "AUTHOR via NAME" at an address of ours, so that it passes DMARC with our SPF record or our
// signature. Replies still go to who wrote it. An empty `name` stands for the local part. Takes and returns whole
// fields, without the empty line after them.
std::string WithForwarderAsAuthor(std::string_view header, std::string_view name, const std::string& address);

}  // namespace mail
