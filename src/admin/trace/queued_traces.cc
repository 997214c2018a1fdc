#include "admin/trace/queued_traces.h"

#include <algorithm>
#include <array>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "admin/control/json_values.h"
#include "admin/queue/queue_commands.h"
#include "admin/queue/queue_list.h"
#include "admin/queue/queue_selection.h"
#include "admin/queue/queue_walk.h"
#include "admin/trace/trace_query.h"
#include "admin/trace/trace_view.h"

namespace admin {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

bool IsQueuedFor(const queue::QueuedMail& mail, const std::string& sought, base::WallTime now) {
  return mail.cls != mail::Class::kHeld && (QueueSelection{.sender = sought}.Matches(mail, now) ||
                                            QueueSelection{.recipient = sought}.Matches(mail, now));
}

// As IsQueuedFor(), on what a row of trace.find shows.
bool IsShownAsQueuedFor(const json::object& mail, std::string_view sought) {
  constexpr std::array<std::string_view, 5> kEnded{"delivered", "bounced", "discarded", "removed", "expired"};
  const bool is_from = MatchesPattern(sought, StringIn(mail, "sender"));
  return std::ranges::any_of(ListIn(mail, "recipients"), [&](const json::value& row) {
    const std::string now = StringIn(row.as_object(), "now");
    return std::ranges::count(kEnded, now) == 0 &&
           (is_from || (now != "expanded" && MatchesPattern(sought, StringIn(row.as_object(), "address"))));
  });
}

// Returns the places of the sought mails behind `after`, in order.
Task<std::vector<ListRank>> RankQueuedMails(const accounts::Site* site, const std::vector<std::string>* sought,
                                            std::optional<ListRank> after) {
  const base::WallTime now = site->clock->WallNow();
  std::vector<ListRank> ranks;
  for (QueueWalk walk(site->mail->queues(), {});;) {
    const auto mails = co_await walk.Next(kExaminedMax);
    if (mails.empty()) break;
    for (const queue::QueuedMail& mail : mails) {
      const ListRank rank{.queued_at = mail.queued_at, .id = mail.id};
      const auto is_it = [&mail, now](const std::string& one) { return IsQueuedFor(mail, one, now); };
      if (rank > after && std::ranges::any_of(*sought, is_it)) ranks.push_back(rank);
    }
  }
  std::ranges::sort(ranks);
  co_return ranks;
}

// Returns the rows of one mail, or none if it waits only for recipients that the viewer may not see.
Task<Result<json::array>> TraceQueuedMail(const CommandTable* table, api::MailViewer* viewer,
                                          const std::vector<std::string>* sought, queue::QueueId id) {
  json::object question{{"id", id.ToString()}};
  ASSIGN_OR_CO_RETURN(const json::object traced, co_await table->Run("trace.find", std::move(question), {}));
  if (viewer == nullptr) co_return ListIn(traced, "mails");
  ASSIGN_OR_CO_RETURN(auto visible, co_await api::CutMailsDown(ListIn(traced, "mails"), viewer));
  json::array rows;
  for (api::VisibleMail& one : visible) {
    const auto is_it = [&one](const std::string& address) { return IsShownAsQueuedFor(one.mail, address); };
    if (std::ranges::any_of(*sought, is_it)) rows.push_back(std::move(one.mail));
  }
  co_return rows;
}

}  // namespace

Answer TraceQueuedMails(const accounts::Site* site, const CommandTable* table, api::MailViewer* viewer,
                        op::TraceQueued request) {
  ASSIGN_OR_CO_RETURN(ListCursor cursor, CursorIn(request.after));
  std::vector<std::string> sought;
  for (const json::object& one : UnderAllDomainNames(site->mail->site_table(), {{"address", request.address.text()}}))
    sought.push_back(StringIn(one, "address"));
  const std::vector<ListRank> ranks = co_await RankQueuedMails(site, &sought, cursor.after);
  json::array rows;
  bool has_more = false;
  for (const ListRank& rank : ranks) {
    ASSIGN_OR_CO_RETURN(const json::array traced, co_await TraceQueuedMail(table, viewer, &sought, rank.id));
    if (traced.empty()) continue;
    has_more = rows.size() >= request.limit;
    if (has_more) break;
    rows.insert(rows.end(), traced.begin(), traced.end());
    cursor.after = rank;
  }
  json::object answer{{"more", has_more}};
  answer["mails"] = std::move(rows);
  if (has_more) answer["next"] = cursor.ToString();
  co_return answer;
}

}  // namespace admin
