// SortedBatch: a RocksDB write batch whose rows are handed over in the order of their keys.
#pragma once

#include <cstdint>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <rocksdb/db.h>
#include <rocksdb/write_batch.h>

namespace store {

// A memtable remembers where its last row went: a row near it costs a fraction of one anywhere else. Sorting is cheap
// against that. Thread: the apply worker. Without the WAL.
class SortedBatch {
 public:
  // For Options::memtable_insert_with_hint_prefix_extractor: the search for a row's place begins where the row before
  // went, not at the top. In a database that has it, ranges are deleted through this class only.
  static std::shared_ptr<const rocksdb::SliceTransform> MakeHints();

  void Put(std::string_view key, std::string_view value);
  void Delete(std::string_view key);
  // Keys in [first, end). A batch with ranges keeps the order of its calls.
  void DeleteRange(std::string_view first, std::string_view end);

  bool empty() const { return operations_.empty(); }
  // Whether a write that failed so is to be tried once more. It may take its time.
  using Retry = std::function<bool(const rocksdb::Status&)>;
  // Writes all at once, or nothing. Empty afterwards. `retry` may be empty.
  rocksdb::Status WriteTo(rocksdb::DB& db, const Retry& retry);

 private:
  enum class Kind : std::uint8_t { kPut, kDelete, kDeleteRange };
  struct Operation {
    Kind kind = Kind::kPut;
    std::uint32_t offset = 0;  // In text_: the key, then the value or the range's end.
    std::uint32_t key_bytes = 0;
    std::uint32_t value_bytes = 0;
  };
  void Add(Kind kind, std::string_view key, std::string_view value);
  rocksdb::Status Build();
  std::string_view KeyOf(const Operation& operation) const {
    return std::string_view(text_).substr(operation.offset, operation.key_bytes);
  }

  std::string text_;
  std::vector<Operation> operations_;
  bool has_ranges_ = false;
  rocksdb::WriteBatch batch_;
};

}  // namespace store
