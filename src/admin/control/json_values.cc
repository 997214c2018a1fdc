#include "admin/control/json_values.h"

#include <chrono>

#include "base/utc_time.h"
#include "mail/text/charset.h"

namespace admin {

boost::json::string JsonText(std::string_view bytes) {
  return boost::json::string(mail::ToUtf8(bytes, ""));
}

boost::json::array JsonTexts(const std::vector<std::string>& texts) {
  boost::json::array array;
  for (const std::string& text : texts) array.push_back(JsonText(text));
  return array;
}

boost::json::string JsonTime(base::WallTime time) {
  return boost::json::string(base::FormatUtc(std::chrono::floor<std::chrono::seconds>(time)));
}

std::uint64_t CountIn(const boost::json::object& object, std::string_view name) {
  const boost::json::value* const value = object.if_contains(name);
  return value == nullptr ? 0 : value->to_number<std::uint64_t>();
}

std::string StringIn(const boost::json::object& object, std::string_view name) {
  const boost::json::value* const value = object.if_contains(name);
  return value != nullptr && value->is_string() ? std::string(value->get_string()) : std::string();
}

const boost::json::array& ListIn(const boost::json::object& object, std::string_view name) {
  static const boost::json::array kNone;
  const boost::json::value* const value = object.if_contains(name);
  return value != nullptr && value->is_array() ? value->get_array() : kNone;
}

}  // namespace admin
