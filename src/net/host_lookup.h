// HostLookup: the addresses of machines that the operator names, such as cluster nodes and external filters.
//
// It asks the system's resolver (getaddrinfo) and not net::Resolver, because such names come from /etc/hosts, from
// search domains or from the DNS of a container network.
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/guarded.h"
#include "base/result.h"

namespace net {

using HostAddresses = base::Result<std::vector<std::string>>;

// Numeric addresses, the preferred one first. Blocks. Errors: kNotFound (there is no such host), kIo (the resolver did
// not answer).
HostAddresses AskSystemResolver(const std::string& host);

// Each query has a thread of its own, so that a slow name delays neither other names nor a shutdown. Callers of the
// same name share one query.
//
// Thread: any shard. Cancelling a caller ends it at once.
class HostLookup {
 public:
  struct Options {
    std::function<HostAddresses(const std::string&)> ask = AskSystemResolver;
    std::chrono::milliseconds reuse_for{1000};  // An answer is reused for this long after it has come.
    std::chrono::milliseconds wait_max{2000};   // For a name whose last addresses are known.
    std::chrono::milliseconds first_wait_max{15'000};
  };
  explicit HostLookup(Options options);
  ~HostLookup();
  HostLookup(const HostLookup&) = delete;
  HostLookup& operator=(const HostLookup&) = delete;

  // While the resolver fails or is slow, the result is the last addresses that it gave, so that a DNS outage does not
  // split a cluster. Errors: those of `ask`, and kTimeout.
  async::Task<HostAddresses> Find(std::string host);

 private:
  struct Query;
  // `latest`, or a new query in its place if its answer is too old.
  base::Result<std::shared_ptr<Query>> Refresh(const std::string& host, std::shared_ptr<Query>* latest) const;

  const Options options_;
  base::Guarded<std::map<std::string, std::shared_ptr<Query>>> latest_queries_;
};

}  // namespace net
