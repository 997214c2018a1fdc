#include "front/talk.h"

#include <cstddef>

#include "base/log.h"

namespace front {

async::Task<std::optional<Talk::Heard>> Talk::Next() {
  while (!is_over_) {
    const std::optional<cluster::member::ItemStream::Item> item = co_await stream_.Next();
    if (!item) break;
    base::Result<Word> word = DecodeWord(item->bytes);
    if (!word) {
      base::LogWarning("cluster_front_trouble", {{"why", word.error().message()}});
      break;
    }
    if (!IsReply(*word)) co_return Heard{.question = item->number, .word = *std::move(word)};
    // Who has asked may have been cancelled.
    if (const auto open = questions_.find(item->number); open != questions_.end()) {
      open->second->reply = *std::move(word);
      open->second->replied.NotifyAll();
    }
  }
  Close();
  co_return std::nullopt;
}

void Talk::Say(const Word& word, std::uint64_t question) {
  Put(Encode(word), MayWaitForBatch(word), question);
}

void Talk::Put(std::string_view word, bool may_wait_for_batch, std::uint64_t question) {
  // Several times all that a front gets at first. One that is further behind begins anew.
  constexpr std::size_t kUnwrittenBytesMax = 128u << 20;
  if (stream_.unwritten_bytes() > kUnwrittenBytesMax) Close();
  if (is_over_) return;
  if (may_wait_for_batch) return stream_.PutInBatch(question, word);
  stream_.Put(question, word);
}

void Talk::Close() {
  if (std::exchange(is_over_, true)) return;
  stream_.Close();
  for (const auto& [number, question] : questions_) question->replied.NotifyAll();
}

}  // namespace front
