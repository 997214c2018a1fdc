// Generates the Sieve script behind the console's out-of-office reply, forwarding and filing rules. Pure functions.
#pragma once

#include <functional>
#include <string>
#include <string_view>

#include <boost/json.hpp>

#include "base/result.h"
#include "sieve/account/script_layout.h"

namespace admin {

struct RuleScript {
  boost::json::object settings{};  // "vacation", "forward" and "rules", each if it is there.
  std::string text{};              // Empty if they do nothing.
};

// Errors: kInvalid, kLimit.
base::Result<RuleScript> MakeRuleScript(const boost::json::object& settings);
// The checked settings of stored rules; none if they cannot be read.
boost::json::object ReadRuleSettings(std::string_view stored);
// The settings without the forwarding and without the rules that forward, except to the targets that `stays` accepts.
boost::json::object WithoutForwarding(boost::json::object settings,
                                      const std::function<bool(std::string_view target)>& stays = nullptr);

// Makes an inactive script of the listing's rules, and gives it `remaining` in their place. Returns the script's name,
// which ends with `ending` and, if that is taken, a number.
std::string SetRulesAside(std::string_view ending, sieve::ConsoleRules remaining, sieve::ScriptListing* listing);

// Whether any script has the command "vacation".
bool SendsVacationReply(std::string_view text);

}  // namespace admin
