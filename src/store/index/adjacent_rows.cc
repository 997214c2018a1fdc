#include "store/index/adjacent_rows.h"

#include <algorithm>

namespace store {

rocksdb::Status AdjacentRows::Get(const std::string& key, std::string* value) {
  rocksdb::Status status;
  const bool is_ascending = key > last_;
  if (rows_ != nullptr && is_ascending && StepTo(key, &status, value)) {
    last_ = key;
    return status;
  }
  if (rows_ != nullptr) {
    // A run that was not worth its beginning: the next one must be surer.
    if (steps_ < kBeginsAfter) begins_after_ = std::min(begins_after_ * 2, kBeginsLatest);
    rows_.reset();
    ascending_ = 0;
  }
  ascending_ = is_ascending ? ascending_ + 1 : 0;
  last_ = key;
  if (ascending_ >= begins_after_) Begin(key);
  return db_->Get(rocksdb::ReadOptions(), key, value);
}

void AdjacentRows::End() {
  rows_.reset();
  last_.clear();
  ascending_ = 0;
}

void AdjacentRows::Begin(const std::string& key) {
  rows_.reset(db_->NewIterator(rocksdb::ReadOptions()));
  rows_->Seek(key);
  steps_ = 0;
}

bool AdjacentRows::StepTo(const std::string& key, rocksdb::Status* status, std::string* value) {
  const rocksdb::Slice wanted(key);
  for (std::uint32_t step = 0; rows_->Valid() && rows_->key().compare(wanted) < 0; ++step) {
    if (step == kStepsMax) return false;
    rows_->Next();
  }
  if (!rows_->Valid() && !rows_->status().ok()) return false;  // The look-up tells.
  steps_ += 1;
  if (steps_ == kBeginsLatest) begins_after_ = kBeginsAfter;
  // All rows up to this one were passed: what is not here is not there.
  if (!rows_->Valid() || rows_->key().compare(wanted) != 0) {
    *status = rocksdb::Status::NotFound();
  } else {
    value->assign(rows_->value().data(), rows_->value().size());
  }
  return true;
}

}  // namespace store
