#include "admin/identity/identity_commands.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <functional>
#include <string>
#include <string_view>
#include <utility>

#include <fmt/format.h>

#include "accounts/identity/binding.h"
#include "accounts/identity/decisions.h"
#include "admin/control/json_values.h"
#include "async/deadline.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::IdentityDoubt;
using async::Task;
using base::Errc;
using base::Error;
using base::Result;

constexpr std::size_t kSettlingAtOnceMax = 1000;
constexpr std::chrono::seconds kSettlingAwaitedMax{15};
constexpr std::chrono::seconds kSettlingRetriedAfter{1};

json::object WaitingJson(const std::string& address, const IdentityDoubt& doubt) {
  constexpr std::array kReasons{"reappeared", "id_missing", "two_accounts", "blocked"};
  return {{"address", JsonText(address)},
          {"reason", kReasons.at(static_cast<std::size_t>(doubt.reason))},
          {"detail", JsonText(doubt.detail)},
          {"since", JsonTime(doubt.since)}};
}

json::object DecidedJson(const std::string& address, const accounts::AccountChange& change) {
  return {{"address", JsonText(address)}, {"warnings", JsonTexts(change.warnings)}};
}

}  // namespace

IdentityCommands::IdentityCommands(const AccountParts* parts, accounts::IdentityParts identity)
    : parts_(parts),
      identity_(identity),
      settled_(identity.site->mail->home()),
      tasks_(identity.site->mail->home(), "identities") {}

void IdentityCommands::AddTo(CommandTable* table) {
  table_ = table;
  table->Add<op::DirectorySettle>(&IdentityCommands::Settle, this);
  table->Add<op::UserWaiting>(&IdentityCommands::ListWaiting, this);
  table->Add<op::UserSamePerson>(&IdentityCommands::Decide, this, accounts::ConfirmSamePerson);
  table->Add<op::UserNewPerson>(&IdentityCommands::Decide, this, accounts::ConfirmNewPerson);
  table->Add<op::DomainForgetIds>(&IdentityCommands::ForgetIds, this);
  accounts::AddBindingHandlers(identity_);
  identity_.directories->SetSettler(std::bind_front(&IdentityCommands::AwaitSettled, this));
}

std::string IdentityCommands::Warning() const {
  const store::SiteTable& table = identity_.site->mail->site_table();
  if (identity_.directories->is_empty() || !table.MayHave(IdentityDoubt::kName)) return {};
  std::vector<std::string> addresses;
  table.ForEach(IdentityDoubt::kName, [&](std::string_view address, std::string_view /*bytes*/) {
    if (identity_.directories->Has(accounts::DomainOf(address))) addresses.emplace_back(address);
  });
  if (addresses.empty()) return {};
  const std::string others = addresses.size() == 1 ? "" : fmt::format(" and {} more", addresses.size() - 1);
  return fmt::format("mail and logins for {}{} wait until you say whose address it is; see `posthorn user waiting`",
                     std::ranges::min(addresses), others);
}

// The work has a task of its own. A lookup may be cancelled at any moment, and may hold a lock that the work needs.
Task<Result<>> IdentityCommands::AwaitSettled(std::string address) {
  if (settling_.size() >= kSettlingAtOnceMax) co_return Error(Errc::kBusy, "many addresses are changing at once");
  const auto [entry, is_new] = settling_.try_emplace(address, std::make_shared<SharedOutcome::element_type>());
  const SharedOutcome outcome = entry->second;
  if (is_new) tasks_.Spawn(AskCoordinator(std::move(address), outcome));
  const auto deadline = std::chrono::steady_clock::now() + kSettlingAwaitedMax;
  while (!outcome->has_value() && std::chrono::steady_clock::now() < deadline)
    co_await settled_.WaitFor(deadline - std::chrono::steady_clock::now());
  co_return outcome->value_or(Result<>(Error(Errc::kBusy, "the coordinator has not moved the account yet")));
}

// A failure stands for a while, so that a stranger's RCPT commands cannot keep the coordinator busy.
Task<void> IdentityCommands::AskCoordinator(std::string address, SharedOutcome outcome) {
  const Result<json::object> answer = co_await table_->Run(std::string(op::DirectorySettle::kDeclaration.name),
                                                           {{"address", address}}, {.actor = "directory"});
  *outcome = answer ? Result<>() : Result<>(Error(answer.error()));
  settled_.NotifyAll();
  if (!answer) co_await async::Sleep(kSettlingRetriedAfter);
  settling_.erase(address);
}

Answer IdentityCommands::Settle(op::DirectorySettle request) {
  const async::TaskLock::Held held = co_await parts_->site->changes->Take();
  CO_RETURN_IF_ERROR(co_await accounts::SettleAddress(identity_, request.address.text()));
  co_return json::object();
}

Answer IdentityCommands::ListWaiting(op::UserWaiting request) {
  const store::ValueQuery page{.after = request.after, .limit = request.limit};
  const auto is_left_out = [&](const std::pair<std::string, IdentityDoubt>& row) {
    const std::string_view domain = accounts::DomainOf(row.first);
    return !identity_.directories->Has(domain) ||
           (!request.domains.empty() && std::ranges::count(request.domains, domain) == 0);
  };
  ASSIGN_OR_CO_RETURN(const auto rows, co_await ListRowsExcept<IdentityDoubt>(parts_->mail(), page, is_left_out));
  co_return PageOf("accounts", rows, request.limit, WaitingJson);
}

Answer IdentityCommands::Decide(Decision decide, op::OfAccount request) {
  const auto from_leaders = parts_->mail()->ReadFromLeaders();
  ASSIGN_OR_CO_RETURN(const std::string address, CanonicalAddress(request.address.text()));
  accounts::AccountChange change{.actor = request.caller().actor};
  const async::TaskLock::Held held = co_await parts_->site->changes->Take();
  CO_RETURN_IF_ERROR(co_await decide(identity_, address, &change));
  co_return DecidedJson(address, change);
}

Answer IdentityCommands::ForgetIds(op::DomainForgetIds request) {
  ASSIGN_OR_CO_RETURN(const std::string domain, CanonicalDomainName(request.domain));
  if (!parts_->site->addresses()->IsLocalDomain(domain))
    co_return Error(Errc::kNotFound, domain + " is no domain with accounts here");
  ASSIGN_OR_CO_RETURN(const std::uint64_t forgotten, co_await accounts::ForgetDirectoryIds(parts_->site, domain));
  co_return json::object{{"domain", domain}, {"accounts", forgotten}};
}

}  // namespace admin
