#include "app/cli/queue/queue_criteria.h"

#include <charconv>
#include <utility>

#include <CLI/CLI.hpp>
#include <fmt/ranges.h>

#include "admin/queue/queue_selection.h"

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

void QueueCriteria::AddTo(CLI::App* command) {
  const auto add = [command](const char* name, std::string* value, const char* type, const char* description) {
    return command->add_option(name, *value, description)->type_name(type)->group("Criteria (all must match)");
  };
  add("--sender", &sender_, "ADDRESS", "Envelope sender; @x.test is a whole domain, * a wildcard, <> the null sender");
  add("--recipient", &recipient_, "ADDRESS", "A recipient that is not yet delivered; @x.test and * as above");
  add("--destination", &destination_, "NAME",
      "A recipient domain, or a name from `queue list --by destination`; * as above");
  const auto add_choice = [&add](const char* name, std::string* value, const char* type,
                                 const std::vector<std::string>& choices, std::string_view meaning) {
    add(name, value, type, fmt::format("{}: {}", meaning, fmt::join(choices, ", ")).c_str())
        ->check(CLI::IsMember(choices));
  };
  add_choice("--state", &state_, "STATE", admin::StateNames(), "A recipient's state (claimed: being delivered now)");
  add_choice("--class", &class_, "CLASS", admin::ClassNames(),
             "The priority class given by the filter; held is the quarantine");
  add("--older-than", &older_than_, "DURATION", "Queued for longer than this: 90s, 5m, 2h, 3d")->check(CheckDuration);
  add("--newer-than", &newer_than_, "DURATION", "Queued for less than this")->check(CheckDuration);
}

json::object QueueCriteria::ToArguments() const {
  json::object arguments;
  const std::pair<const char*, const std::string*> texts[] = {{"sender", &sender_},
                                                              {"recipient", &recipient_},
                                                              {"destination", &destination_},
                                                              {"state", &state_},
                                                              {"class", &class_}};
  for (const auto& [name, value] : texts) {
    if (!value->empty()) arguments[name] = *value;
  }
  const std::pair<const char*, const std::string*> ages[] = {{"older_than_seconds", &older_than_},
                                                             {"newer_than_seconds", &newer_than_}};
  for (const auto& [name, value] : ages) {
    if (const auto age = ParseDuration(*value)) arguments[name] = age->count();
  }
  return arguments;
}

}  // namespace app
