#include "smtp/submission/log_limit.h"

#include <utility>

#include "base/log.h"
#include "net/network.h"

namespace smtp {

bool LogLimit::Take(std::string_view client_ip, base::SteadyTime now) {
  std::uint64_t left_out = 0;
  const bool may_be_written = period_.With([&](Period& period) {
    if (now - period.began >= kPeriod) {
      left_out = period.left_out;
      period = {.began = now};
    }
    return period.Take(net::ClientNetwork(client_ip, net::NetworkBits{}));
  });
  if (left_out > 0) base::LogInfo("log_lines_left_out", {{"count", left_out}});
  return may_be_written;
}

bool LogLimit::Period::Take(std::string client) {
  if (lines < kLinesMax) {
    std::uint32_t& lines_of_client = lines_of[std::move(client)];
    if (lines_of_client < kLinesOfClientMax) {
      lines_of_client += 1;
      lines += 1;
      return true;
    }
  }
  left_out += 1;
  return false;
}

}  // namespace smtp
