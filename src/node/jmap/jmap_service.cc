#include "node/jmap/jmap_service.h"

#include <string>
#include <utility>

#include "auth/session_recheck.h"
#include "jmap/email/blob_transfer.h"
#include "jmap/email/email_get.h"
#include "jmap/email/email_set.h"
#include "jmap/server/core_methods.h"
#include "node/accounts/account_service.h"
#include "node/node_parts.h"
#include "node/public/public_site.h"
#include "node/sessions/session_metrics.h"

namespace node {
namespace {

async::Task<base::Result<>> CheckJmapCredentials(Node::Parts* parts, mailboxes::Actor user, std::string credentials) {
  return auth::CheckFingerprint(
      {parts->authenticator->sessions(), parts->accounts->logins(), parts->accounts->logins()}, std::move(user.address),
      user.account.value(), auth::Service::kJmap, std::move(credentials));
}

// The mail service is that of IMAP, so both train the filter alike.
jmap::ApiServices ApiServicesOf(Node::Parts* parts, mailboxes::EmailCache* emails) {
  base::MetricsRegistry& metrics = parts->metrics;
  metrics.AddCallback("posthorn_jmap_cache_bytes", "Memory of the accounts that are cached for JMAP.",
                      [emails] { return static_cast<double>(emails->size_bytes()); });
  metrics.AddCounterCallback("posthorn_jmap_cache_loads", "Accounts that were read whole into the JMAP cache.",
                             [emails] { return static_cast<double>(emails->loads()); });
  return {.mail = &parts->imap_services.mail,
          .emails = emails,
          .clock = parts->world.clock,
          .check_credentials = std::bind_front(CheckJmapCredentials, parts),
          .calls = &metrics.AddCounter("posthorn_jmap_calls", "JMAP method calls."),
          .failed_calls =
              &metrics.AddCounter("posthorn_jmap_failed_calls", "JMAP method calls that failed in the server.")};
}

jmap::LoginServices LoginServicesOf(Node::Parts* parts, const jmap::Api& api) {
  return {.api = &api.services(),
          .authenticator = parts->authenticator.get(),
          .sessions = parts->listeners->session_limit(),
          .logins = AddLogins(&parts->metrics, "jmap", "ok"),
          .login_failures = AddLogins(&parts->metrics, "jmap", "wrong")};
}

}  // namespace

JmapSettings JmapSettingsOf(const NodeConfig& config) {
  return {.server = {.is_on = ServesJmap(config), .plaintext_on_loopback = config.auth_plaintext_on_loopback},
          .upload_bytes_max = config.mail_size_max};
}

JmapService::JmapService(Node::Parts* parts)
    : emails_(parts->executor(), parts->config.jmap_cache_size),
      api_(ApiServicesOf(parts, &emails_), {}),
      server_(&api_, LoginServicesOf(parts, api_),
              &parts->metrics.AddHistogram("posthorn_jmap_request_seconds", "Time to run the calls of a JMAP request.",
                                           {0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 1, 5})) {
  jmap::AddCoreMethods(&api_);
  jmap::AddEmailReading(&api_);
  jmap::AddEmailWriting(&api_);
  jmap::AddBlobTransfer(&api_);
  jmap::AddQuotaMethods(&api_);
}

void JmapService::Set(const JmapSettings& settings) {
  api_.SetLimits({.upload_bytes_max = settings.upload_bytes_max});
  server_.Set(settings.server);
}

}  // namespace node
