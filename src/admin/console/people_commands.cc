#include "admin/console/people_commands.h"

#include <chrono>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "accounts/login/enrolment.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/operations/people.h"
#include "base/text.h"
#include "mail/text/charset.h"
#include "mail/text/csv.h"

namespace admin {
namespace {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using console::PeopleQuery;
using console::PersonRow;

constexpr std::uint32_t kColleaguesSuggestedMax = 10;

// The enum has the values of `choices` in their order.
template <class Enum>
Result<Enum> ChoiceOf(std::string_view argument, std::string_view word, std::string_view choices) {
  std::string_view rest = choices;
  for (std::uint8_t index = 0; !rest.empty(); ++index) {
    if (base::TakeUntil(&rest, '|') == word) return static_cast<Enum>(index);
  }
  return Error(Errc::kInvalid, fmt::format("{} must be one of {}", argument, choices));
}

Result<PeopleQuery> PeopleQueryOf(const PeopleParts& parts, const op::UserSearch& request) {
  PeopleQuery query{.words = request.search,
                    .address_part = SearchText(request.text),
                    .domains = request.domains,
                    .only_locked = request.locked,
                    .only_offboarded = request.offboarded,
                    .only_without_second_factor = request.no_second_factor,
                    .viewer = request.viewer,
                    .is_descending = request.descending,
                    .configured_quota = parts.site->mail->quota_rule().limits,
                    .after = request.after,
                    .limit = request.limit};
  if (!request.role.empty()) {
    ASSIGN_OR_RETURN(query.role, ChoiceOf<accounts::Level>("role", request.role, op::kRoleName.choices));
  }
  if (!request.sort.empty()) {
    ASSIGN_OR_RETURN(query.order, ChoiceOf<PeopleQuery::Order>("sort", request.sort, op::kPeopleOrders));
  }
  if (request.inactive_days > 0)
    query.no_login_after = parts.site->clock->WallNow() - std::chrono::days(request.inactive_days);
  if (request.never_logged_in) query.no_login_after = base::WallTime();
  // Everybody would match, and might then be locked.
  if (query.no_login_after && !parts.records_logins())
    return Error(Errc::kUnsupported, "logins are recorded only while the web console is served; see console.enabled");
  return query;
}

json::object ListedPersonJson(const accounts::Site& site, const PersonRow& row, const PeopleQuery& query) {
  const store::QuotaLimits limits = store::LimitsOf(row.account.own_quota, query.configured_quota);
  json::object person{{"address", JsonText(row.account.address)},
                      {"name", JsonText(row.details.name)},
                      {"locked", row.is_locked},
                      {"offboarded", row.is_offboarded()},
                      {"team", row.details.is_team},
                      {"mails", query.UsageOf(row).mails},
                      {"bytes", query.UsageOf(row).bytes},
                      {"mails_max", limits.mails},
                      {"bytes_max", limits.bytes},
                      {"percent", store::PercentOf(query.UsageOf(row), limits)}};
  if (!query.MayManage(row)) return person;
  person["role"] = row.role.name();
  person["second_factor"] = row.details.has_second_factor;
  person["protects_mail"] = accounts::NeedsAppPasswords(site, row.account, row.details.has_second_factor);
  const std::optional<base::WallTime> deadline = accounts::FactorDuty::Of(site, row.account).deadline;
  if (deadline && !row.details.has_second_factor && !row.details.is_team) person["enrol_by"] = JsonTime(*deadline);
  if (row.details.last_login != base::WallTime()) person["last_login"] = JsonTime(row.details.last_login);
  return person;
}

std::string PersonCsvCell(const json::value* value) {
  if (value == nullptr) return {};
  if (value->is_bool()) return value->get_bool() ? "yes" : "no";
  return value->is_string() ? std::string(value->get_string()) : json::serialize(*value);
}

std::string PeopleCsv(const json::array& people, bool has_titles) {
  const std::vector<std::string> titles{"address",    "name",  "role",  "locked",    "team",    "second_factor",
                                        "last_login", "mails", "bytes", "bytes_max", "percent", "offboarded"};
  // Without the byte order mark, Excel reads the file in the computer's legacy encoding.
  std::string csv = has_titles ? std::string(mail::kByteOrderMark) + mail::FormatCsvRow(titles) : "";
  for (const json::value& person : people) {
    std::vector<std::string> cells;
    cells.reserve(titles.size());
    for (const std::string& title : titles) cells.push_back(PersonCsvCell(person.as_object().if_contains(title)));
    csv += mail::FormatCsvRow(cells);
  }
  return csv;
}

Answer SearchPeopleIndex(const PeopleParts* parts, op::UserSearch request) {
  ASSIGN_OR_CO_RETURN(const PeopleQuery query, PeopleQueryOf(*parts, request));
  ASSIGN_OR_CO_RETURN(const console::PeoplePage page, co_await parts->index->Search(query));
  json::array people;
  for (const PersonRow& row : page.rows) people.push_back(ListedPersonJson(*parts->site, row, query));
  json::object answer{{"total", page.total}};
  if (request.csv) answer["csv"] = PeopleCsv(std::exchange(people, json::array()), request.after.empty());
  answer["accounts"] = std::move(people);
  if (!page.next.empty()) answer["next"] = JsonText(page.next);
  co_return answer;
}

Answer SuggestColleagues(const PeopleParts* parts, op::UserColleagues request) {
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(request.address.text()));
  console::PeoplePage page;
  if (*parts->suggests_colleagues) {
    PeopleQuery query{.words = request.search,
                      .domains = {std::string(accounts::DomainOf(address))},
                      .only_colleagues = true,
                      .order = PeopleQuery::Order::kMatch,
                      .limit = kColleaguesSuggestedMax};
    ASSIGN_OR_CO_RETURN(page, co_await parts->index->Search(std::move(query)));
  }
  json::array colleagues;
  for (const PersonRow& row : page.rows)
    colleagues.push_back(
        json::object{{"address", JsonText(row.account.address)}, {"name", JsonText(row.details.name)}});
  co_return json::object{{"colleagues", std::move(colleagues)}};
}

void NoteNamedAccount(const PeopleParts* parts, const json::object& members, std::string_view name) {
  const Result<std::string> address = CanonicalAddress(StringIn(members, name));
  if (!address) return;
  parts->names->NoteChange(*address);
  if (parts->index->is_in_use()) parts->index->NoteChange(*address);
}

// The scopes of the arguments say what a command may change, so a new command needs no code here.
void NoteNamedAccounts(const PeopleParts* parts, const std::vector<op::Argument>& declared, const json::object& given) {
  for (const op::Argument& argument : declared) {
    if (!given.contains(argument.name)) continue;
    if (argument.scope == op::kAccount || op::IsManagedPeer(argument.scope))
      NoteNamedAccount(parts, given, argument.name);
    if (argument.scope == op::kDomain) parts->index->NoteChangeOfAll();
    if (argument.of_entry == nullptr) continue;
    const std::vector<op::Argument> of_entry = argument.of_entry();
    for (const json::value& entry : ListIn(given, argument.name)) {
      if (entry.is_object()) NoteNamedAccounts(parts, of_entry, entry.get_object());
    }
  }
}

}  // namespace

void AddPeopleCommands(const PeopleParts* parts, CommandTable* table) {
  table->Add<op::UserSearch>(SearchPeopleIndex, parts);
  table->Add<op::UserColleagues>(SuggestColleagues, parts);
  table->SetChangeWatcher(
      [parts](const op::Operation& operation, const json::object& given, const Result<json::object>& result) {
        NoteNamedAccounts(parts, operation.arguments, given);
        if (result) NoteNamedAccount(parts, *result, "address");
      });
}

}  // namespace admin
