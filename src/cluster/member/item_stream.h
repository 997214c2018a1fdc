// ItemStream: one end of a conversation between two nodes, cut into numbered items. docs/format/rpc.md
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "async/asio.h"
#include "async/notifier.h"
#include "cluster/member/peer_links.h"

namespace cluster::member {

// Items arrive in their order. All that are put in one turn of the loop share a write.
//
// Thread: one shard.
class ItemStream {
 public:
  static constexpr std::size_t kBytesMax = 64u << 20;  // Of an item.
  static constexpr std::chrono::seconds kBatchDelay{1};

  struct Item {
    std::uint64_t number = 0;
    std::string bytes;
  };

  // `read`: what was read from the session already.
  ItemStream(async::Executor executor, std::shared_ptr<PeerSession> session, std::string read = {})
      : session_(std::move(session)), came_(std::move(read)), to_write_(executor) {}

  void Put(std::uint64_t number, std::string_view bytes);
  // It leaves with the next item that is Put(), or after kBatchDelay.
  void PutInBatch(std::uint64_t number, std::string_view bytes);
  std::size_t unwritten_bytes() const { return unwritten_.size(); }
  // Nothing leaves unless this runs.
  async::Task<void> KeepWriting();
  // Nothing: the conversation is over.
  async::Task<std::optional<Item>> Next();

  // The other side gets what was put, and then the end.
  void Finish();
  // What was put last may be lost.
  void Close() { session_->Close(); }

 private:
  const std::shared_ptr<PeerSession> session_;
  std::string unwritten_;
  std::string came_;
  std::size_t taken_ = 0;   // Of that.
  bool is_urgent_ = false;  // `unwritten_` has an item that is in no batch.
  bool is_finished_ = false;
  async::Notifier to_write_;
};

}  // namespace cluster::member
