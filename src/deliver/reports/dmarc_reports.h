// DmarcReports: tells domains once a day what mail came in their name, as far as their DMARC records ask for it (RFC
// 9990).
#pragma once

#include <chrono>
#include <functional>
#include <map>
#include <string>
#include <vector>

#include "async/asio.h"
#include "async/worker_pool.h"
#include "base/clock.h"
#include "base/metrics.h"
#include "base/result.h"
#include "deliver/reports/bounce_recipients.h"
#include "filter/sender/dmarc/dmarc_report.h"
#include "filter/sender/dmarc/dmarc_tally.h"
#include "net/resolver.h"
#include "queue/mail_queue.h"
#include "service/service.h"

namespace deliver {

struct DmarcReportSettings {
  bool is_on = false;
  std::chrono::seconds every{24 * 3600};  // From midnight on, UTC.
  std::string hostname = "localhost";
  std::string contact = "postmaster@localhost";  // Sends them.
  friend bool operator==(const DmarcReportSettings&, const DmarcReportSettings&) = default;
};

// Who gets them is asked of the DNS when they are written, so a record that has gone ends them. Where the DNS fails a
// report is tried again twice. What was counted is kept once an hour and at the end (docs/format/reports.md), so a node
// that dies forgets an hour at most.
//
// Thread: the shard of queue and tally. Borrows the world. Memory: the counts, and one report.
class DmarcReports final : public service::Service {
 public:
  struct World {
    const base::Clock* clock = nullptr;
    queue::MailQueue* queue = nullptr;
    filter::sender::DmarcTally* tally = nullptr;
    net::Resolver* resolver = nullptr;
    async::WorkerPool* worker = nullptr;  // Compresses them.
    NoticeRecipients recipients_of{};     // Of an address that may be one of ours. Null: the address itself.
    base::Counter* sent;
    // What is kept, as a value of the site. Null: a restart begins anew.
    std::function<async::Task<base::Result<std::string>>()> get{};
    std::function<async::Task<base::Result<>>(std::string value)> put{};
  };
  static constexpr std::chrono::hours kKeptEvery{1};
  explicit DmarcReports(World world);

  void SetSettings(DmarcReportSettings settings);
  std::vector<service::Job> Jobs() override;
  async::Task<void> Stop() override;

  // Queues the reports of what was counted since `begin`. Those of domains for which the DNS gave no answer come back.
  using Counts = std::map<std::string, filter::sender::DmarcCounts>;
  async::Task<Counts> Send(Counts counts, base::WallTime begin, base::WallTime end);

 private:
  struct Period {
    Counts counts{};
    base::WallTime begin{};
    base::WallTime end{};
  };
  async::Task<base::Result<service::NextRun>> SendWhatIsDue();
  void PlanSending();
  // Makes one attempt to send what waits.
  async::Task<void> SendWaiting();
  async::Task<void> Load();
  // Saves the counts. If reports are switched off, it forgets what was saved.
  async::Task<base::Result<service::NextRun>> Keep();
  std::string Encoded() const;
  // Errors: those of the resolver.
  async::Task<base::Result<>> SendReport(filter::sender::DmarcReport* report);
  async::Task<base::Result<>> Queue(const filter::sender::DmarcReport* report, std::string to, std::string text);

  World world_;
  DmarcReportSettings settings_;
  base::WallTime begin_{};  // Of what is counted now.
  Period waiting_;          // It has ended, and its reports are not all sent.
  base::SteadyTime next_attempt_{};
  int attempts_ = 0;  // Counts the attempts to send `waiting_`.
  bool is_loaded_ = false;
  bool has_kept_ = false;
  service::Trigger settings_changed_;
  service::Trigger period_changed_;
};

// When the period ends in which a time lies. Pure.
base::WallTime EndOfPeriod(base::WallTime time, std::chrono::seconds every);

}  // namespace deliver
