#include "app/commands.h"

#include <sstream>
#include <string>

#include <CLI/CLI.hpp>

#include "app/backup/commands.h"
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

}  // namespace

int RunCommandLine(int argc, const char* const* argv, Terminal terminal) {
  if (argc > 0) {
    if (const auto exit_code = RunByName(argv[0], {argv + 1, argv + argc}, terminal)) return *exit_code;
  }
  CLI::App root("Posthorn: a mail server with its own file system", "posthorn");
  root.fallthrough();  // Inherited: the common options may stand after the command.
  root.require_subcommand(1);
  root.footer(
      "Examples:\n"
      "  posthorn serve --config config/dev.toml\n"
      "  posthorn user add alice@example.test\n"
      "  posthorn queue list\n"
      "  posthorn trace alice@example.test --since 2h\n"
      "`posthorn COMMAND --help` shows the details. Exit codes: 0 done, 1 failed, 2 usage error, 75 the node is not "
      "running.");
  Invocation invocation(terminal);
  invocation.AddOptions(&root);
  AddServe(&root, &invocation);
  AddSubcommand(&root, &invocation, ConfigSubcommand());
  SetupSubcommand setup(&root, &invocation);
  for (const auto make :
       {DnsSubcommand,        DkimSubcommand,        AcmeSubcommand,        TlsReportsSubcommand,  UserSubcommand,
        DomainSubcommand,     AliasSubcommand,       MailingListSubcommand, AppPasswordSubcommand, RoleSubcommand,
        PolicySubcommand,     TokenSubcommand,       MigrateSubcommand,     QuarantineSubcommand,  AuditSubcommand,
        ForwardingSubcommand, OutOfOfficeSubcommand, SendAsSubcommand,      TeamSubcommand,        AclSubcommand,
        UndeleteSubcommand,   HoldSubcommand,        ComplianceSubcommand,  SieveSubcommand,       QueueSubcommand,
        ScheduledSubcommand,  TraceSubcommand,       WithdrawSubcommand,    FilterSubcommand,      ClusterSubcommand}) {
    AddSubcommand(&root, &invocation, make());
  }
  AddSendmail(&root, &invocation);
  for (const auto make : {StatusSubcommand, ReloadSubcommand, SearchSubcommand})
    AddSubcommand(&root, &invocation, make());
  BackupSubcommands backups(&root, &invocation);
  for (const auto make : {ImportSubcommand, ExportSubcommand, MffsSubcommand})
    AddSubcommand(&root, &invocation, make());
  AddVersion(&root, &invocation);
  AddCompletion(&root, &invocation);
  AddManPages(&root, &invocation);
  try {
    root.parse(argc, argv);
  } catch (const CLI::ParseError& error) {
    // Help comes as an "error" too, with code 0.
    if (error.get_exit_code() == 0) {
      std::ostringstream help;
      root.exit(error, help, *terminal.err);
      *terminal.out << WrapHelp(help.str(), TerminalColumns(*terminal.out));
      return kExitOk;
    }
    std::string why = HintAtCommand(root, argc, argv);
    if (why.empty()) why = Printable(error.what()) + "; run the command with --help to see how it is used";
    invocation.Warn("posthorn: " + why + "\n");
    return kExitUsage;
  }
  const int exit_code = invocation.Run();
  // Somebody may delete what he takes for saved: `posthorn queue cat ID > mail.eml`.
  if (exit_code != kExitOk || terminal.out->flush()) return exit_code;
  invocation.Warn("posthorn: the output could not be written completely; check whether its disk is full\n");
  return kExitFailed;
}

}  // namespace app
