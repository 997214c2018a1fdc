// mail_load: mail for the server on this machine, in an open loop: each mail comes when it is due, whether the server
// keeps up or not. With --sessions in a closed one: so many clients, each with its next mail when the last is answered.
// bench/filter/overload.py runs it and reads the ledger.
#include <cstdio>
#include <limits>
#include <optional>
#include <string>

#include <fmt/format.h>

#include "async/deadline.h"
#include "async/processor_time.h"
#include "async/run_to_end.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "client_tls.h"
#include "command_line.h"
#include "hosts.h"
#include "ledger.h"
#include "mail_plan.h"
#include "mail_text.h"
#include "net/deadline_sweep.h"
#include "open_files.h"
#include "sender.h"

namespace {

using async::Task;
using std::chrono::nanoseconds;
using std::chrono::steady_clock;

struct Arguments {
  bench::PlanOptions plan;
  bench::SenderOptions sender;
  double seconds = 10;
  std::uint32_t sessions = 0;
  std::uint32_t connections_max = 0;
  std::uint32_t attempts_max = 1;
  std::uint32_t retry_seconds = 1;
  std::uint32_t mails_max = std::numeric_limits<std::uint32_t>::max();
  bench::ClientTlsOptions tls;
  std::string hosts;
  std::string ledger;
  std::string name = "m";
  std::string mails;
};

// Begins when it is made. Thread: one shard, that of the executor. Borrows the text. Run() once.
class Load {
 public:
  Load(async::Executor executor, const Arguments& arguments, const bench::MailText* text)
      : arguments_(arguments),
        plan_(arguments.plan),
        sweep_(executor, &clock_),
        sender_(arguments.sender, text, &sweep_),
        mails_(executor, "mails"),
        has_place_(executor),
        ledger_(clock_.WallNow()),
        began_(steady_clock::now()) {}

  Task<base::Result<>> Run() {
    sweep_.Start();
    if (arguments_.sessions > 0) {
      for (std::uint32_t i = 0; i < arguments_.sessions; ++i) mails_.Spawn(SendOneAfterTheOther());
    } else {
      co_await SendWhenDue();
    }
    co_await mails_.Join();
    co_await sweep_.Stop();
    co_return ledger_.WriteTo(arguments_.ledger);
  }

  std::size_t mails() const { return ledger_.size(); }
  std::uint32_t late() const { return late_; }

 private:
  nanoseconds Now() const { return steady_clock::now() - began_; }
  bool IsOver(nanoseconds time) const { return time >= std::chrono::duration<double>(arguments_.seconds); }

  Task<void> SendWhenDue() {
    async::SteadyTimer timer(co_await asio::this_coro::executor);
    for (bench::PlannedMail mail = plan_.Next(); !IsOver(mail.due); mail = plan_.Next()) {
      if (mail.due > Now()) {
        timer.expires_at(began_ + mail.due);
        co_await timer.async_wait(async::as_result);
      }
      if (under_way_ >= arguments_.connections_max) late_ += 1;
      while (under_way_ >= arguments_.connections_max) co_await has_place_.Wait();
      under_way_ += 1;
      mails_.Spawn(SendInItsPlace(mail));
    }
  }

  Task<void> SendInItsPlace(bench::PlannedMail mail) {
    co_await Send(mail);
    under_way_ -= 1;
    has_place_.NotifyAll();
  }

  Task<void> SendOneAfterTheOther() {
    while (!IsOver(Now())) {
      bench::PlannedMail mail = plan_.Next();
      if (mail.number >= arguments_.mails_max) break;
      mail.due = Now();
      co_await Send(mail);
    }
  }

  Task<void> Send(bench::PlannedMail mail) {
    bench::Attempt attempt{.began = mail.due, .answer = co_await sender_.Send(mail)};
    while (mail.kind == bench::Kind::kGood && attempt.answer.is_put_off() && attempt.number < arguments_.attempts_max) {
      co_await async::Sleep(std::chrono::seconds(arguments_.retry_seconds));
      attempt.number += 1;
      attempt.began = Now();
      attempt.answer = co_await sender_.Send(mail);
    }
    ledger_.Add(mail, attempt, Now());
  }

  Arguments arguments_;
  base::SystemClock clock_;
  bench::MailPlan plan_;
  net::DeadlineSweep sweep_;
  bench::Sender sender_;
  async::TaskGroup mails_;
  async::Notifier has_place_;
  bench::Ledger ledger_;
  steady_clock::time_point began_;
  std::uint32_t under_way_ = 0;
  std::uint32_t late_ = 0;  // Mails that had to wait here, since too many were under way.
};

void AddOptions(CLI::App* app, Arguments* arguments) {
  app->add_option("--port", arguments->sender.port, "of the server on 127.0.0.1")->required();
  app->add_option("--ledger", arguments->ledger, "CSV file that gets a line a mail")->required();
  app->add_option("--seconds", arguments->seconds, "for how long mails come");
  app->add_option("--rate", arguments->plan.mails_per_second, "mails a second, on average");
  app->add_option("--sessions", arguments->sessions, "so many clients without a pause, in place of --rate");
  app->add_option("--spam", arguments->plan.spam_share, "share of spam, 0 to 1");
  app->add_option("--misjudged", arguments->plan.misjudged_share, "share of mails whose verdict is wrong, 0 to 1");
  app->add_option("--attempts", arguments->attempts_max, "of good mail that gets 4xx");
  app->add_option("--retry-seconds", arguments->retry_seconds, "between these attempts");
  app->add_option("--mails-max", arguments->mails_max, "with --sessions: ends after so many mails");
  app->add_option("--size", arguments->plan.size_bytes, "bytes of each mail; 0: the sizes of SPECmail2001");
  app->add_option("--recipients", arguments->plan.recipients, "of each mail; 0: as SPECmail2001");
  app->add_option("--accounts", arguments->plan.accounts, "that get mail: 1user@bench.test and on");
  app->add_option("--first-account", arguments->sender.first_account, "in place of 1");
  app->add_option("--name", arguments->name, "the mails come from NAME1@src.test and on");
  app->add_option("--clients", arguments->plan.clients, "addresses that the mail comes from");
  app->add_option("--spam-clients", arguments->plan.spam_clients, "other addresses that all spam comes from");
  app->add_option("--new", arguments->plan.new_share, "share of good mail from an address that sends no other");
  app->add_flag("--in-turn", arguments->plan.takes_turns, "the addresses of --clients send one after the other");
  app->add_option("--hosts", arguments->hosts, "file with each client's address, name, domain and mails");
  app->add_option("--tls", arguments->tls.certificate, "STARTTLS, with this kind of the server's certificate")
      ->check(CLI::IsMember({"ecdsa", "rsa"}));
  app->add_option("--groups", arguments->tls.groups, "key exchanges to offer, as OpenSSL lists them");
  app->add_flag("--resume", arguments->tls.resumes, "resumes TLS sessions");
  app->add_option("--mails", arguments->mails, "folder with mails to send: files in good/ and spam/");
  app->add_option("--seed", arguments->plan.seed, "the same seed gives the same mails");
  app->add_option("--connections-max", arguments->connections_max,
                  "under way at a time; 0: as many as open files allow");
}

// Prints one line of JSON.
base::Result<> RunLoad(Arguments arguments) {
  bench::MailText text(arguments.name, arguments.plan.seed);
  if (!arguments.mails.empty()) RETURN_IF_ERROR(text.ReadMails(arguments.mails));
  bench::Hosts hosts(arguments.name);
  if (!arguments.hosts.empty()) {
    RETURN_IF_ERROR(hosts.Read(arguments.hosts));
    arguments.sender.hosts = &hosts;
  }
  bench::ClientTls tls;
  if (!arguments.tls.certificate.empty()) {
    ASSIGN_OR_RETURN(arguments.sender.tls, tls.MakeContext(arguments.tls));
  }
  async::Shard shard("load");
  const nanoseconds before = async::ProcessorTime();
  Load load(shard.executor(), arguments, &text);
  RETURN_IF_ERROR(async::RunToEnd(&shard, load.Run()));
  const std::chrono::duration<double> used = async::ProcessorTime() - before;
  fmt::print("{{\"mails\": {}, \"late\": {}, \"cpu_seconds\": {}, \"handshakes\": {}}}\n", load.mails(), load.late(),
             used.count(), tls.ToJson());
  return {};
}

}  // namespace

int main(int argc, char** argv) {
  Arguments arguments;
  CLI::App app("Loads the mail server on this machine.");
  AddOptions(&app, &arguments);
  CLI11_PARSE(app, argc, argv);
  arguments.sender.accounts = arguments.plan.accounts;
  const std::uint32_t allowed = bench::AllowOpenFiles();
  if (arguments.connections_max == 0 || arguments.connections_max > allowed) arguments.connections_max = allowed;
  const base::Result<> done = RunLoad(std::move(arguments));
  if (done) return 0;
  std::fprintf(stderr, "mail_load: %s\n", done.error().message().c_str());
  return 1;
}
