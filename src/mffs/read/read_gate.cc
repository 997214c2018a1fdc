#include "mffs/read/read_gate.h"

#include <algorithm>

#include "mffs/device/block_device.h"

namespace mffs {

ReadGate::Turn::Turn(ReadGate* gate, std::uint64_t bytes)
    : gate_(gate), bytes_(std::max<std::uint64_t>(bytes, kSectorBytes)) {
  if (gate_->waiting_.empty() && gate_->HasRoom()) {
    gate_->bytes_ += bytes_;
    return;
  }
  patience_.emplace(gate_->executor_, gate_->patience_);
  waiting_ = gate_->waiting_.insert(gate_->waiting_.end(), this);
}

ReadGate::Turn::~Turn() {
  if (waiting_.has_value()) {
    gate_->waiting_.erase(*waiting_);
    return;
  }
  gate_->bytes_ -= bytes_;
  while (!gate_->waiting_.empty() && gate_->HasRoom()) gate_->waiting_.front()->Come();
}

async::Task<void> ReadGate::Turn::Await() {
  if (!has_come()) co_await patience_->async_wait(async::as_result);
  if (!has_come()) Come();
}

void ReadGate::Turn::Come() {
  gate_->waiting_.erase(*std::exchange(waiting_, std::nullopt));
  gate_->bytes_ += bytes_;
  patience_->cancel();
}

}  // namespace mffs
