#include "admin/accounts/forwarding_commands.h"

#include <set>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "admin/accounts/forwarding.h"
#include "admin/control/json_values.h"
#include "admin/operations/forwarding.h"

namespace admin {
namespace {

namespace json = boost::json;

// A page has the forwarding of `limit` accounts, so it may be empty although more follow.
Answer ListForwarding(const AccountParts* parts, op::ForwardingList request) {
  const store::AccountQuery query{.after = request.after, .limit = request.limit, .domains = request.domains};
  ASSIGN_OR_CO_RETURN(const std::vector<store::ListedAccount> page, co_await parts->mail()->SearchAccounts(query));
  json::array rows;
  for (const store::ListedAccount& listed : page) {
    base::Result<std::vector<Forward>> forwards = co_await parts->forwarding->List(listed);
    if (accounts::IsNotFound(forwards)) continue;
    CO_RETURN_IF_ERROR(forwards);
    if (request.outside) std::erase_if(*forwards, [](const Forward& one) { return !one.is_outside; });
    for (json::value& row : ToJson(*forwards)) {
      row.as_object()["address"] = JsonText(listed.account.address);
      rows.push_back(std::move(row));
    }
  }
  json::object answer{{"forwarding", std::move(rows)}};
  if (page.size() == query.limit) answer["next"] = JsonText(page.back().account.address);
  co_return answer;
}

std::string_view WhereToStop(Forward::Source source) {
  if (source == Forward::Source::kFile) return "an alias file; remove the entry there, and reload";
  if (source == Forward::Source::kDirectory) return "the directory; change it there";
  if (source == Forward::Source::kAlias) return "an alias or a list at its address; an administrator can remove that";
  return "a rule that was saved meanwhile; try again";
}

Answer StopForwarding(const AccountParts* parts, Forwarding::Reach reach, op::OfAccount request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const Forwarding::Stopped outcome,
                      co_await parts->forwarding->Stop(account, reach, request.caller()));
  std::set<std::string> warnings;
  for (const Forward& forward : outcome.stopped) {
    if (forward.source != Forward::Source::kScript) continue;
    warnings.insert(fmt::format("the Sieve script of {} is deactivated, with its other rules; it is still stored",
                                account.address));
  }
  for (const Forward& forward : outcome.remaining)
    warnings.insert(fmt::format("mail of {} is still forwarded by {}", account.address, WhereToStop(forward.source)));
  co_return json::object{{"address", JsonText(account.address)},
                         {"stopped", ToJson(outcome.stopped)},
                         {"forwarding", ToJson(outcome.remaining)},
                         {"warnings", JsonTexts({warnings.begin(), warnings.end()})}};
}

}  // namespace

Answer ShowForwarding(const AccountParts* parts, op::OfAccount request) {
  ASSIGN_OR_CO_RETURN(const store::Account account, co_await parts->users->FindNamedAccount(request.address));
  ASSIGN_OR_CO_RETURN(const std::vector<Forward> forwards, co_await parts->forwarding->List(account));
  co_return json::object{{"address", JsonText(account.address)}, {"forwarding", ToJson(forwards)}};
}

void AddForwardingCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::ForwardingList>(ListForwarding, parts);
  table->Add<op::ForwardingShow>(ShowForwarding, parts);
  table->Add<op::ForwardingStop>(StopForwarding, parts, Forwarding::Reach::kAliasToo);
  table->Add<op::ForwardingStopRules>(StopForwarding, parts, Forwarding::Reach::kRulesAndScript);
}

}  // namespace admin
