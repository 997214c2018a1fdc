// ListedSenders: reads and changes the allowlists and blocklists, wherever their entries are stored.
// docs/design/accounts.md, "Allowlists and blocklists"
#pragma once

#include <cstddef>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/site.h"
#include "async/asio.h"
#include "async/task_lock.h"
#include "base/result.h"
#include "filter/known/sender_lists.h"
#include "filter/reputation/known_keeper.h"
#include "filter/reputation/known_senders.h"
#include "store/site_table.h"

namespace accounts {

// What the account has said of exactly this address or domain, by this node's replica. From any thread.
std::optional<filter::known::Opinion> FindListedRow(const store::SiteTable& table, std::string_view account,
                                                    std::string_view sender);

// Thread: the engine's, on the coordinator.
class ListedSenders {
 public:
  using Entry = filter::known::SenderLists::Entry;
  // Of a listing of all accounts.
  static constexpr std::size_t kListedMax = filter::known::SenderLists::kMax;

  // All borrowed.
  struct World {
    const Site* site = nullptr;
    const filter::KnownSenders* senders = nullptr;
    filter::KnownKeeper* keeper = nullptr;
  };
  explicit ListedSenders(World world) : world_(world), changing_(world_.site->mail->home()) {}

  // By account, then by sender. `user`: nothing for all entries, empty for those that hold for the whole site.
  // Errors: kLimit, those of the store.
  async::Task<base::Result<std::vector<Entry>>> List(std::optional<std::string> user) const;
  // In force on all nodes that answer when they return. Errors: kInvalid, kLimit, kNotFound, those of the store.
  async::Task<base::Result<>> Put(Entry entry);
  async::Task<base::Result<>> Remove(std::string user, std::string sender);
  // The entries of an account get its new address, or are removed.
  async::Task<base::Result<>> Move(std::string from, std::optional<std::string> to);

 private:
  async::Task<base::Result<std::vector<Entry>>> ListFromRows(std::optional<std::string> user) const;

  World world_;
  async::TaskLock changing_;
};

}  // namespace accounts
