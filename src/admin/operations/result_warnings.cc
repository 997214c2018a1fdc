#include "admin/operations/result_warnings.h"

#include <algorithm>
#include <array>
#include <cstdint>
#include <string>
#include <vector>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"

namespace admin::op {
namespace {

namespace json = boost::json;
using Sentences = std::vector<std::string>;

// It may be a number, or a list of the things counted.
std::uint64_t CountOfMember(const json::value& value) {
  if (value.is_array()) return value.get_array().size();
  return value.is_int64() || value.is_uint64() ? value.to_number<std::uint64_t>() : 0;
}

Sentences WarnOfSilentNodes(const json::value& nodes, const json::object& result) {
  if (CountOfMember(nodes) == 0) return {};
  const bool is_listing = result.contains("sessions") || result.contains("mails") || result.contains("nodes");
  return {fmt::format("{} of the cluster's nodes did not answer, so {}; see `posthorn cluster status`",
                      CountOfMember(nodes),
                      is_listing ? "they are left out here" : "sessions there may still be open")};
}

Sentences WarnOfMissingQueues(const json::value& partitions, const json::object& /*result*/) {
  if (!partitions.is_number() || CountOfMember(partitions) == 0) return {};
  return {std::string(kQueueIsIncomplete)};
}

Sentences WarnOfHeldMail(const json::value& /*count*/, const json::object& /*result*/) {
  return {"mail for accounts under a legal hold is not removed"};
}

Sentences WarnOfWaitingPosts(const json::value& /*count*/, const json::object& /*result*/) {
  return {"posts that wait for a list's moderator are left as they are; see `posthorn list posts`"};
}

Sentences WarnOfQuarantined(const json::value& /*count*/, const json::object& /*result*/) {
  return {"quarantined mail is left as it is; review it with `posthorn queue list --state held`, and release it by id"};
}

Sentences WarnOfArchiveCopies(const json::value& /*count*/, const json::object& /*result*/) {
  return {"copies for an archive are not removed: they go to the archive, or stay in `posthorn queue list`"};
}

Sentences WarnOfQuota(const json::value& is_over, const json::object& result) {
  if (is_over != json::value(true)) return {};
  return {StringIn(result, "to") + " is over quota now and gets no mail; see `posthorn user quota`"};
}

Sentences WarnOfStrayKeys(const json::value& /*domains*/, const json::object& result) {
  Sentences warnings;
  for (const json::value& row : ListIn(result, "keys")) {
    const json::object& key = row.as_object();
    const json::value* const is_configured = key.if_contains("configured");
    if (is_configured == nullptr || is_configured->as_bool() || StringIn(key, "state") != "signing") continue;
    warnings.push_back(fmt::format(
        "{0} is not a domain of this server, but its key still signs mail for any user who names it in From. If that is not intended: `posthorn dkim remove {0} {1}`",
        StringIn(key, "domain"), StringIn(key, "selector")));
  }
  return warnings;
}

struct WarningCause {
  std::string_view member;
  Sentences (*word)(const json::value& member, const json::object& result);
};

constexpr std::array kWarningCauses = std::to_array<WarningCause>({
    {"silent_nodes", WarnOfSilentNodes},
    {"missing", WarnOfMissingQueues},
    {"under_hold", WarnOfHeldMail},
    {"waiting_posts", WarnOfWaitingPosts},
    {"quarantined", WarnOfQuarantined},
    {"kept_for_archive", WarnOfArchiveCopies},
    {"over_quota", WarnOfQuota},
    {"without_key", WarnOfStrayKeys},
});

}  // namespace

bool MayCauseWarning(std::string_view member) {
  return std::ranges::count(kWarningCauses, member, &WarningCause::member) > 0;
}

void AddImpliedWarnings(json::object* result) {
  for (const WarningCause& cause : kWarningCauses) {
    const json::value* const member = result->if_contains(cause.member);
    if (member == nullptr) continue;
    for (const std::string& warning : cause.word(*member, *result)) {
      json::array& all = result->emplace("warnings", json::array()).first->value().as_array();
      const json::value text = JsonText(warning);
      if (std::ranges::count(all, text) == 0) all.push_back(text);
    }
  }
}

}  // namespace admin::op
