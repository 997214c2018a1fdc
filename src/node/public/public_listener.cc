#include "node/public/public_listener.h"

#include <memory>
#include <utility>

#include "admin/console/console_pages.h"
#include "node/accounts/account_service.h"
#include "node/console/console_service.h"
#include "node/dav/dav_service.h"
#include "node/dns/dns_records.h"
#include "node/jmap/jmap_service.h"
#include "node/node_parts.h"
#include "node/public/public_site.h"

namespace node {

base::Result<> OpenPublicListener(Node::Parts* parts) {
  // All routes are added here, before the server is made.
  if (ServesSite(parts->config)) {
    parts->jmap->AddTo(&parts->public_routes);
    parts->dav->AddTo(&parts->public_routes);
    parts->site_pages.AddTo(&parts->public_routes);
    parts->accounts->api()->AddTo(&parts->public_routes, parts->request_budget.get());
    admin::AddConsolePages([parts] { return parts->console->is_on(); }, &parts->public_routes);
    admin::AddWebmailPages([parts] { return parts->jmap->has_webmail(); }, &parts->public_routes);
  }
  const net::http::ServerOptions options{
      .head_bytes_max = 32u << 10,  // Enough for the largest access token that the other protocols take.
      .is_reverse_proxy = [parts](std::string_view ip) { return parts->listeners->IsReverseProxy(ip); }};
  parts->public_http = std::make_unique<net::http::Server>(&parts->public_routes, parts->world.clock, options);
  ProtocolService service{
      .protocol = "public-http",
      .addresses = parts->config.public_listen,
      .session = [parts](std::unique_ptr<net::Connection> c) { return parts->public_http->Serve(std::move(c)); },
      .refusal_line =
          [](net::Refusal) { return std::string("HTTP/1.1 503 Too many connections\r\nConnection: close\r\n\r\n"); },
      .is_public = true};
  RETURN_IF_ERROR(parts->listeners->Open(service));
  service.protocol = "public-https";
  service.addresses = parts->config.public_listen_tls;
  service.implicit_tls = parts->tls.get();
  return parts->listeners->Open(service);
}

std::vector<std::string> PublicHostNames(const NodeConfig& config) {
  std::vector<std::string> names;
  if (!config.public_hostname.empty()) names.push_back(config.public_hostname);
  for (DnsRecord& record : PublicDnsRecords(config)) {
    if (record.purpose == DnsRecord::Purpose::kPublicName) names.push_back(std::move(record.name));
  }
  return names;
}

}  // namespace node
