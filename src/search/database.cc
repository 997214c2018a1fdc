#include "search/database.h"

#include <cerrno>

#include <sqlite3.h>

#include "search/checksum_vfs.h"

namespace search {
namespace {

constexpr int kLockWaitMs = 2000;
constexpr int kStepsBetweenStopChecks = 1000;

base::Errc CodeOfSqliteStatus(int status, int system_errno) {
  if (status == SQLITE_IOERR_DATA) return base::Errc::kCorrupt;
  if (status == SQLITE_READONLY_DBMOVED) return base::Errc::kNotFound;
  switch (status & 0xff) {
    case SQLITE_CORRUPT:
    case SQLITE_NOTADB:
    case SQLITE_ERROR:  // Our statements are fixed, so the file lacks a table or a column.
      return base::Errc::kCorrupt;
    case SQLITE_FULL:
      return base::Errc::kNoSpace;
    case SQLITE_BUSY:
      return base::Errc::kBusy;
    case SQLITE_INTERRUPT:
      return base::Errc::kClosed;
    case SQLITE_CANTOPEN:
      return system_errno == ENOENT ? base::Errc::kNotFound : base::Errc::kIo;
    default:
      return base::Errc::kIo;
  }
}

int BindSqlValue(sqlite3_stmt* statement, int index, const SqlValue& value) {
  if (const auto* number = std::get_if<std::int64_t>(&value)) return sqlite3_bind_int64(statement, index, *number);
  const std::string_view text = std::get<std::string_view>(value);
  return sqlite3_bind_text64(statement, index, text.data(), text.size(), SQLITE_STATIC, SQLITE_UTF8);
}

}  // namespace

std::int64_t SqlRow::Number(int column) const {
  return sqlite3_column_int64(statement_, column);
}

std::string_view SqlRow::Bytes(int column) const {
  const auto* const bytes = static_cast<const char*>(sqlite3_column_blob(statement_, column));
  return {bytes, static_cast<std::size_t>(sqlite3_column_bytes(statement_, column))};
}

base::Result<Database> Database::Open(const std::string& path, Mode mode, const std::atomic<bool>* stop) {
  // Readers open the file for writing too, because they may have to roll back what a crash has left.
  const int flags = SQLITE_OPEN_READWRITE | SQLITE_OPEN_NOMUTEX | SQLITE_OPEN_EXRESCODE |
                    (mode == Mode::kCreate ? SQLITE_OPEN_CREATE : 0);
  Database database;
  sqlite3* connection = nullptr;
  const int status = sqlite3_open_v2(path.c_str(), &connection, flags, ChecksumVfs());
  database.connection_.reset(connection);
  RETURN_IF_ERROR(database.Check(status));
  sqlite3_busy_timeout(connection, kLockWaitMs);
  const auto is_stopped = [](void* flag) { return static_cast<std::atomic<bool>*>(flag)->load() ? 1 : 0; };
  sqlite3_progress_handler(connection, kStepsBetweenStopChecks, is_stopped, const_cast<std::atomic<bool>*>(stop));
  if (mode == Mode::kCreate) {
    RETURN_IF_ERROR(database.Execute(("PRAGMA page_size = " + std::to_string(kPageBytes)).c_str()));
    int reserved = kPageChecksumBytes;
    RETURN_IF_ERROR(database.Check(sqlite3_file_control(connection, "main", SQLITE_FCNTL_RESERVE_BYTES, &reserved)));
  }
  return database;
}

base::Result<> Database::Execute(const char* sql) {
  return Check(sqlite3_exec(connection_.get(), sql, nullptr, nullptr, nullptr));
}

base::Result<> Database::Run(const char* sql, std::initializer_list<SqlValue> parameters,
                             const std::function<bool(const SqlRow&)>& visit) {
  if (sql != statement_sql_) {
    sqlite3_stmt* prepared = nullptr;
    RETURN_IF_ERROR(Check(sqlite3_prepare_v2(connection_.get(), sql, -1, &prepared, nullptr)));
    statement_.reset(prepared);
    statement_sql_ = sql;
  }
  sqlite3_stmt* const statement = statement_.get();
  int index = 0;
  for (const SqlValue& value : parameters) RETURN_IF_ERROR(Check(BindSqlValue(statement, ++index, value)));
  int status = sqlite3_step(statement);
  while (status == SQLITE_ROW && visit && visit(SqlRow(statement))) status = sqlite3_step(statement);
  base::Result<> result = Check(status == SQLITE_ROW || status == SQLITE_DONE ? SQLITE_OK : status);
  sqlite3_reset(statement);
  return result;
}

std::int64_t Database::changes() const {
  return sqlite3_total_changes64(connection_.get());
}

base::Result<> Database::Check(int status) const {
  if (status == SQLITE_OK) return {};
  const char* const message =
      status == SQLITE_IOERR_DATA ? "a page has a wrong checksum" : sqlite3_errmsg(connection_.get());
  return base::Error(CodeOfSqliteStatus(status, sqlite3_system_errno(connection_.get())), message);
}

void Database::Closer::operator()(sqlite3* connection) const {
  sqlite3_close_v2(connection);
}

void Database::Closer::operator()(sqlite3_stmt* statement) const {
  sqlite3_finalize(statement);
}

}  // namespace search
