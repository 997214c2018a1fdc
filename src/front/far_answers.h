// FarAnswers: the answers to a front's mails, of which the node that serves keeps the list.
#pragma once

#include <chrono>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <optional>
#include <utility>

#include "async/asio.h"
#include "base/guarded.h"
#include "front/talk.h"
#include "smtp/intake/open_answers.h"

namespace front {

// A mail costs one question before it is stored, and three words that nobody waits for.
//
// Thread: answers on any; the rest on the engine's.
class FarAnswers final : public smtp::Answers {
 public:
  explicit FarAnswers(async::Executor executor) : executor_(std::move(executor)) {}

  // Null: mails get no answer.
  void SetTalk(std::shared_ptr<Talk> talk) { talk_ = std::move(talk); }
  // Of the answers that have arrived last. A talk that broke may have lost those words, and then the answers count as
  // lost: an equal mail would be taken for their mail.
  void TellArrivalsAgain();
  // The same when this node has begun to serve.
  void TellArrivalsTo(smtp::OpenAnswers* own) const;

  std::unique_ptr<smtp::Answer> Begin(smtp::MailMark mark, net::Connection* client) override;
  // What the client of that mail has received. One whose answer has ended is gone.
  async::Task<word::Receipt> ReceiptOf(std::uint64_t mail);
  bool HasOpen() const;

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

  struct Arrival {
    std::chrono::steady_clock::time_point at;
    word::HadArrived word;
  };

  void NoteArrival(std::uint64_t mail, std::optional<word::HadArrived> entry);
  async::Task<word::Receipt> AskClient(std::uint64_t mail);
  std::optional<Client> ClientOf(std::uint64_t mail) const;
  void Say(Word word);

  const async::Executor executor_;
  std::shared_ptr<Talk> talk_;
  std::deque<Arrival> arrivals_;  // The oldest first.
  mutable base::Guarded<Clients> clients_;
};

}  // namespace front
