#include "replog/log_ends.h"

#include <utility>
#include <vector>

#include "base/log.h"

namespace replog {

async::Task<base::Result<>> LogEnds::Start() {
  CO_RETURN_IF_ERROR(co_await Note());
  context_->put_back.clear();
  has_started_ = true;
  co_return base::Result<>();
}

void LogEnds::NoteSoon() {
  if (!has_started_ || is_noting_ || background_.stopping()) return;
  is_noting_ = true;
  background_.Spawn(NoteInBackground());
}

async::Task<void> LogEnds::Stop() {
  const bool had_started = std::exchange(has_started_, false);
  co_await background_.Join();
  if (had_started) co_await NoteInBackground();
  co_await background_.Stop();
}

async::Task<base::Result<>> LogEnds::Note() {
  std::vector<std::pair<PartitionId, LogEnd>> ends;
  for (const Partition* partition : context_->partitions.All()) {
    if (partition->leading != Leading::kYes) continue;
    ends.emplace_back(partition->id, LogEnd{.epoch = partition->epoch, .index = partition->committed});
  }
  co_return co_await context_->coordinator->NoteEnds(std::move(ends));
}

async::Task<void> LogEnds::NoteInBackground() {
  const base::Result<> noted = co_await Note();
  is_noting_ = false;
  if (noted.has_value()) co_return;
  base::LogWarning("log_ends_not_noted",
                   {{"error", noted.error().message()},
                    {"note", "if the volume is restored from a copy now, this node may not notice"}});
}

}  // namespace replog
