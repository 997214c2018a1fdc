// What the mail service works with, and for whom.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>

#include "async/asio.h"
#include "filter/training/learn_labels.h"
#include "gateway/client.h"
#include "gateway/recent_tracker.h"

namespace mailboxes {

// All are borrowed, and outlive every Mailboxes. Protocols pass this on and do not use its members.
struct Services {
  gateway::Client* client = nullptr;
  filter::Labels* labels = nullptr;          // Learns from what users do with their mail. Null: nothing is learned.
  gateway::RecentTracker* recent = nullptr;  // May be null if nobody asks for \Recent.
  // RecentTracker::First at another node of a cluster; 0: none keeps it now. Null: the node is alone.
  std::function<async::Task<std::uint32_t>(store::MailboxId, std::optional<std::uint32_t> claimed_below)> far_recent{};
};

// The user in whose name something is done.
struct Actor {
  std::string address;  // Canonical.
  store::AccountId account;
};

}  // namespace mailboxes
