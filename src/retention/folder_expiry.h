// FolderExpiry: applies the retention rules to the accounts of the partitions that this node leads.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "gateway/client.h"
#include "history/event.h"
#include "retention/folder_rules.h"
#include "service/service.h"

namespace retention {

// What it expunges can be undeleted like any other mail.
//
// Thread: the engine's. Borrows what the world names.
class FolderExpiry {
 public:
  struct World {
    const base::Clock* clock = nullptr;
    replog::Log* log = nullptr;
    store::MailStore* store = nullptr;
    gateway::Client* mail = nullptr;
    // Hears of each message that is removed, as the history is to keep it.
    std::function<void(history::Arrival)> on_removed;
    // An archive keeps its Junk: users may have read what the filter has put there. Null: no account is one.
    std::function<async::Task<base::Result<bool>>(store::Account)> is_archive{};
    // The address that the history and the log get: for a shard, that of its archive. Empty: no rule applies.
    std::function<std::string(const store::Account&)> address_of = &store::Account::address;
  };

  explicit FolderExpiry(World world) : world_(std::move(world)) {}

  // If the job has started, a round begins at once.
  void SetRules(FolderRules rules);
  service::Job RoundJob();

 private:
  struct Due {
    std::string account;
    store::Mailbox folder;
    FolderRule rule;
    std::uint32_t below = 0;  // Messages with smaller UIDs go.
  };

  // Goes through all accounts once. Errors: the first one; the other accounts are done all the same.
  async::Task<base::Result<service::NextRun>> RunRound();
  async::Task<base::Result<>> ApplyTo(store::Account account);
  async::Task<base::Result<>> Expire(Due due);

  World world_;
  FolderRules rules_;
  service::Trigger rules_set_;
};

}  // namespace retention
