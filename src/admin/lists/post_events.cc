#include "admin/lists/post_events.h"

#include <algorithm>
#include <chrono>
#include <string>
#include <vector>

#include "accounts/audit_log.h"
#include "accounts/site.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/trace/attempt_json.h"
#include "admin/trace/trace_json.h"

namespace admin {
namespace {

namespace json = boost::json;
using accounts::AuditEntry;
using async::Task;
using base::Result;

// The audit entry follows the event at once, but has its time from another node's clock.
constexpr std::chrono::seconds kDecisionTimeSkewMax{30};
constexpr std::uint32_t kAuditEntriesPerPage = 50;
constexpr int kAuditPagesMax = 100;

bool SaysPostWaits(const json::value& recipient) {
  return AttemptIn(recipient.as_object()).hold == queue::Hold::kModerator;
}

// Newest first. Their targets are the list and the queue id.
Task<Result<std::vector<AuditEntry>>> FindDecisions(gateway::Client* mail, std::string action, std::string queue_id,
                                                    base::WallTime time) {
  std::vector<AuditEntry> found;
  store::ValueQuery query{.after = accounts::AuditLog::KeyBefore(time + kDecisionTimeSkewMax),
                          .limit = kAuditEntriesPerPage};
  for (int page = 0; page < kAuditPagesMax; ++page) {
    ASSIGN_OR_CO_RETURN(const auto rows, co_await accounts::ListRows<AuditEntry>(mail, query, store::kAuditLogAccount));
    for (const auto& [key, entry] : rows) {
      if (entry.time < time - kDecisionTimeSkewMax) co_return found;
      if (entry.action == action && entry.error.empty() && entry.target.ends_with(" " + queue_id))
        found.push_back(entry);
    }
    if (rows.empty()) break;
    query.after = rows.back().first;
  }
  co_return found;
}

// Of several releases or removals of the mail, the one that is nearest in time is the decision.
bool IsNearestEvent(const json::object& event, const AuditEntry& decision, const json::array& events) {
  const auto distance = [&decision](const json::object& one) {
    return std::chrono::abs(TracedTime(one) - decision.time);
  };
  return std::ranges::none_of(events, [&](const json::value& other) {
    return other.at("event") == event.at("event") && distance(other.as_object()) < distance(event);
  });
}

Task<Result<>> NameModeratorsOf(gateway::Client* mail, json::object* traced) {
  const json::array events = ListIn(*traced, "events");
  bool has_waited = false;
  for (std::size_t i = 0; i < events.size(); ++i) {
    const json::object& event = events[i].as_object();
    has_waited = has_waited || std::ranges::any_of(ListIn(event, "recipients"), SaysPostWaits);
    const std::string what = StringIn(event, "event");
    const bool is_release = what.starts_with("release");
    if (!has_waited || (!is_release && what != "expire")) continue;
    ASSIGN_OR_CO_RETURN(const std::vector<AuditEntry> decisions,
                        co_await FindDecisions(mail, is_release ? "list.approve" : "list.reject",
                                               StringIn(*traced, "queue_id"), TracedTime(event)));
    const auto own =
        std::ranges::find_if(decisions, [&](const AuditEntry& one) { return IsNearestEvent(event, one, events); });
    if (own == decisions.end()) continue;
    const std::string list = CanonicalAddress(own->target.substr(0, own->target.rfind(' '))).value_or("");
    json::object& named = traced->at("events").at(i).as_object();
    named["event"] = is_release ? "approved" : "rejected";
    named["accounts"] = JsonTexts(std::vector{list});
    named["by"] = JsonText(own->actor);
    for (json::value& row : traced->at("recipients").as_array()) {
      if (is_release || !SaysPostWaits(row) || StringIn(row.as_object(), "now") != "removed") continue;
      SetAttempt({.answer = "rejected by a moderator"}, mail::Form::kTyped, &row.as_object());
      row.as_object()["rejected"] = true;
    }
  }
  co_return Result<>();
}

}  // namespace

Task<Result<>> NameModerators(gateway::Client* mail, json::object* answer) {
  for (json::value& traced : answer->at("mails").as_array())
    CO_RETURN_IF_ERROR(co_await NameModeratorsOf(mail, &traced.as_object()));
  co_return Result<>();
}

}  // namespace admin
