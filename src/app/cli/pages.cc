#include "app/cli/pages.h"

#include <chrono>
#include <ctime>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include "admin/control/json_values.h"
#include "admin/operations/result_warnings.h"
#include "app/cli/text.h"

namespace app {

namespace json = boost::json;

std::string TextOf(const json::object& object, std::string_view name) {
  return admin::StringIn(object, name);
}

std::uint64_t NumberOf(const json::object& object, std::string_view name) {
  const json::value* const value = object.if_contains(name);
  if (value == nullptr) return 0;
  if (value->is_uint64()) return value->get_uint64();
  return value->is_int64() && value->get_int64() > 0 ? static_cast<std::uint64_t>(value->get_int64()) : 0;
}

bool FlagOf(const json::object& object, std::string_view name) {
  const json::value* const value = object.if_contains(name);
  return value != nullptr && value->is_bool() && value->get_bool();
}

json::object ObjectOf(const json::object& object, std::string_view name) {
  const json::value* const value = object.if_contains(name);
  return value != nullptr && value->is_object() ? value->get_object() : json::object();
}

std::vector<json::object> RowsOf(const json::object& object, std::string_view name) {
  std::vector<json::object> rows;
  for (const json::value& row : admin::ListIn(object, name)) {
    if (row.is_object()) rows.push_back(row.get_object());
  }
  return rows;
}

std::string DurationOf(const json::object& object, std::string_view name) {
  return ReadableDuration(std::chrono::seconds(static_cast<std::int64_t>(NumberOf(object, name))));
}

std::string LocalTimeOf(const json::object& object, std::string_view name, const char* format) {
  std::string time = TextOf(object, name);
  std::tm parts{};
  if (::strptime(time.c_str(), "%Y-%m-%dT%H:%M:%S", &parts) == nullptr) return time;
  const std::time_t seconds = ::timegm(&parts);
  char text[32];
  if (::localtime_r(&seconds, &parts) == nullptr) return time;
  return {text, std::strftime(text, sizeof text, format, &parts)};
}

std::vector<std::string> TextsOf(const json::object& object, std::string_view name) {
  std::vector<std::string> texts;
  for (const json::value& text : admin::ListIn(object, name)) {
    if (text.is_string()) texts.emplace_back(text.get_string());
  }
  return texts;
}

std::string WarningOfMissing(const json::object& answer) {
  if (NumberOf(answer, "missing") == 0) return {};
  return "posthorn: " + std::string(admin::op::kQueueIsIncomplete) + "\n";
}

base::Result<> ForEachRow(admin::ControlClient* node, const PagedCommand& command,
                          const std::function<void(const json::object&)>& visit) {
  std::string after;
  std::uint64_t count = 0;
  for (;;) {
    json::object arguments = command.arguments;
    arguments["after"] = after;
    arguments["limit"] = command.page_size;
    ASSIGN_OR_RETURN(const json::object page, node->Call(command.command, std::move(arguments)));
    if (command.on_page) command.on_page(page);
    for (const json::value& row : admin::ListIn(page, command.rows)) {
      if (command.rows_max > 0 && count == command.rows_max) return {};
      count += 1;
      if (row.is_object()) visit(row.get_object());
    }
    std::string next = TextOf(page, "next");
    // A node that sends the same page for ever must not keep us.
    if (next.empty() || next == after) return {};
    after = std::move(next);
  }
}

base::Result<> ForEachRowOrWarn(const Invocation& invocation, admin::ControlClient* node, PagedCommand command,
                                const std::function<void(const json::object&)>& visit) {
  std::string warning;
  command.on_page = [&warning](const json::object& page) {
    if (warning.empty()) warning = WarningOfMissing(page);
  };
  RETURN_IF_ERROR(ForEachRow(node, command, visit));
  if (!warning.empty()) invocation.Warn(warning);
  return {};
}

}  // namespace app
