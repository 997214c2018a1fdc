// DomainUpkeep: domain.rename and domain.show_rename, and the coordinator's background work on domains. It carries
// renames through, also after a crash or a failover, and ends the domains that have left the configuration.
// docs/design/domains.md
#pragma once

#include <functional>
#include <map>
#include <set>
#include <string>
#include <vector>

#include "admin/accounts/parts.h"
#include "admin/operations/identity.h"
#include "service/service.h"

namespace admin {

// Thread: the node's shard. Borrows the parts.
class DomainUpkeep {
 public:
  struct World {
    const AccountParts* parts = nullptr;
    // Whether this node may write without losing its chance to join a cluster.
    std::function<bool()> may_write;
    // The keys of the configuration whose values name the domain.
    std::function<std::vector<std::string>(const std::string& domain)> keys_naming;
  };
  explicit DomainUpkeep(World world);

  void AddTo(CommandTable* table);
  service::Job RenamesJob();
  service::Job ConfigurationJob();

  // After a reload, with mail.domains.
  void SetConfigured(const std::vector<std::string>& domains);

  // For `status`: the renames that cannot go on.
  std::vector<std::string> Warnings() const;

 private:
  Answer Rename(op::DomainRename request);
  Answer ShowRename(op::DomainRenameShow request);
  Answer Progress(std::string from);
  Answer AddRemainingSteps(boost::json::object answer);

  async::Task<base::Result<service::NextRun>> ContinueRenames();
  async::Task<base::Result<service::NextRun>> FollowConfiguration();
  async::Task<base::Result<>> EndUnconfigured(std::set<std::string> names);

  const World world_;
  const accounts::Site* site_;
  const CommandTable* table_ = nullptr;
  std::map<std::string, std::string> troubles_;  // By the old name: why the last attempt has failed.
  std::string continued_;                        // The old name of the rename that this node is working on.
  std::vector<std::string> configured_;
  std::set<std::string> dropped_;  // Were configured before a reload, and may have no row yet.
  bool is_comparison_due_ = true;
  service::Trigger begun_;
  service::Trigger reloaded_;
};

// Removes what the site has counted and collected under this name, which is about to belong to another domain.
async::Task<base::Result<>> ForgetDomainStatistics(const AccountParts* parts, std::string domain);

}  // namespace admin
