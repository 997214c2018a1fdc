// Activity: the recent logins of each account, and the mail that was refused for it. docs/design/console.md, "Activity"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <vector>

#include "async/asio.h"
#include "auth/app_password.h"
#include "base/bounded_table.h"
#include "base/clock.h"
#include "base/fields.h"
#include "base/guarded.h"
#include "base/result.h"
#include "gateway/client.h"

namespace console {

struct RecentLogin {
  base::WallTime time{};
  std::string protocol{};
  std::string client_ip{};

  auto key() const { return std::tie(protocol, client_ip); }

  friend bool operator==(const RecentLogin&, const RecentLogin&) = default;
  friend auto Fields(base::Of<RecentLogin> auto& v) { return std::tie(v.time, v.protocol, v.client_ip); }
};

struct RefusedMail {
  base::WallTime time{};
  std::string sender{};  // From the header, or else from the envelope.
  std::string subject{};
  std::string reply{};

  auto key() const { return std::tie(sender, subject, reply); }

  friend bool operator==(const RefusedMail&, const RefusedMail&) = default;
  friend auto Fields(base::Of<RefusedMail> auto& v) { return std::tie(v.time, v.sender, v.subject, v.reply); }
};

// An account record. The lists have the newest first, and of entries with the same key only that one.
// docs/format/console.md
struct RecentActivity {
  static constexpr std::string_view kName = "activity";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kEntriesMax = 50;  // Of each list.
  static constexpr std::chrono::days kKeptFor{30};

  std::vector<RecentLogin> logins{};
  std::vector<RefusedMail> refused{};
  std::vector<RecentLogin> failed_logins{};  // Apart from `logins`, so that guessing cannot push those out.
  base::WallTime last_login{};               // It outlives `logins`. The epoch: none is known.

  // Also drops what is too old.
  void Add(const RecentActivity& more, base::WallTime now);

  friend bool operator==(const RecentActivity&, const RecentActivity&) = default;
  friend auto Fields(base::Of<RecentActivity> auto& v) {
    return std::tie(v.logins, v.refused, v.failed_logins, v.last_login);
  }
};

// No session waits for it: entries are gathered in memory and written in the background, at a limited rate. What does
// not fit or cannot be written is dropped, and the log has it all the same.
//
// Thread: the Note functions any, the others the engine's. Borrows client and clock.
class Activity {
 public:
  Activity(gateway::Client* mail, const base::Clock* clock) : mail_(mail), clock_(clock) {}

  // A mail client logs in every few minutes. The same login is noted once an hour.
  void NoteLogin(const std::string& account, auth::Service service, std::string_view client_ip);
  // Anybody can cause these, so they wait in a queue of their own, of which one account is written every few seconds.
  void NoteFailedLogin(const std::string& account, auth::Service service, std::string_view client_ip);
  void NoteRefusal(std::string_view account, std::string_view sender, std::string_view header, std::string_view reply);

  // Runs until it is cancelled.
  async::Task<void> KeepWriting();
  // With what this node has yet to write.
  async::Task<base::Result<RecentActivity>> Read(store::Account account);

 private:
  static constexpr std::size_t kWaitingMax = 10'000;

  using ByAccount = std::map<std::string, RecentActivity, std::less<>>;
  struct Queue {
    ByAccount entries{};
    std::deque<std::string> order{};
  };
  struct Waiting {
    Queue usual{};
    Queue failures{};
    base::BoundedTable<std::optional<base::WallTime>> noted_logins{100'000};
  };

  void Note(Queue Waiting::* queue, std::string_view account, const RecentActivity& more);
  async::Task<void> WriteSome(Queue Waiting::* queue, std::size_t count_max);
  // Entries wait by address. One that was noted before the address changed hands is not the present account's.
  bool IsOfFormerOwner(std::string_view address, base::WallTime noted) const;
  RecentActivity OfPresentOwner(std::string_view address, RecentActivity waiting) const;
  async::Task<base::Result<>> Write(std::string account, RecentActivity more);

  gateway::Client* mail_;
  const base::Clock* clock_;
  base::Guarded<Waiting> waiting_;
  ByAccount::node_type writing_;  // No longer waiting, and perhaps not stored yet.
};

}  // namespace console
