#include "gateway/mail_parts.h"

#include <utility>

#include "replog/body_places.h"

namespace gateway {

async::Task<base::Result<std::string>> ReadParts(replog::Log* log, const replog::Body* body, std::uint64_t offset,
                                                 std::uint64_t size) {
  replog::BodyRef places = replog::PlacesOf(*body);
  for (;;) {
    auto bytes = co_await log->ReadBody(places, offset, size);
    replog::BodyRef now = replog::PlacesOf(*body);
    // Cleaning may have moved it while the read was on its way.
    if (bytes || now.extents == places.extents) co_return bytes;
    places = std::move(now);
  }
}

}  // namespace gateway
