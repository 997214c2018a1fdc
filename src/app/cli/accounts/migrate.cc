// posthorn migrate: its commands select accounts, call an operation for each, and may wait for the reports.
// docs/reference/migration.md
#include <algorithm>
#include <chrono>
#include <cstdint>
#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <thread>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/aliases.h"
#include "admin/operations/migration.h"
#include "app/cli/accounts/import_file.h"
#include "app/cli/accounts/migration_report.h"
#include "app/cli/progress_bar.h"
#include "app/cli/subcommands.h"
#include "app/cli/text.h"
#include "mail/address/spam_trap.h"
#include "mail/ascii.h"
#include "node/config/config.h"
#include "routing/table_text.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;
using Addresses = std::set<std::string>;
using MigrationRows = std::vector<json::object>;

constexpr std::uint32_t kMigrationsPerPage = 1000;
constexpr std::chrono::milliseconds kRoundPollMin{20};
constexpr std::chrono::milliseconds kRoundPollMax{2000};

// ---- Selecting ----

// Empty values, as from an unset variable of a script, must not select everybody.
bool HasOneSelection(const CommandCall& call) {
  const std::vector<std::string> domains = TextsOf(call.arguments, "domains");
  const std::vector<bool> given = {!call.Text("address").empty(), !call.Text("file").empty(), call.Flag("all"),
                                   !domains.empty() && !std::ranges::count(domains, "")};
  return std::ranges::count(given, true) == 1;
}

Result<std::vector<json::object>> ListSelected(CommandCall* call, std::string_view listing) {
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  PagedCommand paged{.command = listing, .rows = "accounts", .page_size = kMigrationsPerPage};
  if (const json::value* const domains = call->arguments.if_contains("domains")) paged.arguments["domains"] = *domains;
  std::vector<json::object> rows;
  RETURN_IF_ERROR(ForEachRow(node, paged, [&rows](const json::object& row) { rows.push_back(row); }));
  std::erase_if(rows, [](const json::object& row) { return TextOf(row, "address") == mail::kSpamTrapAccount; });
  return rows;
}

// The rows of `listing` that --all or --domain select.
Result<std::vector<json::object>> SelectSome(CommandCall* call, std::string_view listing) {
  ASSIGN_OR_RETURN(std::vector<json::object> rows, ListSelected(call, listing));
  if (rows.empty()) return base::Error(base::Errc::kNotFound, "no account is selected");
  return rows;
}

// The failure of one account stops no other.
void NoteFailure(CommandCall* call, const std::string& address, std::string_view why) {
  call->invocation.Warn(Printable(fmt::format("posthorn: {}: {}", address, why)) + "\n");
  call->exit_code = kExitFailed;
}

// ---- Waiting and reporting ----

// With trouble it is retried for as long as it takes, and the report says why.
bool IsRoundUnderWay(const json::object& migration) {
  const std::string state = TextOf(migration, "state");
  return (state == "checking" || state == "fetching" || state == "finishing") &&
         (TextOf(migration, "trouble").empty() || migration.contains("paused_until"));
}

// Reads the rows of these accounts, less and less often, until `is_enough` accepts them or the time is at `end`.
Result<> PollMigrations(CommandCall* call, const Addresses& addresses, std::chrono::steady_clock::time_point end,
                        const std::function<bool(const MigrationRows&)>& is_enough) {
  for (auto pause = kRoundPollMin; std::chrono::steady_clock::now() < end;
       pause = std::min(pause + pause / 4, kRoundPollMax)) {
    std::this_thread::sleep_for(pause);
    Result<MigrationRows> rows = ListSelected(call, op::MigrateStatus::kDeclaration.name);
    if (!rows && rows.error().code() == base::Errc::kBusy) continue;  // A failover.
    RETURN_IF_ERROR(rows);
    std::erase_if(*rows, [&](const json::object& row) { return !addresses.contains(TextOf(row, "address")); });
    if (is_enough(*rows)) break;
  }
  return {};
}

Result<> AwaitRounds(CommandCall* call, const Addresses& addresses) {
  ProgressBar bar(call->invocation, call->invocation.is_json());
  const bool is_dry_run = call->Flag("dry_run");
  return PollMigrations(call, addresses, std::chrono::steady_clock::time_point::max(), [&](const MigrationRows& rows) {
    if (std::ranges::none_of(rows, IsRoundUnderWay)) return true;
    std::uint64_t copied = 0;
    std::uint64_t total = 0;
    for (const json::object& row : rows) {
      copied += NumberOf(row, "mails");
      total += NumberOf(row, "mails_total");
    }
    bar.Update(is_dry_run ? "counting" : "copying", ProgressUnit::kThings, is_dry_run ? total : copied,
               is_dry_run ? 0 : total);
    return false;
  });
}

Result<> ReportOne(CommandCall* call, const std::string& address) {
  ASSIGN_OR_RETURN(json::object report, call->Call(op::MigrateReport::kDeclaration.name, {{"address", address}}));
  RETURN_IF_ERROR(AddRoom(call, &report));
  if (!IsGoodReport(report)) call->exit_code = kExitFailed;
  return call->Report(report, ReportText(report));
}

// The whole reports of those that need attention, and then a row for each account.
Result<> ReportMany(CommandCall* call, const Addresses& addresses) {
  constexpr TextTable::Align kRight = TextTable::Align::kRight;
  TextTable table({{"ADDRESS"}, {"STATE"}, {"SIZE", kRight}, {"MAILS", kRight}, {"MISSING", kRight}, {"RESULT"}});
  std::uint64_t good = 0;
  std::uint64_t missing_bytes = 0;
  for (const std::string& address : addresses) {
    const Result<json::object> report = call->Call(op::MigrateReport::kDeclaration.name, {{"address", address}});
    if (!report) {
      NoteFailure(call, address, report.error().message());
      continue;
    }
    good += IsGoodReport(*report) ? 1 : 0;
    missing_bytes += NumberOf(*report, "missing_bytes");
    if (!call->PrintsJson(*report) && !IsGoodReport(*report)) call->invocation.out() << ReportText(*report) << "\n\n";
    table.AddRow({address, TextOf(ObjectOf(*report, "migration"), "state"), BytesCell(*report, "source_bytes"),
                  std::to_string(NumberOf(*report, "source_mails")), std::to_string(NumberOf(*report, "missing_mails")),
                  ShortOutcome(*report)});
  }
  json::object sum{{"missing_bytes", missing_bytes}};
  RETURN_IF_ERROR(AddRoom(call, &sum));
  if (good < addresses.size() || !HasRoomOnVolumes(sum)) call->exit_code = kExitFailed;
  if (call->invocation.is_json()) {
    if (!HasRoomOnVolumes(sum)) call->invocation.Warn("warning: " + RoomText(sum) + "\n");
    return {};
  }
  call->invocation.out() << table.ToString() << '\n';
  if (sum.contains("room_bytes")) call->invocation.out() << RoomText(sum) << '\n';
  call->invocation.out() << fmt::format("accounts that need attention: {} of {}\n", addresses.size() - good,
                                        addresses.size());
  return {};
}

Result<> PrintReports(CommandCall* call) {
  if (!HasOneSelection(*call)) return call->Misused("give an address, --domain or --all");
  if (!call->Text("address").empty()) return ReportOne(call, call->Text("address"));
  ASSIGN_OR_RETURN(const auto rows, SelectSome(call, op::MigrateStatus::kDeclaration.name));
  Addresses addresses;
  for (const json::object& row : rows) addresses.insert(TextOf(row, "address"));
  return ReportMany(call, addresses);
}

// ---- The account from `posthorn setup` ----

// Empty: the configuration cannot be read from here.
std::string FindSetupAccount(const CommandCall& call) {
  const auto config = node::LoadConfig(call.invocation.ConfigPath());
  return config ? mail::LowerAscii(config->postmaster) : "";
}

std::string AddressOfRow(const json::object& row) {
  return TextOf(row, "address");
}

bool HasBeenRead(const json::object& migration) {
  return migration.contains("last_round") || NumberOf(migration, "mails_total") > 0;
}

// A server refuses an unknown user with the same words as a wrong master password, so only the other accounts can tell.
Result<bool> IsRefusedAlone(CommandCall* call, const std::string& address, const Addresses& started) {
  constexpr std::chrono::seconds kVerdictTakesMax{90};
  bool is_refused_alone = false;
  const auto has_verdict = [&](const MigrationRows& rows) {
    const auto own = std::ranges::find(rows, address, AddressOfRow);
    if (own == rows.end() || HasBeenRead(*own) || own->contains("paused_until")) return true;
    if (IsRoundUnderWay(*own)) return false;
    if (!TextOf(*own, "trouble").contains(" does not take ")) return true;
    is_refused_alone = std::ranges::any_of(rows, HasBeenRead);
    return is_refused_alone || std::ranges::none_of(rows, IsRoundUnderWay);
  };
  RETURN_IF_ERROR(PollMigrations(call, started, std::chrono::steady_clock::now() + kVerdictTakesMax, has_verdict));
  return is_refused_alone;
}

// ---- Starting rounds ----

// Calls the command's operation for each selected account.
class RoundStarter {
 public:
  explicit RoundStarter(CommandCall* call) : call_(call), waits_(call->Flag("wait") || call->Flag("dry_run")) {}

  // `listing` has the accounts for --all and --domain.
  Result<> Run(std::string_view listing) {
    RETURN_IF_ERROR(call_->Node());
    if (!call_->Text("address").empty()) {
      RETURN_IF_ERROR(Start(call_->Text("address"), call_->Text("login")));
    } else {
      RETURN_IF_ERROR(call_->Text("file").empty() ? StartRows(listing) : StartLines(call_->Text("file")));
    }
    if (!waits_ || started_.empty()) return {};
    RETURN_IF_ERROR(AwaitRounds(call_, started_));
    return call_->Text("address").empty() ? ReportMany(call_, started_) : ReportOne(call_, *started_.begin());
  }

 private:
  Result<> StartRows(std::string_view listing) {
    ASSIGN_OR_RETURN(auto rows, SelectSome(call_, listing));
    // It goes first, so that its login does not wait for the others' mail.
    const std::string from_setup = is_adding() ? FindSetupAccount(*call_) : "";
    const auto own = std::ranges::find(rows, from_setup, AddressOfRow);
    if (own != rows.end()) std::rotate(rows.begin(), own, own + 1);
    for (const json::object& row : rows) {
      const std::string address = TextOf(row, "address");
      // Finishing it would end its migration without any mail.
      if (TextOf(row, "state") == "waiting") {
        NoteFailure(call_, address, "it has not logged in yet, and is left waiting");
      } else if (const Result<> started = Start(address, ""); !started) {
        NoteFailure(call_, address, started.error().message());
      }
    }
    return started_.contains(from_setup) && started_.size() > 1 ? LeaveOutIfUnknown(from_setup) : Result<>();
  }

  // It is often new, but it may as well be a person's with years of mail.
  Result<> LeaveOutIfUnknown(const std::string& address) {
    ASSIGN_OR_RETURN(const bool is_unknown, IsRefusedAlone(call_, address, started_));
    if (!is_unknown) return {};
    RETURN_IF_ERROR(call_->Call(op::MigrateRemove::kDeclaration.name, {{"address", address}}));
    started_.erase(address);
    call_->invocation.Warn(
        Printable(fmt::format("warning: the postmaster's account {0} is left out, because the old server "
                              "refuses its login; if it has mail there, run `posthorn migrate add {0} "
                              "--login NAME`",
                              address)) +
        "\n");
    return {};
  }

  Result<> StartLines(const std::string& path) {
    const auto start = [this](std::uint32_t /*number*/, std::string_view line) {
      const routing::TwoColumns columns = routing::SplitColumns(line);
      return Start(columns.key, columns.value);
    };
    ASSIGN_OR_RETURN(LineErrors errors, ReadTableFile(call_->invocation, path, start));
    if (errors.empty() && started_.empty()) return base::Error(base::Errc::kInvalid, path + " has no accounts");
    if (errors.empty()) return {};
    return call_->FailWith(
        kExitFailed, ReportLineErrors(call_->invocation, path, std::move(errors), "the other accounts are listed"));
  }

  Result<> Start(std::string_view address, std::string_view login) {
    json::object arguments = call_->Declared();
    arguments["address"] = address;
    if (!login.empty()) arguments["login"] = login;
    ASSIGN_OR_RETURN(const json::object row, call_->Call(std::move(arguments)));
    started_.insert(TextOf(row, "address"));
    if (waits_) return {};
    return call_->Report(row,
                         fmt::format("{}: {}{}", TextOf(row, "address"), TextOf(row, "state"),
                                     is_adding() ? "; its login at the old server is " + TextOf(row, "login") : ""));
  }

  bool is_adding() const { return call_->operation.name == op::MigrateAdd::kDeclaration.name; }

  CommandCall* call_;
  bool waits_;
  Addresses started_;
};

Result<> AddMigrations(CommandCall* call) {
  if (!HasOneSelection(*call)) return call->Misused("give an address, --file, --domain or --all");
  if (!call->Text("login").empty() && call->Text("address").empty()) return call->Misused("--login needs an address");
  return RoundStarter(call).Run("user.list");
}

Result<> StartRounds(CommandCall* call) {
  if (!HasOneSelection(*call)) return call->Misused("give an address, --domain or --all");
  return RoundStarter(call).Run(op::MigrateStatus::kDeclaration.name);
}

// The old server is switched off next. An account loses its migration by `migrate remove`, or by a purge and a restore.
Result<> WarnAboutUnlisted(CommandCall* call) {
  ASSIGN_OR_RETURN(const auto users, ListSelected(call, "user.list"));
  ASSIGN_OR_RETURN(const auto migrations, ListSelected(call, op::MigrateStatus::kDeclaration.name));
  Addresses unlisted;
  for (const json::object& row : users) unlisted.insert(TextOf(row, "address"));
  for (const json::object& row : migrations) unlisted.erase(TextOf(row, "address"));
  if (unlisted.empty()) return {};
  call->invocation.Warn(Printable("warning: nothing is fetched for accounts that have no migration: " +
                                  accounts::NameSome({unlisted.begin(), unlisted.end()})) +
                        "\n");
  return {};
}

Result<> FinishMigrations(CommandCall* call) {
  RETURN_IF_ERROR(StartRounds(call));
  return call->Text("address").empty() && HasOneSelection(*call) ? WarnAboutUnlisted(call) : Result<>();
}

// ---- The commands ----

std::string MigrationStateCell(const json::object& row, std::string_view name) {
  const json::value* const fits = row.if_contains("fits");
  if (fits != nullptr && *fits == false) return "checked, over quota";
  return TextOf(row, name) + (row.contains("paused_until") ? ", paused until " + TimeCell(row, "paused_until") : "");
}

template <class Op>
op::Operation WithOptionalAddress() {
  op::Operation operation = Of<Op>();
  operation.arguments.front().option = "[ADDRESS]";
  return operation;
}

std::vector<CommandOption> WithSelectionOptions(std::vector<CommandOption> own) {
  own.push_back({"--domain DOMAIN", "domains", CommandOption::Kind::kTexts, "All accounts of this domain"});
  own.push_back({"--all", "all", CommandOption::Kind::kFlag, "All accounts"});
  return own;
}

}  // namespace

// clang-format off
Subcommand MigrateSubcommand() {
  using enum CommandOption::Kind;
  const CommandOption wait{"--wait", "wait", kFlag, "Wait for the end of the round, and print its report"};
  const char* const footer =
      "With a report, the exit code is 0 only if every message has arrived, or after a dry run if all fits.\n{}";
  return Group("migrate", "Move accounts in from the old IMAP server without knowing their passwords", {
      {"add", Of<op::MigrateAdd>(), {"alice@example.test", "--file addresses.txt", "--all --dry-run"}, AddMigrations,
       WithSelectionOptions({{"--file FILE", "file", kText, "Many: an address a line, and after it perhaps its login"},
       wait}), footer},
      {"status", Of<op::MigrateStatus>(), {""}, Table("accounts", {{"ADDRESS", "address"},
       {"STATE", "state", MigrationStateCell}, {"MAILS", "mails"}, {"OF", "mails_total"}, {"LEFT OUT", "left_out"},
       {"LAST ROUND", "last_round", TimeCell}, {"TROUBLE", "trouble"}})},
      {"run", WithOptionalAddress<op::MigrateRun>(), {"alice@example.test", "--all --wait"}, StartRounds,
       WithSelectionOptions({wait}), footer},
      {"finish", WithOptionalAddress<op::MigrateFinish>(), {"alice@example.test", "--all --wait"}, FinishMigrations,
       WithSelectionOptions({wait}), footer},
      {"report", WithOptionalAddress<op::MigrateReport>(), {"alice@example.test", "--all --json"}, PrintReports,
       WithSelectionOptions({}), footer},
      {"left-out", Of<op::MigrateLeftOut>(), {"alice@example.test"}, Table("folders", {{"FOLDER", "folder"},
       {"LAST ERROR", "error"}, {"UIDS", "uids"}})},
      {"remove", Of<op::MigrateRemove>(), {"alice@example.test"}, Say("nothing more is fetched for {address}")},
  });
}
// clang-format on

}  // namespace app
