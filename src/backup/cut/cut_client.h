// CutClient: how the backup command takes a cut of the site, and reads it. docs/format/backup-stream.md
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "backup/cut/cut_source.h"
#include "base/descriptor.h"
#include "base/result.h"

namespace backup {

// One client at a time can have a site's cut. Its pins end when it is destroyed, or after ten minutes without a call.
//
// Thread: one at a time. Every call blocks. A visitor may make further calls, except Take(), and its error ends the
// call that it was given to.
// Errors: if is_broken() is true after a failed call, call Take() again and go on with what has been stored. Any other
// error ends the run. Damage is no error of a call, but of the extent or chunk that it touches.
class CutClient final : public CutSource {
 public:
  // `socket` is a control connection that has become a backup stream (app::ConnectForCut).
  explicit CutClient(base::Descriptor socket);
  CutClient(CutClient&&) noexcept;
  ~CutClient() override;

  // Gives up the previous cut, and takes a new one, with the tokens of this repository. It waits some seconds for
  // partitions without a leader. Errors: kBusy (another backup of the site is running), kUnsupported (a linked node
  // refuses), kTimeout (the leaders keep changing), kClosed.
  base::Result<Cut> Take(std::string_view repository) override;
  // Whether the cut has ended early: a node needed the space, was erasing an account, or was lost.
  bool is_broken() const override;

  // Hands out the pieces of the partition's snapshot, with the node's locations. Each cut gives them once. The next
  // partitions of the cut are read ahead.
  base::Result<> ReadState(replog::PartitionId partition,
                           const std::function<base::Result<>(std::string_view)>& visit) override;

  // Hands out all extents in batches of a few MiB, in the order of the disks, and reads ahead. The extents of a body
  // follow each other in their order, but may span batches. In a cluster a damaged one comes plain from another
  // replica.
  base::Result<> ReadBodies(const BodyList& bodies,
                            const std::function<base::Result<>(std::vector<FetchedExtent>)>& visit) override;
  // The verified records (replog/packing/chunk.h) of chunks that extents of this partition refer to, in the given
  // order. They are all in memory at once. For a body with a chunk that has an error, call ReadPlainExtent.
  base::Result<std::vector<base::Result<mffs::Record>>> ReadChunks(
      replog::PartitionId partition, std::span<const replog::ChunkDigest> digests) override;
  // One extent as the message has it, without chunks. In a cluster it comes from another replica if need be.
  base::Result<FetchedExtent> ReadPlainExtent(const BodyList& bodies, std::size_t position,
                                              std::uint32_t number) override;

  // Nothing more will be read of these partitions, so their nodes can free what users have deleted since the cut.
  void Unpin(std::span<const replog::PartitionId> partitions) override;

  // Writes each token into its mailbox partition, if that still descends from the token's cut. It need not be pinned
  // any more. Returns how many were written. The others keep their previous token: their volume is full or read-only,
  // or they have another leader by now.
  base::Result<std::size_t> WriteTokens(std::string_view repository, std::vector<NewToken> tokens) override;

 private:
  class State;
  std::unique_ptr<State> state_;
};

}  // namespace backup
