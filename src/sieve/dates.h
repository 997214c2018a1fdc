// Time zones and date parts of the date extension (RFC 5260 §4).
#pragma once

#include <chrono>
#include <string>
#include <string_view>

#include "base/result.h"
#include "mail/header/date.h"

namespace sieve {

// "+0130". Errors: kInvalid.
base::Result<std::chrono::minutes> ParseZone(std::string_view zone);

// The part ("year", "iso8601", ...) of the date in its zone. Errors: kInvalid (there is no such part).
base::Result<std::string> FormatDatePart(const mail::HeaderDate& date, std::string_view part);

}  // namespace sieve
