// posthorn mffs grow: makes a volume larger in place, in a running node or without one.
#include <cstdint>
#include <memory>
#include <utility>

#include <fmt/format.h>

#include "app/cli/pages.h"
#include "app/cli/text.h"
#include "app/mffs/commands.h"
#include "async/run_to_end.h"
#include "async/shard.h"
#include "base/clock.h"
#include "base/size.h"
#include "mffs/device/open_device.h"
#include "mffs/device/preallocate.h"
#include "mffs/volume.h"
#include "node/config/config.h"

namespace app {

namespace json = boost::json;
using base::Errc;
using base::Result;

namespace {

// What the node answers, too.
json::object Answer(std::uint64_t bytes_before, std::uint64_t bytes) {
  return {{"bytes_before", bytes_before}, {"bytes", bytes}};
}

// The log's state stays as it is: a start goes on from it as if nothing had happened.
async::Task<Result<json::object>> GrowVolume(mffs::BlockDevice* device) {
  const base::SystemClock clock;
  ASSIGN_OR_CO_RETURN(const std::unique_ptr<mffs::Volume> volume, co_await mffs::Volume::Open(device, &clock, {}));
  const std::uint64_t before = volume->Status().space.capacity_bytes;
  volume->Start(nullptr);
  const Result<> grown = co_await volume->Grow();
  const Result<> closed = co_await volume->Close();
  CO_RETURN_IF_ERROR(grown);
  CO_RETURN_IF_ERROR(closed);
  co_return Answer(before, volume->Status().space.capacity_bytes);
}

Result<json::object> GrowFile(const std::string& path, const std::string& size) {
  async::Shard shard("mffs");
  // First, for its lock: a file that a node has open is that node's to change.
  ASSIGN_OR_RETURN(const auto device, mffs::OpenDevice(shard.executor(), path, {}));
  if (!size.empty()) {
    ASSIGN_OR_RETURN(const std::uint64_t bytes, base::ParseSize(size));
    RETURN_IF_ERROR(mffs::LengthenFile(path, bytes));
  }
  return async::RunToEnd<json::object>(&shard, GrowVolume(device.get()));
}

// Through the node, if it runs.
Result<json::object> GrowVolumeOfNode(const Invocation& invocation, const std::string& size) {
  auto node = invocation.ConnectToNode();
  if (node.has_value()) return node->Call("volume.grow", {{"size", size}});
  if (node.error().code() != Errc::kClosed) return std::move(node).error();
  ASSIGN_OR_RETURN(const node::NodeConfig config, node::LoadConfig(invocation.ConfigPath()));
  return GrowFile(config.VolumePath(), size);
}

}  // namespace

Result<> MffsGrow(CommandCall* call) {
  const std::string size = call->Text("size");  // Empty: the file or device is as long as it shall be.
  const std::string path = call->Text("path");
  if (const auto bytes = base::ParseSize(size); !size.empty() && !bytes)
    return call->FailWith(kExitUsage, bytes.error());
  ASSIGN_OR_RETURN(const json::object grown,
                   path.empty() ? GrowVolumeOfNode(call->invocation, size) : GrowFile(path, size));
  if (call->PrintsJson(grown)) return {};
  call->invocation.Print(
      fmt::format("the volume has grown from {} to {}\n", BytesCell(grown, "bytes_before"), BytesCell(grown, "bytes")));
  return {};
}

}  // namespace app
