// RecipientChecks: connects filter::RecipientJudge to the accounts' records and the site table, and has the commands
// about floods. docs/design/impersonation.md
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "admin/control/command_table.h"
#include "admin/operations/flood.h"
#include "filter/recipient_judge.h"
#include "node/config/config.h"
#include "node/filter/flood_watch.h"
#include "node/filter/recipient_cache.h"
#include "service/service.h"

namespace accounts {
class ColleagueNames;
}

namespace node {

class CorrespondentRecords;
class ManagedDomains;

struct RecipientKeys {
  bool finds_impersonation = true;
  std::uint64_t colleague_names_max = 0;
  std::uint64_t flood_senders = 0;
  std::chrono::seconds flood_window{};
  std::vector<std::string> flood_exempt;
  std::vector<std::string> domains;
  std::vector<std::string> domain_aliases;

  friend bool operator==(const RecipientKeys&, const RecipientKeys&) = default;
};
RecipientKeys RecipientKeysOf(const NodeConfig& config);

// Thread: any for the calls of the interface, the engine's for the others. Borrows the parts of its World.
class RecipientChecks final : public filter::RecipientStore, public service::Service {
 public:
  struct World {
    gateway::Client* mail = nullptr;
    const base::Clock* clock = nullptr;
    base::MetricsRegistry* metrics = nullptr;
    filter::KnownSenders* senders = nullptr;
    CorrespondentRecords* correspondents = nullptr;
    collections::Collections* collections = nullptr;
    accounts::ColleagueNames* colleague_names = nullptr;
    const ManagedDomains* domains = nullptr;
    // Errors: kInvalid, kNotFound.
    std::function<async::Task<base::Result<store::Account>>(admin::op::ScopedAddress)> find_named_account;
    // As in FloodWatch::World.
    std::function<async::Task<base::Result<>>(std::string account, std::uint64_t senders, filter::FloodLimit)> tell;
  };
  explicit RecipientChecks(World world);

  filter::RecipientJudge* judge() { return &judge_; }
  void Set(RecipientKeys keys);
  // Commands have added or removed domains.
  void FollowDomains();
  void AddCommands(admin::CommandTable* table);
  async::Task<void> Stop() override { return floods_.Stop(); }

  async::Task<std::vector<filter::RecipientRecords>> Load(std::vector<std::string> accounts) override;
  void SaveContacts(const std::string& account, store::AccountId id, std::vector<filter::Sighting> sightings) override;
  void CountSignUp(store::AccountId id, filter::SignUp sign_up, filter::FloodLimit limit) override;
  void SeeOwnName(store::AccountId id, std::string name_key) override;
  bool HasColleague(std::string_view domain, std::string_view name_key, std::uint64_t names_max) const override;

 private:
  // Nothing: they have to be read.
  std::optional<filter::RecipientRecords> FindCached(const std::string& account);
  async::Task<std::vector<filter::RecipientRecords>> ReadMissing(std::vector<std::string> accounts);
  async::Task<void> Refresh(store::AccountId id);
  admin::Answer ShowFlood(admin::op::FloodShow request);
  admin::Answer EndFlood(admin::op::FloodEnd request);
  admin::Answer DescribeFlood(store::Account account);

  const World world_;
  RecipientKeys keys_;
  RecipientCache cache_;
  FloodWatch floods_;
  filter::RecipientJudge judge_;
};

}  // namespace node
