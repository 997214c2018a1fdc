// ConnectionLimit: how many connections there may be, in all and from one client.
#pragma once

#include <cstdint>
#include <expected>
#include <memory>
#include <string>
#include <unordered_map>

#include "base/guarded.h"
#include "net/connection.h"

namespace net {

struct ConnectionLimitOptions {
  std::uint32_t connections_max = 20'000;
  std::uint32_t connections_per_client_max = 200;  // A client is an IPv4 address or an IPv6 /64.
  friend bool operator==(const ConnectionLimitOptions&, const ConnectionLimitOptions&) = default;
};

enum class Places : std::uint8_t { kAll, kNotTheKept };
enum class Refusal { kTooManyConnections, kTooManyFromClient };

// Counts connections across all listeners that share it. Of the places beyond the first 200 a twentieth is kept for
// clients that are known.
//
// Thread: any. Outlives its slots.
class ConnectionLimit {
 public:
  // A place among the connections, given back when it dies.
  class Slot {
   public:
    Slot(ConnectionLimit* limit, std::string client) : limit_(limit), client_(std::move(client)) {}
    Slot(Slot&& other) noexcept : limit_(std::exchange(other.limit_, nullptr)), client_(std::move(other.client_)) {}
    Slot& operator=(Slot&&) = delete;
    ~Slot() {
      if (limit_ != nullptr) limit_->Release(client_);
    }

   private:
    ConnectionLimit* limit_;
    std::string client_;
  };

  explicit ConnectionLimit(ConnectionLimitOptions options) : counts_(options) {}

  // For connections from now on: those that are open stay, however many they are.
  void SetOptions(ConnectionLimitOptions options);

  std::expected<Slot, Refusal> Admit(const PeerAddress& peer, Places places = Places::kAll);
  // For a connection from a proxy that has not named its client yet. Only the total limits these.
  std::expected<Slot, Refusal> AdmitUnidentified();
  std::uint32_t connections() {
    return counts_.With([](const Counts& counts) { return counts.total; });
  }

 private:
  struct Counts {
    explicit Counts(ConnectionLimitOptions most_allowed) : most(most_allowed) {}
    ConnectionLimitOptions most;
    std::uint32_t total = 0;
    std::unordered_map<std::string, std::uint32_t> by_client;  // No client without a connection has an entry.
  };

  void Release(const std::string& client);

  base::Guarded<Counts> counts_;
};

}  // namespace net
