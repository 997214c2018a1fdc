#include "admin/queue/queue_walk.h"

#include <algorithm>

namespace admin {
namespace {

// They take about a millisecond, and one question to another node.
constexpr std::uint32_t kBatchMails = 200;

}  // namespace

async::Task<std::span<const queue::QueuedMail>> QueueWalk::Next(std::uint64_t limit) {
  if (turn_.IsOver()) co_await turn_.Pass();
  mails_ =
      co_await queues_.List(after_, static_cast<std::uint32_t>(std::min<std::uint64_t>(limit, kBatchMails)), &missing_);
  if (!mails_.empty()) after_ = mails_.back().id;
  examined_ += mails_.size();
  co_return mails_;
}

void AddMissing(std::size_t partitions, boost::json::object* answer) {
  if (partitions > 0) (*answer)["missing"] = partitions;
}

}  // namespace admin
