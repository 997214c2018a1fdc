#include "app/cli/accounts/selection.h"

#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <span>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/operations/accounts.h"
#include "admin/operations/people.h"
#include "admin/operations/policies.h"
#include "app/cli/text.h"
#include "base/size.h"

namespace app {
namespace {

namespace json = boost::json;
using base::Result;
using Kind = CommandOption::Kind;

constexpr std::uint32_t kSelectionPageAccounts = 1000;

std::string QuotaUseCell(const json::object& person, std::string_view name) {
  const bool has_limit = NumberOf(person, "bytes_max") > 0 || NumberOf(person, "mails_max") > 0;
  return has_limit ? fmt::format("{}%", NumberOf(person, name)) : "-";
}

std::string PersonNotesCell(const json::object& person, std::string_view /*name*/) {
  if (FlagOf(person, "offboarded")) return "offboarded";
  if (FlagOf(person, "locked")) return "locked";
  if (person.contains("enrol_by")) return "second factor due " + TimeCell(person, "enrol_by");
  return FlagOf(person, "team") ? "team" : "";
}

PagedCommand PagedUserSearch(const CommandCall& call) {
  return {.command = op::UserSearch::kDeclaration.name,
          .rows = "accounts",
          .page_size = kSelectionPageAccounts,
          .arguments = call.Declared()};
}

Result<> PrintPeople(CommandCall* call) {
  if (!call->Flag("csv")) {
    return Table("accounts",
                 {{"ADDRESS", "address"},
                  {"NAME", "name"},
                  {"ROLE", "role"},
                  {"2FA", "second_factor"},
                  {"LAST LOGIN", "last_login", TimeCell},
                  {"SIZE", "bytes", BytesCell, true},
                  {"USED", "percent", QuotaUseCell, true},
                  {"", "", PersonNotesCell}},
                 "there is no such account")(call);
  }
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  PagedCommand paged = PagedUserSearch(*call);
  paged.on_page = [call](const json::object& page) { call->invocation.out() << TextOf(page, "csv"); };
  return ForEachRow(node, paged, [](const json::object& /*person*/) {});
}

// Empty criteria, as from an unset variable of a script, must not select everybody.
bool HasSelectionCriteria(const CommandCall& call) {
  const auto is_criterion = [](const json::key_value_pair& member) {
    const json::string* const text = member.value().if_string();
    if (text != nullptr) return std::string_view(*text).find_first_not_of(" \t,") != std::string_view::npos;
    return member.value() != 0 && member.value() != json::array();
  };
  return std::ranges::any_of(call.Declared(), is_criterion);
}

Result<std::vector<std::string>> SelectAccounts(CommandCall* call) {
  std::vector<std::string> addresses = TextsOf(call->arguments, "addresses");
  if (!addresses.empty()) return addresses;
  ASSIGN_OR_RETURN(admin::ControlClient* const node, call->Node());
  RETURN_IF_ERROR(ForEachRow(node, PagedUserSearch(*call), [&](const json::object& person) {
    const std::string address = TextOf(person, "address");
    // A preview sends nothing to the node, which otherwise skips and names the leavers.
    if (call->Flag("dry_run") && FlagOf(person, "offboarded")) return NameSkippedLeaver(call->invocation, address);
    addresses.push_back(address);
  }));
  return addresses;
}

struct BulkRequest {
  std::string_view command;
  json::object arguments;
  std::string question;  // It goes on with the number of accounts.
};

BulkRequest RequestToInvite(bool only_new, std::uint64_t days) {
  BulkRequest request{op::UserInviteMany::kDeclaration.name, {{"only_new", only_new}}, "Invite the users of"};
  if (days > 0) request.arguments["days"] = days;
  return request;
}

// A link that was mailed is not printed, so that it gets into no terminal's log without need.
std::string InvitationLine(const json::object& invitation) {
  const std::string sent_to = TextOf(invitation, "sent_to");
  return Printable(fmt::format("{}: {}", TextOf(invitation, "address"),
                               sent_to.empty() ? TextOf(invitation, "link") : "mailed to " + sent_to));
}

Result<BulkRequest> BulkRequestOf(const CommandCall& call) {
  if (call.Flag("lock")) return BulkRequest{op::UserLockMany::kDeclaration.name, {}, "Lock"};
  if (call.Flag("unlock")) return BulkRequest{op::UserLockMany::kDeclaration.name, {{"unlock", true}}, "Unlock"};
  if (call.Flag("invite")) return RequestToInvite(call.Flag("only_new"), NumberOf(call.arguments, "days"));
  std::string size = call.Text("bytes_max");
  if (size != "none" && size != "default") {
    ASSIGN_OR_RETURN(const std::uint64_t bytes, base::ParseSize(size));
    size = std::to_string(bytes);
  }
  return BulkRequest{op::UserQuotaMany::kDeclaration.name,
                     {{"bytes_max", size}, {"only_raise", call.Flag("only_raise")}},
                     "Change the quota of"};
}

Result<> SendBulkRequest(CommandCall* call, BulkRequest request, std::span<const json::value> entries) {
  std::uint64_t changed = 0;
  std::uint64_t skipped = 0;
  std::uint64_t failed = 0;
  while (!entries.empty()) {
    const std::span<const json::value> batch = entries.first(std::min(entries.size(), op::kBulkAccountsMax));
    request.arguments["accounts"] = json::array(batch.begin(), batch.end());
    entries = entries.subspan(batch.size());
    Result<json::object> answer = call->Call(request.command, request.arguments);
    if (!answer) return std::move(answer).error().In(fmt::format("stopped after {} changed accounts", changed));
    changed += NumberOf(*answer, "changed");
    skipped += NumberOf(*answer, "skipped");
    call->PrintWarnings(*answer);
    for (const std::string& leaver : TextsOf(*answer, "offboarded")) NameSkippedLeaver(call->invocation, leaver);
    for (const json::object& invitation : RowsOf(*answer, "invitations"))
      RETURN_IF_ERROR(call->Report(invitation, InvitationLine(invitation)));
    for (const json::object& error : RowsOf(*answer, "errors")) {
      call->invocation.Warn(Printable(TextOf(error, "address") + ": " + TextOf(error, "error")) + '\n');
      failed += 1;
    }
  }
  if (failed > 0) call->exit_code = kExitFailed;
  return call->Report({{"changed", changed}, {"skipped", skipped}, {"failed", failed}},
                      fmt::format("changed: {}, skipped: {}, failed: {}", changed, skipped, failed));
}

Result<> ChangeManyAccounts(CommandCall* call) {
  if (!call->Flag("lock") && !call->Flag("unlock") && !call->Flag("invite") && call->Text("bytes_max").empty())
    return call->Misused("give --bytes, --lock, --unlock or --invite");
  const bool is_by_criteria = HasSelectionCriteria(*call) || call->Flag("all");
  if (is_by_criteria == call->arguments.contains("addresses"))
    return call->Misused("select the accounts either by their addresses, or by criteria or --all");
  ASSIGN_OR_RETURN(BulkRequest request, BulkRequestOf(*call));
  ASSIGN_OR_RETURN(const std::vector<std::string> addresses, SelectAccounts(call));
  if (call->Flag("dry_run")) {
    for (const std::string& address : addresses) RETURN_IF_ERROR(call->Report({{"address", address}}, address));
    return {};
  }
  if (is_by_criteria && !addresses.empty())
    RETURN_IF_ERROR(call->Confirm(fmt::format("{} {} accounts?", request.question, addresses.size())));
  json::array entries;
  for (const std::string& address : addresses) entries.push_back(json::object{{"address", address}});
  return SendBulkRequest(call, std::move(request), entries);
}

}  // namespace

void NameSkippedLeaver(const Invocation& invocation, const std::string& address) {
  invocation.Warn(
      Printable(fmt::format("skipped: {0} was offboarded; `posthorn user unlock {0}` brings it back", address)) + '\n');
}

Result<> InviteNewUsers(CommandCall* call, const json::array& invitees) {
  return SendBulkRequest(call, RequestToInvite(/*only_new=*/true, 0), invitees);
}

// clang-format off
Subcommand UserListSubcommand(Subcommand::Run by_address) {
  const auto run = [by_address = std::move(by_address)](CommandCall* call) {
    const auto is_by_address = [](const json::key_value_pair& member) {
      return member.key() == "text" || member.key() == "domains";
    };
    if (!std::ranges::all_of(call->arguments, is_by_address)) return PrintPeople(call);
    const op::Operation list = Of<op::UserList>();
    CommandCall listing{call->invocation, list, call->arguments};
    return by_address(&listing);
  };
  return {"list", Of<op::UserSearch>("List accounts, or search them by name, role, second factor and last login"),
      {"", "--json", "--search 'ann lee'", "--no-second-factor --domain example.test",
       "--inactive-days 90 --csv > inactive.csv"}, run,
      {{"--long", "long", Kind::kFlag, "Show names, roles and logins, as each option but TEXT and --domain does"}}};
}

Subcommand ChangeManySubcommand() {
  op::Operation criteria = Of<op::UserSearch>("Change the quota of many accounts, or lock, unlock or invite them");
  std::erase_if(criteria.arguments, [](const op::Argument& one) {
    return one.name == "text" || one.name == "sort" || one.name == "descending" || one.name == "csv" ||
           one.name == "offboarded";
  });
  return {"change-many", std::move(criteria),
      {"alice@example.test bob@example.test --bytes 10GiB", "--domain example.test --bytes 10GiB --only-raise --yes",
       "--inactive-days 180 --lock --dry-run", "--domain example.test --invite --only-new --yes"}, ChangeManyAccounts,
      {{"[ADDRESS]", "addresses", Kind::kWords, "The accounts, unless criteria select them"},
       {"--bytes SIZE", "bytes_max", Kind::kText, "Set the storage limit: a size, `none`, or `default` for quota.bytes"},
       {"--only-raise", "only_raise", Kind::kFlag, "Skip accounts whose limit is as high already", {}, "--bytes"},
       {"--lock", "lock", Kind::kFlag, "Lock them", {"--bytes"}},
       {"--unlock", "unlock", Kind::kFlag, "Unlock them", {"--bytes", "--lock"}},
       {"--invite", "invite", Kind::kFlag, "Mail each a link that sets the password, or else print it",
        {"--bytes", "--lock", "--unlock"}},
       {"--only-new", "only_new", Kind::kFlag, "Skip accounts with a password or an open invitation", {}, "--invite"},
       {"--days NUMBER", "days", Kind::kNumber, "The links expire after so many days; by default 7", {}, "--invite"},
       {"--dry-run", "dry_run", Kind::kFlag, "Only list the selected accounts"}, YesOption(),
       {"--all", "all", Kind::kFlag, "Select all accounts"}}};
}
// clang-format on

}  // namespace app
