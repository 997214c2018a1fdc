// imap_load: mail programs that ask as fast as they are answered. For imap.py; its answer is one line of JSON.
//
// Usage: imap_load PORT POP3_PORT CLIENTS SECONDS SEED HABIT USER PASSWORD [IP]
// HABIT: `mailbox` (all in one, they read and change it), `day` (what mail programs do all day, by POP3 too unless its
// port is 0), `reads`, or `fill` (each client appends SECONDS mails and leaves). A `%` in USER stands for the client's
// number.
#include <algorithm>
#include <cstdlib>
#include <deque>
#include <optional>
#include <string>
#include <vector>

#include <fmt/format.h>

#include "imap_load_client.h"

namespace imap_load {
namespace {

float Percentile(std::vector<float>& values, double share) {
  if (values.empty()) return 0;
  const auto at = values.begin() + static_cast<std::ptrdiff_t>(share * static_cast<double>(values.size() - 1));
  std::ranges::nth_element(values, at);
  return *at;
}

void Tell(Statistics& statistics, double seconds) {
  std::vector<float> all;
  std::string kinds;
  for (auto& [kind, times] : statistics.times_ms) {
    all.insert(all.end(), times.begin(), times.end());
    const float p50 = Percentile(times, 0.5);
    const float p99 = Percentile(times, 0.99);
    kinds += fmt::format("{}\"{}\": {{\"count\": {}, \"p50_ms\": {:.3f}, \"p99_ms\": {:.3f}, \"max_ms\": {:.3f}}}",
                         kinds.empty() ? "" : ", ", kind, times.size(), p50, p99, std::ranges::max(times));
  }
  std::erase_if(statistics.first_fault, [](char c) { return c == '"' || c == '\\' || c < ' '; });
  const float p50 = Percentile(all, 0.5);
  const float p99 = Percentile(all, 0.99);
  fmt::print(
      "{{\"commands\": {}, \"seconds\": {:.3f}, \"p50_ms\": {:.3f}, \"p99_ms\": {:.3f}, \"faults\": {}, "
      "\"first_fault\": \"{}\", \"kinds\": {{{}}}}}\n",
      all.size(), seconds, p50, p99, statistics.faults, statistics.first_fault, kinds);
}

void RunAll(const Task& task, std::uint64_t seed) {
  Random random(seed);
  Statistics statistics;
  Poller poller;
  std::deque<Client> clients;
  for (int number = 1; number <= task.clients; ++number) {
    clients.emplace_back(&task, number, &poller, &random, &statistics);
  }
  std::optional<Clock::time_point> began;
  for (;;) {
    poller.Wait();
    if (!began.has_value()) {
      if (!std::ranges::all_of(clients, &Client::is_ready)) continue;
      statistics.times_ms.clear();
      began = Clock::now();
    }
    const std::chrono::duration<double> took = Clock::now() - *began;
    const bool is_over =
        task.habit == "fill" ? std::ranges::all_of(clients, &Client::is_done) : took.count() >= task.amount;
    if (is_over) return Tell(statistics, took.count());
  }
}

}  // namespace
}  // namespace imap_load

int main(int argc, char** argv) {
  if (argc != 9 && argc != 10) {
    imap_load::Die("usage: imap_load PORT POP3_PORT CLIENTS SECONDS SEED mailbox|day|reads|fill USER PASSWORD [IP]");
  }
  imap_load::RunAll({.ip = argc == 10 ? argv[9] : "127.0.0.1",
                     .port = std::atoi(argv[1]),
                     .pop3_port = std::atoi(argv[2]),
                     .clients = std::atoi(argv[3]),
                     .amount = std::atoi(argv[4]),
                     .habit = argv[6],
                     .user = argv[7],
                     .password = argv[8]},
                    std::strtoull(argv[5], nullptr, 10));
}
