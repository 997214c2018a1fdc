// DkimCommands: dkim.list, dkim.add, dkim.roll, dkim.check, dkim.remove.
#pragma once

#include <functional>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/control/command_table.h"
#include "base/result.h"
#include "deliver/signing/key_ring.h"

namespace admin {

// Thread: the node's shard. Answers never hold a private key.
class DkimCommands {
 public:
  // Whether the configuration has a use for keys of a domain.
  using IsConfigured = std::function<bool(const std::string& domain)>;

  // The pointers are borrowed. `domains` as NodeParts::served_domains.
  DkimCommands(deliver::KeyRing* keys, const std::vector<std::string>* domains, IsConfigured is_configured)
      : keys_(keys), domains_(domains), is_configured_(std::move(is_configured)) {}

  void AddTo(CommandTable* table);

 private:
  using Answer = async::Task<base::Result<boost::json::object>>;
  Answer List(Arguments arguments);
  Answer Add(Arguments arguments);
  // Makes the key that follows, of each type that signs now.
  Answer Roll(Arguments arguments);
  Answer Check(Arguments arguments);
  Answer Remove(Arguments arguments);

  deliver::KeyRing* keys_;
  const std::vector<std::string>* domains_;
  IsConfigured is_configured_;
};

}  // namespace admin
