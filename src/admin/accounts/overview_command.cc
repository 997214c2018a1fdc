// user.overview. It collects the results of other operations, so that each thing is described in one place.
#include <algorithm>
#include <initializer_list>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/aliases.h"
#include "accounts/domain/domain_members.h"
#include "accounts/rights/group_rights.h"
#include "accounts/rights/search_right.h"
#include "accounts/rights/send_as.h"
#include "admin/accounts/forwarding.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/operations/overview.h"
#include "gateway/sharing.h"

namespace admin {
namespace {

namespace json = boost::json;
using base::Result;

// Whether "@domain" in a list stands for the account too. It reaches nobody if the domain is too large.
async::Task<Result<bool>> IsMemberOfDomain(const accounts::Site* site, std::string address) {
  const auto book = site->addresses();
  std::vector<std::string> everybody{"@" + std::string(accounts::DomainOf(address))};
  const auto members = co_await accounts::ExpandDomainMembers(book->live(), std::move(everybody));
  if (!members && members.error().code() == base::Errc::kLimit) co_return false;
  CO_RETURN_IF_ERROR(members);
  co_return std::ranges::count(*members, address) > 0;
}

// Collects the overview of one account. Borrows its parts and the table.
class OverviewReader {
 public:
  OverviewReader(const AccountParts* parts, const CommandTable* table, store::Account account, Caller caller)
      : parts_(parts), table_(table), account_(std::move(account)), caller_(std::move(caller)) {}

  Answer Read();

 private:
  async::Task<Result<>> ReadCredentials();
  async::Task<Result<>> ReadTokens();
  async::Task<Result<>> ReadAliases();
  async::Task<Result<>> ReadRightsGiven();
  async::Task<Result<>> ReadRightsHeld();

  Answer Ask(const char* operation, json::object arguments) const {
    return table_->Run(operation, std::move(arguments), caller_);
  }
  Answer Ask(const char* operation) const { return Ask(operation, {{"address", account_.address}}); }
  void Copy(const json::object& from, std::initializer_list<std::string_view> members) {
    for (const std::string_view member : members) overview_[member] = from.at(member);
  }

  const AccountParts* parts_;
  const CommandTable* table_;
  const store::Account account_;
  const Caller caller_;
  json::object overview_;
};

Answer OverviewReader::Read() {
  ASSIGN_OR_CO_RETURN(const json::object person, co_await Ask("user.show"));
  Copy(person, {"address", "role", "domains", "locked"});
  if (person.contains("offboarded")) Copy(person, {"offboarded"});
  CO_RETURN_IF_ERROR(co_await ReadCredentials());
  CO_RETURN_IF_ERROR(co_await ReadTokens());
  CO_RETURN_IF_ERROR(co_await ReadAliases());
  CO_RETURN_IF_ERROR(co_await ReadRightsGiven());
  CO_RETURN_IF_ERROR(co_await ReadRightsHeld());
  ASSIGN_OR_CO_RETURN(const std::vector<Forward> forwards, co_await parts_->forwarding->List(account_));
  overview_["forwarding"] = ToJson(forwards);
  co_return std::move(overview_);
}

async::Task<Result<>> OverviewReader::ReadCredentials() {
  ASSIGN_OR_CO_RETURN(const json::object factor, co_await Ask("second_factor.show"));
  overview_["second_factor"] = factor.at("totp") == true || !ListIn(factor, "passkeys").empty();
  ASSIGN_OR_CO_RETURN(const json::object passwords, co_await Ask("app_password.list"));
  Copy(passwords, {"app_passwords"});
  ASSIGN_OR_CO_RETURN(const json::object feeds, co_await Ask("feed.list"));
  Copy(feeds, {"feeds"});
  ASSIGN_OR_CO_RETURN(const json::object sessions,
                      co_await Ask("user.sessions", {{"address", account_.address}, {"limit", 1000}}));
  Copy(sessions, {"sessions", "silent_nodes"});
  co_return Result<>();
}

async::Task<Result<>> OverviewReader::ReadTokens() {
  ASSIGN_OR_CO_RETURN(const json::object own, co_await Ask("token.list"));
  json::array named;
  for (const json::value& token : ListIn(own, "tokens")) {
    if (StringIn(token.as_object(), "origin") != "login") named.push_back(token);
  }
  overview_["console_logins"] = ListIn(own, "tokens").size() - named.size();
  overview_["tokens"] = std::move(named);
  ASSIGN_OR_CO_RETURN(const json::object created, co_await Ask("token.list", {{"creator", account_.address}}));
  overview_["created_tokens"] = ListIn(created, "tokens");
  co_return Result<>();
}

async::Task<Result<>> OverviewReader::ReadAliases() {
  ASSIGN_OR_CO_RETURN(accounts::Memberships found, co_await accounts::FindMemberships(parts_->site, account_));
  if (!found.lists_of_domain.empty()) {
    ASSIGN_OR_CO_RETURN(const bool is_member, co_await IsMemberOfDomain(parts_->site, account_.address));
    if (!is_member) found.lists_of_domain.clear();
  }
  for (const std::string& list : found.lists_of_domain) found.targets.try_emplace(list);
  for (const char* const kind : {"aliases", "shared_aliases", "lists"}) overview_[kind].emplace_array();
  for (const auto& [address, targets] : found.targets) {
    // An alias of the account's own address forwards its mail, and keeps a copy.
    if (address == account_.address) continue;
    const auto alias = accounts::FindRow<accounts::Alias>(parts_->mail()->site_table(), accounts::AliasKey(address));
    const char* kind = "lists";
    if (alias) kind = alias->targets.size() == targets.size() ? "aliases" : "shared_aliases";
    overview_[kind].as_array().push_back(JsonText(address));
  }
  json::array& owned = overview_["owned_lists"].emplace_array();
  for (const auto& [address, list] : found.owned) owned.push_back(JsonText(address));
  ASSIGN_OR_CO_RETURN(
      const std::vector<std::string> configured,
      co_await parts_->site->worker->Run(
          [book = parts_->site->addresses(), address = account_.address] { return book->AliasesOf(address); }));
  overview_["configured_aliases"] = JsonTexts(configured);
  co_return Result<>();
}

async::Task<Result<>> OverviewReader::ReadRightsGiven() {
  ASSIGN_OR_CO_RETURN(const json::object acl, co_await Ask("acl.list"));
  overview_["grants"] = ListIn(acl, "grants");
  overview_["groups"] = ListIn(acl, "groups");
  co_return Result<>();
}

async::Task<Result<>> OverviewReader::ReadRightsHeld() {
  ASSIGN_OR_CO_RETURN(const std::vector<store::Account> owners,
                      co_await gateway::ListSharingAccounts(parts_->mail(), account_.id));
  json::array reached;
  for (const store::Account& owner : owners) {
    ASSIGN_OR_CO_RETURN(const json::object acl, co_await Ask("acl.list", {{"address", owner.address}}));
    const bool has_own_grant = std::ranges::any_of(ListIn(acl, "grants"), [this](const json::value& row) {
      return StringIn(row.as_object(), "user") == account_.address && !row.as_object().contains("folder");
    });
    const std::string grantee = has_own_grant ? account_.address : accounts::DomainGranteeOf(account_.address);
    for (const json::value& row : ListIn(acl, "grants")) {
      const json::object& grant = row.as_object();
      const std::string user = StringIn(grant, "user");
      if ((user != account_.address && user != grantee) || StringIn(grant, "rights").empty()) continue;
      json::object folder{{"owner", JsonText(owner.address)}, {"team", acl.at("team")}, {"rights", grant.at("rights")}};
      if (grant.contains("folder")) folder["folder"] = grant.at("folder");
      if (grant.contains("groups")) folder["groups"] = grant.at("groups");
      reached.push_back(std::move(folder));
    }
  }
  overview_["reaches"] = std::move(reached);
  if (accounts::FindRow<accounts::SearchRight>(parts_->mail()->site_table(), accounts::KeyOf(account_.id)))
    overview_["search_right"] = true;
  ASSIGN_OR_CO_RETURN(const auto rights, co_await accounts::ListSendAsRights(parts_->mail(), account_.id));
  json::array send_as;
  json::array sent_as_by;
  for (const auto& [owner, user] : rights) {
    if (user == account_.address) send_as.push_back(JsonText(owner));
    if (owner == account_.address) sent_as_by.push_back(JsonText(user));
  }
  overview_["send_as"] = std::move(send_as);
  overview_["sent_as_by"] = std::move(sent_as_by);
  co_return Result<>();
}

Answer ShowOverview(const AccountParts* parts, const CommandTable* table, op::UserOverview request) {
  ASSIGN_OR_CO_RETURN(store::Account account, co_await parts->users->FindNamedAccount(request.address));
  OverviewReader reader(parts, table, std::move(account), request.caller());
  co_return co_await reader.Read();
}

}  // namespace

void AddOverviewCommand(const AccountParts* parts, CommandTable* table) {
  table->Add<op::UserOverview>(ShowOverview, parts, table);
}

}  // namespace admin
