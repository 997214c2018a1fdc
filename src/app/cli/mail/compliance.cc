// posthorn hold, posthorn compliance
#include "admin/operations/compliance.h"

#include <cerrno>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <set>
#include <span>
#include <string>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>
#include <sys/stat.h>

#include "app/cli/progress_bar.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "auth/scram_keys.h"
#include "base/base64.h"
#include "base/hex.h"
#include "transfer/files.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;

// Returns the warnings. The result is incomplete if there are any, and the command then fails.
Result<std::set<std::string>> ForEachSearchPage(CommandCall* call,
                                                const std::function<Result<>(const json::object&)>& visit) {
  ProgressBar bar(call->invocation, call->invocation.is_json());
  std::set<std::string> warned;  // Several pages may have the same warning.
  json::object page;
  do {
    call->arguments["after"] = TextOf(page, "next");
    ASSIGN_OR_RETURN(page, call->Call());
    RETURN_IF_ERROR(visit(page));
    if (page.contains("warnings")) {
      bar.Finish();
      for (const std::string& warning : TextsOf(page, "warnings")) {
        if (warned.insert(warning).second) call->PrintWarnings({{"warnings", json::array{warning}}});
      }
      call->exit_code = kExitFailed;
    }
    bar.Update("accounts", ProgressUnit::kThings, NumberOf(page, "accounts_searched"), NumberOf(page, "accounts"));
  } while (page.contains("next"));
  return warned;
}

Result<> SearchAcrossMailboxes(CommandCall* call) {
  TextTable table({{"ACCOUNT"}, {"FOLDER"}, {"RECEIVED"}, {"FROM"}, {"SUBJECT"}});
  std::uint64_t accounts = 0;
  RETURN_IF_ERROR(ForEachSearchPage(call, [&](const json::object& page) {
    accounts = NumberOf(page, "accounts_searched");
    for (const json::object& mail : RowsOf(page, "mails")) {
      if (call->PrintsJson(mail)) continue;
      table.AddRow({TextOf(mail, "address") + (FlagOf(mail, "is_of_removed_account") ? " (removed)" : ""),
                    TextOf(mail, "folder") + (FlagOf(mail, "is_deleted") ? " (deleted)" : ""),
                    TimeCell(mail, "received"), TextOf(mail, "from"), TextOf(mail, "subject")});
    }
    return Result<>();
  }));
  if (call->invocation.is_json()) return {};
  if (table.size() > 0) call->invocation.out() << table.ToString();
  call->invocation.out() << fmt::format("messages found: {}; accounts searched: {}\n", table.size(), accounts);
  return {};
}

// Writes the files of an export. The digests come last, so a folder without them is incomplete.
class ExportFolder {
 public:
  explicit ExportFolder(std::string path) : path_(std::move(path)) {}

  Result<> Create() const {
    if (::mkdir(path_.c_str(), 0700) == 0) return {};
    if (errno != EEXIST) return transfer::WriteError("create", path_, errno);
    std::error_code failed;
    if (std::filesystem::is_empty(path_, failed)) return {};
    return base::Error(base::Errc::kExists, path_ + " is not empty; name a new folder");
  }

  Result<> Add(const json::object& page) {
    manifest_ += TextOf(page, "manifest");
    for (const json::object& piece : RowsOf(page, "pieces")) {
      ASSIGN_OR_RETURN(const std::string bytes, base::DecodeBase64(TextOf(piece, "base64")));
      message_ += bytes;
      if (!FlagOf(piece, "is_last")) continue;
      RETURN_IF_ERROR(Write(std::filesystem::path(TextOf(piece, "file")).filename(), std::exchange(message_, {})));
      mails_ += 1;
    }
    return {};
  }

  Result<> Finish(const std::set<std::string>& warnings) {
    if (!warnings.empty()) RETURN_IF_ERROR(Write("INCOMPLETE.txt", fmt::format("{}\n", fmt::join(warnings, "\n"))));
    RETURN_IF_ERROR(Write("manifest.csv", manifest_));
    return transfer::ReplaceFile(path_ + "/SHA256SUMS", digests_);
  }

  std::uint64_t mails() const { return mails_; }

 private:
  Result<> Write(const std::string& name, std::string_view bytes) {
    const auth::ScramHash digest = auth::ScramDigest(bytes);
    digests_ += fmt::format("{}  {}\n", base::ToHex(std::as_bytes(std::span(digest))), name);
    return transfer::ReplaceFile(path_ + "/" + name, bytes);
  }

  const std::string path_;
  std::string message_;
  std::string manifest_;
  std::string digests_;
  std::uint64_t mails_ = 0;
};

Result<> ExportAcrossMailboxes(CommandCall* call) {
  RETURN_IF_ERROR(call->Node());
  const std::string path = call->Text("folder");
  ExportFolder folder(path);
  RETURN_IF_ERROR(folder.Create());
  ASSIGN_OR_RETURN(const auto warnings, ForEachSearchPage(call, std::bind_front(&ExportFolder::Add, &folder)));
  RETURN_IF_ERROR(folder.Finish(warnings));
  return call->Report(
      {{"folder", path}, {"mails", folder.mails()}, {"is_complete", warnings.empty()}},
      fmt::format("messages exported to {}: {}; manifest.csv lists them, and SHA256SUMS has their digests{}", path,
                  folder.mails(), warnings.empty() ? "" : "; INCOMPLETE.txt says what may be missing"));
}

std::string SearchedDomainsCell(const json::object& row, std::string_view name) {
  const std::vector<std::string> domains = TextsOf(row, name);
  return domains.empty() ? "all" : fmt::format("{}", fmt::join(domains, ", "));
}

}  // namespace

// clang-format off
Subcommand HoldSubcommand() {
  return Group("hold", "Place legal holds, under which no mail of an account or a domain expires or can be erased", {
      {"add", Of<op::HoldAdd>(), {"alice@example.test --reason 'Case 2026-17'", "example.test --reason 'Tax audit'"},
       Say("{name} is under a legal hold")},
      {"lift", Of<op::HoldLift>(), {"alice@example.test --reason 'Case closed'"}, Say("lifted the hold on {name}")},
      {"list", Of<op::HoldList>(), {"", "alice@example.test"},
       Table("holds", {{"NAME", "name"}, {"KIND", "kind"}, {"ID", "id"}, {"SINCE", "placed_at", TimeCell},
                       {"BY", "placed_by"}, {"REASON", "reason"}}, "there is no hold")}});
}

Subcommand ComplianceSubcommand() {
  return Group("compliance", "Search and export mail across mailboxes, and grant the right to do so", {
      {"search", Of<op::ComplianceSearch>(),
       {"--domain example.test --text 'project heron'", "--account alice@example.test --since 2026-01-01 --json"},
       SearchAcrossMailboxes, {}, "{}\nExit codes: 0 done, 1 failed, or messages may be missing."},
      {"export", Of<op::ComplianceExport>(), {"case-17 --from supplier.test --reason 'Case 2026-17'"},
       ExportAcrossMailboxes, {{"FOLDER", "folder", CommandOption::Kind::kText, "A new folder for the .eml files"}},
       "{}\nExit codes: 0 done, 1 failed, or written with warnings about messages that may be missing."},
      {"grant", Of<op::ComplianceGrant>(), {"counsel@example.test", "counsel@example.test --domain example.test"},
       Say("{address} may search and export the mail of others")},
      {"revoke", Of<op::ComplianceRevoke>("Take an account's right to search the mail of others away"),
       {"counsel@example.test"}, Say("{address} may not search the mail of others")},
      {"rights", Of<op::ComplianceRights>(), {""},
       Table("rights", {{"ADDRESS", "address"}, {"DOMAINS", "domains", SearchedDomainsCell},
                        {"SINCE", "granted_at", TimeCell}, {"BY", "granted_by"}}, "no account has this right")}});
}
// clang-format on

}  // namespace app
