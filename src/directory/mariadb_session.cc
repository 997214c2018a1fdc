// SqlSession through MariaDB Connector/C, which also speaks to MySQL.
#include <algorithm>
#include <chrono>
#include <cstddef>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include <errmsg.h>
#include <mysql.h>

#include "directory/client_library.h"
#include "directory/sql_connection.h"

namespace directory {
namespace {

IMPORT_FUNCTION(mysql_close);
IMPORT_FUNCTION(mysql_error);
IMPORT_FUNCTION(mysql_fetch_field);
IMPORT_FUNCTION(mysql_free_result);
IMPORT_FUNCTION(mysql_get_socket);
IMPORT_FUNCTION(mysql_get_ssl_cipher);
IMPORT_FUNCTION(mysql_init);
IMPORT_FUNCTION(mysql_options);
IMPORT_FUNCTION(mysql_real_connect);
IMPORT_FUNCTION(mysql_server_init);
IMPORT_FUNCTION(mysql_stmt_bind_param);
IMPORT_FUNCTION(mysql_stmt_bind_result);
IMPORT_FUNCTION(mysql_stmt_close);
IMPORT_FUNCTION(mysql_stmt_errno);
IMPORT_FUNCTION(mysql_stmt_error);
IMPORT_FUNCTION(mysql_stmt_execute);
IMPORT_FUNCTION(mysql_stmt_fetch);
IMPORT_FUNCTION(mysql_stmt_init);
IMPORT_FUNCTION(mysql_stmt_param_count);
IMPORT_FUNCTION(mysql_stmt_prepare);
IMPORT_FUNCTION(mysql_stmt_result_metadata);

using base::Errc;
using base::Error;
using base::Result;
using MariadbHandle = std::unique_ptr<MYSQL, decltype(&::mysql_close)>;

constexpr std::size_t kCellBytesMax = 64u << 10;  // That of the type TEXT.

Error FailureOf(MYSQL_STMT* statement) {
  const unsigned code = mysql_stmt_errno(statement);
  const bool is_of_client = code >= CR_MIN_ERROR && code <= CR_MAX_ERROR;
  return {is_of_client ? Errc::kIo : Errc::kInvalid, mysql_stmt_error(statement)};
}

MYSQL_BIND TextBinding(std::string* text, unsigned long* length) {  // NOLINT(google-runtime-int): the library's type.
  MYSQL_BIND binding{};
  binding.buffer_type = MYSQL_TYPE_STRING;
  binding.buffer = text->data();
  binding.buffer_length = text->size();
  binding.length = length;
  return binding;
}

Result<SqlTable> FetchRows(MYSQL_STMT* statement) {
  const std::unique_ptr<MYSQL_RES, decltype(&::mysql_free_result)> layout(mysql_stmt_result_metadata(statement),
                                                                          mysql_free_result);
  if (layout == nullptr) return Error(Errc::kInvalid, "it is no SELECT");
  SqlTable table;
  while (const MYSQL_FIELD* const field = mysql_fetch_field(layout.get())) table.columns.emplace_back(field->name);
  std::vector<std::string> buffers(table.columns.size(), std::string(kCellBytesMax, '\0'));
  std::vector<unsigned long> lengths(buffers.size());  // NOLINT(google-runtime-int)
  std::vector<MYSQL_BIND> bindings;
  bindings.reserve(buffers.size());
  for (std::size_t i = 0; i < buffers.size(); ++i) bindings.push_back(TextBinding(&buffers[i], &lengths[i]));
  if (mysql_stmt_bind_result(statement, bindings.data()) != 0) return FailureOf(statement);
  while (table.rows.size() <= SqlTable::kRowsMax) {
    std::ranges::fill(lengths, 0);  // NULL leaves its length alone.
    const int fetched = mysql_stmt_fetch(statement);
    if (fetched == MYSQL_NO_DATA) break;
    if (fetched == MYSQL_DATA_TRUNCATED) return Error(Errc::kInvalid, "a value has more than 64 KiB");
    if (fetched != 0) return FailureOf(statement);
    std::vector<std::string>& cells = table.rows.emplace_back();
    for (std::size_t i = 0; i < buffers.size(); ++i) cells.push_back(buffers[i].substr(0, lengths[i]));
  }
  return table;
}

class MariadbSession final : public SqlSession {
 public:
  explicit MariadbSession(MariadbHandle handle) : handle_(std::move(handle)) {}

  int socket() const override { return mysql_get_socket(handle_.get()); }
  Markers markers() const override { return Markers::kQuestionMarks; }

  Result<SqlTable> Run(const BoundQuery& query) override {
    const std::unique_ptr<MYSQL_STMT, decltype(&::mysql_stmt_close)> statement(mysql_stmt_init(handle_.get()),
                                                                               mysql_stmt_close);
    if (statement == nullptr) return Error(Errc::kIo, mysql_error(handle_.get()));
    if (mysql_stmt_prepare(statement.get(), query.text.data(), query.text.size()) != 0)
      return FailureOf(statement.get());
    if (mysql_stmt_param_count(statement.get()) != query.values.size()) {
      return Error(Errc::kInvalid, "it has a question mark, or a parameter in a comment; write :address");
    }
    std::vector<std::string> values = query.values;
    std::vector<MYSQL_BIND> bindings;
    bindings.reserve(values.size());
    for (std::string& value : values) bindings.push_back(TextBinding(&value, nullptr));
    if (mysql_stmt_bind_param(statement.get(), bindings.data()) != 0 || mysql_stmt_execute(statement.get()) != 0) {
      return FailureOf(statement.get());
    }
    return FetchRows(statement.get());
  }

 private:
  MariadbHandle handle_;
};

}  // namespace

Result<std::unique_ptr<SqlSession>> OpenMariadb(const Settings& settings, const Endpoint& endpoint) {
  RETURN_IF_ERROR(LoadClientLibrary(kMariadbSoname));
  const net::Url& url = endpoint.url;
  // The first call sets up the library, and that is not safe on several threads at once.
  [[maybe_unused]] static const int kStarted = mysql_server_init(0, nullptr, nullptr);
  MariadbHandle handle(mysql_init(nullptr), mysql_close);
  const auto set = [&handle](mysql_option option, const void* value) { mysql_options(handle.get(), option, value); };
  const auto seconds = static_cast<unsigned>(settings.timeout_seconds);
  for (const mysql_option timeout : {MYSQL_OPT_READ_TIMEOUT, MYSQL_OPT_WRITE_TIMEOUT}) set(timeout, &seconds);
  // The library applies it to each address of the host.
  const unsigned connect_seconds = std::max(1u, static_cast<unsigned>(endpoint.timeout / std::chrono::seconds(1)));
  set(MYSQL_OPT_CONNECT_TIMEOUT, &connect_seconds);
  const unsigned protocol = settings.socket.empty() ? MYSQL_PROTOCOL_TCP : MYSQL_PROTOCOL_SOCKET;
  set(MYSQL_OPT_PROTOCOL, &protocol);
  set(MYSQL_SET_CHARSET_NAME, "utf8mb4");
  const unsigned no = 0;
  set(MYSQL_OPT_LOCAL_INFILE, &no);  // The server must not be able to ask for our files.
  const bool uses_tls = settings.socket.empty() && settings.tls != "off";
  const auto wants_tls = static_cast<my_bool>(uses_tls);
  set(MYSQL_OPT_SSL_ENFORCE, &wants_tls);
  set(MYSQL_OPT_SSL_VERIFY_SERVER_CERT, &wants_tls);
  if (uses_tls) set(MYSQL_OPT_SSL_CA, CaFileOf(settings).c_str());
  const bool is_open =
      mysql_real_connect(handle.get(), settings.socket.empty() ? url.host.c_str() : nullptr, settings.username.c_str(),
                         settings.password.c_str(), url.path.substr(1).c_str(), url.port,
                         settings.socket.empty() ? nullptr : settings.socket.c_str(), 0) != nullptr;
  if (!is_open) return Error(Errc::kIo, mysql_error(handle.get()));
  if (uses_tls && mysql_get_ssl_cipher(handle.get()) == nullptr) return Error(Errc::kIo, "the server offers no TLS");
  return std::make_unique<MariadbSession>(std::move(handle));
}

}  // namespace directory
