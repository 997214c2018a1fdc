// AcmeInstaller: makes this node serve the certificates and the challenge that the site's ACME state has.
#pragma once

#include <cstdint>
#include <optional>
#include <string>

#include "acme/state.h"
#include "async/asio.h"
#include "async/task_lock.h"
#include "async/worker_pool.h"
#include "base/guarded.h"
#include "base/result.h"
#include "net/http/router.h"
#include "net/tls_context.h"
#include "node/config/config.h"

namespace node {

// Thread: the node's shard, but for its route. Borrows all that it is given.
class AcmeInstaller {
 public:
  AcmeInstaller(async::Executor executor, acme::State* state, net::TlsContext* tls, async::WorkerPool* worker)
      : state_(state), tls_(tls), worker_(worker), lock_(executor) {}

  // The route that answers HTTP-01 (RFC 8555 §8.3).
  void AddTo(net::http::Router* routes);

  // Reads the state, and puts its news in force. `config` is the one in force, and may change while this waits.
  // Errors: the state cannot be read, or the files cannot be written or loaded.
  async::Task<base::Result<>> Update(const NodeConfig* config);
  // To be called when a reload puts other certificates in force.
  void NoteReload() { reloads_ += 1; }

 private:
  // What its two files hold.
  struct Bundle {
    std::string chains;
    std::string keys;
    friend bool operator==(const Bundle&, const Bundle&) = default;
  };
  Bundle BundleOfState() const;
  static base::Result<std::unique_ptr<net::TlsContext>> WriteAndLoad(const NodeConfig& config, const Bundle& bundle);
  void Answer(const std::optional<acme::Challenge>& challenge);

  acme::State* const state_;
  net::TlsContext* const tls_;
  async::WorkerPool* const worker_;
  async::TaskLock lock_;
  std::uint64_t reloads_ = 0;
  Bundle installed_;
  base::Guarded<std::optional<acme::Challenge>> challenge_;
};

}  // namespace node
