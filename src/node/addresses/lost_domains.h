// Domains that accounts have and the configuration does not serve. One letter that is wrong in mail.domains would else
// bounce good mail, and nobody would be told.
#pragma once

#include <cstdint>
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "async/task_group.h"
#include "base/guarded.h"
#include "gateway/client.h"
#include "routing/problem.h"
#include "service/service.h"

namespace node {

// Accounts without a domain here, by domain. A value.
class LostAccounts {
 public:
  struct Some {
    std::string example;
    std::uint64_t count = 0;
  };
  LostAccounts() = default;
  // `served`: those of mail.domains.
  explicit LostAccounts(std::vector<std::string> served) : served_(std::move(served)) {}

  // Counts the account if its domain is not served.
  void Add(const std::string& account);
  const std::map<std::string, Some, std::less<>>& domains() const { return domains_; }

 private:
  std::vector<std::string> served_;
  std::map<std::string, Some, std::less<>> domains_;
};

routing::Problem WarningOf(const std::string& domain, const LostAccounts::Some& accounts);

// Looks through all accounts in the background: at a start, and when the domains change.
//
// Thread: the store's shard; sessions on others may call Contains(). Borrows the store. Stop() is awaited before
// destruction.
class LostDomains final : public service::Service {
 public:
  LostDomains(async::Executor executor, gateway::Client* mail) : mail_(mail), search_(executor, "lost domains") {}

  void Search(std::vector<std::string> served);
  // When the node begins to serve a cluster's clients. Only the first call searches, unless that search fails: else all
  // nodes would read all accounts at each failover.
  void SearchCluster(std::vector<std::string> served);
  async::Task<void> Stop() override { return search_.Stop(); }

  // Whether accounts have this domain, and it is not served; false until that is found.
  bool Contains(std::string_view domain) const {
    return lost_.With([domain](const LostAccounts& lost) { return lost.domains().contains(domain); });
  }
  // A warning for each whose accounts are still there.
  async::Task<std::vector<routing::Problem>> Warnings();

 private:
  async::Task<void> LookThroughAccounts(std::vector<std::string> served, std::uint64_t number);

  gateway::Client* mail_;
  std::uint64_t searches_ = 0;  // Only the last one counts.
  bool has_searched_cluster_ = false;
  mutable base::Guarded<LostAccounts> lost_;
  async::TaskGroup search_;
};

}  // namespace node
