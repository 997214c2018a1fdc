// Database: a connection to one SQLite file with page checksums.
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <memory>
#include <string>
#include <string_view>
#include <variant>

#include "base/result.h"

struct sqlite3;
struct sqlite3_stmt;

namespace search {

using SqlValue = std::variant<std::int64_t, std::string_view>;

// A row of a result. Valid during the call that it is given to.
class SqlRow {
 public:
  explicit SqlRow(sqlite3_stmt* statement) : statement_(statement) {}
  std::int64_t Number(int column) const;
  std::string_view Bytes(int column) const;

 private:
  sqlite3_stmt* statement_;
};

// Thread: one at a time. Every call blocks. A transaction that is open at destruction is rolled back.
// Errors: kCorrupt (the file is damaged or not ours), kNotFound (it is gone), kNoSpace, kBusy (another connection has
// held its lock for too long), kClosed (interrupted), kIo.
class Database {
 public:
  enum class Mode : std::uint8_t { kExisting, kCreate };
  // Statements are interrupted once `*stop` is set. It outlives the database.
  static base::Result<Database> Open(const std::string& path, Mode mode, const std::atomic<bool>* stop);

  // Runs one or more statements without parameters.
  base::Result<> Execute(const char* sql);
  // Runs one statement, and gives its rows to `visit` until that returns false. The statement stays prepared until
  // another `sql` is run, which must therefore be a literal.
  base::Result<> Run(const char* sql, std::initializer_list<SqlValue> parameters,
                     const std::function<bool(const SqlRow&)>& visit = {});
  // How many rows this connection has written.
  std::int64_t changes() const;

 private:
  struct Closer {
    void operator()(sqlite3* connection) const;
    void operator()(sqlite3_stmt* statement) const;
  };

  Database() = default;
  base::Result<> Check(int status) const;

  std::unique_ptr<sqlite3, Closer> connection_;
  std::unique_ptr<sqlite3_stmt, Closer> statement_;
  const char* statement_sql_ = nullptr;
};

}  // namespace search
