#include "app/commands.h"

#include <memory>
#include <optional>
#include <sstream>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>

#include "app/backup/commands.h"
#include "app/backup/restore_command.h"
#include "app/cli/completion.h"
#include "app/cli/hint.h"
#include "app/cli/invocation.h"
#include "app/cli/man_pages.h"
#include "app/cli/setup/setup.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "app/mffs/commands.h"
#include "app/sendmail/sendmail.h"
#include "app/serve.h"
#include "node/version.h"

namespace app {
namespace {

void AddServe(CLI::App* root, Invocation* invocation) {
  CLI::App* const serve =
      root->add_subcommand("serve", "Run a node in the foreground until SIGINT or SIGTERM; SIGHUP reloads");
  serve->footer(
      "Example:\n"
      "  posthorn serve --config /etc/posthorn/posthorn.toml\n"
      "Exit codes: 0 stopped by a signal, 78 invalid configuration, 1 any other failure to start.");
  invocation->SetAction(serve, [invocation] { return Serve(invocation->ConfigPath()); });
}

int PrintVersion(const Invocation& invocation) {
  const node::BuildFacts build = node::Build();
  if (invocation.is_json()) {
    return invocation.PrintJson(
        {{"version", build.version}, {"compiler", build.compiler}, {"build_type", build.build_type}});
  }
  invocation.out() << "posthorn " << build.version << "\ncompiler: " << build.compiler
                   << "\nbuild type: " << build.build_type << '\n';
  return kExitOk;
}

void AddVersion(CLI::App* root, Invocation* invocation) {
  CLI::App* const version = root->add_subcommand("version", "Print version, compiler and build type");
  version->footer("Examples:\n  posthorn version\n  posthorn version --json");
  invocation->SetAction(version, [invocation] { return PrintVersion(*invocation); });
}

// Each of these three declares a command to the parser, and returns the object, if any, that its options are parsed
// into.
template <Subcommand (*Make)()>
std::shared_ptr<void> ByTable(CLI::App* root, Invocation* invocation) {
  AddSubcommand(root, invocation, Make());
  return nullptr;
}

template <void (*Add)(CLI::App*, Invocation*)>
std::shared_ptr<void> ByFunction(CLI::App* root, Invocation* invocation) {
  Add(root, invocation);
  return nullptr;
}

template <class Command>
std::shared_ptr<void> ByClass(CLI::App* root, Invocation* invocation) {
  return std::make_shared<Command>(root, invocation);
}

struct TopCommand {
  const char* name;
  std::shared_ptr<void> (*declare)(CLI::App* root, Invocation* invocation);
};

struct TopTopic {
  const char* heading;  // An empty heading hides its commands.
  std::vector<TopCommand> commands;
};

// Returns all commands of the program, in the order of --help.
std::vector<TopTopic> TopTopics() {
  return {
      {"Daily work",
       {{"status", ByTable<StatusSubcommand>},
        {"queue", ByTable<QueueSubcommand>},
        {"trace", ByTable<TraceSubcommand>},
        {"user", ByTable<UserSubcommand>},
        {"quarantine", ByTable<QuarantineSubcommand>},
        {"backup", ByClass<BackupSubcommands>},
        {"restore", ByClass<RestoreCommand>},
        {"reload", ByTable<ReloadSubcommand>}}},
      {"Setting up and running a site",
       {{"setup", ByClass<SetupSubcommand>},
        {"serve", ByFunction<AddServe>},
        {"config", ByTable<ConfigSubcommand>},
        {"domain", ByTable<DomainSubcommand>},
        {"dns", ByTable<DnsSubcommand>},
        {"dkim", ByTable<DkimSubcommand>},
        {"safety", ByTable<SafetySubcommand>},
        {"acme", ByTable<AcmeSubcommand>},
        {"tls-reports", ByTable<TlsReportsSubcommand>},
        {"cluster", ByTable<ClusterSubcommand>}}},
      {"Addresses and mailboxes",
       {{"alias", ByTable<AliasSubcommand>},
        {"list", ByTable<MailingListSubcommand>},
        {"team", ByTable<TeamSubcommand>},
        {"acl", ByTable<AclSubcommand>},
        {"calendar", ByTable<CalendarSubcommand>},
        {"send-as", ByTable<SendAsSubcommand>},
        {"forwarding", ByTable<ForwardingSubcommand>},
        {"out-of-office", ByTable<OutOfOfficeSubcommand>},
        {"sieve", ByTable<SieveSubcommand>}}},
      {"Mail and the spam filter",
       {{"filter", ByTable<FilterSubcommand>},
        {"undelete", ByTable<UndeleteSubcommand>},
        {"withdraw", ByTable<WithdrawSubcommand>},
        {"scheduled", ByTable<ScheduledSubcommand>},
        {"search", ByTable<SearchSubcommand>},
        {"sendmail", ByFunction<AddSendmail>}}},
      {"Access and compliance",
       {{"role", ByTable<RoleSubcommand>},
        {"policy", ByTable<PolicySubcommand>},
        {"app-password", ByTable<AppPasswordSubcommand>},
        {"token", ByTable<TokenSubcommand>},
        {"audit", ByTable<AuditSubcommand>},
        {"hold", ByTable<HoldSubcommand>},
        {"compliance", ByTable<ComplianceSubcommand>}}},
      {"Migration and tools",
       {{"migrate", ByTable<MigrateSubcommand>},
        {"import", ByTable<ImportSubcommand>},
        {"export", ByTable<ExportSubcommand>},
        {"mffs", ByTable<MffsSubcommand>},
        {"version", ByFunction<AddVersion>},
        {"completion", ByFunction<AddCompletion>}}},
      {"", {{"man", ByFunction<AddManPages>}}},
  };
}

// One attempt to parse the arguments and to run the command that they name. It borrows the arguments.
class CommandLine {
 public:
  CommandLine(int argc, const char* const* argv, Terminal terminal) : argc_(argc), argv_(argv), invocation_(terminal) {}

  // Declares only the commands whose names are among the arguments, which is all that a correct command line needs.
  // It returns nothing, and has printed nothing, if the answer is help or a usage error, or needs all commands.
  std::optional<int> RunWithNamedCommands();
  int RunWithAllCommands();

 private:
  void DeclareCommands();
  int RunParsed();

  int argc_;
  const char* const* argv_;
  CLI::App root_{"Posthorn: a mail server with its own file system", "posthorn"};
  Invocation invocation_;
  std::vector<std::shared_ptr<void>> commands_;  // This is their only owner; shared_ptr erases their types.
};

std::optional<int> CommandLine::RunWithNamedCommands() {
  if (argc_ == 0) return std::nullopt;
  invocation_.DeclareOnly({argv_ + 1, argv_ + argc_});
  if (invocation_.Declares("complete") || invocation_.Declares("man")) return std::nullopt;
  DeclareCommands();
  try {
    root_.parse(argc_, argv_);
  } catch (const CLI::ParseError&) {
    return std::nullopt;
  }
  return RunParsed();
}

int CommandLine::RunWithAllCommands() {
  DeclareCommands();
  try {
    root_.parse(argc_, argv_);
  } catch (const CLI::ParseError& error) {
    // Help comes as an "error" too, with code 0.
    if (error.get_exit_code() == 0) {
      std::ostringstream help;
      root_.exit(error, help, *invocation_.terminal().err);
      invocation_.out() << WrapHelp(help.str(), TerminalColumns(invocation_.out()));
      return kExitOk;
    }
    std::string why = HintAtCommand(root_, argc_, argv_);
    if (why.empty()) why = Printable(error.what()) + "; run the command with --help to see how it is used";
    invocation_.Warn("posthorn: " + why + "\n");
    return kExitUsage;
  }
  return RunParsed();
}

void CommandLine::DeclareCommands() {
  root_.fallthrough();  // Inherited: the common options may stand after the command.
  root_.require_subcommand(1);
  root_.footer(
      "Examples:\n"
      "  posthorn serve --config config/dev.toml\n"
      "  posthorn user add alice@example.test\n"
      "  posthorn queue list\n"
      "  posthorn trace alice@example.test --since 2h\n"
      "`posthorn COMMAND --help` shows the details. Exit codes: 0 done, 1 failed, 2 usage error, 75 the node is not "
      "running.");
  invocation_.AddOptions(&root_);
  for (const TopTopic& topic : TopTopics()) {
    for (const TopCommand& command : topic.commands) {
      if (!invocation_.Declares(command.name)) continue;
      commands_.push_back(command.declare(&root_, &invocation_));
      root_.get_subcommand(command.name)->group(topic.heading);
    }
  }
}

int CommandLine::RunParsed() {
  const int exit_code = invocation_.Run();
  // Somebody may delete what he takes for saved: `posthorn queue cat ID > mail.eml`.
  if (exit_code != kExitOk || invocation_.out().flush()) return exit_code;
  invocation_.Warn("posthorn: the output could not be written completely; check whether its disk is full\n");
  return kExitFailed;
}

}  // namespace

int RunCommandLine(int argc, const char* const* argv, Terminal terminal) {
  if (argc > 0) {
    if (const auto exit_code = RunByName(argv[0], {argv + 1, argv + argc}, terminal)) return *exit_code;
  }
  if (const auto exit_code = CommandLine(argc, argv, terminal).RunWithNamedCommands()) return *exit_code;
  return CommandLine(argc, argv, terminal).RunWithAllCommands();
}

}  // namespace app
