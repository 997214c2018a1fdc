// ill_clients: clients of the server on this machine that are broken or mean no mail, as many as open files allow: some
// keep silent, some stop in the middle of a mail, some talk nonsense, some hang up at once. Each comes again.
// bench/protocols/flood.py runs it beside mail_load.
#include <algorithm>
#include <array>
#include <cstdio>
#include <string>

#include <fmt/format.h>

#include "async/run_to_end.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "base/random.h"
#include "command_line.h"
#include "net/connector.h"
#include "net/deadline_sweep.h"
#include "open_files.h"
#include "smtp/client/wire.h"

namespace {

using async::Task;
using std::chrono::seconds;

enum class Manner : std::uint8_t { kSilent, kStopsHalfWay, kTalksNonsense, kHangsUp };

// Longer than any server waits for a client.
constexpr seconds kForever{3600};
// Before a client comes, on average, and between two lines of nonsense.
constexpr seconds kPause{1};
constexpr std::size_t kNonsenseBytes = 500;

struct Arguments {
  std::uint16_t port = 0;
  std::uint32_t connections = 0;
  std::uint32_t clients = 1000;
  double after = 0;
  double seconds = 10;
};

// Thread: one shard, that of the executor. Run() once.
class IllClients {
 public:
  IllClients(async::Executor executor, const Arguments& arguments)
      : arguments_(arguments), sweep_(executor, &clock_), clients_(executor, "clients"), timer_(executor) {}

  Task<base::Result<>> Run() {
    sweep_.Start();
    co_await Sleep(arguments_.after);
    for (std::uint32_t i = 0; i < arguments_.connections; ++i) clients_.Spawn(ComeAgainAndAgain(i));
    co_await Sleep(arguments_.seconds);
    const std::uint32_t open_at_end = open_;
    co_await clients_.Stop();
    co_await sweep_.Stop();
    std::printf("{\"opened\": %llu, \"failed\": %llu, \"open_most\": %u, \"open_at_end\": %u}\n", opened_, failed_,
                open_most_, open_at_end);
    co_return base::Result<>();
  }

 private:
  // Counts a connection for as long as it is open, also if its task is cancelled.
  class Open {
   public:
    explicit Open(IllClients* all) : all_(all) {
      all_->opened_ += 1;
      all_->open_most_ = std::max(all_->open_most_, ++all_->open_);
    }
    ~Open() { all_->open_ -= 1; }
    Open(const Open&) = delete;
    Open& operator=(const Open&) = delete;

   private:
    IllClients* all_;
  };

  Task<void> Sleep(double for_seconds) {
    timer_.expires_after(
        std::chrono::duration_cast<std::chrono::nanoseconds>(std::chrono::duration<double>(for_seconds)));
    co_await timer_.async_wait(async::as_result);
  }

  Task<void> ComeAgainAndAgain(std::uint32_t number) {
    // They are not those of mail_load.
    const std::uint32_t client = number % arguments_.clients;
    const std::string address = fmt::format("127.2.{}.{}", client / 250, client % 250 + 1);
    async::SteadyTimer pause(co_await asio::this_coro::executor);
    for (base::Random random(number);;) {
      // They do not know of each other.
      pause.expires_after(std::chrono::microseconds(random.Below(2 * std::chrono::microseconds(kPause).count())));
      co_await pause.async_wait(async::use_task);
      auto connection = co_await net::Connect(
          {.ip = "127.0.0.1", .port = arguments_.port, .source_ip = address, .timeout = seconds(30)}, &sweep_);
      if (connection) {
        const Open open(this);
        smtp::Wire wire(*std::move(connection));
        co_await Behave(static_cast<Manner>(number % 4), &wire, &random);
      } else {
        failed_ += 1;
      }
    }
  }

  // Ends when the server has closed the connection, or when the client wants no more.
  static Task<void> Behave(Manner manner, smtp::Wire* wire, base::Random* random) {
    if (manner == Manner::kHangsUp) co_return;
    if (!co_await wire->ReadReply(kForever)) co_return;
    if (manner == Manner::kStopsHalfWay) co_await BeginMail(wire);
    if (manner == Manner::kTalksNonsense) co_await TalkNonsense(wire, random);
    while (co_await wire->ReadReply(kForever)) {
    }
  }

  static Task<void> BeginMail(smtp::Wire* wire) {
    const std::array<std::string, 4> commands{"EHLO ill.test\r\n", "MAIL FROM:<ill@ill.test>\r\n",
                                              "RCPT TO:<1user@bench.test>\r\n", "DATA\r\n"};
    for (const std::string& command : commands) {
      const auto reply = co_await wire->Ask(command, kForever);
      if (!reply || reply->code >= 400) co_return;
    }
    co_await wire->Write("Subject: half of a mail\r\n\r\nIt begins, and", kForever);
  }

  static Task<void> TalkNonsense(smtp::Wire* wire, base::Random* random) {
    async::SteadyTimer pause(co_await asio::this_coro::executor);
    while (wire->is_open()) {
      std::string line(kNonsenseBytes, ' ');
      for (char& letter : line) letter = static_cast<char>('!' + random->Below(90));
      if (!co_await wire->Ask(line + "\r\n", kForever)) co_return;
      pause.expires_after(kPause);
      co_await pause.async_wait(async::use_task);
    }
  }

  Arguments arguments_;
  base::SystemClock clock_;
  net::DeadlineSweep sweep_;
  async::TaskGroup clients_;
  async::SteadyTimer timer_;
  unsigned long long opened_ = 0;
  unsigned long long failed_ = 0;
  std::uint32_t open_ = 0;
  std::uint32_t open_most_ = 0;
};

}  // namespace

int main(int argc, char** argv) {
  Arguments arguments;
  CLI::App app("Clients of the mail server on this machine that are broken or mean no mail.");
  app.add_option("--port", arguments.port, "of the server on 127.0.0.1")->required();
  app.add_option("--connections", arguments.connections, "at a time; 0: as many as open files allow");
  app.add_option("--clients", arguments.clients, "addresses that they come from");
  app.add_option("--after", arguments.after, "seconds until they come");
  app.add_option("--seconds", arguments.seconds, "for how long they come");
  CLI11_PARSE(app, argc, argv);
  const std::uint32_t allowed = bench::AllowOpenFiles();
  arguments.connections = arguments.connections == 0 ? allowed : std::min(arguments.connections, allowed);
  async::Shard shard("ill_clients");
  IllClients clients(shard.executor(), arguments);
  return async::RunToEnd(&shard, clients.Run()) ? 0 : 1;
}
