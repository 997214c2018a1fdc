// Sweeper: moves the unread copies of a campaign from inboxes to Junk, once it has hit a spam trap or two users have
// reported it. docs/design/filter.md, "Spam traps and campaigns"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>

#include "base/clock.h"
#include "filter/learn/classifier.h"
#include "filter/reputation/campaign_copies.h"
#include "filter/reputation/known_senders.h"
#include "gateway/client.h"
#include "history/event.h"
#include "service/service.h"

namespace campaign {

// Each node sweeps the mails that it has judged itself, wherever their mailboxes are. The move is the store's ordinary
// one. It passes through no IMAP session, so it teaches the filter nothing.
//
// Thread: the engine's, on which the classifier is taught. Nothing of it is durable.
class Sweeper {
 public:
  // All borrowed.
  struct World {
    const base::Clock* clock = nullptr;
    gateway::Client* mail = nullptr;
    const filter::learn::Classifier* classifier = nullptr;
    const filter::KnownSenders* senders = nullptr;
    filter::RecentCopies* copies = nullptr;
    std::function<void(history::Move move)> on_moved;
  };
  explicit Sweeper(World world);

  service::Job SweepJob();

  // The classifier has learned this mail, as it lies in a mailbox, as spam. Returns at once.
  void SeeSpam(std::string_view message);

 private:
  // One search for the mails that are like a reported one.
  struct Pass {
    filter::learn::Sketch sketch{};
    std::size_t repetition = 0;
  };
  enum class Outcome : std::uint8_t { kMoved, kStays, kNotFound };

  async::Task<base::Result<service::NextRun>> RunNextPass();
  void Schedule(Pass pass);
  async::Task<void> Sweep(filter::RecentCopies::Number number);
  // `copy` outlives these tasks.
  async::Task<base::Result<Outcome>> MoveIfUnread(const filter::RecentCopy* copy, std::string address);
  async::Task<base::Result<std::optional<store::MessageState>>> Locate(const filter::RecentCopy* copy,
                                                                       store::Mailbox inbox);

  World world_;
  std::multimap<base::SteadyTime, Pass> passes_;  // By when they are due.
  service::Trigger scheduled_;
};

}  // namespace campaign
