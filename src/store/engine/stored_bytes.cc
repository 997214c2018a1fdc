#include "store/engine/stored_bytes.h"

#include <algorithm>

#include "store/engine/engine.h"

namespace store {

async::Task<base::Result<std::string>> ReadStoredBytes(MailStore::Engine* engine, replog::PartitionId partition,
                                                       StoredBytesQuery find, std::uint64_t offset,
                                                       std::uint64_t size) {
  constexpr std::uint64_t kStoredReadBytesMax = 1u << 20;
  size = std::min(size, kStoredReadBytesMax);
  for (mffs::Location tried;;) {
    ASSIGN_OR_CO_RETURN(const StoredBytes stored, co_await engine->Read(partition, find));
    const std::string text = offset < stored.prefix.size() ? stored.prefix.substr(offset, size) : std::string();
    const std::uint64_t body_offset = std::max<std::uint64_t>(offset, stored.prefix.size()) - stored.prefix.size();
    if (text.size() == size || body_offset >= stored.body.size_bytes) co_return text;
    auto body = co_await engine->log().ReadOrMendBody(partition, stored.body, body_offset, size - text.size());
    if (body.has_value()) co_return text + *body;
    // Cleaning may have moved the body since the index was read.
    if (body.error().code() != base::Errc::kNotFound || stored.body.extents.front() == tried) co_return body;
    tried = stored.body.extents.front();
  }
}

}  // namespace store
