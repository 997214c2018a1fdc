#include "net/connection_limit.h"

#include <optional>

#include "base/check.h"
#include "net/network.h"

namespace net {
namespace {

std::uint32_t CountOf(Places places, std::uint32_t all) {
  constexpr std::uint32_t kNeverKept = 200;
  constexpr std::uint32_t kOneKeptIn = 20;
  return places == Places::kAll || all <= kNeverKept ? all : all - (all - kNeverKept) / kOneKeptIn;
}

}  // namespace

void ConnectionLimit::SetOptions(ConnectionLimitOptions options) {
  counts_.With([&](Counts& counts) { counts.most = options; });
}

std::expected<ConnectionLimit::Slot, Refusal> ConnectionLimit::Admit(const PeerAddress& peer, Places places) {
  std::string client = ClientNetwork(peer.ip, NetworkBits{});
  const auto refusal = counts_.With([&](Counts& counts) -> std::optional<Refusal> {
    if (counts.total >= CountOf(places, counts.most.connections_max)) return Refusal::kTooManyConnections;
    const auto [entry, is_new] = counts.by_client.try_emplace(client, 0);
    if (entry->second >= counts.most.connections_per_client_max) {
      if (is_new) counts.by_client.erase(entry);
      return Refusal::kTooManyFromClient;
    }
    entry->second += 1;
    counts.total += 1;
    return std::nullopt;
  });
  if (refusal.has_value()) return std::unexpected(*refusal);
  return Slot(this, std::move(client));
}

std::expected<ConnectionLimit::Slot, Refusal> ConnectionLimit::AdmitUnidentified() {
  const bool has_room = counts_.With([](Counts& counts) {
    if (counts.total >= counts.most.connections_max) return false;
    counts.by_client[""] += 1;
    counts.total += 1;
    return true;
  });
  if (!has_room) return std::unexpected(Refusal::kTooManyConnections);
  return Slot(this, "");
}

void ConnectionLimit::Release(const std::string& client) {
  counts_.With([&](Counts& counts) {
    const auto entry = counts.by_client.find(client);
    CHECK(entry != counts.by_client.end());
    CHECK(counts.total > 0);
    counts.total -= 1;
    entry->second -= 1;
    if (entry->second == 0) counts.by_client.erase(entry);
  });
}

}  // namespace net
