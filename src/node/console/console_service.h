// ConsoleService: what a node records for the web console, and the console's commands. docs/design/console.md
#pragma once

#include <atomic>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "accounts/site.h"
#include "admin/console/mail_commands.h"
#include "admin/console/people_commands.h"
#include "admin/console/statistics_commands.h"
#include "async/task_group.h"
#include "async/worker_pool.h"
#include "auth/authenticator.h"
#include "console/activity.h"
#include "console/people_index.h"
#include "console/report_reader.h"
#include "console/statistics.h"
#include "mffs/volume.h"
#include "node/config/config.h"
#include "queue/mail_queue.h"
#include "service/service.h"
#include "smtp/server/settings.h"

namespace node {

class AccountService;

// A node that does not serve the console records nothing for it.
//
// Thread: the engine's, but the See functions any. Borrows the parts of its World.
class ConsoleService final : public service::Service {
 public:
  struct World {
    const NodeConfig* config = nullptr;
    AccountService* accounts = nullptr;
    mffs::Volume* volume = nullptr;
    queue::MailQueue* queue = nullptr;
  };

  explicit ConsoleService(const World& world);

  // Call it before the API is made from the table. `labels` may be null.
  void AddCommands(admin::CommandTable* table, const admin::UserCommands* users, filter::Labels* labels);
  void SetIsOn(bool is_on) { is_on_ = is_on; }

  void Start() override;
  std::vector<service::Job> Jobs() override;
  async::Task<void> Stop() override;

  // Counts the reports about these domains that have arrived since they were last read.
  async::Task<base::Result<>> ReadReports(std::vector<std::string> domains);

  bool is_on() const { return is_on_; }
  console::PeopleIndex* people() { return &people_; }
  console::Activity* activity() { return &activity_; }

  void SeeLogin(const std::string& account, const auth::LoginClient& client, auth::LoginOutcome outcome);
  void SeeAccepted(std::string_view account, const std::vector<smtp::Accepted>& recipients);
  void SeeRefused(const smtp::RefusedDelivery& refused);
  void SeeVerdict(const std::vector<std::string>& accounts, const mail::Verdict& verdict);
  // Somebody has labelled a mail that begins with these bytes.
  void SeeLabel(std::string_view bytes, bool is_spam, const std::string& account);

 private:
  void NoteLevels();
  async::Task<base::Result<>> FlushStatistics(std::vector<std::string> domains);
  async::Task<base::Result<service::NextRun>> SampleLevels();
  async::Task<base::Result<service::NextRun>> StoreStatistics();
  async::Task<base::Result<service::NextRun>> ReadAllReports();
  async::Task<base::Result<service::NextRun>> ExpireDays();

  const World world_;
  std::atomic<bool> is_on_;
  // Searches and strangers' reports must not hold up the node's other jobs.
  async::WorkerPool workers_{{.name = "console", .threads = 2}};
  accounts::Site site_;  // The node's, with those workers.
  console::Activity activity_;
  console::Statistics statistics_;
  console::ReportReader reports_;
  console::PeopleIndex people_;
  admin::PeopleParts people_parts_;
  std::optional<admin::MailCommands> mail_commands_;  // These two are made by AddCommands().
  std::optional<admin::StatisticsCommands> statistics_commands_;
  async::TaskGroup tasks_;
};

}  // namespace node
