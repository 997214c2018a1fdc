// Connection: the seam to a directory server. LDAP, PostgreSQL and MariaDB implement it.
#pragma once

#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/result.h"
#include "directory/settings.h"
#include "net/socket_breaker.h"

namespace directory {

// What identifies a user for good, whatever becomes of the address.
struct UserId {
  std::string source{};  // The attribute or column, in lower case. Empty: the directory has none.
  std::string value{};   // Any bytes. Empty: this user has none.

  friend bool operator==(const UserId&, const UserId&) = default;
};

struct User {
  std::string dn{};                            // Of LDAP, which checks the password itself.
  std::string password{};                      // Of SQL: the hash, as the database has it.
  std::optional<std::uint64_t> quota_bytes{};  // 0: no limit.
  bool is_disabled = false;
  UserId id{};
};

// What a directory has under one address. It may be a user and an alias at once, or neither.
struct Entry {
  std::optional<User> user{};
  std::vector<std::string> targets{};  // Addresses, or "@domain".
  bool is_group = false;
  bool is_suspended = false;  // There is no `user` for now, but the directory still has the person.
};

enum class Wanted : std::uint8_t { kUser, kAll };

// Thread: one at a time; calls block. Errors: kIo (the connection is of no use any more), kInvalid (the server refuses
// the settings, or its data is ambiguous). None of them means that an address or a password is wrong.
class Connection {
 public:
  virtual ~Connection() = default;

  virtual int socket() const = 0;
  // `address` is canonical, or "@domain" for a catch-all.
  virtual base::Result<Entry> Find(const std::string& address, Wanted wanted) = 0;
  // The address of the user with this id. Nothing: there is none, or the directory cannot be searched by id.
  virtual base::Result<std::optional<std::string>> FindAddress(const UserId& id) = 0;
  // Only for a user with a `dn`. An empty password is wrong, and is not sent.
  virtual base::Result<bool> CheckPassword(const User& user, const std::string& password) = 0;
};

// `settings` are complete, have the password itself, and outlive the connection.
base::Result<std::unique_ptr<Connection>> Connect(const Settings* settings, net::SocketBreaker* breaker);

// The canonical form of an address that a directory has; nothing if it is none.
std::optional<std::string> CanonicalAddress(std::string_view text);
// "1073741824", "1.5G", "500 MB", or Courier's "1000000S". Nothing for anything else.
std::optional<std::uint64_t> ParseQuota(std::string_view text);

}  // namespace directory
