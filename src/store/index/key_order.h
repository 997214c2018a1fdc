// KeyOrder: the order of the rows in RocksDB's memtables, which is RocksDB's own, at less cost.
#pragma once

#include <memory>

#include <rocksdb/memtablerep.h>

namespace store {

// A row takes some twenty comparisons. For each, the shared library asks twice for the counters of its thread, which
// nobody reads, and calls two more functions. That was a third of a delivery's time in the index.
//
// A key there ends with eight bytes: the kind of the change, then its number. Rows are in the order of the bytes before
// those, and of equal ones the newest comes first. Thread: any.
class KeyOrder final : public rocksdb::MemTableRep::KeyComparator {
 public:
  // For Options::memtable_factory of a database with the default comparator.
  static std::shared_ptr<rocksdb::MemTableRepFactory> MakeMemtables();

  // A row begins with the length of its key.
  int operator()(const char* row, const char* other_row) const override;
  int operator()(const char* row, const rocksdb::Slice& key) const override;
};

}  // namespace store
