#include "app/serve.h"

#include <cerrno>
#include <csignal>
#include <cstdio>
#include <filesystem>
#include <optional>

#include <boost/asio/signal_set.hpp>
#include <sys/stat.h>
#include <unistd.h>

#include "app/cli/node/config.h"
#include "app/commands.h"
#include "app/privileges.h"
#include "app/program_clock.h"
#include "app/sendmail/spool_folder.h"
#include "app/sendmail/spool_pickup.h"
#include "app/service_notifier.h"
#include "async/task_group.h"
#include "async/task_lock.h"
#include "base/check.h"
#include "base/journal.h"
#include "base/log.h"
#include "base/log_output.h"
#include "filter/decoder/decoder_main.h"
#include "node/addresses/address_sources.h"
#include "node/addresses/routes.h"
#include "node/allocator.h"
#include "node/config/config.h"
#include "node/config/config_environment.h"
#include "node/config/config_warnings.h"
#include "node/config/reloader.h"
#include "node/node.h"
#include "node/sessions/listeners.h"

namespace app {
namespace {

base::LogLevel LevelOf(const std::string& name) {
  if (name == "debug") return base::LogLevel::kDebug;
  if (name == "warning") return base::LogLevel::kWarning;
  if (name == "error") return base::LogLevel::kError;
  return base::LogLevel::kInfo;
}

using Signals = asio::basic_signal_set<async::Executor>;

// The Raft engine runs Go code on small stacks, which a handler without SA_ONSTACK may overflow (Go's os/signal). Go
// adds the flag only to handlers that exist when it is loaded, and Asio has no way to ask for it.
void AddSignal(Signals* signals, int signal) {
  signals->add(signal);
  struct sigaction action{};
  CHECK(::sigaction(signal, nullptr, &action) == 0);
  action.sa_flags |= SA_ONSTACK;
  CHECK(::sigaction(signal, &action, nullptr) == 0);
}

// One run of the program as a node. Lives on the stack of Serve().
struct ServeRun {
  std::string config_path;
  async::Shard* shard;
  const ProgramClock* clock;
  ServiceNotifier notifier{ServiceNotifier::FromEnvironment()};
  node::Node* node = nullptr;  // Once it serves.
  Signals* signals = nullptr;  // While it runs.
  // The disk was silent for so long that the volume became read-only, and answers again.
  bool disk_is_back = false;
  async::TaskLock reloading{shard->executor()};
  int exit_code = 0;
  bool starts_anew = false;
};

void Fail(ServeRun* run, const std::string& sentence, int exit_code = kExitFailed) {
  std::fprintf(stderr, "%sposthorn: %s\n", std::string(base::JournalPrefix(base::LogLevel::kError)).c_str(),
               sentence.c_str());
  run->notifier.Status(sentence);  // `systemctl status` shows it until the next start.
  run->exit_code = exit_code;
}

// What is wrong with the file itself, whatever the machine has: a start that is tried again finds the same.
base::Result<> CheckTexts(node::NodeConfig config) {
  for (const routing::Problem& problem : node::CheckListenAddresses(config)) {
    return base::Error(base::Errc::kInvalid, problem.ToString());
  }
  for (node::NextHopConfig& hop : config.next_hops) {
    hop.ca_file.clear();
    hop.password_file.clear();
    hop.oauth = {};
  }
  RETURN_IF_ERROR(node::ReadRoutes(config));
  routing::Sources addresses = node::AddressSources(config);
  addresses.alias_files.clear();
  addresses.virtual_files.clear();
  addresses.sender_login_files.clear();
  addresses.relay_recipient_files.clear();
  RETURN_IF_ERROR(routing::AddressBook::Load(addresses));
  return {};
}

// Without it the node serves as well, and the log tells what is missing (app/sendmail/spool_pickup.h).
void MakeSpool(const node::NodeConfig& config) {
  base::Ignore(SpoolFolder(config.SpoolFolder()).Make());
}

void ReportEnvironment(const node::NodeConfig& config) {
  const std::vector<node::EnvironmentSetting> settings = node::SettingsOfProcess();
  if (!settings.empty()) base::LogInfo("config_from_environment", {{"keys", node::JoinKeys(settings, ",")}});
  if (const auto recorded = node::RecordEnvironment(config, settings); !recorded) {
    base::LogWarning("environment_not_recorded",
                     {{"why", recorded.error().message()},
                      {"do", "fix that and restart; until then backups lack the keys from the environment"}});
  }
}

// Gives all that root made to the user, and becomes it.
base::Result<> GiveUpRoot(const ServeRun& run, const node::NodeConfig& config, const std::string& volume_file,
                          const RunAs& user) {
  RETURN_IF_ERROR(HandOver(config.data_folder, user));
  MakeSpool(config);
  RETURN_IF_ERROR(HandOver(config.SpoolFolder(), user));
  RETURN_IF_ERROR(HandOverFile(volume_file, user));
  RETURN_IF_ERROR(BecomeUser(user));
  base::LogInfo("became_user", {{"user", user.name}, {"uid", user.user_id}, {"gid", user.group_id}});
  // Better found now than at the reload in two months.
  if (::access(run.config_path.c_str(), R_OK) != 0) {
    base::LogWarning("config_unreadable",
                     {{"path", run.config_path},
                      {"why", base::ErrnoError("read it as " + user.name, errno).message()},
                      {"do", "give it to the user's group (chgrp, chmod 0640): without that no reload succeeds"}});
  }
  return {};
}

// Whether `posthorn config check` refuses the files, too: another start would find the same. What is not there may
// come, with a disk that is mounted late.
bool IsOfConfig(const ServeRun& run, const base::Error& error) {
  const bool may_be = error.code() == base::Errc::kInvalid || error.code() == base::Errc::kDenied;
  return may_be && !CheckConfigFile(run.config_path).empty();
}

async::Task<base::Result<node::ConfigChanges>> ReadConfigAgain(ServeRun* run) {
  ASSIGN_OR_CO_RETURN(node::NodeConfig config, node::LoadConfig(run->config_path));
  const base::LogLevel level = LevelOf(config.log_level);
  ASSIGN_OR_CO_RETURN(node::ConfigChanges changes, co_await run->node->Reload(std::move(config)));
  base::SetLogLevel(level);
  co_return changes;
}

// For SIGHUP and for the command `reload`, one at a time: what was read last is in force at the end.
async::Task<base::Result<node::ConfigChanges>> ReloadNode(ServeRun* run) {
  const async::TaskLock::Held held = co_await run->reloading.Take();
  run->notifier.Reloading();
  auto reloaded = co_await ReadConfigAgain(run);
  if (!reloaded) {
    base::LogError("reload_failed",
                   {{"why", reloaded.error().message()},
                    {"do", "fix the file and reload again; the configuration in force has not changed"}});
  }
  run->notifier.Ready(reloaded ? "Serving" : "Serving with the old configuration: " + reloaded.error().message());
  co_return reloaded;
}

// What was under way when the disk fell silent is in doubt, and only a start finds out: so the node ends, and is
// started anew.
void OnDiskIsBack(ServeRun* run) {
  run->disk_is_back = true;
  if (run->signals != nullptr) run->signals->cancel();
}

// Until a signal ends it, or the disk is back.
async::Task<void> HandleSignals(ServeRun* run, Signals* signals) {
  while (!run->disk_is_back) {
    const auto [error, signal] = co_await signals->async_wait(async::as_result);
    if (error) continue;  // Cancelled.
    if (signal != SIGHUP) {
      base::LogInfo("stopping", {{"signal", signal}});
      co_return;
    }
    base::Ignore(co_await ReloadNode(run));  // The log tells.
  }
}

// Runs a node from its start to the signal that ends it; leaves the exit code.
async::Task<void> RunNode(ServeRun* run, node::NodeConfig config, std::optional<RunAs> user) {
  // The others end a process that is starting at once, which the next start makes good: it may take long, and is no
  // time to wait for.
  Signals signals(run->shard->executor());
  AddSignal(&signals, SIGHUP);
  async::TaskGroup signs_of_life(run->shard->executor(), "watchdog");
  node::NodeWorld world{.shard = run->shard, .clock = run->clock, .device = nullptr};
  if (run->clock->is_movable()) world.tick = std::chrono::milliseconds(5);
  world.volume_options.answers_again = [run] { OnDiskIsBack(run); };
  if (user) {
    world.on_opened = [run, config, user = *user](const std::string& volume_file) {
      return GiveUpRoot(*run, config, volume_file, user);
    };
  }
  const node::NodeConfig spooled = config;
  world.reload = [run] { return ReloadNode(run); };
  world.read_config = [run] { return node::LoadConfig(run->config_path); };
  world.program = filter::decoder::kOwnProgram;
  world.config_path = std::filesystem::absolute(run->config_path).string();
  world.on_progress = [run](const std::string& sentence) { run->notifier.Status(sentence); };
  run->notifier.Status("Starting");
  auto node = co_await node::Node::Start(std::move(config), std::move(world));
  if (!node) {
    Fail(run, node.error().message(), IsOfConfig(*run, node.error()) ? kExitBadConfig : kExitFailed);
    run->shard->Abort();
    co_return;
  }
  AddSignal(&signals, SIGINT);
  AddSignal(&signals, SIGTERM);
  run->node = node->get();
  MakeSpool(spooled);
  ReportEnvironment(spooled);
  // A log collector expects nothing but JSON there.
  if (spooled.log_output != "stdout" || spooled.log_format != "json") std::fputs((*node)->Welcome().c_str(), stdout);
  std::fflush(stdout);
  run->notifier.Ready("Serving");
  signs_of_life.Spawn(run->notifier.KeepAlive());
  SpoolPickup spool(run->shard->executor(), (*node)->clock(), spooled);
  spool.Start();
  run->signals = &signals;
  co_await HandleSignals(run, &signals);
  run->signals = nullptr;
  // Only systemd can give it root's rights again, for its ports and its disk.
  run->starts_anew = run->disk_is_back && !run->notifier.is_heard();
  signals.async_wait([run](boost::system::error_code is_cancelled, int signal) {
    if (!is_cancelled && signal != SIGHUP) run->starts_anew = false;
  });
  run->notifier.Stopping();
  spool.BeginStop();
  const auto stopped = co_await (*node)->Stop();
  co_await spool.Stop();
  if (run->starts_anew) {
    base::LogInfo("starting_anew", {{"why", "the disk did not answer for a while and answers again"}});
  } else if (run->disk_is_back) {
    Fail(run, "the disk did not answer for a while and answers again: the node exits in order to be restarted");
  } else if (!stopped) {
    Fail(run, "stopped, but " + stopped.error().message());
  }
  co_await signs_of_life.Stop();
  node->reset();
  run->shard->Abort();
}

// The exit code. Nothing: the node is to be started anew.
std::optional<int> ServeOnce(const std::string& config_path) {
  const ProgramClock clock;
  async::Shard shard("core");
  ServeRun run{.config_path = config_path, .shard = &shard, .clock = &clock};
  auto config = node::LoadConfig(config_path);
  if (config) {
    auto checked = CheckTexts(*config);
    if (checked) checked = node::CheckFirstStart(*config);
    if (!checked) config = std::move(checked).error();
  }
  if (!config) {
    Fail(&run, config.error().message(), kExitBadConfig);
    return run.exit_code;
  }
  // Whoever reads the log (`posthorn serve 2>&1 | logger`) may end before the node does.
  std::signal(SIGPIPE, SIG_IGN);
  // Before the first thread and the first line of the log, which has one.
  ::umask(0077);
  auto user = WhomToBecome(*config);
  if (user && *user) {
    if (auto forbidden = ForbidNewPrivileges(); !forbidden) user = std::move(forbidden).error();
  }
  if (!user) {
    Fail(&run, user.error().message(), kExitBadConfig);
    return run.exit_code;
  }
  base::SetLogLevel(LevelOf(config->log_level));
  base::SetLogOutput({.is_json = config->log_format == "json", .is_stdout = config->log_output == "stdout"});
  shard.WatchSteps(std::chrono::milliseconds(config->log_steps_over_ms));
  RaiseLimits();
  // As many again for files, and for connections to other servers.
  ReserveDescriptors(2 * static_cast<std::uint64_t>(config->limits_connections));
  asio::co_spawn(shard.context(), RunNode(&run, *std::move(config), *std::move(user)),
                 [](const std::exception_ptr& error) {
                   if (error) std::rethrow_exception(error);
                 });
  shard.RunHere();
  return run.starts_anew ? std::nullopt : std::optional(run.exit_code);
}

}  // namespace

int Serve(const std::string& config_path) {
  node::PreferHugePages();
  for (;;) {
    if (const std::optional<int> exit_code = ServeOnce(config_path)) return *exit_code;
  }
}

}  // namespace app
