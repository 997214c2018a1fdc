#include "node/sessions/lmtp_service.h"

#include <string>
#include <utility>

#include <fmt/format.h>
#include <grp.h>

#include "base/text.h"
#include "net/unix_socket_file.h"
#include "node/sessions/session_metrics.h"
#include "node/sessions/session_starts.h"
#include "routing/networks.h"

namespace node {
namespace {

// A container may need a number, because it does not have the groups of its host.
base::Result<gid_t> FindSocketGroup(const std::string& name) {
  if (const auto number = base::ParseNumber<gid_t>(name)) return *number;
  if (const group* const found = ::getgrnam(name.c_str())) return found->gr_gid;
  return base::Error(base::Errc::kInvalid, fmt::format("lmtp.socket_group: there is no group \"{}\"", name));
}

}  // namespace

base::Result<> BindLmtpSocket(Node::Parts* parts) {
  const NodeConfig& config = parts->config;
  if (config.lmtp_socket.empty()) return {};
  constexpr int kOctal = 8;
  net::UnixSocketFile file{.path = config.lmtp_socket,
                           .mode = static_cast<mode_t>(std::stoul(config.lmtp_socket_mode, nullptr, kOctal))};
  if (!config.lmtp_socket_group.empty()) {
    ASSIGN_OR_RETURN(file.group, FindSocketGroup(config.lmtp_socket_group));
  }
  base::Result<> bound = parts->listeners->BindUnix(file);
  if (!bound) return std::move(bound).error().In("lmtp.socket");
  return {};
}

base::Result<> OpenLmtp(Node::Parts* parts) {
  const NodeConfig& config = parts->config;
  parts->smtp_services.lmtp_metrics = AddLmtpMetrics(&parts->metrics, parts->smtp_services.metrics);
  ProtocolService service{
      .protocol = "lmtp",
      .addresses = config.lmtp_listen,
      .session = StartOfLmtp(&parts->session_threads),
      .refusal_line = [](net::Refusal) { return std::string("421 4.7.0 Too many connections, try again later\r\n"); }};
  if (!config.lmtp_socket.empty()) service.addresses.push_back(config.lmtp_socket);
  service.is_allowed = [networks = routing::Networks::Of(config.lmtp_networks)](const net::PeerAddress& client) {
    return networks.Contains(client.ip);
  };
  // The reply is temporary, so that a mistake in lmtp.networks bounces no mail.
  service.denial_line = "421 4.7.1 This address is not in lmtp.networks\r\n";
  return parts->listeners->Open(service);
}

}  // namespace node
