#include "node/cluster/config_relocation.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "cluster/member/peer_links.h"
#include "node/config/config.h"
#include "node/config/config_editor.h"
#include "node/config/config_text.h"
#include "node/sessions/listeners.h"

namespace node {
namespace {

using base::Result;
using Addresses = std::vector<std::string>;

std::string ListenAddressText(const std::string& ip, std::uint16_t port) {
  return ip.contains(':') ? fmt::format("[{}]:{}", ip, port) : fmt::format("{}:{}", ip, port);
}

class Relocation {
 public:
  Relocation(ConfigEditor editor, const NewPlace* place) : place_(place), editor_(std::move(editor)) {}

  Result<RelocatedConfig> Run() {
    ASSIGN_OR_RETURN(const net::HostAndPort peer, cluster::member::ParsePeerAddress(place_->address));
    for (const std::string& text : editor_.StringsOf("cluster.listen")) {
      if (const auto address = ParseListenAddress(text)) old_ips_.push_back(address->ip);
    }
    for (const ConfigKey& key : ConfigKeys()) {
      const bool listens = key.name.ends_with(".listen") || key.name.ends_with(".listen_tls");
      if (listens && key.name != "cluster.listen")
        RETURN_IF_ERROR(SetList(key.name, Moved(editor_.StringsOf(key.name))));
    }
    const char* const any = peer.host.contains(':') ? "::" : "0.0.0.0";
    const std::string listen = ListenAddressText(place_->ip.empty() ? any : place_->ip, peer.port);
    RETURN_IF_ERROR(SetList("cluster.listen", {listen}));
    RETURN_IF_ERROR(SetList("cluster.addresses", listen == place_->address ? Addresses() : Addresses{place_->address}));
    const std::vector<std::string> zone = editor_.StringsOf("cluster.zone");
    if (!zone.empty() && !zone.front().empty()) RETURN_IF_ERROR(editor_.Set("cluster.zone", TomlString("")));
    return RelocatedConfig{.text = editor_.text(), .changes = editor_.changes()};
  }

 private:
  bool IsOfOldMachine(const std::string& ip) const {
    if (ip == "0.0.0.0" || ip == "::" || ip == "127.0.0.1" || ip == "::1") return false;
    return std::ranges::count(old_ips_, ip) > 0 || !place_->is_own(ip);
  }

  // Never to all interfaces, which might publish a port that was private.
  Addresses Moved(const Addresses& before) const {
    Addresses after;
    for (std::string text : before) {
      const auto address = ParseListenAddress(text);
      if (address && IsOfOldMachine(address->ip))
        text = ListenAddressText(place_->ip.empty() ? "127.0.0.1" : place_->ip, address->port);
      if (std::ranges::count(after, text) == 0) after.push_back(std::move(text));
    }
    return after;
  }

  Result<> SetList(std::string_view key, const Addresses& addresses) {
    return addresses == editor_.StringsOf(key) ? Result<>() : editor_.Set(key, TomlList(addresses));
  }

  const NewPlace* place_;
  ConfigEditor editor_;
  std::vector<std::string> old_ips_;
};

}  // namespace

Result<RelocatedConfig> RelocateConfig(std::string_view text, const NewPlace& place) {
  ASSIGN_OR_RETURN(ConfigEditor editor, ConfigEditor::Open(text));
  return Relocation(std::move(editor), &place).Run();
}

}  // namespace node
