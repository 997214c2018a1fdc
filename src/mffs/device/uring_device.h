// UringDevice: a block device through io_uring, driven from the shard's own io_context.
#pragma once

#include <deque>
#include <memory>
#include <optional>
#include <vector>

#include <boost/asio/posix/basic_stream_descriptor.hpp>
#include <liburing.h>

#include "async/asio.h"
#include "base/clock.h"
#include "mffs/device/block_device.h"
#include "mffs/device/device_file.h"
#include "mffs/device/device_request.h"
#include "mffs/device/linked_write.h"
#include "mffs/device/sync_choice.h"

namespace mffs {

// Thread: one shard, that of the executor; no other thread is woken. Destroyed with nothing in flight (CHECKed: the
// kernel still writes into the buffers of what is). A durable write is one request with RWF_DSYNC where the disk has
// FUA or no volatile cache, else a write and an fdatasync linked to it, or, for a small one that is alone, whichever of
// the two is quicker now (docs/design/storage.md, "Durable writes"). At most `depth` requests are with the kernel; more
// wait here, in order (their callers' buffers are what limits them). What the kernel might make the shard wait for, it
// is told to begin on a thread of its own (docs/design/storage.md, "A stalled disk").
class UringDevice final : public BlockDevice {
 public:
  enum class DurableBy : std::uint8_t {
    kAuto,  // By what the kernel says of the disk below the file, and by what is measured.
    kDsync,
    kFlush,
  };
  struct Options {
    std::uint32_t depth = 64;
    DurableBy durable_by = DurableBy::kAuto;
  };
  // Errors: kUnsupported (the kernel, a container or a limit refuses io_uring; says why). `file` is taken only on
  // success.
  static base::Result<std::unique_ptr<UringDevice>> Create(async::Executor executor, DeviceFile&& file,
                                                           Options options);
  ~UringDevice() override;
  UringDevice(const UringDevice&) = delete;
  UringDevice& operator=(const UringDevice&) = delete;

  std::uint64_t size_bytes() const override { return file_.size_bytes(); }
  const std::string& name() const override { return file_.path(); }
  base::Result<> FindSize() override { return file_.FindSize(); }
  void Write(std::uint64_t offset, base::ByteSpan data, Sync sync, IoDone done) override;
  void Read(std::uint64_t offset, base::MutableByteSpan into, IoDone done) override;
  void Flush(IoDone done) override;
  void Submit() override;
  // Pins the memory. When the kernel refuses (RLIMIT_MEMLOCK) a warning is logged and requests map it each time.
  void RegisterBuffers(base::MutableByteSpan memory) override;

 private:
  // Owns the kernel's ring.
  struct Ring {
    Ring() = default;
    ~Ring();
    Ring(const Ring&) = delete;
    Ring& operator=(const Ring&) = delete;
    // `has_links`: requests that others wait for in the kernel.
    int Open(std::uint32_t entries, bool has_links);
    io_uring uring{};
    bool is_open = false;
  };

  // A request in the ring.
  struct Slot {
    DeviceRequest request;
    bool is_linked = false;  // A write and a flush that make one durable write.
    LinkedWrite linked{};    // When it is one.
    // Of a small durable write that had nothing beside it.
    std::optional<base::SteadyTime> alone_since{};
  };
  // Entries that a request may need.
  static constexpr std::uint32_t kEntriesMax = 2;

  UringDevice(async::Executor executor, DeviceFile file, std::unique_ptr<Ring> ring, std::uint32_t depth,
              DurableBy durable_by);
  void Start(DeviceRequest request);
  void Prepare(DeviceRequest request);
  void PrepareFlush(std::uint32_t slot);
  void PrepareTransfer(std::uint32_t slot);
  void Address(io_uring_sqe* entry, std::uint64_t user_data) const;
  bool MayHoldUpShard(const DeviceRequest& request) const;
  int RegisteredIndex(const DeviceRequest& request) const;
  void ChooseSync(Slot* slot) const;
  void EnterKernel();
  void NotePartedLink();
  void AwaitCompletions();
  void Reap();
  void OnAnswer(std::uint64_t user_data, std::int64_t answer);
  void End(std::uint32_t slot, std::int64_t answer);

  async::Executor executor_;
  DeviceFile file_;
  std::unique_ptr<Ring> ring_;
  // The ring's own descriptor is readable when a completion waits: cheaper than an eventfd, which has to be read each
  // time.
  asio::posix::basic_stream_descriptor<async::Executor> readable_;
  DurableBy durable_by_;  // kAuto: not by what the kernel says.
  SyncChoice sync_choice_;
  std::vector<Slot> slots_;  // The kernel's user_data is twice the index, and one more for a linked flush.
  std::vector<std::uint32_t> free_slots_;
  std::deque<DeviceRequest> overflow_;
  base::MutableByteSpan registered_;
  bool fixed_file_ = false;
  const bool is_file_;
  const bool writes_hold_up_;  // DeviceFile::MayHoldUpWriters().
  const bool reads_hold_up_;
  bool awaiting_ = false;
  bool reaping_ = false;
  std::shared_ptr<bool> alive_;  // Owners: this, and a Reap() under way, whose callbacks may destroy the device.
};

}  // namespace mffs
