// RowFile: rows that come in the order of their keys, and go into the index as a ready file.
#pragma once

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>

#include <rocksdb/db.h>
#include <rocksdb/sst_file_writer.h>

namespace store {

// Such rows are written once. Through memtables they are written four times and more: by flushes and by the compactions
// behind them.
//
// Thread: the apply worker. Borrows the database. Nothing of it is in the index before Ingest(), which also makes it
// durable. What a crash leaves of a file is overwritten by the next one.
class RowFile {
 public:
  explicit RowFile(rocksdb::DB* db);
  ~RowFile();
  RowFile(const RowFile&) = delete;
  RowFile& operator=(const RowFile&) = delete;

  // Errors: InvalidArgument: the key is not behind the last one; the file is as it was.
  rocksdb::Status Put(std::string_view key, std::string_view value);
  // Over what the index has under these keys. The next file begins.
  rocksdb::Status Ingest();

  std::uint64_t bytes() const { return bytes_; }

 private:
  rocksdb::Status Open();

  rocksdb::DB* db_;
  const std::string path_;
  std::unique_ptr<rocksdb::SstFileWriter> writer_;
  std::uint64_t bytes_ = 0;  // Of keys and values.
};

}  // namespace store
