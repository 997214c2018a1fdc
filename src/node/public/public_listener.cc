#include "node/public/public_listener.h"

#include <memory>
#include <utility>

#include "node/node_parts.h"

namespace node {

base::Result<> OpenPublicListener(Node::Parts* parts) {
  // All routes are added here, before the server is made.
  parts->public_http =
      std::make_unique<net::http::Server>(&parts->public_routes, parts->world.clock, net::http::ServerOptions{});
  Service service{
      .protocol = "public-http",
      .addresses = parts->config.public_listen,
      .session = [parts](std::unique_ptr<net::Connection> c) { return parts->public_http->Serve(std::move(c)); },
      .refusal_line =
          [](net::Refusal) { return std::string("HTTP/1.1 503 Too many connections\r\nConnection: close\r\n\r\n"); }};
  RETURN_IF_ERROR(parts->listeners->Open(service));
  service.protocol = "public-https";
  service.addresses = parts->config.public_listen_tls;
  service.implicit_tls = parts->tls.get();
  return parts->listeners->Open(service);
}

std::vector<std::string> PublicHostNames(const NodeConfig& config) {
  std::vector<std::string> names;
  if (config.public_listen_tls.empty()) return names;
  for (const std::string& domain : config.domains) {
    for (const char* const label : {"autoconfig.", "autodiscover.", "mta-sts."}) names.push_back(label + domain);
  }
  return names;
}

}  // namespace node
