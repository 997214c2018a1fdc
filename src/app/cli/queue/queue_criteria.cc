#include "app/cli/queue/queue_criteria.h"

#include <charconv>
#include <utility>

#include <fmt/ranges.h>

#include "admin/queue/queue_selection.h"
#include "queue/hold.h"

namespace app {

namespace json = boost::json;

namespace {

constexpr std::uint32_t kSecondsMax = 100u * 366 * 86'400;  // A hundred years.

std::string CheckDuration(const std::string& text) {
  return ParseDuration(text).has_value() ? "" : "\"" + text + "\" is not a duration; write it as 90s, 5m, 2h or 3d";
}

}  // namespace

std::optional<std::chrono::seconds> ParseDuration(std::string_view text) {
  constexpr std::pair<std::string_view, std::uint32_t> kUnits[] = {
      {"", 1}, {"s", 1}, {"m", 60}, {"min", 60}, {"h", 3'600}, {"d", 86'400}, {"w", 7 * 86'400}};
  std::uint32_t count = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), count);
  if (error != std::errc() || count == 0) return std::nullopt;
  const std::string_view unit = text.substr(static_cast<std::size_t>(end - text.data()));
  for (const auto& [name, seconds] : kUnits) {
    if (unit == name && count <= kSecondsMax / seconds) return std::chrono::seconds(std::uint64_t{count} * seconds);
  }
  return std::nullopt;
}

void AppendCriteriaOptions(std::vector<CommandOption>* options) {
  static const std::string of_state =
      fmt::format("A recipient's state (claimed: being delivered now): {}", fmt::join(admin::StateNames(), ", "));
  static const std::string of_hold = fmt::format("Why a recipient is held: {}", fmt::join(queue::kHoldNames, ", "));
  static const std::string of_class =
      fmt::format("The priority class given by the filter: {}", fmt::join(admin::ClassNames(), ", "));
  const auto add = [options](const char* spelling, const char* argument, std::string_view help) {
    options->push_back(
        {spelling, argument, CommandOption::Kind::kText, help, {}, nullptr, "Criteria (all must match)"});
    return &options->back();
  };
  add("--sender ADDRESS", "sender", "Envelope sender; @x.test is a whole domain, * a wildcard, <> the null sender");
  add("--account ADDRESS", "account", "The account that has logged in to send it, whatever the sender");
  add("--recipient ADDRESS", "recipient", "A recipient that is not yet delivered; @x.test and * as above");
  add("--destination NAME", "destination",
      "A recipient domain, or a name from `queue list --by destination`; * as above");
  add("--state STATE", "state", of_state)->choices = admin::StateNames();
  add("--hold REASON", "hold", of_hold)->choices.assign(queue::kHoldNames.begin(), queue::kHoldNames.end());
  add("--class CLASS", "class", of_class)->choices = admin::ClassNames();
  add("--older-than DURATION", "older_than_seconds", "Queued for longer than this: 90s, 5m, 2h, 3d")->check =
      CheckDuration;
  add("--newer-than DURATION", "newer_than_seconds", "Queued for less than this")->check = CheckDuration;
}

json::object CriteriaOf(const CommandCall& call) {
  json::object criteria;
  for (const op::Argument& criterion : op::ArgumentsOf<op::Criteria>()) {
    const std::string text = call.Text(criterion.name);
    if (text.empty()) continue;
    criteria[criterion.name] = text;
    if (criterion.type.kind == op::Type::Kind::kInteger) criteria[criterion.name] = ParseDuration(text)->count();
  }
  return criteria;
}

}  // namespace app
