#include "directory/sql_connection.h"

#include <algorithm>
#include <cstddef>
#include <memory>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "mail/address/address.h"
#include "mail/ascii.h"

namespace directory {
namespace {

using base::Errc;
using base::Error;
using base::Result;

// Not "id", which a query with a star may return by chance, and which may be a number that is used again.
constexpr const char* kIdColumn = "immutable_id";

// Of the first row. Empty if there is no such column.
std::string CellOf(const SqlTable& table, std::string_view column) {
  const auto at = std::ranges::find_if(
      table.columns, [column](const std::string& name) { return mail::EqualsIgnoreCase(name, column); });
  return at == table.columns.end() ? std::string()
                                   : table.rows.front()[static_cast<std::size_t>(at - table.columns.begin())];
}

bool HasColumn(const SqlTable& table, std::string_view column) {
  return std::ranges::any_of(table.columns,
                             [column](const std::string& name) { return mail::EqualsIgnoreCase(name, column); });
}

bool IsTrueCell(const std::string& cell) {
  return !cell.empty() && !std::string_view("0fn").contains(mail::LowerAscii(cell.front()));
}

// A cell may have several, as PostfixAdmin's `goto` has. What is no address is left out.
void AddTargets(std::string cell, std::vector<std::string>* targets) {
  std::ranges::replace_if(cell, mail::IsSpace, ',');
  for (const auto piece : std::views::split(cell, ',')) {
    const std::string_view text(piece);
    if (!text.starts_with('@')) {
      if (std::optional<std::string> address = CanonicalAddress(text)) targets->push_back(*std::move(address));
    } else if (const auto domain = mail::CanonicalDomain(text.substr(1), {.utf8 = true})) {
      targets->push_back('@' + *domain);
    }
  }
}

class SqlConnection final : public Connection {
 public:
  SqlConnection(const Settings* settings, std::unique_ptr<SqlSession> session)
      : settings_(settings), session_(std::move(session)) {}

  int socket() const override { return session_->socket(); }

  Result<Entry> Find(const std::string& address, Wanted wanted) override {
    Entry entry;
    if (!address.starts_with('@')) RETURN_IF_ERROR(AddUser(address, &entry));
    if (wanted == Wanted::kUser || settings_->alias_query.empty() || !entry.targets.empty()) return entry;
    ASSIGN_OR_RETURN(const SqlTable aliases, Run("alias_query", settings_->alias_query, address));
    for (const std::vector<std::string>& row : aliases.rows) {
      if (!row.empty()) AddTargets(row.front(), &entry.targets);
    }
    return entry;
  }

  Result<std::optional<std::string>> FindAddress(const UserId& /*id*/) override { return std::nullopt; }
  Result<std::vector<std::string>> FindMembers(const std::string& /*address*/,
                                               net::SocketBreaker* /*breaker*/) override {
    return {};
  }
  Result<std::optional<std::string>> FindLogin(const std::string& /*name*/) override { return std::nullopt; }
  Result<BindResult> CheckPassword(const User& /*user*/, const std::string& /*password*/,
                                   Familiarity /*familiarity*/) override {
    return BindResult::kWrong;
  }

 private:
  Result<SqlTable> Run(const char* key, const std::string& query, const std::string& address) {
    Result<SqlTable> table = session_->Run(BindQuery(query, address, session_->markers()));
    if (!table) return std::move(table).error().In(key);
    if (table->rows.size() <= SqlTable::kRowsMax) return table;
    return Error(Errc::kInvalid, fmt::format("{} gives more than {} rows", key, SqlTable::kRowsMax));
  }

  Result<> AddUser(const std::string& address, Entry* entry) {
    ASSIGN_OR_RETURN(const SqlTable users, Run("user_query", settings_->user_query, address));
    if (!HasColumn(users, "password")) {
      return Error(Errc::kInvalid, "user_query must give a column that is called password");
    }
    if (users.rows.size() > 1) return Error(Errc::kInvalid, "user_query gives several rows for one address");
    if (users.rows.empty()) return {};
    entry->is_suspended = IsTrueCell(CellOf(users, "suspended"));
    if (entry->is_suspended) return {};
    // A collation may take other spellings for the same. They must not become accounts of their own.
    if (std::string own = CanonicalAddress(CellOf(users, "address")).value_or(address); own != address) {
      entry->targets.push_back(std::move(own));
      return {};
    }
    entry->user = User{.password = CellOf(users, "password"),
                       .quota_bytes = ParseQuota(CellOf(users, "quota")),
                       .is_disabled = IsTrueCell(CellOf(users, "disabled"))};
    if (HasColumn(users, kIdColumn)) entry->user->id = {.source = kIdColumn, .value = CellOf(users, kIdColumn)};
    for (const char* const column :
         {"name", "given_name", "family_name", "title", "department", "company", "phone", "mobile"}) {
      if (HasColumn(users, column)) entry->user->fields[column] = CellOf(users, column);
    }
    return {};
  }

  const Settings* settings_;
  std::unique_ptr<SqlSession> session_;
};

}  // namespace

// Both libraries keep to their timeouts while they connect.
Result<std::unique_ptr<Connection>> ConnectToSql(const Settings* settings, const Endpoint& endpoint,
                                                 net::SocketBreaker* breaker) {
  ASSIGN_OR_RETURN(std::unique_ptr<SqlSession> session, endpoint.url.scheme == "postgresql"
                                                            ? OpenPostgresql(*settings, endpoint)
                                                            : OpenMariadb(*settings, endpoint));
  breaker->Watch(session->socket());
  return std::make_unique<SqlConnection>(settings, std::move(session));
}

}  // namespace directory
