#include "node/sessions/session_metrics.h"

#include <fmt/format.h>

// A counter that is left out here would count, and never be shown.
#pragma clang diagnostic push
#pragma clang diagnostic error "-Wmissing-designated-field-initializers"

namespace node {
namespace {

store::RefusalCounters AddRefusals(base::MetricsRegistry* registry, std::string_view protocol) {
  const auto count = [registry, protocol](std::string_view reason) {
    return &registry->AddCounter("posthorn_store_refusals", "Messages refused because they could not be stored.",
                                 fmt::format("protocol=\"{}\",reason=\"{}\"", protocol, reason));
  };
  return {.no_space = count("no_space"),
          .read_only = count("read_only"),
          .busy = count("busy"),
          .over_quota = count("over_quota"),
          .failed = count("failed")};
}

}  // namespace

base::Counter* AddLogins(base::MetricsRegistry* registry, std::string_view protocol, std::string_view result) {
  return &registry->AddCounter("posthorn_logins", "Login attempts, by protocol and result.",
                               fmt::format("protocol=\"{}\",result=\"{}\"", protocol, result));
}

smtp::SessionMetrics AddSmtpMetrics(base::MetricsRegistry* registry) {
  const auto accepted = [registry](std::string_view path) {
    return &registry->AddCounter("posthorn_smtp_mails_accepted",
                                 "Messages accepted with 250, by path: delivered directly or queued.",
                                 fmt::format("path=\"{}\"", path));
  };
  const auto refused = [registry](std::string_view kind) {
    return &registry->AddCounter("posthorn_smtp_mails_refused", "Messages or recipients refused with 4xx or 5xx.",
                                 fmt::format("kind=\"{}\"", kind));
  };
  const store::RefusalCounters by_store = AddRefusals(registry, "smtp");
  return {.mails_direct = accepted("direct"),
          .mails_queued = accepted("queue"),
          .bytes = &registry->AddCounter("posthorn_smtp_bytes", "Bytes of accepted messages."),
          .refused_temporary = refused("temporary"),
          .refused_permanent = refused("permanent"),
          .refused_no_space = by_store.no_space,
          .refused_read_only = by_store.read_only,
          .refused_busy = by_store.busy,
          .refused_over_quota = by_store.over_quota,
          .refused_failed = by_store.failed,
          .commit_seconds = &registry->AddHistogram("posthorn_smtp_commit_seconds",
                                                    "Time from the last byte of a message to its 250 reply.",
                                                    {0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.05, 0.1, 0.5, 1, 5}),
          .logins = AddLogins(registry, "smtp", "ok"),
          .login_failures = AddLogins(registry, "smtp", "wrong")};
}

smtp::SessionMetrics AddLmtpMetrics(base::MetricsRegistry* registry, smtp::SessionMetrics of_smtp) {
  const store::RefusalCounters by_store = AddRefusals(registry, "lmtp");
  smtp::SessionMetrics metrics = of_smtp;
  metrics.refused_no_space = by_store.no_space;
  metrics.refused_read_only = by_store.read_only;
  metrics.refused_busy = by_store.busy;
  metrics.refused_over_quota = by_store.over_quota;
  metrics.refused_failed = by_store.failed;
  return metrics;
}

imap::SessionMetrics AddImapMetrics(base::MetricsRegistry* registry) {
  return {.logins = AddLogins(registry, "imap", "ok"),
          .login_failures = AddLogins(registry, "imap", "wrong"),
          .commands = &registry->AddCounter("posthorn_imap_commands", "IMAP commands received."),
          .appended = &registry->AddCounter("posthorn_imap_mails_appended", "Messages stored with IMAP APPEND."),
          .refused_appends = AddRefusals(registry, "imap")};
}

pop3::SessionMetrics AddPop3Metrics(base::MetricsRegistry* registry) {
  return {.logins = AddLogins(registry, "pop3", "ok"),
          .login_failures = AddLogins(registry, "pop3", "wrong"),
          .retrieved = &registry->AddCounter("posthorn_pop3_mails_retrieved", "Messages retrieved over POP3."),
          .deleted = &registry->AddCounter("posthorn_pop3_mails_deleted", "Messages deleted over POP3.")};
}

managesieve::SessionMetrics AddManageSieveMetrics(base::MetricsRegistry* registry) {
  return {.logins = AddLogins(registry, "managesieve", "ok"),
          .login_failures = AddLogins(registry, "managesieve", "wrong"),
          .scripts_stored =
              &registry->AddCounter("posthorn_managesieve_scripts_stored", "Scripts stored over ManageSieve.")};
}

}  // namespace node

#pragma clang diagnostic pop
