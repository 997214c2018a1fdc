// Home: what the node that serves does for its fronts. docs/design/cluster.md, "Fronts"
#pragma once

#include <chrono>
#include <cstddef>
#include <functional>
#include <list>
#include <memory>
#include <optional>
#include <string>
#include <utility>

#include "async/asio.h"
#include "async/notifier.h"
#include "base/result.h"
#include "front/far_mails.h"
#include "front/front_sessions.h"
#include "front/parts.h"
#include "front/talk.h"
#include "front/users_at_front.h"
#include "mail/address.h"
#include "smtp/intake/open_answers.h"

namespace front {

// It keeps their open answers and what their users share, gives each what the filter knows and all that is learned from
// then on, wherever that is, and tells them when it has no room or no time for mail.
//
// Thread: the engine's. Stop() before destruction, and before that of the world's parts.
class Home {
 public:
  struct World {
    Parts parts;
    std::function<bool()> serves;
    smtp::OpenAnswers* answers = nullptr;
    imap::RecentTracker* recent = nullptr;
    pop3::MaildropLocks* maildrops = nullptr;
    std::function<QueueLoad()> queue_load;
    // What a front has learned has stopped this account.
    std::function<void(const std::string& account)> on_stopped;
    // As those of smtp::Services.
    std::function<base::Result<>(const mail::Address& address)> check_release;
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

  // The service ends. Their sessions may go on for so long; returns when they have all gone.
  async::Task<void> Dismiss(std::chrono::milliseconds grace);
  async::Task<void> Stop();

 private:
  struct Served {
    Served(std::shared_ptr<Talk> by, const World& world)
        : talk(std::move(by)), mails(talk, world.answers), users(talk, &world.parts, world.recent, world.maildrops) {}
    const std::shared_ptr<Talk> talk;
    FarMails mails;
    UsersAtFront users;
    bool knows_all = false;  // Until now: so it hears what is new.
    bool is_dismissed = false;
  };

  async::Task<base::Result<>> TellAll(Served* front);
  async::Task<void> KeepTellingLoad(Talk* talk);
  FrontSessions::Talks Talks() const;
  void TellBut(const Served* source, const Word& word);

  base::Result<> Take(Served* front, const Talk::Heard& heard);
  base::Result<> TakeFact(const Served* front, const Word& word);
  base::Result<> TakeCounts(const word::DmarcCounts& counts) const;
  word::AddressSaid Explain(const word::AskOfAddress& asked) const;

  const World world_;
  std::list<Served> fronts_;
  FrontSessions sessions_;
  bool is_stopping_ = false;
  async::Notifier left_;
};

}  // namespace front
