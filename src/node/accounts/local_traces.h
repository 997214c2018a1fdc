// What one node does so that its disks keep nothing of a removed account. docs/design/accounts.md, "Erasing"
#pragma once

#include <cstdint>
#include <functional>

#include "async/asio.h"
#include "auth/authenticator.h"
#include "base/result.h"
#include "cluster/replica/replicas.h"
#include "gateway/client.h"
#include "history/history.h"
#include "mffs/volume.h"
#include "node/config/config.h"
#include "replog/log.h"
#include "store/mail_store.h"

namespace search {
class Indexer;
}

namespace node {

struct ErasureRow;

// The parts of a node that keep traces of an account. All are borrowed.
struct TraceKeepers {
  const NodeConfig* config = nullptr;
  gateway::Client* mail = nullptr;
  mffs::Volume* volume = nullptr;
  replog::Log* log = nullptr;
  store::MailStore* store = nullptr;
  history::History* history = nullptr;
  search::Indexer* search_index = nullptr;
  auth::Authenticator* authenticator = nullptr;
  std::function<cluster::replica::Replicas*()> replicas;  // Returns null outside a cluster.
  std::function<void(store::AccountId)> forget_in_dav;
};

// Both: thread: the engine's. Errors: kBusy (it has to wait, as for a replica that is behind), and those of the parts.

// Takes the account out of history, search index, mailbox index, the caches of DAV and the known clients.
// `row` outlives the task.
async::Task<base::Result<>> ReleaseTraces(const TraceKeepers* parts, const ErasureRow* row);
// Cuts all logs, frees the chunks that no mail refers to, and overwrites whatever the volume no longer needs.
async::Task<base::Result<>> WipeVolume(const TraceKeepers* parts,
                                       std::function<void(std::uint64_t done, std::uint64_t total)> progress);

}  // namespace node
