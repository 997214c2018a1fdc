// ManagedDomains: lets the parts of a node that go by mail.domains follow the domains that commands manage.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/domains.h"
#include "async/asio.h"
#include "base/result.h"
#include "discovery/site.h"
#include "gateway/client.h"
#include "node/config/config.h"

namespace node {

// Adds a domain to `config` as if its file had it, unless `own` has it. `alias_of` may be empty.
void AddDomainTo(const NodeConfig& own, const std::string& domain, const std::string& alias_of, NodeConfig* config);

// The keys whose value is the domain or one of its addresses.
std::vector<std::string> KeysNamingDomain(const NodeConfig& config, const std::string& domain);

// What is asked for each mail or request reads the site table itself. What goes through all domains, such as
// certificates and warnings, gets the first kListedMax.
//
// Thread: the engine's.
class ManagedDomains {
 public:
  static constexpr std::uint32_t kListedMax = 1000;

  // `on_change` makes the other parts go by a new list. Borrows the client.
  ManagedDomains(gateway::Client* mail, std::function<async::Task<void>()> on_change);

  // Any thread.
  std::function<bool(std::string_view domain)> Test() const;
  const discovery::ManagedDomains* for_discovery() const { return &for_discovery_; }

  // Those with accounts: the configured ones first. The address stays the same.
  const std::vector<std::string>& served() const { return served_; }
  NodeConfig AddTo(const NodeConfig& own) const;
  void SetConfigured(std::vector<std::string> domains);

  // Reads the list anew if it has changed.
  async::Task<base::Result<>> Read();
  // Reads it too, and makes the queue and the other parts follow it. They follow the site table even after an error.
  async::Task<base::Result<>> Follow();

 private:
  std::uint64_t Stamp() const;

  gateway::Client* mail_;
  const std::function<async::Task<void>()> on_change_;
  const discovery::ManagedDomains for_discovery_;
  std::vector<std::string> configured_;
  std::vector<std::pair<std::string, accounts::Domain>> rows_;
  std::vector<std::string> served_;
  std::uint64_t read_stamp_ = 0;
  std::uint64_t followed_stamp_ = 0;
};

}  // namespace node
