// FarAnswers: the answers to the mails of this node's sessions, each of which its owner keeps.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "async/asio.h"
#include "base/guarded.h"
#include "base/result.h"
#include "front/talk.h"
#include "smtp/intake/answer.h"

namespace front {

// A mail costs one question before it is stored, and three words that nobody waits for. This node remembers what it has
// said, so that it can tell the next owner when one dies. No session ends for that.
//
// Thread: answers on any; the rest on the engine's.
class FarAnswers final : public smtp::Answers {
 public:
  // Null: there is no conversation with the owner now.
  using TalkToOwner = std::function<std::shared_ptr<Talk>(const smtp::MailMark::Digest& digest)>;
  FarAnswers(async::Executor executor, TalkToOwner talk_to_owner)
      : executor_(std::move(executor)), talk_to_owner_(std::move(talk_to_owner)) {}

  std::unique_ptr<smtp::Answer> Begin(smtp::MailMark mark, net::Connection* client) override;
  // What the client of that mail has received. One whose answer has ended is gone.
  async::Task<word::Receipt> ReceiptOf(std::uint64_t mail);

  // Tells the owners of the mails that are open or have ended a moment ago: of all, or of those that they do not know.
  enum class Retell : std::uint8_t { kMoved, kAll };
  void TellOwners(Retell which);

 private:
  class Open;
  struct Client {
    net::Connection* connection = nullptr;
    async::Executor shard;
  };
  struct Clients {
    std::map<std::uint64_t, Client> by_mail;
    std::uint64_t last_mail = 0;
  };
  struct Mail {
    word::MailState state;
    std::shared_ptr<Talk> talk{};  // In which its owner was told. Null: it was not.
    bool has_begun = false;
    std::chrono::steady_clock::time_point ended_at{};
  };

  async::Task<base::Result<word::Begun>> AskOwner(word::MailState state);
  // From any thread.
  template <class Change>
  void Update(std::uint64_t mail, Change change);
  void Tell(Mail* mail, Retell which);
  void Retire(Mail mail);
  async::Task<word::Receipt> AskClient(std::uint64_t mail);
  std::optional<Client> ClientOf(std::uint64_t mail) const;

  const async::Executor executor_;
  const TalkToOwner talk_to_owner_;
  std::map<std::uint64_t, Mail> open_;
  std::deque<Mail> ended_;  // The oldest first.
  mutable base::Guarded<Clients> clients_;
};

}  // namespace front
