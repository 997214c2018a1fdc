// What the commands about an organisation's accounts work on, and how they read addresses.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json.hpp>

#include "accounts/role.h"
#include "accounts/site.h"
#include "admin/commands/user_commands.h"
#include "admin/control/arguments.h"
#include "admin/control/command_table.h"
#include "admin/control/every_node.h"

namespace accounts {
struct AuditEntry;
class AuditLog;
}  // namespace accounts
namespace scheduling {
struct World;
}
namespace collections {
class Collections;
}
namespace console {
class Activity;
}
namespace deliver {
class KeyRing;
}
namespace migration {
class Migrator;
}

namespace admin {

class Forwarding;

// All borrowed; they outlive the table's tasks. Thread: the node's shard.
struct AccountParts {
  const accounts::Site* site = nullptr;
  UserCommands* users = nullptr;
  const EveryNode* every_node = nullptr;
  const std::vector<std::string>* configured_domains = nullptr;  // As NodeParts::domains.
  Forwarding* forwarding = nullptr;
  collections::Collections* collections = nullptr;
  const scheduling::World* scheduling = nullptr;
  accounts::AuditLog* audit = nullptr;
  deliver::KeyRing* signing_keys = nullptr;

  gateway::Client* mail() const { return site->mail; }
};

// Each adds the handlers of the file of that name. The first also makes the table write each change to the audit log.
void AddAccessCommands(const AccountParts* parts, CommandTable* table);
void AddAliasCommands(const AccountParts* parts, CommandTable* table);
void AddDomainCommands(const AccountParts* parts, CommandTable* table);
void AddMigrateCommands(const AccountParts* parts, migration::Migrator* migrator, CommandTable* table);
void AddOverviewCommand(const AccountParts* parts, CommandTable* table);
void AddRuleCommands(const AccountParts* parts, CommandTable* table);
void AddSendAsCommands(const AccountParts* parts, CommandTable* table);
void AddSecondFactorCommands(const AccountParts* parts, console::Activity* activity, CommandTable* table);
void AddTokenCommands(const AccountParts* parts, CommandTable* table);

// Errors: kInvalid (it is a team), kNotFound.
async::Task<base::Result<store::Account>> FindPerson(const AccountParts* parts, op::ScopedAddress address);
// Errors: kNotFound (the site lacks one of them).
base::Result<> CheckDomainsOfRole(const AccountParts* parts, const accounts::Role& role);

// Whether the caller is the account's own user, by a login or by one of the account's tokens.
bool IsUserOf(const Caller& caller, const std::string& address);

// With the actor and the source.
accounts::AuditEntry AuditEntryOf(const Caller& caller);

// The canonical form of an address as a person types it. Errors: kInvalid.
base::Result<std::string> CanonicalAddress(const std::string& typed);
// The same for a domain.
base::Result<std::string> CanonicalDomainName(const std::string& typed);
// The same for one that the site is to serve, which needs a dot.
base::Result<std::string> NewDomainName(const std::string& typed);
// The same for an address or "@domain".
base::Result<std::string> CanonicalAddressOrDomain(const std::string& typed);

// The name of an app password, a token or a passkey, trimmed. Errors: kInvalid.
base::Result<std::string> SecretName(const std::string& text);
// What a list is searched for, in lower case.
std::string SearchText(const std::string& typed);

// The answer of a list, with "next" if the page is full. `to_json(key, row)` gives a row.
template <class Row>
boost::json::object PageOf(std::string_view name, const std::vector<std::pair<std::string, Row>>& rows,
                           std::uint32_t limit, const auto& to_json) {
  boost::json::array array;
  for (const auto& [key, row] : rows) array.push_back(to_json(key, row));
  boost::json::object answer{{name, std::move(array)}};
  if (rows.size() == limit) answer["next"] = rows.back().first;
  return answer;
}

// Reads the site's rows behind `page.after` until it has `page.limit` that are not left out. So the cursor of PageOf()
// is never the key of a row that the caller may not see.
template <class Row, class Predicate>
async::Task<base::Result<std::vector<std::pair<std::string, Row>>>> ListRowsExcept(gateway::Client* mail,
                                                                                   store::ValueQuery page,
                                                                                   Predicate is_left_out) {
  constexpr std::uint32_t kRowsPerRead = 1000;
  std::vector<std::pair<std::string, Row>> kept;
  for (store::ValueQuery query{.after = page.after, .limit = kRowsPerRead};;) {
    ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListRows<Row>(mail, query));
    for (const auto& row : rows) {
      if (kept.size() < page.limit && !is_left_out(row)) kept.push_back(row);
    }
    if (rows.size() < query.limit || kept.size() == page.limit) co_return kept;
    query.after = rows.back().first;
  }
}

// As PageOf(), without the rows that `is_left_out`. "next" follows the last row that was looked at.
template <class Row>
boost::json::object PageOfMatches(std::string_view name, std::vector<std::pair<std::string, Row>> rows,
                                  std::uint32_t limit, const auto& is_left_out, const auto& to_json) {
  const std::string next = rows.size() == limit ? rows.back().first : std::string();
  std::erase_if(rows, is_left_out);
  boost::json::object answer = PageOf(name, rows, limit, to_json);
  if (!next.empty()) answer["next"] = next;
  return answer;
}

}  // namespace admin
