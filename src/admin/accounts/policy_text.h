// The names and values of policy settings, as commands and the API write them. They follow from op::PolicyChange.
#pragma once

#include <cstdint>
#include <optional>
#include <string_view>

#include <boost/json.hpp>

#include "accounts/policy.h"
#include "base/result.h"

namespace admin {

inline constexpr std::string_view kInherit = "inherit";

std::string_view NameOf(accounts::Setting setting);
// A word, or a number.
boost::json::value SettingJson(accounts::Setting setting, std::uint64_t value);
// Nothing: the text is kInherit. Errors: kInvalid.
base::Result<std::optional<std::uint64_t>> ParseSetting(accounts::Setting setting, std::string_view text);

// As op::kPolicy, for the row of `level`.
boost::json::object PolicyJson(const accounts::PolicyChain& chain, accounts::PolicyLevel level);

}  // namespace admin
