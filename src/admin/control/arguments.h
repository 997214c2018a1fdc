// Arguments: the members of a control request, read with their limits.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>

#include "accounts/actor_role.h"
#include "admin/control/request_body.h"
#include "base/result.h"

namespace admin {

// Who asks, as the kernel says (SO_PEERCRED).
struct Caller {
  std::uint32_t user_id = 0;
  std::uint32_t group_id = 0;
  std::int32_t process_id = 0;
  // Of a request to the HTTP API, which has none of the above: its token or account, and its client.
  std::string actor{};
  std::string client_ip{};

  // The actor is a token with a name, and no person who has logged in.
  static constexpr std::string_view kTokenPrefix = accounts::kTokenActorPrefix;
  bool is_token() const { return actor.starts_with(kTokenPrefix); }
};

// For the log: "uid 0", "token backup".
std::string NameOf(const Caller& caller);

inline constexpr std::size_t kArgumentBytesMax = 1024;
// The argument that says how many bytes follow the line. Known of every command: what follows a request that is refused
// must not be taken for the next one, since others wrote it.
inline constexpr char kBodyBytesArgument[] = "body_bytes";
inline constexpr std::uint64_t kRequestBodyBytesMax = 4ull << 30;

// A whole number from 0 to `max`; 0 when it is absent. Errors: kInvalid.
base::Result<std::uint64_t> NumberIn(const boost::json::object& members, std::string_view name, std::uint64_t max);

// A value: what a client sent beside the name of the command. Every call answers kInvalid with a sentence that names
// the argument and what is allowed.
class Arguments {
 public:
  explicit Arguments(boost::json::object members, Caller caller = {}, RequestBody* body = nullptr)
      : members_(std::move(members)), caller_(std::move(caller)), body_(body) {}

  // A text that must be there. May be empty; has no NUL.
  base::Result<std::string> Text(std::string_view name, std::size_t bytes_max) const;
  // The same, empty when it is absent.
  base::Result<std::string> OptionalText(std::string_view name, std::size_t bytes_max) const;
  // The same of an address that mail is looked for by, or "@domain", as an operator types and copies it: in the form
  // that mail has it. "<>" is the empty sender.
  base::Result<std::string> SoughtAddress(std::string_view name, std::size_t bytes_max) const;
  // A list of texts, empty when it is absent.
  base::Result<std::vector<std::string>> Texts(std::string_view name, std::size_t count_max,
                                               std::size_t bytes_max) const;
  // A list of domains, in canonical form and sorted.
  base::Result<std::vector<std::string>> Domains(std::string_view name) const;
  // A list of objects that must be there.
  base::Result<std::vector<Arguments>> Objects(std::string_view name, std::size_t count_max) const;
  // A whole number from 1 to `max`, `fallback` when it is absent.
  base::Result<std::uint32_t> Count(std::string_view name, std::uint32_t fallback, std::uint32_t max) const;
  // True or false, false when it is absent.
  base::Result<bool> Flag(std::string_view name) const;

  bool Has(std::string_view name) const { return members_.contains(name); }
  const boost::json::object& members() const { return members_; }
  const Caller& caller() const { return caller_; }
  // What follows the request. Null: nothing can.
  RequestBody* body() const { return body_; }

 private:
  boost::json::object members_;
  Caller caller_;
  RequestBody* body_;
};

}  // namespace admin
