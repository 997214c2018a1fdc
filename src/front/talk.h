// Talk: one end of the conversation between a front and another node. docs/format/fronts.md
#pragma once

#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <variant>

#include "async/asio.h"
#include "async/notifier.h"
#include "cluster/member/item_stream.h"
#include "front/words.h"

namespace front {

// Words arrive in their order. Once the talk is over nothing more is said, and no question waits.
//
// Thread: the engine's. Shared by who runs it and by those who ask.
class Talk {
 public:
  struct Heard {
    std::uint64_t question = 0;  // For Say(), if it wants a reply.
    Word word;
  };

  Talk(async::Executor executor, std::shared_ptr<cluster::member::PeerSession> session, std::string read = {})
      : executor_(executor), stream_(executor, std::move(session), std::move(read)) {}

  // Nothing leaves unless this runs, and no reply comes unless Next() does.
  async::Task<void> KeepWriting() { return stream_.KeepWriting(); }
  // Nothing: it is over.
  async::Task<std::optional<Heard>> Next();

  void Say(const Word& word, std::uint64_t question = 0);
  // The same for a word that is encoded already.
  void Put(std::string_view word, bool may_wait_for_batch, std::uint64_t question = 0);
  // Nothing: it is over. Cancellable.
  template <class Reply>
  async::Task<std::optional<Reply>> Ask(Word question);

  // The other side gets what was said, and then the end.
  void Finish() { stream_.Finish(); }
  void Close();

 private:
  // In the frame of who asks.
  struct Question {
    explicit Question(Talk* in) : talk(in), number(++in->last_question_), replied(in->executor_) {
      talk->questions_[number] = this;
    }
    ~Question() { talk->questions_.erase(number); }
    Question(const Question&) = delete;
    Question& operator=(const Question&) = delete;

    Talk* const talk;
    const std::uint64_t number;
    std::optional<Word> reply;
    async::Notifier replied;
  };

  const async::Executor executor_;
  cluster::member::ItemStream stream_;
  std::map<std::uint64_t, Question*> questions_;
  std::uint64_t last_question_ = 0;
  bool is_over_ = false;
};

template <class Reply>
async::Task<std::optional<Reply>> Talk::Ask(Word question) {
  Question open(this);
  Say(question, open.number);
  while (!open.reply && !is_over_) co_await open.replied.Wait();
  if (open.reply && std::holds_alternative<Reply>(*open.reply)) co_return std::get<Reply>(*std::move(open.reply));
  Close();
  co_return std::nullopt;
}

// The same in a talk that may be null.
template <class Reply>
async::Task<std::optional<Reply>> AskIn(std::shared_ptr<Talk> talk, Word question) {
  if (talk == nullptr) co_return std::nullopt;
  co_return co_await talk->Ask<Reply>(std::move(question));
}

// For who has got no reply.
inline base::Error HomeHasGone() {
  return {base::Errc::kBusy, "the connection to the coordinator was lost"};
}

}  // namespace front
