#include "node/jmap/jmap_service.h"

#include <algorithm>
#include <chrono>
#include <functional>
#include <string>
#include <utility>
#include <vector>

#include "async/hop.h"
#include "auth/session_recheck.h"
#include "cluster/map/node_settings.h"
#include "jmap/email/blob_transfer.h"
#include "jmap/email/email_get.h"
#include "jmap/email/email_set.h"
#include "jmap/mailbox/mailbox_methods.h"
#include "jmap/push/event_source.h"
#include "jmap/push/subscription_methods.h"
#include "jmap/push/subscriptions.h"
#include "jmap/push/websocket_session.h"
#include "jmap/query/email_query.h"
#include "jmap/server/core_methods.h"
#include "mailboxes/emails/snoozes.h"
#include "node/accounts/account_service.h"
#include "node/allocator.h"
#include "node/public/public_site.h"
#include "node/sessions/session_metrics.h"

namespace node {
namespace {

jmap::WebPush::World WebPushWorldOf(const JmapService::World* parts, const jmap::Api* api, gateway::DueWork* due_work,
                                    const std::atomic<bool>* is_on) {
  const std::vector<async::Executor> sessions = parts->session_threads->executors();
  const auto counter = [parts](std::string_view labels) {
    return &parts->metrics->AddCounter("posthorn_jmap_web_pushes", "Messages that were posted to push services.",
                                       labels);
  };
  return {.executor = sessions.empty() ? parts->executor : sessions.back(),
          .api = api,
          .due_work = due_work,
          .resolver = parts->resolver,
          .file_worker = parts->file_worker,
          .contact = "mailto:postmaster@" + parts->config->hostname,
          .is_on = [is_on] { return is_on->load(); },
          .accepted = counter(R"(result="accepted")"),
          .failed = counter(R"(result="failed")")};
}

}  // namespace

JmapSettings JmapSettingsOf(const NodeConfig& config) {
  return {.server = {.is_on = ServesJmap(config), .plaintext_on_loopback = config.auth_plaintext_on_loopback},
          .upload_bytes_max = config.mail_size_max,
          .has_web_push = ServesJmap(config) && config.jmap_web_push,
          .has_webmail = ServesWebmail(config)};
}

JmapService::JmapService(const World& world, SendingService::World sending)
    : world_(world),
      emails_(world.executor, world.config->jmap_cache_size),
      api_(MakeApiServices(), {}),
      server_(&api_, LoginServicesOf(auth::Service::kJmap),
              &world.metrics->AddHistogram("posthorn_jmap_request_seconds", "Time to run the calls of a JMAP request.",
                                           {0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 1, 5})),
      webmail_(&api_, {world.clock, world.resolver, world.file_worker}, [this] { return has_webmail(); }),
      due_work_({world.executor, world.clock, world.log, world.store}),
      web_push_(WebPushWorldOf(&world_, &api_, &due_work_, &has_web_push_)),
      sending_(std::move(sending), &api_, &due_work_) {
  jmap::AddCoreMethods(&api_);
  jmap::AddMailboxMethods(&api_);
  jmap::AddEmailReading(&api_);
  jmap::AddEmailWriting(&api_);
  jmap::AddEmailQueries(&api_, {.keys = world.sort_keys, .workers = world.sort_workers});
  mailboxes::Snoozes::ReturnWhenDue(&due_work_, {world.mail->client, &emails_, world.clock});
  jmap::AddBlobTransfer(&api_);
  jmap::AddQuotaMethods(&api_);
  jmap::AddEventSource(&api_, &drains_);
  jmap::AddWebSocket(&api_, &drains_);
  jmap::AddPushSubscriptions(&api_, &web_push_);
}

jmap::LoginServices JmapService::LoginServicesOf(auth::Service service) const {
  return {.service = service,
          .api = &api_.services(),
          .authenticator = world_.authenticator,
          .sessions = world_.session_limit,
          .logins = AddLogins(world_.metrics, ToString(service), "ok"),
          .login_failures = AddLogins(world_.metrics, ToString(service), "wrong"),
          .directory = world_.accounts->logins(),
          .cookie_of = admin::api::BrowserSessions::CookieOfOwnPage,
          .user_of_cookie = std::bind_front(&JmapService::FindWebmailUser, this)};
}

void JmapService::Set(const JmapSettings& settings) {
  api_.SetLimits({.upload_bytes_max = settings.upload_bytes_max});
  has_webmail_ = settings.has_webmail;
  server_.Set(settings.server);
  if (has_web_push_.exchange(settings.has_web_push) != settings.has_web_push) due_work_.ReviewAll(jmap::kPushWork);
}

void JmapService::Start() {
  has_started_ = true;
  web_push_.Start();
  due_work_.Start();
}

std::vector<service::Job> JmapService::Jobs() {
  return {sending_.ReviewJob(),
          service::Job{.name = "end of push connections at a drain",
                       .watches = [this]() -> std::uint64_t { return IsDrained() ? 1 : 0; },
                       .run = [this] { return CountDrain(); }},
          service::Job{.name = "return of the memory of requests", .run = [this] { return ReturnMemoryOfRequests(); }}};
}

async::Task<void> JmapService::Stop() {
  if (!has_started_) co_return;
  co_await due_work_.Stop();
  co_await web_push_.Stop();
}

async::Task<base::Result<jmap::CookieUser>> JmapService::AdmitToWebmail(
    std::function<async::Task<base::Result<admin::api::Actor>>()> find) const {
  if (!has_webmail()) co_return base::Error(base::Errc::kDenied, "the webmail is switched off");
  ASSIGN_OR_CO_RETURN(admin::api::Actor actor, co_await async::RunOn(world_.executor, find));
  if (actor.required_step != admin::api::RequiredStep::kNone)
    co_return base::Error(base::Errc::kLimit, "the password must be changed or a second factor be added first");
  co_return jmap::CookieUser{.address = std::move(actor.address), .browser_login = actor.login.value().id};
}

async::Task<base::Result<jmap::CookieUser>> JmapService::FindWebmailUser(std::string cookie,
                                                                         std::string client_ip) const {
  return AdmitToWebmail([this, cookie = std::move(cookie), client_ip = std::move(client_ip)] {
    return world_.accounts->api()->browser_sessions().ActorOf(cookie, client_ip);
  });
}

async::Task<base::Result<>> JmapService::CheckCredentials(mailboxes::Actor user, std::string credentials) const {
  const jmap::UsedCredentials used = jmap::UsedCredentials::Of(credentials);
  if (!used.browser_login.empty()) {
    const accounts::TokenName login{user.account, used.browser_login};
    const auto find = [&] { return world_.accounts->api()->browser_sessions().ActorOfBrowser(login); };
    const base::Result<jmap::CookieUser> admitted = co_await AdmitToWebmail(find);
    if (!admitted && admitted.error().code() == base::Errc::kLimit)
      co_return base::Error(base::Errc::kDenied, admitted.error().message());
    CO_RETURN_IF_ERROR(admitted);
  }
  const auth::RecheckParts recheck{world_.authenticator->sessions(), world_.accounts->logins(),
                                   world_.accounts->logins()};
  co_return co_await auth::CheckFingerprint(recheck, std::move(user.address), user.account.value(),
                                            auth::Service::kJmap, used.fingerprint);
}

jmap::ApiServices JmapService::MakeApiServices() {
  base::MetricsRegistry& metrics = *world_.metrics;
  metrics.AddCallback("posthorn_jmap_cache_bytes", "Memory of the accounts that are cached for JMAP.",
                      [this] { return static_cast<double>(emails_.size_bytes()); });
  metrics.AddCounterCallback("posthorn_jmap_cache_loads", "Accounts that were read whole into the JMAP cache.",
                             [this] { return static_cast<double>(emails_.loads()); });
  metrics.AddCallback("posthorn_requests_held_bytes", "Memory that users' requests and commands hold.",
                      [this] { return static_cast<double>(world_.memory->held_bytes()); });
  return {.mail = world_.mail,
          .emails = &emails_,
          .clock = world_.clock,
          .memory = world_.memory,
          .check_credentials = std::bind_front(&JmapService::CheckCredentials, this),
          .calls = &metrics.AddCounter("posthorn_jmap_calls", "JMAP method calls."),
          .failed_calls =
              &metrics.AddCounter("posthorn_jmap_failed_calls", "JMAP method calls that failed in the server.")};
}

bool JmapService::IsDrained() const {
  const cluster::member::Member* const member = world_.cluster->member();
  if (member == nullptr) return false;
  const cluster::map::UserMap& map = member->map().map();
  return map.nodes.contains(member->self()) && !cluster::map::IsInService(map, member->self());
}

async::Task<base::Result<service::NextRun>> JmapService::CountDrain() {
  if (IsDrained()) drains_ += 1;
  co_return service::NextRun::WhenWoken();
}

// The allocator keeps what large requests have freed. It is asked for that once their load has halved.
async::Task<base::Result<service::NextRun>> JmapService::ReturnMemoryOfRequests() {
  constexpr std::uint64_t kReturnedBytesMin = 8u << 20;
  const std::uint64_t recent = world_.memory->TakePeakBytes();
  request_bytes_peak_ = std::max(request_bytes_peak_, recent);
  if (request_bytes_peak_ >= kReturnedBytesMin && recent <= request_bytes_peak_ / 2) {
    CO_RETURN_IF_ERROR(co_await world_.file_worker->Run(&ReturnFreeMemory));
    request_bytes_peak_ = recent;
  }
  co_return service::NextRun::After(std::chrono::seconds(2));
}

}  // namespace node
