// Home: what the node that serves does for its fronts. docs/design/cluster.md, "Fronts"
#pragma once

#include <cstddef>
#include <cstdint>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/result.h"
#include "front/front_sessions.h"
#include "front/parts.h"
#include "front/talk.h"
#include "mail/address/address.h"
#include "service/service.h"

namespace front {

// It gives each what the filter knows and all that is learned from then on, wherever that is, and tells them when it
// has no room or no time for mail. What single mails and logins teach comes and goes in batches.
//
// Thread: the engine's. Stop() before destruction, and before that of the world's parts.
class Home final : public service::Service {
 public:
  struct World {
    Parts parts;
    std::function<bool()> serves;
    std::function<QueueLoad()> queue_load;
    // What a front has learned has stopped this account.
    std::function<void(const std::string& account)> on_stopped;
    // As those of smtp::Services.
    std::function<async::Task<base::Result<>>(mail::Address address)> check_release;
    std::function<std::optional<base::Result<mail::Address>>(const mail::Address& recipient)> original_sender;
    // How many the cluster has beside this one.
    std::function<std::size_t()> other_nodes;
  };
  explicit Home(World world);

  // A conversation that a front has begun. Returns when it is over.
  async::Task<void> Serve(std::shared_ptr<cluster::member::PeerSession> session);
  // What was learned here, to all fronts.
  void Tell(const Word& word) { TellBut(nullptr, word); }
  std::size_t fronts() const { return fronts_.size(); }
  auth::RemoteSessions* sessions() { return &sessions_; }

  // The service ends. The fronts go on with their sessions, and look for the next coordinator.
  void Dismiss();
  async::Task<void> Stop() override;

 private:
  struct Served {
    std::shared_ptr<Talk> talk;
    bool knows_all = false;  // Until now: so it hears what is new.
  };

  async::Task<base::Result<>> TellAll(Served* front);
  async::Task<void> KeepTellingLoad(Talk* talk);
  FrontSessions::Talks Talks() const;
  void TellBut(const Served* source, const Word& word);

  base::Result<> Take(Served* front, const Talk::Heard& heard, async::TaskGroup* beside);
  bool TakeLabel(const Word& word) const;
  base::Result<> TakeFact(const Served* front, const Word& word);
  base::Result<> TakeCounts(const word::DmarcCounts& counts) const;
  async::Task<void> TellOfAddress(Talk* talk, word::AskOfAddress asked, std::uint64_t question) const;
  async::Task<base::Result<std::optional<std::string>>> Explain(word::AskOfAddress asked) const;

  const World world_;
  std::list<Served> fronts_;
  FrontSessions sessions_;
  bool is_stopping_ = false;
  async::Notifier left_;
};

}  // namespace front
