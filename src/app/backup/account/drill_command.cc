#include "app/backup/account/drill_command.h"

#include <algorithm>
#include <cstdint>
#include <filesystem>
#include <sstream>
#include <system_error>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "accounts/site.h"
#include "admin/control/json_values.h"
#include "app/backup/account/drill.h"
#include "app/backup/site/run_owner.h"
#include "app/cli/progress_bar.h"
#include "app/cli/text.h"
#include "base/counted.h"
#include "base/size.h"
#include "mail/ascii.h"
#include "salvage/segments/backup_io.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

std::string PathOfDrillPosition(const node::NodeConfig& config) {
  return config.data_folder + "/drill-position";
}

// Without the file a drill begins with the first account.
DrillPosition ReadDrillPosition(const node::NodeConfig& config) {
  std::istringstream text(salvage::ReadWholeFile(PathOfDrillPosition(config)).value_or(""));
  std::uint64_t account = 0;
  std::uint64_t message = 0;
  text >> account >> message;
  return {store::AccountId(account), message};
}

Result<> WriteDrillPosition(const node::NodeConfig& config, const DrillPosition& position) {
  namespace fs = std::filesystem;
  const std::string path = PathOfDrillPosition(config);
  // Drills run both as root and as the node's user, who can replace a file of root's but not write to it.
  std::error_code ignored;
  fs::remove(path, ignored);
  RETURN_IF_ERROR(salvage::WriteDurableFile(path, fmt::format("{} {}\n", position.account.value(), position.message)));
  fs::permissions(path, fs::perms::others_read, fs::perm_options::add | fs::perm_options::nofollow, ignored);
  return {};
}

json::object ToJson(const std::string& run, const DrillReport& report) {
  json::array accounts;
  for (const DrillReport::Account& account : report.accounts) {
    accounts.push_back(json::object{{"id", accounts::KeyOf(account.id)},
                                    {"address", admin::JsonText(account.address)},
                                    {"mails_compared", account.mails_compared},
                                    {"mails_gone", account.mails_gone},
                                    {"bytes", account.bytes},
                                    {"complete", !account.next_message},
                                    {"problems", admin::JsonTexts(account.problems)}});
  }
  return {{"run", admin::JsonText(run)},     {"passed", report.AllProblems().empty()},
          {"accounts", std::move(accounts)}, {"problems", admin::JsonTexts(report.problems)},
          {"files", report.files},           {"bytes", report.bytes}};
}

int ReportDrill(const Invocation& invocation, const DrillReport& report, bool is_quiet, BackupOutcome* outcome) {
  outcome->bytes = report.bytes;
  outcome->accounts = report.accounts.size();
  outcome->problems = report.AllProblems();
  for (const DrillReport::Account& account : report.accounts) outcome->messages += account.mails_compared;
  for (const std::string& problem : outcome->problems) invocation.Warn("posthorn: " + Printable(problem) + "\n");
  const bool has_passed = outcome->problems.empty();
  if (invocation.is_json()) {
    invocation.PrintJson(ToJson(outcome->run, report));
  } else if (has_passed && !is_quiet) {
    invocation.Print(
        fmt::format("backup {} has passed the drill: read {} and {} of {}, and compared {} with the site\n",
                    outcome->run, base::Counted(report.files, "file"), ReadableBytes(report.bytes),
                    base::Counted(outcome->accounts, "account"), base::Counted(outcome->messages, "mail")));
  }
  if (has_passed) return kExitOk;
  invocation.Warn(fmt::format(
      "posthorn: backup {} has failed the drill; take a new backup, and run `posthorn backup verify`\n", outcome->run));
  return kExitFailed;
}

}  // namespace

DrillCommand::DrillCommand(CLI::App* group, Invocation* invocation) : invocation_(invocation) {
  CLI::App* const drill = group->add_subcommand(
      "drill", "Read sample accounts from a backup and compare them with the running site; nothing is changed");
  target_.AddTo(drill);
  drill->add_option("--run", run_, "Use an older backup instead of the newest")->type_name("NAME");
  drill
      ->add_option("--account", accounts_,
                   "Take this account, by address or id, instead of the next ones in turn (may be repeated)")
      ->type_name("ADDRESS")
      ->allow_extra_args(false);
  drill->add_option("--bytes", size_, "Read about this much mail (default: backup.drill_size)")->type_name("SIZE");
  drill->add_flag("--quiet", is_quiet_, "Print errors only (for cron)");
  drill->footer(
      "Exit codes: 0 passed, 1 failed.\n"
      "Examples:\n"
      "  posthorn backup drill\n"
      "  posthorn backup drill /mnt/backup/posthorn --account alice@example.test");
  invocation_->SetAction(drill, [this] {
    return RunAndRecord(*invocation_, BackupWork::kDrill, [this](BackupOutcome* outcome) { return Run(outcome); });
  });
}

Result<int> DrillCommand::Run(BackupOutcome* outcome) const {
  outcome->target = target_.target();  // Or a mistake in the options would count against the configured target.
  ASSIGN_OR_RETURN(const TargetChoice choice, target_.Choose(*invocation_));
  outcome->target = choice.NameForStatus();
  outcome->is_partial = !accounts_.empty() || !run_.empty() || !size_.empty();
  Drill::Options options{.start = accounts_.empty() ? ReadDrillPosition(choice.config) : DrillPosition()};
  ASSIGN_OR_RETURN(options.bytes, size_.empty() ? choice.config.backup_drill_size : base::ParseSize(size_));
  if (options.bytes == 0) return Error(Errc::kInvalid, "a drill must read at least one byte");
  for (const std::string& name : accounts_) options.accounts.push_back(mail::LowerAscii(name));
  TransferNode node([this] { return invocation_->ConnectToNode(); });
  RETURN_IF_ERROR(node.Open());
  ASSIGN_OR_RETURN(const auto target, choice.Open(backup::TargetUse::kRead));
  ASSIGN_OR_RETURN(auto runs, backup::RunList::Open(target.get(), choice.key, choice.folder));
  runs.SetOwner(FindRunOwner(*invocation_, choice.config));
  ASSIGN_OR_RETURN(const backup::ListedRun* const run, runs.Choose(run_));
  outcome->run = run->name;
  outcome->is_encrypted = run->is_encrypted();
  for (const std::string& warning : runs.WarningsFor(*run)) invocation_->Warn("posthorn: " + Printable(warning) + "\n");
  if (run->is_segments())
    return Error(
        Errc::kUnsupported,
        fmt::format("backup {} has the format of an older release; check it with `posthorn mffs check`", run->name));
  ProgressBar bar(*invocation_, is_quiet_);
  options.progress = [&bar](std::uint64_t done, std::uint64_t total) {
    bar.Update("comparing", ProgressUnit::kBytes, done, total);
  };
  ASSIGN_OR_RETURN(const DrillReport report, Drill(&node, run, std::move(options)).Run());
  bar.Finish();
  // A drill that has failed is repeated with the same accounts, until a backup has them whole.
  if (accounts_.empty() && report.AllProblems().empty()) {
    if (const Result<> written = WriteDrillPosition(choice.config, report.next); !written)
      invocation_->Warn("posthorn: the next drill will take the same accounts: " + written.error().message() + "\n");
  }
  // Otherwise the next drill would take other accounts, pass, and end the warning.
  const auto failed = std::ranges::find_if(report.accounts, [](const auto& one) { return !one.problems.empty(); });
  if (!accounts_.empty() && failed != report.accounts.end())
    base::Ignore(WriteDrillPosition(choice.config, {failed->id, 0}));
  return ReportDrill(*invocation_, report, is_quiet_, outcome);
}

}  // namespace app
