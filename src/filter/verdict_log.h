// What the log says of a verdict (docs/reference/log-events.md).
#pragma once

#include <string_view>

#include "mail/envelope/verdict.h"

namespace filter {

// Nothing is said of mail that nothing speaks for or against.
void LogVerdict(std::string_view mail_id, const mail::Verdict& verdict);

}  // namespace filter
