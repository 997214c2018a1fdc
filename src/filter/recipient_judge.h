// RecipientJudge: the checks whose result depends on the recipient: impersonation and subscription floods.
// docs/design/impersonation.md
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/guarded.h"
#include "filter/flood/flood_record.h"
#include "filter/flood/sign_up.h"
#include "filter/impersonation/contacts.h"
#include "filter/impersonation/impersonation.h"
#include "store/types.h"

namespace filter {

class KnownSenders;
struct Evidence;
struct Mail;
namespace signals {
class DomainLists;
}

// The records of one account, as this node knows them.
struct RecipientRecords {
  store::AccountId id{};  // 0: the account could not be found in time.
  // Shared with the store's cache. Null: there is none.
  std::shared_ptr<const Contacts> contacts{};
  std::shared_ptr<const FloodRecord> flood{};
};

// Thread: any. Accounts are canonical addresses. No mail waits for a write.
class RecipientStore {
 public:
  virtual ~RecipientStore() = default;
  // In the order of the accounts. It gives up after a moment.
  virtual async::Task<std::vector<RecipientRecords>> Load(std::vector<std::string> accounts) = 0;
  // On this node the next Load() has them.
  virtual void SaveContacts(const std::string& account, store::AccountId id, std::vector<Sighting> sightings) = 0;
  virtual void CountSignUp(store::AccountId id, SignUp sign_up, FloodLimit limit) = 0;
  // The account has sent mail under this name.
  virtual void SeeOwnName(store::AccountId id, std::string name_key) = 0;
  // False also if more than `names_max` accounts of the domain have a name.
  virtual bool HasColleague(std::string_view domain, std::string_view name_key, std::uint64_t names_max) const = 0;
};

// Thread: any. Borrows the parts of its World.
class RecipientJudge {
 public:
  struct World {
    const KnownSenders* senders = nullptr;
    RecipientStore* store = nullptr;
    const base::Clock* clock = nullptr;
  };

  struct Settings {
    bool finds_impersonation = true;
    std::uint64_t colleague_names_max = 0;
    FloodLimit flood{};
    std::set<std::string, std::less<>> flood_exempt{};  // Accounts and domains.
    // Of each domain with accounts: itself and its aliases.
    std::map<std::string, std::vector<DomainName>, std::less<>> own_domains{};
    std::function<bool(std::string_view domain)> is_served{};

    FloodLimit FloodLimitOf(std::string_view account) const;
  };

  // Gets the index of an account and what was found for it, and returns whether the account's copy is spam.
  using Decide = std::function<bool(std::size_t index, std::optional<Impersonation> impersonation, bool is_flooded)>;

  explicit RecipientJudge(World world) : world_(world) {}

  // Both before the first message, and again at any time.
  void SetSettings(Settings settings);
  void SetDomainLists(std::shared_ptr<const signals::DomainLists> lists);
  std::shared_ptr<const Settings> settings() const;

  async::Task<std::vector<RecipientRecords>> Load(std::vector<std::string> accounts) const;
  // Calls `decide` for each of `mail.accounts`, whose records these are. If `learns` is set, it counts the copies that
  // are not spam for floods and contacts.
  void Examine(const Mail& mail, const Evidence& evidence, std::span<const RecipientRecords> records, bool learns,
               const Decide& decide) const;

  // The account has written this mail by hand. `recipients` are the canonical addresses of its envelope.
  async::Task<void> LearnSent(std::string account, std::string header, std::vector<std::string> recipients) const;

 private:
  class Examination;
  struct InForce {
    std::shared_ptr<const Settings> settings = std::make_shared<Settings>();
    std::shared_ptr<const signals::DomainLists> lists;
  };

  const World world_;
  mutable base::Guarded<InForce> in_force_;
  mutable SignUpShares shares_;
};

}  // namespace filter
