#include "admin/queue/queue_view.h"

#include <algorithm>

#include <boost/json/object.hpp>
#include <boost/json/string.hpp>
#include <fmt/format.h>

#include "admin/control/arguments.h"
#include "base/hex.h"
#include "base/text.h"
#include "net/http/target.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

constexpr std::size_t kParametersMax = 20;

Result<queue::QueueId> ParseShownId(std::string_view text) {
  const auto id = queue::QueueId::Parse(text);
  if (!id.has_value()) return Error(Errc::kInvalid, "this is not a queue id");
  return *id;
}

// As the control socket would have it: numbers are numbers.
Result<json::object> ToArguments(const std::vector<std::pair<std::string, std::string>>& parameters) {
  json::object arguments;
  const std::vector<op::Argument> criteria = op::ArgumentsOf<op::Criteria>();
  for (const auto& [name, value] : parameters) {
    const auto criterion = std::ranges::find(criteria, name, &op::Argument::name);
    if (value.empty() || criterion == criteria.end()) continue;
    if (criterion->type.kind != op::Type::Kind::kInteger) {
      arguments[name] = value;
      continue;
    }
    const auto seconds = base::ParseNumber<std::int64_t>(value);
    if (!seconds) {
      return Error(Errc::kInvalid, fmt::format("{} must be a number of seconds", name));
    }
    arguments[name] = *seconds;
  }
  return arguments;
}

}  // namespace

Result<QueueView> QueueView::Parse(std::string_view target) {
  const auto parameters = net::http::ParseQuery(target, kParametersMax);
  QueueView view;
  ASSIGN_OR_RETURN(json::object arguments, ToArguments(parameters));
  ASSIGN_OR_RETURN(view.selection, QueueSelection::Parse(Arguments(std::move(arguments))));
  for (const auto& [name, value] : parameters) {
    if (value.empty()) continue;
    if (name == "by") {
      const auto by = ParseTallyBy(value);
      if (!by.has_value()) return Error(Errc::kInvalid, "the queue is counted by destination, sender or class");
      view.by = *by;
    } else if (name == "after") {
      const auto after = ListCursor::Parse(value);
      if (!after.has_value()) return Error(Errc::kInvalid, "this is not a valid position in the list");
      view.after = *after;
    } else if (name == "id") {
      ASSIGN_OR_RETURN(view.mail, ParseShownId(value));
    }
  }
  return view;
}

std::vector<std::pair<std::string, std::string>> QueueView::Parameters() const {
  std::vector<std::pair<std::string, std::string>> parameters;
  const auto add = [&parameters](std::string_view name, std::string_view value) {
    if (!value.empty()) parameters.emplace_back(name, value);
  };
  if (by != TallyBy::kDestination) add("by", ToText(by));
  add("sender", selection.sender);
  add("recipient", selection.recipient);
  add("destination", selection.destination);
  if (selection.state.has_value()) add("state", ToString(*selection.state));
  if (selection.cls.has_value()) add("class", ToString(*selection.cls));
  if (selection.older_than.has_value()) add("older_than_seconds", std::to_string(selection.older_than->count()));
  if (selection.newer_than.has_value()) add("newer_than_seconds", std::to_string(selection.newer_than->count()));
  if (after != ListCursor{}) add("after", after.ToString());
  return parameters;
}

std::string QueueView::Link(std::string_view name, std::string_view value) const {
  auto parameters = Parameters();
  std::erase_if(parameters, [name](const auto& p) { return p.first == name || p.first == "after"; });
  if (!value.empty()) parameters.emplace_back(name, value);
  std::string link = "/queue";
  char separator = '?';
  for (const auto& [key, text] : parameters) {
    link += fmt::format("{}{}={}", separator, key, base::PercentEncode(text));
    separator = '&';
  }
  return link;
}

}  // namespace admin
