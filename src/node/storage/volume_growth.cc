#include "node/storage/volume_growth.h"

#include <memory>
#include <utility>

#include "admin/operations/node.h"
#include "base/size.h"
#include "mffs/device/file/background_zeroer.h"
#include "mffs/device/preallocate.h"
#include "node/node_parts.h"

namespace node {
namespace {

namespace json = boost::json;

constexpr std::uint64_t kSuperblocksBytes = 2u << 20;  // And what the device has beyond a whole MiB.

// As a start does for what is unused then. The volume takes none of it before it has grown, so that all can be offered.
// While an earlier zeroer is at work, the next start does it.
void ZeroAhead(Node::Parts* parts, std::uint64_t from, std::uint64_t to) {
  std::unique_ptr<mffs::BackgroundZeroer>& zeroer = parts->volume_file.zeroer;
  if (zeroer != nullptr && !zeroer->progress().ended) return;
  auto next = mffs::BackgroundZeroer::Open(parts->volume_file.path, {});
  if (!next) return;  // First writes are slower, no more.
  (*next)->Offer(from, to - from);
  (*next)->NotifyClaimable(parts->volume->ClaimRetry());
  (*next)->Start();
  zeroer = *std::move(next);
}

async::Task<base::Result<json::object>> Grow(Node::Parts* parts, admin::op::VolumeGrow request) {
  if (!request.size.empty()) {
    ASSIGN_OR_CO_RETURN(const std::uint64_t bytes, base::ParseSize(request.size));
    auto longer = co_await parts->file_worker.Run(
        [path = parts->volume_file.path, bytes] { return mffs::LengthenFile(path, bytes); });
    CO_RETURN_IF_ERROR(longer);
    CO_RETURN_IF_ERROR(*longer);
  }
  const std::uint64_t old_end = parts->world.device->size_bytes();
  CO_RETURN_IF_ERROR(parts->world.device->FindSize());
  const std::uint64_t new_end = parts->world.device->size_bytes() - kSuperblocksBytes;
  if (new_end > old_end) ZeroAhead(parts, old_end, new_end);
  const std::uint64_t before = parts->volume->Status().space.capacity_bytes;
  CO_RETURN_IF_ERROR(co_await parts->volume->Grow());
  co_return json::object{{"bytes_before", before}, {"bytes", parts->volume->Status().space.capacity_bytes}};
}

}  // namespace

void AddVolumeGrowth(Node::Parts* parts) {
  parts->commands->table()->Add<admin::op::VolumeGrow>(Grow, parts);
}

}  // namespace node
