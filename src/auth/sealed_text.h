// Encrypts a secret that the node has to store and use again, with AES-256-GCM. docs/format/accounts.md, "Migration"
#pragma once

#include <optional>
#include <string>
#include <string_view>

namespace auth {

// `key` is any random text. `purpose` is authenticated: the result cannot be opened for another one.
std::string Seal(std::string_view key, std::string_view purpose, std::string_view text);
// Nothing: it was sealed with another key or for another purpose, or is damaged.
std::optional<std::string> Unseal(std::string_view key, std::string_view purpose, std::string_view sealed);

}  // namespace auth
