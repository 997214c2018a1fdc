// The limits of requests. docs/reference/jmap.md
#pragma once

#include <cstdint>

namespace jmap {

struct Limits {
  // Those of RFC 8620 §2. Concurrency is counted for each user at each node.
  std::uint64_t upload_bytes_max = 50'000'000;
  std::uint32_t concurrent_uploads_max = 4;
  std::uint64_t request_bytes_max = 10'000'000;
  std::uint32_t concurrent_requests_max = 8;
  std::uint32_t calls_max = 64;
  std::uint32_t get_objects_max = 1000;
  std::uint32_t set_objects_max = 1000;

  std::uint32_t concurrent_downloads_max = 32;
  std::uint32_t push_connections_max = 64;
  std::uint32_t query_ids_max = 10'000;  // The greatest "limit" of a /query.
  std::uint32_t changes_max = 10'000;    // The greatest "maxChanges".
  // All responses to one request, by SerializedSize().
  std::uint64_t response_bytes_max = 64u << 20;
};

}  // namespace jmap
