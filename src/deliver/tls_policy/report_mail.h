// ComposeReport: the mail that carries a report to its domain (RFC 8460 §5.3). Pure.
#pragma once

#include <string>
#include <string_view>

#include "base/clock.h"
#include "deliver/tls_policy/tls_reports.h"

namespace deliver::tls_policy {

// With its header, in 7-bit lines that end in CRLF.
std::string ComposeReport(const TlsReport& report, const Reporter& reporter, const std::string& to, base::WallTime now);

}  // namespace deliver::tls_policy
