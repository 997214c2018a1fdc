// Statistics: the counts behind the console's plots and its table of the filter's reasons, for the site and for each
// domain. docs/design/console.md, "Statistics"
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/fields.h"
#include "base/guarded.h"
#include "base/result.h"
#include "gateway/client.h"
#include "mail/envelope/verdict.h"

namespace console {

// In place of a domain.
inline constexpr std::string_view kWholeSite = "*";

struct QuarterHour {
  std::uint32_t number = 0;  // Since 1970.
  std::uint64_t received = 0;
  std::uint64_t sent = 0;  // By clients that have logged in.
  std::uint64_t judged = 0;
  std::uint64_t spam = 0;  // Of those judged.
  // The greatest that any node has seen. Only the whole site has these two.
  std::uint64_t queue_age_seconds = 0;
  std::uint64_t volume_permille = 0;

  friend bool operator==(const QuarterHour&, const QuarterHour&) = default;
  friend auto Fields(base::Of<QuarterHour> auto& v) {
    return std::tie(v.number, v.received, v.sent, v.judged, v.spam, v.queue_age_seconds, v.volume_permille);
  }
};
std::uint32_t QuarterOf(base::WallTime time);

// Of the mails that had one reason in their verdict; or of all mails, if the name is empty.
struct ReasonCount {
  std::string name{};
  std::uint64_t mails = 0;
  std::uint64_t spam = 0;
  std::uint64_t false_positives = 0;  // Taken for spam, and somebody has said that it is none.
  std::uint64_t false_negatives = 0;  // The other way round.

  friend bool operator==(const ReasonCount&, const ReasonCount&) = default;
  friend auto Fields(base::Of<ReasonCount> auto& v) {
    return std::tie(v.name, v.mails, v.spam, v.false_positives, v.false_negatives);
  }
};

// A row of day_rows.h.
struct DayStatistics {
  static constexpr std::string_view kName = "statistics/";
  static constexpr std::uint8_t kRecordVersion = 1;
  static constexpr std::size_t kReasonsMax = 500;  // Further names are not counted.

  std::vector<QuarterHour> quarters{};  // Ascending.
  std::vector<ReasonCount> reasons{};   // By name.

  void Add(const DayStatistics& more);

  friend bool operator==(const DayStatistics&, const DayStatistics&) = default;
  friend auto Fields(base::Of<DayStatistics> auto& v) { return std::tie(v.quarters, v.reasons); }
};

// Each node counts in memory, and adds its counts to the stored rows from time to time. A crash loses what it has not
// added yet.
//
// Thread: Flush() the engine's, all others any. Borrows client and clock.
class Statistics {
 public:
  Statistics(gateway::Client* mail, const base::Clock* clock) : mail_(mail), clock_(clock) {}

  // A mail counts once for the site, and once for the domain of any of these accounts.
  void CountReceived(std::span<const std::string> accounts);
  void CountSent(const std::string& account);
  void CountVerdict(std::span<const std::string> accounts, const mail::Verdict& verdict);
  // Somebody has said what a mail with this verdict is. `account` is empty for an operator.
  void CountLabel(const std::string& account, const mail::Verdict& verdict, bool is_spam);
  void NoteLevels(std::chrono::seconds queue_age, std::uint64_t volume_permille);

  // Stores the counts of these domains, or else of all. What cannot be stored is kept for the next time.
  async::Task<base::Result<>> Flush(std::vector<std::string> domains);

 private:
  using Rows = std::map<std::pair<std::uint32_t, std::string>, DayStatistics>;  // By day and domain.

  // Its quarter, if it has one, becomes the current one.
  void Count(std::span<const std::string> accounts, DayStatistics counts);
  void Keep(const Rows::key_type& key, const DayStatistics& counts);

  gateway::Client* mail_;
  const base::Clock* clock_;
  base::Guarded<Rows> unsaved_;
};

}  // namespace console
