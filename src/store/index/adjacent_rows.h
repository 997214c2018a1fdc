// AdjacentRows: looks rows of the index up, quickly when they are asked for in the order of their keys.
#pragma once

#include <cstdint>
#include <memory>
#include <string>

#include <rocksdb/db.h>

namespace store {

// A copy of a whole mailbox asks for its messages one by one, then for their bodies: a look-up for each costs several
// times a step to the next row. After some look-ups in ascending order it goes on by steps.
//
// Thread: one. Borrows the database, which does not change between two calls of End().
class AdjacentRows {
 public:
  explicit AdjacentRows(rocksdb::DB* db) : db_(db) {}

  // As rocksdb::DB::Get.
  rocksdb::Status Get(const std::string& key, std::string* value);
  // Before the database changes.
  void End();

  bool is_stepping() const { return rows_ != nullptr; }

 private:
  static constexpr std::uint32_t kBeginsAfter = 16;  // Look-ups in ascending order.
  static constexpr std::uint32_t kBeginsLatest = 1024;
  static constexpr std::uint32_t kStepsMax = 4;  // To a row that is asked for; a look-up costs less than more.

  // True: `status` and `value` are the answer.
  bool StepTo(const std::string& key, rocksdb::Status* status, std::string* value);
  void Begin(const std::string& key);

  rocksdb::DB* db_;
  std::unique_ptr<rocksdb::Iterator> rows_;
  std::string last_;  // The key asked for last.
  std::uint32_t ascending_ = 0;
  std::uint32_t steps_ = 0;  // Answers of rows_.
  std::uint32_t begins_after_ = kBeginsAfter;
};

}  // namespace store
