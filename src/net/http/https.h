// The HTTP client for servers that are known by their host name: DNS, connection, verified TLS, request.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "net/connection.h"
#include "net/failover.h"
#include "net/http/client.h"
#include "net/resolver.h"
#include "net/tls_context.h"

namespace net::http {

// Connects to a numeric address, with a timeout of its own.
using Connector =
    std::function<async::Task<base::Result<std::unique_ptr<Connection>>>(std::string ip, std::uint16_t port)>;

// How servers are reached. It borrows the resolver.
struct HttpsTransport {
  Resolver* resolver = nullptr;
  Connector connect;
  // Another party's DNS must not lead us to a service on this machine. Off only where other servers do listen there.
  bool refuses_loopback = true;
  // For a URL that a user or a message has chosen: only addresses that pass IsSafeDestination() are connected to.
  bool is_public_only = false;
  // Owners: the copies of this transport.
  std::shared_ptr<AddressMemory> answering = std::make_shared<AddressMemory>();
};

struct HttpsOptions {
  std::uint16_t port = 443;
  std::string ca_file{};  // The authorities to trust (PEM); empty for those of the system.
  std::size_t addresses_max = 4;
  std::chrono::seconds connect_timeout{10};  // Several addresses share it (net/failover.h).
  std::chrono::seconds handshake_timeout{10};
  ClientOptions client{};
  TlsAuthorities authorities{};  // If they are loaded already; `ca_file` is not read then.
};

// The addresses of `host` that the transport may connect to. `transport` outlives the task.
async::Task<std::vector<std::string>> FindAddresses(const HttpsTransport* transport, std::string host);

// As Send(), on a new connection to `host`, whose certificate must be valid for that name. It adds Host and User-Agent.
// `transport` outlives the task.
// Errors: kNotFound (the host has no address), kDenied (its certificate was rejected), those of the connector, and
// those of Send().
async::Task<base::Result<Response>> SendHttps(const HttpsTransport* transport, std::string host, Request request,
                                              HttpsOptions options);

}  // namespace net::http
