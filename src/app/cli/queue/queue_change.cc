// posthorn queue hold, release, requeue, flush, remove and replace-archive.
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "admin/operations/queue.h"
#include "app/cli/progress_bar.h"
#include "app/cli/queue/queue_criteria.h"
#include "app/cli/subcommands.h"
#include "base/counted.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Error;
using base::Result;
using enum CommandOption::Kind;

struct QueueVerb {
  std::string_view name;
  std::string_view done;  // "held 80000001-2a".
};

// Of all steps of a change of many.
struct QueueChanged {
  std::uint64_t mails = 0;
  std::uint64_t left = 0;
  std::uint64_t with_others = 0;
  std::uint64_t pauses_ended = 0;
  std::uint64_t under_hold = 0;
  std::uint64_t waiting_posts = 0;
  std::uint64_t quarantined = 0;
  std::uint64_t kept_for_archive = 0;
  std::string warning;
};

std::string MailCount(std::uint64_t count) {
  return base::Counted(count, "mail");
}

json::object ArgumentsOfSelection(const CommandCall& call, bool dry_run) {
  json::object arguments = CriteriaOf(call);
  if (arguments.empty()) arguments["all"] = true;
  if (dry_run) arguments["dry_run"] = true;
  if (call.Flag("whole_mail")) arguments["whole_mail"] = true;
  return arguments;
}

Result<QueueChanged> ChangeInSteps(CommandCall* call, const QueueVerb& verb, json::object arguments) {
  ProgressBar progress(call->invocation, call->Flag("quiet"));
  ASSIGN_OR_RETURN(const json::object status, call->Call("status", {}));
  const std::uint64_t total = NumberOf(ObjectOf(status, "queue"), "mails");
  QueueChanged changed;
  std::uint64_t examined = 0;
  for (;;) {
    auto step = call->Call(arguments);
    if (!step) {
      if (changed.mails == 0) return std::move(step).error();
      return Error(step.error().code(),
                   fmt::format("{} {}, then: {}", verb.done, MailCount(changed.mails), step.error().message()));
    }
    changed.mails += NumberOf(*step, "changed");
    changed.under_hold += NumberOf(*step, "under_hold");
    changed.waiting_posts += NumberOf(*step, "waiting_posts");
    changed.quarantined += NumberOf(*step, "quarantined");
    changed.kept_for_archive += NumberOf(*step, "kept_for_archive");
    changed.left += NumberOf(*step, "left");
    changed.with_others += NumberOf(*step, "with_others");
    changed.pauses_ended += NumberOf(*step, "pauses_ended");
    if (changed.warning.empty()) changed.warning = WarningOfMissing(*step);
    examined += NumberOf(*step, "examined");
    progress.Update("mails examined", ProgressUnit::kThings, examined, total);
    const std::string next = TextOf(*step, "next");
    if (next.empty()) return changed;
    arguments["after"] = next;
  }
}

void ReportQueueChange(CommandCall* call, const QueueVerb& verb, const QueueChanged& changed) {
  std::ostream& out = call->invocation.out();
  if (call->Flag("dry_run")) {
    out << fmt::format("would {} {}\n", verb.name, MailCount(changed.mails));
  } else {
    out << fmt::format("{} {}\n", verb.done, MailCount(changed.mails));
  }
  if (changed.with_others > 0) {
    out << fmt::format("{} of these with recipients that do not match\n", changed.with_others);
  }
  if (changed.pauses_ended > 0) {
    out << fmt::format("{} the pause of {} destination{}\n", call->Flag("dry_run") ? "would end" : "ended",
                       changed.pauses_ended, changed.pauses_ended == 1 ? "" : "s");
  }
  if (changed.left > 0) {
    out << fmt::format("left {}, which other recipients wait for too; --whole-mail takes {}\n", MailCount(changed.left),
                       changed.left == 1 ? "it" : "them");
  }
}

Result<> ChangeMatching(CommandCall* call, const QueueVerb& verb) {
  ASSIGN_OR_RETURN(const QueueChanged changed,
                   ChangeInSteps(call, verb, ArgumentsOfSelection(*call, call->Flag("dry_run"))));
  call->invocation.Warn(changed.warning);
  if (changed.under_hold > 0) call->PrintWarnings({{"under_hold", changed.under_hold}});
  if (changed.waiting_posts > 0) call->PrintWarnings({{"waiting_posts", changed.waiting_posts}});
  if (changed.quarantined > 0) call->PrintWarnings({{"quarantined", changed.quarantined}});
  if (changed.kept_for_archive > 0) call->PrintWarnings({{"kept_for_archive", changed.kept_for_archive}});
  const json::object result{{"changed", changed.mails},
                            {"left", changed.left},
                            {"with_others", changed.with_others},
                            {"pauses_ended", changed.pauses_ended},
                            {"dry_run", call->Flag("dry_run")}};
  if (!call->PrintsJson(result)) ReportQueueChange(call, verb, changed);
  return {};
}

Result<> ConfirmRemoval(CommandCall* call, const QueueVerb& verb, const std::vector<std::string>& ids) {
  if (!ids.empty())
    return call->Confirm("Remove " + (ids.size() == 1 ? "the mail " + ids.front() : MailCount(ids.size())) +
                         " without delivering it?");
  ASSIGN_OR_RETURN(const QueueChanged would, ChangeInSteps(call, verb, ArgumentsOfSelection(*call, true)));
  if (would.mails == 0) return {};
  return call->Confirm(
      fmt::format("Remove {} without delivering {}?", MailCount(would.mails), would.mails == 1 ? "it" : "them"));
}

Result<> ChangeQueuedMail(const QueueVerb& verb, CommandCall* call) {
  const std::vector<std::string> ids = TextsOf(call->arguments, "ids");
  const bool is_dry_run = call->Flag("dry_run");
  const int ways = (ids.empty() ? 0 : 1) + (CriteriaOf(*call).empty() ? 0 : 1) + (call->Flag("all") ? 1 : 0);
  if (ways > 1 || (ways == 0 && verb.name != "flush"))
    return call->Misused("select mail in one way: by ID, by options such as --destination, or with --all; see --help");
  RETURN_IF_ERROR(call->Node());
  if (verb.name == "remove" && !call->Flag("yes") && !is_dry_run) RETURN_IF_ERROR(ConfirmRemoval(call, verb, ids));
  if (ids.empty()) return ChangeMatching(call, verb);
  const std::string done = is_dry_run ? fmt::format("would {}", verb.name) : std::string(verb.done);
  for (const std::string& id : ids) {
    const auto changed = call->Call(is_dry_run ? "queue.show" : call->operation.name, {{"id", id}});
    if (changed) RETURN_IF_ERROR(call->Report(*changed, done + " " + TextOf(*changed, "id")));
    if (changed) call->PrintWarnings(*changed);
    if (!changed) call->exit_code = call->invocation.Fail(changed.error());
  }
  return {};
}

Result<> ReplaceArchive(CommandCall* call) {
  const QueueVerb verb{"redirect the copies of", "redirected the copies of"};
  ASSIGN_OR_RETURN(const QueueChanged changed, ChangeInSteps(call, verb, call->Declared()));
  call->invocation.Warn(changed.warning);
  if (call->PrintsJson({{"changed", changed.mails}, {"left", changed.left}, {"dry_run", call->Flag("dry_run")}}))
    return {};
  ReportQueueChange(call, verb, {.mails = changed.mails, .warning = {}});
  if (changed.left > 0) {
    call->invocation.out() << fmt::format("left {}, whose domains have another archive\n", MailCount(changed.left));
  }
  return {};
}

Subcommand QueueChangeSubcommand(QueueVerb verb, op::Operation operation, const char* example) {
  Subcommand command{
      verb.name, std::move(operation), {"80000001-2a", example}, std::bind_front(ChangeQueuedMail, verb)};
  command.options = {{"[ID]", "ids", kWords, "The queue ids: the first column of `posthorn queue list`"}};
  if (verb.name == "flush") {
    command.examples.insert(command.examples.begin(), "");
  } else {
    command.options.push_back({"--all", "all", kFlag, "Select every message in the queue"});
  }
  AppendCriteriaOptions(&command.options);
  command.options.push_back({"--dry-run", "dry_run", kFlag, "Only report how many messages would be changed"});
  command.options.push_back({"--quiet", "quiet", kFlag, "Show no progress"});
  if (verb.name == "remove") command.options.push_back(YesOption());
  return command;
}

}  // namespace

// clang-format off
void AppendQueueChangeSubcommands(std::vector<Subcommand>* commands) {
  commands->insert(commands->end(), {
      QueueChangeSubcommand({"hold", "held"}, Of<op::QueueHold>(), "--sender @bulk.test"),
      QueueChangeSubcommand({"release", "released"}, Of<op::QueueRelease>(), "--older-than 2h"),
      QueueChangeSubcommand({"requeue", "requeued"}, Of<op::QueueRequeue>(), "--destination x.test"),
      QueueChangeSubcommand({"flush", "requeued"},
       Of<op::QueueRequeue>("Retry all deferred mail now, or only the selected messages"), "--destination x.test"),
      QueueChangeSubcommand({"remove", "removed"}, Of<op::QueueRemove>(), "--recipient nobody@x.test --dry-run"),
      {"replace-archive", Of<op::QueueReplaceArchive>(), {"old-vault@x.test vault@example.org"}, ReplaceArchive, {},
       "Set the replacement as the archive first, with mail.archive or `posthorn domain set --archive`. Copies that\n"
       "wait or have failed are sent at once. Those in quarantine or on hold go there when they are released.\n\n{}"}});
}
// clang-format on

}  // namespace app
