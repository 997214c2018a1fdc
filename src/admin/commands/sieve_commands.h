// SieveCommands: sieve.list, sieve.get, sieve.put, sieve.activate, sieve.remove, sieve.try.
#pragma once

#include <functional>
#include <memory>
#include <utility>

#include <boost/json/object.hpp>

#include "admin/commands/user_commands.h"
#include "admin/control/command_table.h"
#include "base/clock.h"
#include "base/result.h"
#include "routing/address_book.h"

namespace sieve {
class AccountScripts;
class Runner;
}  // namespace sieve

namespace admin {

// Thread: the node's shard. Borrows the parts, which outlive it.
class SieveCommands {
 public:
  struct Parts {
    sieve::Runner* runner;
    const UserCommands* users;
    const base::Clock* clock;
    std::function<std::shared_ptr<const routing::AddressBook>()> tables;  // Those in force.
  };
  explicit SieveCommands(Parts parts) : parts_(std::move(parts)) {}

  void AddTo(CommandTable* table);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;
  Answer List(Arguments arguments);
  Answer Get(Arguments arguments);
  Answer Put(Arguments arguments, RequestBody* body);
  Answer Activate(Arguments arguments);
  Answer Remove(Arguments arguments);
  // The body is a script of "script_bytes" that takes the place of the active one, if that is given, and then a mail.
  Answer Try(Arguments arguments, RequestBody* body);

  async::Task<base::Result<sieve::AccountScripts>> ScriptsOf(Arguments arguments) const;

  Parts parts_;
};

}  // namespace admin
