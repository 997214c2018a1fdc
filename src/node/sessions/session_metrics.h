// The counters of SMTP, IMAP, POP3 and ManageSieve sessions. docs/reference/metrics.md
#pragma once

#include "base/metrics.h"
#include "imap/server/settings.h"
#include "managesieve/server/settings.h"
#include "pop3/server/settings.h"
#include "smtp/server/settings.h"

namespace node {

base::Counter* AddLogins(base::MetricsRegistry* registry, std::string_view protocol, std::string_view result);
smtp::SessionMetrics AddSmtpMetrics(base::MetricsRegistry* registry);
// LMTP shares the metrics of SMTP, except for those that have the label `protocol`.
smtp::SessionMetrics AddLmtpMetrics(base::MetricsRegistry* registry, smtp::SessionMetrics of_smtp);
imap::SessionMetrics AddImapMetrics(base::MetricsRegistry* registry);
pop3::SessionMetrics AddPop3Metrics(base::MetricsRegistry* registry);
managesieve::SessionMetrics AddManageSieveMetrics(base::MetricsRegistry* registry);

}  // namespace node
