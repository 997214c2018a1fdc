// How the values of the node look in control answers.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/string.hpp>

#include "base/clock.h"

namespace admin {

// Text of mail or of another server may be any bytes; JSON must be UTF-8: what is not becomes U+FFFD.
boost::json::string JsonText(std::string_view bytes);
boost::json::array JsonTexts(const std::vector<std::string>& texts);

// RFC 3339 in UTC, to the second: "2027-01-15T08:00:00Z".
boost::json::string JsonTime(base::WallTime time);

// A number in an answer; 0 if it is missing.
std::uint64_t CountIn(const boost::json::object& object, std::string_view name);

// A text in an object; empty if it is missing, or is no text.
std::string StringIn(const boost::json::object& object, std::string_view name);
// A list in an object; empty if it is missing, or is no list.
const boost::json::array& ListIn(const boost::json::object& object, std::string_view name);

}  // namespace admin
