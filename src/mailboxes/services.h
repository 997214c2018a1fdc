// What the mail service works with, and for whom.
#pragma once

#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "async/asio.h"
#include "base/result.h"
#include "filter/training/learn_labels.h"
#include "gateway/client.h"
#include "gateway/recent_tracker.h"

namespace mailboxes {

// One of the console's rules that moves mail.
struct FilingRule {
  std::string name;
  std::string folder;  // Canonical, and as the account's user knows it.
};
// Passes the account's active rules to the function, and stores the folders that it has changed. The function keeps
// their number and order, and runs again after a conflict with another writer.
using RuleEditor =
    std::function<async::Task<base::Result<>>(store::Account, std::function<void(std::vector<FilingRule>*)>)>;

// All are borrowed, and outlive every Mailboxes. Protocols pass this on and do not use its members.
struct Services {
  gateway::Client* client = nullptr;
  filter::Labels* labels = nullptr;          // Learns from what users do with their mail. Null: nothing is learned.
  gateway::RecentTracker* recent = nullptr;  // May be null if nobody asks for \Recent.
  // RecentTracker::First at another node of a cluster; 0: none keeps it now. Null: the node is alone.
  std::function<async::Task<std::uint32_t>(store::MailboxId, std::optional<std::uint32_t> claimed_below)> far_recent{};
  RuleEditor edit_rules{};  // Null: there are no rules.
};

// The user in whose name something is done.
struct Actor {
  std::string address;  // Canonical.
  store::AccountId account;
};

}  // namespace mailboxes
