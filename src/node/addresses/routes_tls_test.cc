// ReadRoutes: the TLS level of next hops that set none.
#include <string>

#include <gtest/gtest.h>

#include "node/addresses/routes.h"

namespace node {
namespace {

// `keys` are those of the hop's table. Without any, it has no table.
bool IsHopVerified(const std::string& hop, const std::string& keys = {}) {
  std::string text = "deliver.routes = ['* " + hop + "']\n";
  if (!keys.empty()) text += "[[next_hop]]\nhop = '" + hop + "'\n" + keys;
  const deliver::NextHopTable table = ReadRoutes(ParseConfig(text, "test").value()).value();
  const smtp::ClientSettings settings = table.ClientSettingsFor(table.Find("far.test"), {});
  return settings.tls == smtp::ClientTls::kRequired && settings.tls_context != nullptr;
}

TEST(RouteTls, APublicServerIsVerified) {
  for (const char* hop : {"smtp:relay.example.org:587", "smtp:192.0.2.1"}) {
    EXPECT_TRUE(IsHopVerified(hop)) << hop;
    EXPECT_TRUE(IsHopVerified(hop, "connections_max = 2")) << hop;
    EXPECT_FALSE(IsHopVerified(hop, "connections_max = 2\ntls = 'opportunistic'")) << hop;
  }
  for (const char* hop :
       {"smtp:10.0.0.1", "smtp:relay", "smtp:relay.internal", "mx:far.test", "lmtp:store.example.org"})
    EXPECT_FALSE(IsHopVerified(hop)) << hop;
}

TEST(RouteTls, ALoginLeavesThisMachineOnlyForAVerifiedServer) {
  for (const char* hop : {"smtp:relay.example.org:587", "smtp:10.0.0.1", "lmtp:store"})
    EXPECT_TRUE(IsHopVerified(hop, "username = 'site'")) << hop;
  for (const char* hop : {"smtp:127.0.0.1", "smtp:localhost", "lmtp:/run/lmtp"})
    EXPECT_FALSE(IsHopVerified(hop, "username = 'site'")) << hop;
}

}  // namespace
}  // namespace node
