// How queued mail looks in control answers.
#pragma once

#include <optional>
#include <string>

#include <boost/json/object.hpp>

#include "admin/queue/queue_selection.h"
#include "admin/queue/queue_tally.h"
#include "base/clock.h"
#include "mail/envelope/verdict.h"
#include "queue/mail_queue.h"

namespace admin {

// "score", "class", "reasons".
boost::json::object VerdictJson(const mail::Verdict& verdict);
// Adds that as "verdict", of a line as mail::ReadVerdict() takes it. Without one it adds nothing.
void AddVerdict(const std::string& line, boost::json::object* out);
// The names of the first three reasons that speak against the mail. A verdict that was read has the weightiest first.
boost::json::array ReasonsAgainst(const mail::Verdict& verdict);

// In a line of a list. A mail may have a thousand recipients: they are counted by state, and the first few that are in
// the selection are told in full ("first_recipients").
boost::json::object QueuedMailSummary(const queue::QueuedMail& mail, const QueueSelection& selection,
                                      base::WallTime now);
// With all recipients.
boost::json::object QueuedMailDetails(const queue::QueuedMail& mail, base::WallTime now);

boost::json::object ToJson(const TallyGroup& group, base::WallTime now);
// "by", "total", "groups" (at most `limit`), "group_count", "ages", and "rest" when not all have a group. A count by
// destination tells which are paused now, and why.
boost::json::object ToJson(const QueueTally& tally, std::size_t limit);

// The pause is not over: nothing is tried there now.
bool IsPaused(const std::optional<queue::Pause>& pause, base::WallTime now);
// "paused_seconds" and "pause_reason", if the recipient waits for the end of its destination's pause and not only for
// its own next attempt.
void AddPause(const queue::RecipientStatus& recipient, base::WallTime now, boost::json::object* out);

}  // namespace admin
