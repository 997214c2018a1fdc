// ReportSender: sends each domain that wants it the report of the day before.
#pragma once

#include <chrono>
#include <cstdint>
#include <functional>
#include <list>
#include <optional>
#include <string>
#include <string_view>

#include "async/asio.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "base/random.h"
#include "base/result.h"
#include "deliver/tls_policy/text_record.h"
#include "deliver/tls_policy/tls_reports.h"
#include "net/resolver.h"

namespace deliver::tls_policy {

// Days are those of UTC. A report leaves within four hours of its day's end, at a moment of chance, so that not all the
// world writes to a domain at once (RFC 8460 §4.1). Domains without a record _smtp._tls get none. What the DNS or a
// page does not take is tried again for about a day (RFC 8460 §5.5).
//
// Thread: the reports' shard. Borrows what the world names.
class ReportSender {
 public:
  // Puts a mail into the queue.
  using Submit = std::function<async::Task<base::Result<>>(std::string to, std::string text)>;
  // Hands a page a report, packed.
  using Post = std::function<async::Task<base::Result<>>(std::string host, std::string path, std::string file)>;
  struct World {
    net::Resolver* resolver = nullptr;
    const base::Clock* clock = nullptr;
    TlsReports* reports = nullptr;
    Submit submit;
    Post post;
    base::Counter* sent = nullptr;
  };
  static constexpr std::chrono::hours kSpread{4};
  static constexpr std::size_t kTargetsMax = 5;  // Of a domain.
  static constexpr std::uint32_t kAttemptsMax = 8;
  static constexpr std::chrono::minutes kFirstRetryAfter{10};  // Twice as long each time.

  ReportSender(World world, Reporter reporter);

  // Call it once a minute. It begins anew when the day has changed, and sends what is due.
  async::Task<void> Look();

  // What was counted today, and what is not sent yet, for after a restart (docs/format/reports.md).
  std::string Save() const;
  // Adds it. Of a day that has ended meanwhile, reports go out. What cannot be read is left out.
  void Load(std::string_view saved);

 private:
  struct Pending {
    TlsReport report;
    std::optional<ReportTarget> target{};  // Nothing: all that the domain names.
    std::uint32_t attempts = 0;            // That have failed.
    base::WallTime due{};
  };

  void EndDay(std::chrono::sys_days day, TlsReports* reports);
  // What of it is to be tried again.
  async::Task<std::list<Pending>> Send(Pending pending);
  async::Task<base::Result<>> SendTo(const ReportTarget* target, const TlsReport* report);
  // Nothing: it was tried often enough.
  std::optional<Pending> Again(Pending pending, const base::Error& error) const;

  World world_;
  Reporter reporter_;
  base::Random random_;
  std::chrono::sys_days day_;
  std::list<Pending> pending_;
};

}  // namespace deliver::tls_policy
