// DavService: the node's CalDAV and CardDAV server, and the commands for calendars. docs/design/calendars.md
#pragma once

#include <atomic>
#include <string>

#include "admin/accounts/parts.h"
#include "admin/control/command_table.h"
#include "async/worker_pool.h"
#include "base/bounded_table.h"
#include "base/metrics.h"
#include "console/people_index.h"
#include "dav/server/gate.h"
#include "dav/server/services.h"
#include "node/config/config.h"

namespace node {

class JmapService;

// What a reload can change.
struct DavSettings {
  dav::GateSettings gate;
  bool colleagues_see_each_other = false;
  friend bool operator==(const DavSettings&, const DavSettings&) = default;
};
DavSettings DavSettingsOf(const NodeConfig& config);

// Thread: the engine's; requests run on the threads of their connections. Borrows the parts, and outlives the sessions.
class DavService {
 public:
  struct World {
    async::Executor executor;
    const NodeConfig* config = nullptr;
    scheduling::World* scheduling = nullptr;
    const JmapService* jmap = nullptr;  // DAV shares its logins.
    console::PeopleIndex* people = nullptr;
    async::WorkerPool* worker = nullptr;
    base::MetricsRegistry* metrics = nullptr;
  };

  explicit DavService(const World& world);

  // Before the API is made from the table.
  void AddCommands(const accounts::Site* site, const admin::AccountParts* parts, admin::CommandTable* table);
  void AddTo(net::http::Router* router) { gate_.AddTo(router); }
  void Set(const DavSettings& settings);
  // For an erasure: drops what this node has of the account in memory. 0 stands for any account.
  void Forget(store::AccountId account);

 private:
  static constexpr std::size_t kDirectoriesKept = 16;

  async::Task<base::Result<dav::DirectoryPtr>> FindDirectory(std::string domain);

  const World world_;
  std::atomic<bool> colleagues_see_each_other_{false};
  base::BoundedTable<dav::DirectoryPtr> directories_{kDirectoriesKept};  // By domain.
  async::WorkerPool import_worker_{{.name = "dav-import", .threads = 1, .jobs_max = 16}};
  dav::Services services_;
  dav::Gate gate_;
};

}  // namespace node
