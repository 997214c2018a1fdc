#include "admin/accounts/bulk_commands.h"

#include <cstdint>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "accounts/lifecycle/offboarding.h"
#include "accounts/login/login_state.h"
#include "admin/control/json_values.h"
#include "admin/operations/accounts.h"
#include "admin/operations/people.h"
#include "admin/operations/policies.h"

namespace admin {
namespace {

namespace json = boost::json;
using base::Result;

struct BulkOutcome {
  std::uint64_t changed = 0;
  std::uint64_t skipped = 0;
  json::array leavers{};
  json::array errors{};
  json::array warnings{};

  void Add(const op::ScopedAddress& address, const Result<json::object>& result) {
    if (!result) {
      errors.push_back(
          json::object{{"address", JsonText(address.text())}, {"error", JsonText(result.error().message())}});
      return;
    }
    changed += 1;
    for (const json::value& warning : ListIn(*result, "warnings")) warnings.push_back(warning);
  }
  json::object ToJson() const {
    json::object result{{"changed", changed}, {"skipped", skipped}, {"errors", errors}, {"warnings", warnings}};
    if (!leavers.empty()) result["offboarded"] = leavers;
    return result;
  }
};

// Returns the account if a bulk step may change it. Otherwise `outcome` gets the error, or the skipped leaver.
async::Task<std::optional<store::Account>> FindChangeable(const AccountParts* parts, op::ScopedAddress address,
                                                          BulkOutcome* outcome) {
  const auto from_leaders = parts->mail()->ReadFromLeaders();
  Result<store::Account> account = co_await parts->users->FindNamedAccount(address);
  if (!account) {
    outcome->Add(address, base::Error(account.error()));
    co_return std::nullopt;
  }
  const Result<bool> is_leaver = co_await accounts::IsOffboarded(parts->mail(), *account);
  if (!is_leaver) {
    outcome->Add(address, base::Error(is_leaver.error()));
    co_return std::nullopt;
  }
  if (!*is_leaver) co_return *std::move(account);
  outcome->skipped += 1;
  outcome->leavers.push_back(JsonText(account->address));
  co_return std::nullopt;
}

Result<std::vector<op::ScopedAddress>> AddressesOfBulk(const op::OfAccounts& request) {
  std::vector<op::ScopedAddress> addresses;
  for (const Arguments& entry : request.accounts) {
    ASSIGN_OR_RETURN(op::OfAccount parsed, op::Parse<op::OfAccount>(entry));
    addresses.push_back(std::move(parsed.address));
  }
  return addresses;
}

// A limit of 0 is none, and so the highest.
bool IsAsHighAs(std::uint64_t limit, std::uint64_t other) {
  return limit == 0 || (other != 0 && limit >= other);
}

Answer SetQuotaOfMany(const AccountParts* parts, const CommandTable* table, op::UserQuotaMany request) {
  ASSIGN_OR_CO_RETURN(const std::vector<op::ScopedAddress> addresses, AddressesOfBulk(request));
  if (request.bytes_max.empty()) co_return base::Error(base::Errc::kInvalid, "give the limit as \"bytes_max\"");
  const store::QuotaLimits configured = parts->mail()->quota_rule().limits;
  std::optional<std::uint64_t> wanted;
  CO_RETURN_IF_ERROR(ReadQuotaLimit("bytes_max", request.bytes_max, &wanted));
  BulkOutcome outcome;
  for (const op::ScopedAddress& address : addresses) {
    const std::optional<store::Account> account = co_await FindChangeable(parts, address, &outcome);
    if (!account) continue;
    if (request.only_raise &&
        IsAsHighAs(store::LimitsOf(account->own_quota, configured).bytes, wanted.value_or(configured.bytes))) {
      outcome.skipped += 1;
    } else {
      json::object arguments{{"address", address.text()}, {"bytes_max", request.bytes_max}};
      outcome.Add(address, co_await table->Run(std::string(op::UserQuota::kDeclaration.name), std::move(arguments),
                                               request.caller()));
    }
  }
  co_return outcome.ToJson();
}

Answer LockMany(const AccountParts* parts, const CommandTable* table, op::UserLockMany request) {
  ASSIGN_OR_CO_RETURN(const std::vector<op::ScopedAddress> addresses, AddressesOfBulk(request));
  const std::string command(request.unlock ? op::UserUnlock::kDeclaration.name : op::UserLock::kDeclaration.name);
  BulkOutcome outcome;
  for (const op::ScopedAddress& address : addresses) {
    if (!co_await FindChangeable(parts, address, &outcome)) continue;
    json::object arguments{{"address", address.text()}};
    outcome.Add(address, co_await table->Run(command, std::move(arguments), request.caller()));
  }
  co_return outcome.ToJson();
}

async::Task<Result<bool>> HasPasswordOrInvitation(const AccountParts* parts, const CommandTable* table,
                                                  std::string address, Caller caller) {
  ASSIGN_OR_CO_RETURN(const store::Credentials credentials, co_await parts->mail()->FindCredentials(address));
  if (accounts::LoginState::Of(credentials.password_hash).has_password()) co_return true;
  json::object arguments{{"address", address}};
  ASSIGN_OR_CO_RETURN(const json::object recovery, co_await table->Run(std::string(op::UserRecovery::kDeclaration.name),
                                                                       std::move(arguments), std::move(caller)));
  co_return recovery.contains("invitation_expires");
}

// The result is empty if the account is skipped.
Answer InviteOneOfMany(const AccountParts* parts, const CommandTable* table, const op::UserInviteMany* request,
                       op::Invitee invitee, store::Account account) {
  if (request->only_new) {
    ASSIGN_OR_CO_RETURN(const bool is_skipped,
                        co_await HasPasswordOrInvitation(parts, table, account.address, request->caller()));
    if (is_skipped) co_return json::object();
  }
  // The route of user.invite asks for the password there, so that a stolen session cannot take the account over.
  if (IsUserOf(request->caller(), account.address))
    co_return base::Error(base::Errc::kDenied, "this is your own account");
  json::object arguments{{"address", account.address}, {"to", invitee.to.text()}, {"days", request->days}};
  co_return co_await table->Run(std::string(op::UserInvite::kDeclaration.name), std::move(arguments),
                                request->caller());
}

Answer InviteMany(const AccountParts* parts, const CommandTable* table, op::UserInviteMany request) {
  std::vector<op::Invitee> invitees;
  for (const Arguments& entry : request.accounts) {
    ASSIGN_OR_CO_RETURN(op::Invitee invitee, op::Parse<op::Invitee>(entry));
    invitees.push_back(std::move(invitee));
  }
  BulkOutcome outcome;
  json::array invitations;
  for (const op::Invitee& invitee : invitees) {
    const std::optional<store::Account> account = co_await FindChangeable(parts, invitee.address, &outcome);
    if (!account) continue;
    const Result<json::object> invitation = co_await InviteOneOfMany(parts, table, &request, invitee, *account);
    if (invitation && invitation->empty()) {
      outcome.skipped += 1;
      continue;
    }
    outcome.Add(invitee.address, invitation);
    if (invitation) invitations.push_back(*invitation);
  }
  json::object answer = outcome.ToJson();
  answer["invitations"] = std::move(invitations);
  co_return answer;
}

}  // namespace

void AddBulkCommands(const AccountParts* parts, CommandTable* table) {
  table->Add<op::UserQuotaMany>(SetQuotaOfMany, parts, table);
  table->Add<op::UserLockMany>(LockMany, parts, table);
  table->Add<op::UserInviteMany>(InviteMany, parts, table);
}

}  // namespace admin
