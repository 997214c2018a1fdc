// ManagedDomains: lets the parts of a node that go by mail.domains follow the domains that commands manage.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/domains.h"
#include "discovery/site.h"
#include "node/config/config.h"
#include "node/node.h"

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

  explicit ManagedDomains(Node::Parts* parts);

  // Any thread.
  std::function<bool(std::string_view domain)> Test() const;
  const discovery::ManagedDomains* for_discovery() const { return &for_discovery_; }

  // Those with accounts: the configured ones first. The address stays the same.
  const std::vector<std::string>& served() const { return served_; }
  NodeConfig AddTo(const NodeConfig& own) const;
  void SetConfigured(std::vector<std::string> domains);

  // Reads the list anew if it has changed.
  async::Task<void> Read();
  // The same, and then the queue and the other parts follow it.
  async::Task<void> Follow();

 private:
  std::uint64_t Stamp() const;

  Node::Parts* parts_;
  const discovery::ManagedDomains for_discovery_;
  std::vector<std::string> configured_;
  std::vector<std::pair<std::string, accounts::Domain>> rows_;
  std::vector<std::string> served_;
  std::uint64_t read_stamp_ = 0;
  std::uint64_t followed_stamp_ = 0;
};

}  // namespace node
