#include "jmap/api/session.h"

#include <chrono>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "jmap/api/api.h"
#include "mail/digest.h"

namespace jmap {
namespace {

json::object DescribeAccount(const Context& context, const Account& account) {
  json::object capabilities;
  for (const Capability& capability : context.api().capabilities()) {
    if (!capability.describe_account) continue;
    if (auto entry = capability.describe_account(context, account)) capabilities[capability.uri] = *std::move(entry);
  }
  return {{"name", account.address},
          {"isPersonal", account.is_personal},
          {"isReadOnly", account.is_read_only},
          {"accountCapabilities", std::move(capabilities)}};
}

json::object DescribeSession(const Context& context, const std::vector<const Account*>& reached,
                             const std::vector<const Capability*>& offered) {
  json::object capabilities;
  json::object primary;
  for (const Capability* capability : offered) {
    capabilities[capability->uri] = capability->describe ? capability->describe(context) : json::object();
    const bool is_of_accounts = capability->describe_account && capability->uri != kCoreCapability;
    if (is_of_accounts && capability->describe_account(context, context.own_account()))
      primary[capability->uri] = context.own_account().id;
  }
  json::object accounts;
  for (const Account* account : reached) accounts[account->id] = DescribeAccount(context, *account);
  const std::string& origin = context.login().origin;
  return {{"capabilities", std::move(capabilities)},
          {"accounts", std::move(accounts)},
          {"primaryAccounts", std::move(primary)},
          {"username", context.user().address},
          {"apiUrl", fmt::format("{}{}", origin, kApiPath)},
          {"downloadUrl", fmt::format("{}{}?type={{type}}", origin, kDownloadPath)},
          {"uploadUrl", fmt::format("{}{}", origin, kUploadPath)},
          {"eventSourceUrl",
           fmt::format("{}{}?types={{types}}&closeafter={{closeafter}}&ping={{ping}}", origin, kEventSourcePath)}};
}

}  // namespace

async::Task<Outcome<json::object>> ReadSession(Context* context) {
  ASSIGN_OR_CO_RETURN(const std::vector<const Account*> reached, co_await context->ListAccounts());
  std::vector<const Capability*> offered;
  for (const Capability& capability : context->api().capabilities()) {
    if (!capability.is_offered || co_await capability.is_offered()) offered.push_back(&capability);
  }
  json::value session = DescribeSession(*context, reached, offered);
  std::string state = mail::HexDigestOf(Serialize(session)).substr(0, 16);
  session.get_object()["state"] = state;
  context->login().session_state = {std::move(state), context->clock().SteadyNow()};
  co_return std::move(session.get_object());
}

async::Task<std::string> ReadRecentSessionState(Context* context) {
  const Login::SessionState& known = context->login().session_state;
  if (!known.read || context->clock().SteadyNow() - *known.read >= std::chrono::seconds(1)) {
    // The calls have been made, and the client must get their responses in any case.
    const auto session = co_await ReadSession(context);
    if (!session) context->LogOnce("Session", session.error());
  }
  co_return known.state;
}

}  // namespace jmap
