// JmapService: the node's JMAP server, with all its methods. docs/design/jmap.md
#pragma once

#include <atomic>
#include <cstdint>
#include <functional>
#include <string>
#include <vector>

#include "admin/api/access.h"
#include "async/worker_pool.h"
#include "auth/authenticator.h"
#include "base/metrics.h"
#include "budget/request_budget.h"
#include "cluster/member/cluster.h"
#include "gateway/due_work.h"
#include "imap/sort/key_cache.h"
#include "jmap/api/api.h"
#include "jmap/push/state_watch.h"
#include "jmap/push/web_push.h"
#include "jmap/server/server.h"
#include "jmap/webmail/webmail.h"
#include "mailboxes/emails/email_cache.h"
#include "net/connection_limit.h"
#include "net/resolver.h"
#include "node/config/config.h"
#include "node/jmap/sending_service.h"
#include "node/sessions/session_threads.h"
#include "service/service.h"

namespace node {

class AccountService;

// What a reload can change.
struct JmapSettings {
  jmap::ServerSettings server;
  std::uint64_t upload_bytes_max = 0;
  bool has_web_push = false;
  bool has_webmail = false;
  friend bool operator==(const JmapSettings&, const JmapSettings&) = default;
};
JmapSettings JmapSettingsOf(const NodeConfig& config);

// Thread: the engine's; requests run on the threads of their connections. Borrows the parts, and outlives the sessions.
class JmapService final : public service::Service {
 public:
  struct World {
    async::Executor executor;
    const NodeConfig* config = nullptr;
    const base::Clock* clock = nullptr;
    replog::Log* log = nullptr;
    store::MailStore* store = nullptr;
    const mailboxes::Services* mail = nullptr;  // IMAP uses it too, so both train the filter alike.
    AccountService* accounts = nullptr;
    auth::Authenticator* authenticator = nullptr;
    const cluster::member::Cluster* cluster = nullptr;
    const SessionThreads* session_threads = nullptr;
    net::ConnectionLimit* session_limit = nullptr;
    net::Resolver* resolver = nullptr;
    budget::RequestBudget* memory = nullptr;
    async::WorkerPool* file_worker = nullptr;
    imap::KeyCache* sort_keys = nullptr;
    async::WorkerPool* sort_workers = nullptr;
    base::MetricsRegistry* metrics = nullptr;
  };

  JmapService(const World& world, SendingService::World sending);

  void AddTo(net::http::Router* router) { server_.AddTo(router); }
  void Set(const JmapSettings& settings);
  // DAV logs in as JMAP does. Call it once for each service, because it registers their metrics.
  jmap::LoginServices LoginServicesOf(auth::Service service) const;
  // Thread of both: any.
  bool has_webmail() const { return has_webmail_; }
  async::Task<base::Result<std::vector<std::string>>> FindOtherAddresses(const mailboxes::Actor& user) const {
    return sending_.world().other_addresses(
        {.id = user.account, .address = user.address, .usage = {}, .own_quota = {}});
  }

  // These are about the work that needs no client. Stop() needs the session threads.
  void Start() override;
  std::vector<service::Job> Jobs() override;
  async::Task<void> Stop() override;

 private:
  // Both work on any thread. `find` runs on the engine's. Errors: as LoginServices::user_of_cookie.
  async::Task<base::Result<jmap::CookieUser>> AdmitToWebmail(
      std::function<async::Task<base::Result<admin::api::Actor>>()> find) const;
  async::Task<base::Result<jmap::CookieUser>> FindWebmailUser(std::string cookie, std::string client_ip) const;
  async::Task<base::Result<>> CheckCredentials(mailboxes::Actor user, std::string credentials) const;
  jmap::ApiServices MakeApiServices();
  bool IsDrained() const;
  async::Task<base::Result<service::NextRun>> CountDrain();
  async::Task<base::Result<service::NextRun>> ReturnMemoryOfRequests();

  const World world_;
  mailboxes::EmailCache emails_;
  jmap::Api api_;
  std::atomic<bool> has_webmail_{false};
  jmap::Server server_;
  jmap::Webmail webmail_;
  gateway::DueWork due_work_;
  std::atomic<bool> has_web_push_{false};
  jmap::WebPush web_push_;
  SendingService sending_;
  jmap::DrainCount drains_{0};
  std::uint64_t request_bytes_peak_ = 0;  // It starts anew when memory is returned.
  bool has_started_ = false;
};

}  // namespace node
