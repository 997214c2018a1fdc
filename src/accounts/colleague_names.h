// The names of each domain's accounts as rows of the site table, so that the filter of any node finds a name at once.
// docs/design/impersonation.md, "Colleagues"
#pragma once

#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "accounts/site.h"
#include "async/notifier.h"
#include "base/fields.h"
#include "service/service.h"

namespace accounts {

// A row by the account's id. docs/format/accounts.md
struct AccountName {
  static constexpr std::string_view kName = "account-name/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::string domain{};
  std::uint64_t digest = 0;  // Of filter::KeyOfName().
  // When it sent mail under this name. Nothing: the name is that of its profile.
  std::optional<base::WallTime> sent_at{};

  friend bool operator==(const AccountName&, const AccountName&) = default;
  friend auto Fields(base::Of<AccountName> auto& v) { return std::tie(v.domain, v.digest, v.sent_at); }
};

// How many AccountName rows there are of a domain, and of a domain and a digest.
struct NameCount {
  static constexpr std::string_view kName = "name-count/";
  static constexpr std::uint8_t kRecordVersion = 1;

  std::uint64_t accounts = 0;

  friend bool operator==(const NameCount&, const NameCount&) = default;
  friend auto Fields(base::Of<NameCount> auto& v) { return std::tie(v.accounts); }
};

// False also if more than `names_max` accounts of the domain have a name. By this node's replica, from any thread.
bool HasColleagueNamed(const store::SiteTable& table, std::string_view domain, std::string_view name_key,
                       std::uint64_t names_max);

// Keeps those rows equal to the accounts' profiles, in the background. An account without a name in its profile, such
// as one from a directory, has the name under which it sends mail. All nodes may write at once.
//
// Thread: the engine's, but SeeSentName() any. Borrows the site.
class ColleagueNames {
 public:
  explicit ColleagueNames(const Site* site) : site_(site), noted_(site->mail->home()) {}

  // Registers the handlers of its row in account_state.cc.
  void AddHandlers();
  // Runs until it is cancelled.
  async::Task<void> FollowChanges();
  // The daily sweep makes up for what a crash or an earlier release has left out.
  service::Job SweepJob();

  // The account with this address may have another name.
  void NoteChange(const std::string& address);
  void SeeSentName(store::AccountId id, std::string_view name_key);

 private:
  class Batch;
  struct Update {
    store::AccountId id;
    std::optional<store::Account> account{};  // Nothing: it is gone.
    std::uint64_t sent_digest = 0;
  };

  async::Task<base::Result<>> WriteNoted();
  async::Task<base::Result<service::NextRun>> Sweep();
  async::Task<base::Result<>> SweepRowsBut(std::set<store::AccountId> existing);
  async::Task<base::Result<Update>> UpdateOf(store::AccountId id);
  async::Task<base::Result<std::optional<AccountName>>> NameAfter(Update update, std::optional<AccountName> before);
  async::Task<base::Result<>> Write(std::vector<Update> updates);

  const Site* site_;
  std::set<std::string> changed_;
  std::map<store::AccountId, std::uint64_t> sent_;  // Digests.
  service::Trigger sweep_;
  async::Notifier noted_;
};

}  // namespace accounts
