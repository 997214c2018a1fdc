// CorrespondentRecords: keeps each account's correspondents, contacts and sending habits in its own partition.
// docs/design/filter.md, "Correspondents"
#pragma once

#include <atomic>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "async/asio.h"
#include "async/notifier.h"
#include "async/task_group.h"
#include "base/clock.h"
#include "base/fields.h"
#include "base/guarded.h"
#include "base/result.h"
#include "filter/impersonation/contacts.h"
#include "filter/reputation/known_senders.h"
#include "gateway/client.h"
#include "service/service.h"

namespace node {

struct Correspondent {
  std::uint64_t digest = 0;  // Of the address.
  filter::known::Minute until = 0;

  friend bool operator==(const Correspondent&, const Correspondent&) = default;
  friend auto Fields(base::Of<Correspondent> auto& v) { return std::tie(v.digest, v.until); }
};

// An account record. docs/format/known.md
struct CorrespondentList {
  static constexpr std::string_view kName = "correspondents";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kEntriesMax = 5000;

  std::vector<Correspondent> entries{};  // By digest.

  // Drops those that have expired, and past the limit those that would expire first.
  void Add(const std::vector<Correspondent>& more, filter::known::Minute now);

  friend bool operator==(const CorrespondentList&, const CorrespondentList&) = default;
  friend auto Fields(base::Of<CorrespondentList> auto& v) { return std::tie(v.entries); }
};

// Another one.
struct SendingHabit {
  static constexpr std::string_view kName = "habits";
  static constexpr std::uint8_t kRecordVersion = 1;

  filter::known::AccountHabits::LongTerm habit{};

  friend auto Fields(base::Of<SendingHabit> auto& v) {
    return std::tie(v.habit.first, v.habit.at, v.habit.today, v.habit.usual);
  }
};

// No mail waits for a write, and none for longer than kLoadWaitMax for a read. A crash loses the last second.
//
// Thread: any for those of the interface, the others the engine's. Borrows all.
class CorrespondentRecords final : public filter::CorrespondentStore, public service::Service {
 public:
  static constexpr std::chrono::milliseconds kLoadWaitMax{500};

  CorrespondentRecords(gateway::Client* mail, filter::KnownSenders* senders, const base::Clock* clock);

  std::vector<service::Job> Jobs() override;
  // Writes what waits, for a second at most.
  async::Task<void> Stop() override;

  async::Task<void> Load(std::vector<std::string> accounts, std::vector<std::string> addresses) override;
  void Save(std::string_view account, std::string_view address, filter::known::Minute until) override;
  async::Task<void> LoadHabit(std::string account) override;
  void SaveHabit(std::string_view account, const filter::known::AccountHabits::LongTerm& habit) override;
  // On any thread.
  void SaveContacts(const std::string& account, std::vector<filter::Sighting> sightings);

  using Reader = std::function<async::Task<void>(store::AccountId id, std::string account)>;
  // Runs `read` for all the accounts at once, but for those of stalled partitions. The reads may outlast it.
  async::Task<void> ReadEach(std::vector<std::string> accounts, Reader read);

 private:
  // Shared by ReadEach() and its reads.
  struct Loading {
    Reader read;
    std::size_t reads_left = 0;
    async::Notifier done;
  };
  struct News {
    std::vector<Correspondent> correspondents{};
    std::optional<filter::known::AccountHabits::LongTerm> habit{};
    std::vector<filter::Sighting> sightings{};
    std::string owner{};  // Its name for the filter, since the address may change hands while this waits.
  };
  using Unsaved = std::map<std::string, News>;  // By account.

  async::Task<void> Read(std::string account, std::shared_ptr<Loading> loading);
  async::Task<void> ReadCorrespondents(std::vector<std::string> addresses, store::AccountId id, std::string account);
  async::Task<void> ReadHabit(store::AccountId id, std::string account);
  // What cannot be written waits again, and the last error is returned.
  async::Task<base::Result<service::NextRun>> WriteAll();
  async::Task<void> Write(std::string account, News news, base::Result<>* outcome);
  async::Task<base::Result<>> WriteRecords(std::string account, const News* news);
  async::Task<base::Result<store::AccountId>> FindId(std::string account);
  void Keep(const std::string& account, const News& news);

  gateway::Client* const mail_;
  filter::KnownSenders* const senders_;
  const base::Clock* const clock_;
  base::Guarded<Unsaved> unsaved_;
  std::atomic<std::uint64_t> unsaved_revision_{0};
  async::TaskGroup tasks_;
};

}  // namespace node
