// SqlSession through libpq.
#include <chrono>
#include <map>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <libpq-fe.h>

#include "directory/client_library.h"
#include "directory/sql_connection.h"
#include "mail/ascii.h"

namespace directory {
namespace {

IMPORT_FUNCTION(PQclear);
IMPORT_FUNCTION(PQconnectdbParams);
IMPORT_FUNCTION(PQerrorMessage);
IMPORT_FUNCTION(PQexecParams);
IMPORT_FUNCTION(PQfinish);
IMPORT_FUNCTION(PQfname);
IMPORT_FUNCTION(PQgetvalue);
IMPORT_FUNCTION(PQnfields);
IMPORT_FUNCTION(PQntuples);
IMPORT_FUNCTION(PQresultStatus);
IMPORT_FUNCTION(PQsocket);
IMPORT_FUNCTION(PQstatus);

using PostgresqlHandle = std::unique_ptr<PGconn, decltype(&::PQfinish)>;

class PostgresqlSession final : public SqlSession {
 public:
  explicit PostgresqlSession(PostgresqlHandle handle) : handle_(std::move(handle)) {}

  int socket() const override { return PQsocket(handle_.get()); }
  Markers markers() const override { return Markers::kNumbered; }

  base::Result<SqlTable> Run(const BoundQuery& query) override {
    std::vector<const char*> values;
    values.reserve(query.values.size());
    for (const std::string& value : query.values) values.push_back(value.c_str());
    const std::unique_ptr<PGresult, decltype(&::PQclear)> result(
        PQexecParams(handle_.get(), query.text.c_str(), static_cast<int>(values.size()), nullptr, values.data(),
                     nullptr, nullptr, 0),
        PQclear);
    if (PQresultStatus(result.get()) != PGRES_TUPLES_OK) return Failure();
    SqlTable table;
    const int columns = PQnfields(result.get());
    for (int column = 0; column < columns; ++column) table.columns.emplace_back(PQfname(result.get(), column));
    for (int row = 0; row < PQntuples(result.get()) && table.rows.size() <= SqlTable::kRowsMax; ++row) {
      std::vector<std::string>& cells = table.rows.emplace_back();
      for (int column = 0; column < columns; ++column) cells.emplace_back(PQgetvalue(result.get(), row, column));
    }
    return table;
  }

  bool is_open() const { return PQstatus(handle_.get()) == CONNECTION_OK; }
  base::Error Failure() const {
    const std::string_view text = PQerrorMessage(handle_.get());
    return {is_open() ? base::Errc::kInvalid : base::Errc::kIo, std::string(text.substr(0, text.find('\n')))};
  }

 private:
  PostgresqlHandle handle_;
};

}  // namespace

base::Result<std::unique_ptr<SqlSession>> OpenPostgresql(const Settings& settings, const Endpoint& endpoint) {
  RETURN_IF_ERROR(LoadClientLibrary(kPostgresqlSoname));
  const net::Url& url = endpoint.url;
  const bool uses_tls = settings.socket.empty() && settings.tls != "off";
  const std::map<std::string, std::string> parameters{
      {"host", settings.socket.empty() ? url.host : settings.socket},
      {"hostaddr", endpoint.address},
      {"port", url.port == 0 ? "" : std::to_string(url.port)},
      {"dbname", url.path.substr(1)},
      {"user", settings.username},
      {"password", settings.password},
      {"sslmode", uses_tls ? "verify-full" : "disable"},
      {"sslrootcert", CaFileOf(settings)},
      // Else libpq looks for a client certificate in a home directory that the service may not read, and fails.
      {"sslcert", "/nonexistent"},
      {"gssencmode", "disable"},
      {"connect_timeout", std::to_string(std::chrono::ceil<std::chrono::seconds>(endpoint.timeout).count())},
      {"client_encoding", "UTF8"},
      {"application_name", "posthorn"}};
  std::vector<const char*> names;
  std::vector<const char*> values;
  for (const auto& [name, value] : parameters) {
    names.push_back(name.c_str());
    values.push_back(value.c_str());
  }
  names.push_back(nullptr);
  auto session = std::make_unique<PostgresqlSession>(
      PostgresqlHandle(PQconnectdbParams(names.data(), values.data(), 0), PQfinish));
  if (!session->is_open()) return session->Failure();
  return session;
}

}  // namespace directory
