#include "store/index/row_file.h"

#include <filesystem>

namespace store {

RowFile::RowFile(rocksdb::DB* db) : db_(db), path_(db->GetName() + "/rows.loading") {}

RowFile::~RowFile() {
  std::error_code ignored;
  std::filesystem::remove(path_, ignored);
}

rocksdb::Status RowFile::Open() {
  // A crash may have left this name as a second link to a file of the index, which opening it would empty.
  std::error_code failed;
  std::filesystem::remove(path_, failed);
  if (failed) return rocksdb::Status::IOError(path_, failed.message());
  writer_ = std::make_unique<rocksdb::SstFileWriter>(rocksdb::EnvOptions(), db_->GetOptions());
  const rocksdb::Status opened = writer_->Open(path_);
  if (!opened.ok()) writer_.reset();
  return opened;
}

rocksdb::Status RowFile::Put(std::string_view key, std::string_view value) {
  if (writer_ == nullptr) {
    const rocksdb::Status opened = Open();
    if (!opened.ok()) return opened;
  }
  const rocksdb::Status put = writer_->Put({key.data(), key.size()}, {value.data(), value.size()});
  if (put.ok()) bytes_ += key.size() + value.size();
  return put;
}

rocksdb::Status RowFile::Ingest() {
  if (bytes_ == 0) return rocksdb::Status::OK();
  bytes_ = 0;
  rocksdb::Status status = writer_->Finish();
  writer_.reset();
  rocksdb::IngestExternalFileOptions options;
  options.move_files = true;
  if (status.ok()) status = db_->IngestExternalFile({path_}, options);
  std::error_code ignored;
  std::filesystem::remove(path_, ignored);
  return status;
}

}  // namespace store
