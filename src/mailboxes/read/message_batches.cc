#include "mailboxes/read/message_batches.h"

#include <algorithm>

namespace mailboxes {

async::Task<base::Result<std::vector<store::MessageState>>> MessageBatches::Next() {
  constexpr std::uint32_t kSkippedMax = 4096;  // The store lists them too.
  const std::size_t begin = next_;
  std::uint32_t skipped = 0;
  for (++next_; next_ < numbers_.size() && next_ - begin < batch_max_; ++next_) {
    const std::uint32_t gap = numbers_[next_] - numbers_[next_ - 1] - 1;
    if (gap > gap_max_ || skipped + gap > kSkippedMax) break;
    skipped += gap;
  }
  const std::uint32_t first = snapshot_.uid(numbers_[begin]);
  const std::uint32_t last = snapshot_.uid(numbers_[next_ - 1]);
  const auto count = static_cast<std::uint32_t>(next_ - begin);
  // The store has no message between them that the snapshot lacks, so the limit cuts nothing off.
  ASSIGN_OR_CO_RETURN(auto messages, co_await snapshot_.folder->ListStates(first, last, count + skipped));
  if (skipped > 0) {
    std::vector<std::uint32_t> wanted;
    for (std::size_t i = begin; i < begin + count; ++i) wanted.push_back(snapshot_.uid(numbers_[i]));
    std::erase_if(messages,
                  [&](const store::MessageState& message) { return !std::ranges::binary_search(wanted, message.uid); });
  }
  missing_ = count - messages.size();
  co_return messages;
}

}  // namespace mailboxes
