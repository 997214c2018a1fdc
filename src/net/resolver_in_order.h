// ResolverInOrder: several DNS servers, of which each is asked only when those before it fail.
#pragma once

#include <atomic>
#include <chrono>
#include <cstdint>
#include <deque>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "base/clock.h"
#include "net/resolver.h"

namespace net {

// As resolv.conf(5) has it: the first server may know names that the others do not, such as those of an office.
// libunbound does not: it spreads questions over all servers that it is given, but for the slowest.
//
// A server that has answered nobody since a question to it was asked, which ended without an answer, is passed over for
// a while; then one question tries it again, and the others go on as before. While a better server fails, a lesser one
// cannot say that a name does not exist: that is an error, which passes, since mail would go back for it.
//
// Thread: any. Owns the servers; borrows the clock. Errors: those of the last server that was asked.
class ResolverInOrder final : public Resolver {
 public:
  struct Server {
    std::string name;  // For the errors.
    std::unique_ptr<Resolver> resolver;
  };
  static constexpr std::chrono::seconds kPassedOverFor{30};

  // At least one server.
  ResolverInOrder(std::vector<Server> servers, const base::Clock* clock);

  // Takes as long as the deadlines of all that fail.
  async::Task<base::Result<DnsAnswer>> LookUp(std::string name, DnsType type) override;

 private:
  struct Place {
    Server server;
    std::atomic<std::uint64_t> answers = 0;
    std::atomic<base::SteadyTime> passed_over_until{};
  };
  enum class Whom : std::uint8_t { kAllButPassedOver, kAll };
  // Nothing: that is nobody.
  async::Task<std::optional<base::Result<DnsAnswer>>> AskThose(Whom whom, std::string name, DnsType type);
  bool IsPassedOver(Place* place) const;
  async::Task<base::Result<DnsAnswer>> Ask(Place* place, std::string name, DnsType type);

  std::deque<Place> places_;
  const base::Clock* clock_;
};

}  // namespace net
