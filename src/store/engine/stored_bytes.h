// Reads the bytes that a row outside the mailboxes refers to: a deleted message or a blob.
#pragma once

#include <cstdint>
#include <functional>
#include <string>

#include "async/asio.h"
#include "base/result.h"
#include "store/mail_store.h"

namespace store {

class ReadView;

struct StoredBytes {
  std::string prefix;
  replog::BodyRef body;
};
using StoredBytesQuery = std::function<base::Result<StoredBytes>(const ReadView&)>;

// As MailStore::ReadMessage. `find` runs on a reader of the index, and its errors are passed on.
async::Task<base::Result<std::string>> ReadStoredBytes(MailStore::Engine* engine, replog::PartitionId partition,
                                                       StoredBytesQuery find, std::uint64_t offset, std::uint64_t size);

}  // namespace store
