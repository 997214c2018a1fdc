// Reading the node's answers: members of objects, and lists that come in pages.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/control/control_client.h"
#include "app/cli/invocation.h"
#include "base/result.h"

namespace app {

// Members of an answer; empty, zero or false where the node (of another version) sends none.
std::string TextOf(const boost::json::object& object, std::string_view name);
std::uint64_t NumberOf(const boost::json::object& object, std::string_view name);
bool FlagOf(const boost::json::object& object, std::string_view name);
boost::json::object ObjectOf(const boost::json::object& object, std::string_view name);
// The members of a list that are objects.
std::vector<boost::json::object> RowsOf(const boost::json::object& object, std::string_view name);
// A number of seconds, for people: "12 min".
std::string DurationOf(const boost::json::object& object, std::string_view name);
// A time ("2026-11-23T00:46:48Z") in local time, as `format` (strftime) has it; what is no time stays as it is.
std::string LocalTimeOf(const boost::json::object& object, std::string_view name, const char* format);
// Those that are texts.
std::vector<std::string> TextsOf(const boost::json::object& object, std::string_view name);

struct PagedCommand {
  std::string_view command;  // "queue.list".
  std::string_view rows;     // The member that holds a page's rows.
  std::uint32_t page_size = 100;
  boost::json::object arguments{};  // Beside "after" and "limit".
  std::uint64_t rows_max = 0;       // Enough; 0: all.
  std::function<void(const boost::json::object& page)> on_page{};
};

// To be told of an answer of the queue's commands that lacks the mail of some partitions. Empty: it lacks none.
std::string WarningOfMissing(const boost::json::object& answer);

// Hands `visit` each row of all pages. Errors: those of the calls.
base::Result<> ForEachRow(admin::ControlClient* node, const PagedCommand& command,
                          const std::function<void(const boost::json::object&)>& visit);
// The same, and prints WarningOfMissing() once if any page has it. It replaces the command's `on_page`.
base::Result<> ForEachRowOrWarn(const Invocation& invocation, admin::ControlClient* node, PagedCommand command,
                                const std::function<void(const boost::json::object&)>& visit);

}  // namespace app
