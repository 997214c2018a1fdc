// The Sieve script behind the console's out-of-office reply, forwarding and filing rules. Its first line has those
// settings as JSON, and a checksum. docs/format/console.md, "The rule script". Pure functions.
#pragma once

#include <optional>
#include <string>
#include <string_view>

#include <boost/json.hpp>

#include "base/result.h"

namespace admin {

struct RuleScript {
  boost::json::object settings{};  // "vacation", "forward" and "rules", each if it is there.
  std::string included{};          // The user's own script, which runs afterwards. May be empty.
  std::string text{};
  bool does_anything = false;  // By itself.
};

// Errors: kInvalid, kLimit.
base::Result<RuleScript> MakeRuleScript(const boost::json::object& settings, const std::string& included);
// Nothing: a person or another program has written or changed this script. Takes hostile bytes.
std::optional<RuleScript> ReadRuleScript(std::string_view text);

// Whether any script has the command "vacation".
bool SendsVacationReply(std::string_view text);

}  // namespace admin
