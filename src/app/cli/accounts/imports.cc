#include "app/cli/accounts/imports.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <map>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <unordered_set>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "accounts/alias_patterns.h"
#include "accounts/aliases.h"
#include "accounts/import/account_file.h"
#include "admin/accounts/import_command.h"
#include "app/cli/accounts/import_file.h"
#include "app/cli/accounts/selection.h"
#include "app/cli/pages.h"
#include "app/cli/progress_bar.h"
#include "app/cli/text.h"
#include "mail/ascii.h"
#include "routing/virtual_text.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kRequestLineBytesMax = 60u << 10;
constexpr std::size_t kEntriesAtOnce = 1000;
constexpr std::size_t kPasswordsAtOnce = 10;
constexpr std::size_t kWarningsShownMax = 50;

// The entries of a file, each as the JSON that the node takes.
struct ImportJob {
  const char* command;
  const char* list;  // The argument, and the word for its entries.
  bool keeps_existing = false;
  json::object arguments{};
  std::vector<std::pair<std::uint32_t, std::string>> entries{};  // With their lines.
  std::uint64_t created = 0;
  std::uint64_t existing = 0;
};

// A file's jobs are run in their order.
struct FileImport {
  std::string path;
  std::vector<ImportJob> jobs{};
  LineErrors errors{};
  std::unordered_set<std::string> addresses{};  // That the file will create, so they are no unknown targets.
  std::vector<std::string> warnings{};
  std::set<std::string> unknown_targets{};
  std::set<std::string> leavers{};

  // Into the last job.
  void Add(std::uint32_t line, const json::object& entry) {
    std::string text = json::serialize(entry);
    if (text.size() > kRequestLineBytesMax) {
      errors.emplace_back(line, fmt::format("the entry of {} has more than {} KiB", TextOf(entry, "address"),
                                            kRequestLineBytesMax >> 10));
      return;
    }
    addresses.insert(TextOf(entry, "address"));
    jobs.back().entries.emplace_back(line, std::move(text));
  }
};

// A password takes long to hash, so a request with passwords is kept short, and progress shows.
json::array NextBatch(const ImportJob& job, std::size_t first) {
  json::array batch;
  std::size_t bytes = 0;
  std::size_t passwords = 0;
  for (const auto& [line, entry] : std::span(job.entries).subspan(first)) {
    bytes += entry.size() + 1;
    if (!batch.empty() &&
        (bytes > kRequestLineBytesMax || batch.size() == kEntriesAtOnce || passwords == kPasswordsAtOnce))
      break;
    batch.push_back(json::parse(entry));
    passwords += batch.back().as_object().count("password");
  }
  return batch;
}

Result<> SendBatches(const Invocation& invocation, admin::ControlClient* node, bool is_dry_run, ImportJob* job,
                     FileImport* file) {
  ProgressBar bar(invocation, invocation.is_json());
  job->created = job->existing = 0;
  for (std::size_t done = 0; done < job->entries.size() && (is_dry_run || file->errors.empty());) {
    json::object arguments = job->arguments;
    arguments["dry_run"] = is_dry_run;
    const std::size_t size = (arguments[job->list] = NextBatch(*job, done)).as_array().size();
    Result<json::object> answer = node->Call(job->command, std::move(arguments));
    if (!answer)
      return std::move(answer).error().In(fmt::format("{}, from line {} on", file->path, job->entries[done].first));
    for (const json::object& error : RowsOf(*answer, "errors"))
      file->errors.emplace_back(job->entries.at(done + NumberOf(error, "index")).first, TextOf(error, "error"));
    job->created += NumberOf(*answer, "created");
    job->existing += NumberOf(*answer, "existing");
    std::ranges::move(TextsOf(*answer, "warnings"), std::back_inserter(file->warnings));
    for (std::string& leaver : TextsOf(*answer, "offboarded")) file->leavers.insert(std::move(leaver));
    for (std::string& target : TextsOf(*answer, "unknown_targets")) {
      if (!file->addresses.contains(target)) file->unknown_targets.insert(std::move(target));
    }
    done += size;
    bar.Update(is_dry_run ? "checking" : "importing", ProgressUnit::kThings, done, job->entries.size());
  }
  return {};
}

Result<> SendJobs(const Invocation& invocation, admin::ControlClient* node, bool is_dry_run, FileImport* file) {
  file->warnings.clear();
  file->unknown_targets.clear();
  for (ImportJob& job : file->jobs) RETURN_IF_ERROR(SendBatches(invocation, node, is_dry_run, &job, file));
  if (file->errors.empty()) return {};
  return ReportLineErrors(invocation, file->path, std::move(file->errors),
                          is_dry_run ? "nothing was imported" : "the same command goes on from there");
}

void PrintImportWarnings(const Invocation& invocation, FileImport* file) {
  for (const std::string& leaver : file->leavers) NameSkippedLeaver(invocation, leaver);
  std::vector<std::string>& warnings = file->warnings;
  for (const std::string& target : file->unknown_targets) warnings.push_back("there is no account " + target);
  if (warnings.size() > kWarningsShownMax && !invocation.is_json()) {
    warnings[kWarningsShownMax] = fmt::format("and {} more; --json prints all", warnings.size() - kWarningsShownMax);
    warnings.resize(kWarningsShownMax + 1);
  }
  for (const std::string& warning : warnings) invocation.Warn("warning: " + Printable(warning) + "\n");
}

void PrintImportCounts(const Invocation& invocation, const std::vector<ImportJob>& jobs, bool is_dry_run) {
  if (invocation.is_json()) {
    json::object counts{
        {"created", jobs.front().created}, {"existing", jobs.front().existing}, {"dry_run", is_dry_run}};
    for (const ImportJob& job : std::span(jobs).subspan(1))
      counts[job.list] = json::object{{"created", job.created}, {"existing", job.existing}};
    invocation.PrintJson(counts);
    return;
  }
  for (const ImportJob& job : jobs) {
    invocation.out() << fmt::format("{} {}: {}", job.list, is_dry_run ? "that would be created" : "created",
                                    job.created);
    if (job.existing > 0) {
      invocation.out() << fmt::format("; that exist and {}: {}",
                                      job.keeps_existing ? "are left as they are" : "get the file's targets",
                                      job.existing);
    }
    invocation.out() << '\n';
  }
}

Result<> RunImport(CommandCall* call, FileImport file) {
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  if (file.addresses.empty() && file.errors.empty())
    return Error(Errc::kInvalid, fmt::format("{} has no {}", file.path, file.jobs.front().list));
  const bool is_dry_run = FlagOf(call->arguments, "dry_run");
  RETURN_IF_ERROR(SendJobs(call->invocation, node, true, &file));
  if (!is_dry_run) RETURN_IF_ERROR(SendJobs(call->invocation, node, false, &file));
  PrintImportWarnings(call->invocation, &file);
  PrintImportCounts(call->invocation, file.jobs, is_dry_run);
  return {};
}

struct AliasOfFile {
  std::vector<std::uint32_t> lines;
  json::array targets;
};

// The lines of an address are joined here, because they could otherwise fall into different requests.
Result<> AddAliasLine(const Invocation& invocation, const routing::VirtualRules& rules,
                      std::map<std::string, AliasOfFile>* aliases, std::uint32_t number, std::string_view line) {
  using routing::TargetKind;
  ASSIGN_OR_RETURN(const routing::VirtualEntry entry, routing::ParseVirtualEntry(line, rules));
  if (!entry.warning.empty())
    invocation.Warn(Printable(fmt::format("warning: line {}: {}", number, entry.warning)) + "\n");
  if (entry.kind == routing::VirtualEntry::Kind::kDomain) return {};
  json::array texts;
  for (const routing::Target& target : entry.targets) {
    if (target.kind == TargetKind::kDiscard) return Error(Errc::kInvalid, "only an alias in a file can discard mail");
    if (target.kind == TargetKind::kFinal && !mail::EqualsIgnoreCase(target.text, entry.key))
      return Error(Errc::kInvalid, "only an alias in a file can bypass the alias of a target; remove the backslash");
    texts.emplace_back((target.kind == TargetKind::kDomain ? "@" : "") + target.text);
  }
  AliasOfFile& alias = (*aliases)[(entry.kind == routing::VirtualEntry::Kind::kCatchAll ? "@" : "") + entry.key];
  alias.lines.push_back(number);
  alias.targets.insert(alias.targets.end(), texts.begin(), texts.end());
  return {};
}

Result<accounts::AccountFile> ReadAccounts(const Invocation& invocation, const json::object& arguments) {
  const std::string path = TextOf(arguments, "file");
  ASSIGN_OR_RETURN(std::string bytes, ReadImportFile(invocation, path, accounts::CheckAccountFileStart));
  Result<accounts::AccountFile> file = accounts::ParseAccountFile(
      std::move(bytes), {.domain = TextOf(arguments, "domain"), .scheme = TextOf(arguments, "scheme")});
  if (!file) return std::move(file).error().In(path);
  return file;
}

void PrintNotesOf(const Invocation& invocation, const accounts::AccountFile& file) {
  const auto note = [&invocation](const std::string& text) { invocation.Warn("note: " + Printable(text) + "\n"); };
  if (!file.ignored_columns.empty())
    note(fmt::format("these columns are ignored: {}", fmt::join(file.ignored_columns, ", ")));
  for (const std::string& text : file.notes) note(text);
  const auto lacks_password = [](const accounts::AccountLine& one) {
    return one.password.empty() && one.password_hash.empty();
  };
  if (const auto count = std::ranges::count_if(file.accounts, lacks_password); count > 0)
    note(fmt::format("accounts without a password, which get mail but cannot log in: {}", count));
  if (const auto count = std::ranges::count_if(file.accounts, &accounts::AccountLine::is_locked); count > 0)
    note(fmt::format("disabled accounts, which are locked if they are new here: {}", count));
}

// Pairs of an address and a text that must not be its password.
using FalsePasswords = std::vector<std::pair<std::string, std::string>>;

Result<FalsePasswords> FalsePasswordsToTry(const Invocation& invocation, admin::ControlClient* node,
                                           const json::object& arguments) {
  if (arguments.contains("file")) {
    ASSIGN_OR_RETURN(accounts::AccountFile file, ReadAccounts(invocation, arguments));
    if (file.accounts.empty() && file.false_passwords.empty())
      return ReportLineErrors(invocation, TextOf(arguments, "file"), std::move(file.errors), "no account was checked");
    return std::move(file.false_passwords);
  }
  FalsePasswords all;
  RETURN_IF_ERROR(ForEachRow(node, {.command = "user.list", .rows = "accounts", .page_size = 1000},
                             [&all](const json::object& row) { all.emplace_back(TextOf(row, "address"), "****"); }));
  return all;
}

}  // namespace

Result<> ImportAccounts(CommandCall* call) {
  RETURN_IF_ERROR(call->Node());
  ASSIGN_OR_RETURN(accounts::AccountFile read, ReadAccounts(call->invocation, call->arguments));
  PrintNotesOf(call->invocation, read);
  const json::array invitees = admin::InviteesOf(read);
  FileImport file{.path = call->Text("file"), .errors = std::move(read.errors)};
  file.jobs.push_back({.command = "user.import", .list = "accounts", .keeps_existing = true});
  for (const accounts::AccountLine& account : std::exchange(read.accounts, {}))
    file.Add(account.line, admin::EntryOfAccount(account));
  // After the accounts, because an address whose mail is forwarded cannot get one.
  if (!read.aliases.empty()) {
    file.jobs.push_back(
        {.command = "alias.import", .list = "aliases", .keeps_existing = true, .arguments = {{"keep_existing", true}}});
  }
  for (const accounts::AliasLine& alias : std::exchange(read.aliases, {}))
    file.Add(alias.line, {{"address", alias.address}, {"targets", json::value_from(alias.targets)}});
  RETURN_IF_ERROR(RunImport(call, std::move(file)));
  return call->Flag("invite") ? InviteNewUsers(call, invitees) : Result<>();
}

Result<> CheckPasswords(CommandCall* call) {
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  ASSIGN_OR_RETURN(const FalsePasswords candidates, FalsePasswordsToTry(call->invocation, node, call->arguments));
  std::size_t found = 0;
  for (const auto& [address, text] : candidates) {
    const Result<json::object> answer = node->Call("user.has_password", {{"address", address}, {"password", text}});
    if (!answer && answer.error().code() == Errc::kNotFound) {
      call->invocation.Warn(
          Printable(fmt::format("note: there is no account {}; if it was renamed, change the file", address)) + "\n");
      continue;
    }
    RETURN_IF_ERROR(answer);
    if (!FlagOf(*answer, "matches")) continue;
    found += 1;
    RETURN_IF_ERROR(call->Report({{"address", address}}, Printable(address)));
  }
  if (found > 0) {
    return Error(
        Errc::kInvalid,
        fmt::format(
            "accounts whose password is a placeholder or the text of a hash: {}; `posthorn user passwd` sets a new one",
            found));
  }
  if (!call->invocation.is_json()) call->invocation.out() << "no such password was found\n";
  return {};
}

Result<> ImportAliases(CommandCall* call) {
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  std::set<std::string, std::less<>> domains;
  RETURN_IF_ERROR(ForEachRow(node, {.command = "domain.list", .rows = "domains"},
                             [&domains](const json::object& row) { domains.insert(TextOf(row, "domain")); }));
  const std::string default_domain = call->Text("domain");
  const routing::VirtualRules rules{.default_domain = default_domain,
                                    .targets_max = accounts::kTargetsMax,
                                    .is_ours = [&domains](std::string_view name) { return domains.contains(name); }};
  FileImport file{.path = call->Text("file"), .jobs = {{.command = "alias.import", .list = "aliases"}}};
  std::map<std::string, AliasOfFile> aliases;
  ASSIGN_OR_RETURN(file.errors,
                   ReadTableFile(call->invocation, file.path, [&](std::uint32_t number, std::string_view line) {
                     return AddAliasLine(call->invocation, rules, &aliases, number, line);
                   }));
  for (const auto& [address, alias] : std::exchange(aliases, {})) {
    // Postfix would use only the first line.
    if (alias.lines.size() > 1)
      call->invocation.Warn(
          Printable(fmt::format("note: {} gets the targets of {} lines", address, alias.lines.size())) + "\n");
    json::object entry{{"address", address}, {"targets", alias.targets}};
    if (call->Flag("patterns") && accounts::HasPatternForm(address)) entry["pattern"] = true;
    file.Add(alias.lines.front(), entry);
  }
  std::ranges::sort(file.jobs.front().entries);
  return RunImport(call, std::move(file));
}

}  // namespace app
