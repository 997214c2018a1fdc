#include "admin/queue/queue_commands.h"

#include <optional>
#include <string>
#include <utility>

#include <boost/json/array.hpp>
#include <fmt/format.h>

#include "admin/commands.h"
#include "admin/control/json_values.h"
#include "admin/operations/queue.h"
#include "admin/queue/queue_json.h"
#include "admin/queue/queue_list.h"
#include "admin/queue/queue_selection.h"
#include "admin/queue/queue_subject.h"
#include "admin/queue/queue_tally.h"
#include "admin/queue/queue_walk.h"
#include "base/base64.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;
using queue::QueuedMail;
using queue::QueueId;

namespace {

constexpr std::size_t kQueuedReadBytesMax = 256u << 10;

Answer ListQueueByAge(const NodeParts* parts, op::QueueList request) {
  ASSIGN_OR_CO_RETURN(const ListCursor cursor, CursorIn(request.after));
  ASSIGN_OR_CO_RETURN(const QueueSelection selection, QueueSelection::Of(request));
  const ListRequest wanted{.selection = selection,
                           .cursor = cursor,
                           .now = parts->clock->WallNow(),
                           .mails_max = request.limit,
                           .window_mails = kExaminedMax};
  const ListPage page = co_await ReadListPage(parts->mail->queues(), wanted);
  json::array rows;
  for (const QueuedMail& mail : page.mails) rows.push_back(QueuedMailSummary(mail, selection, wanted.now));
  if (request.subjects) co_await AddSubjects(parts->mail->queues(), &rows);
  json::object answer{{"mails", std::move(rows)}, {"examined", page.examined}};
  AddMissing(page.missing, &answer);
  if (page.next) answer["next"] = page.next->ToString();
  co_return answer;
}

Answer ListQueue(const NodeParts* parts, op::QueueList request) {
  if (request.oldest_first) co_return co_await ListQueueByAge(parts, std::move(request));
  ASSIGN_OR_CO_RETURN(const QueueId after, PlaceIn(request.after));
  ASSIGN_OR_CO_RETURN(const QueueSelection selection, QueueSelection::Of(request));
  const base::WallTime now = parts->clock->WallNow();
  QueueWalk walk(parts->mail->queues(), after);
  json::array rows;
  bool is_end = false;
  while (rows.size() < request.limit && walk.examined() < kExaminedMax && !is_end) {
    // No more than there is room for: what was looked at is not looked at again.
    const auto mails = co_await walk.Next(request.limit - rows.size());
    is_end = mails.empty();
    for (const QueuedMail& mail : mails) {
      if (selection.Matches(mail, now)) rows.push_back(QueuedMailSummary(mail, selection, now));
    }
  }
  if (request.subjects) co_await AddSubjects(parts->mail->queues(), &rows);
  json::object answer;
  answer["mails"] = std::move(rows);
  answer["examined"] = walk.examined();
  AddMissing(walk.missing(), &answer);
  if (!is_end) answer["next"] = JsonText(walk.reached().ToString());
  co_return answer;
}

Answer TallyQueue(const NodeParts* parts, op::QueueTally request) {
  ASSIGN_OR_CO_RETURN(const QueueSelection selection, QueueSelection::Of(request));
  const std::optional<TallyBy> by = request.by.empty() ? TallyBy::kDestination : ParseTallyBy(request.by);
  if (!by) co_return Error(Errc::kInvalid, "the queue is counted by destination, sender, class or hold");
  QueueTally tally(*by, parts->clock->WallNow());
  QueueWalk walk(parts->mail->queues(), {});
  for (;;) {
    const auto mails = co_await walk.Next(kExaminedMax);
    if (mails.empty()) break;
    for (const QueuedMail& mail : mails) tally.Add(mail, selection);
  }
  json::object answer = ToJson(tally, request.limit);
  AddMissing(walk.missing(), &answer);
  co_return answer;
}

Answer ShowQueuedMail(const NodeParts* parts, op::QueueShow request) {
  ASSIGN_OR_CO_RETURN(const QueueId id, ParseQueueId(request.id));
  ASSIGN_OR_CO_RETURN(const std::optional<QueuedMail> mail, co_await parts->mail->queues().Show(id));
  if (!mail) co_return NoSuchQueuedMail(id);
  json::object details = QueuedMailDetails(*mail, parts->clock->WallNow());
  co_await AddSubject(parts->mail->queues(), id, &details);
  co_return details;
}

Answer ReadQueuedMail(const NodeParts* parts, op::QueueCat request) {
  ASSIGN_OR_CO_RETURN(const QueueId id, ParseQueueId(request.id));
  const auto bytes = co_await parts->mail->queues().ReadBody(id, request.offset, kQueuedReadBytesMax);
  if (!bytes && bytes.error().code() == Errc::kNotFound) co_return NoSuchQueuedMail(id);
  CO_RETURN_IF_ERROR(bytes);
  json::object answer;
  answer["base64"] = base::EncodeBase64(*bytes);
  co_return answer;
}

}  // namespace

void AddQueueCommands(const NodeParts* parts, CommandTable* table) {
  table->Add<op::QueueList>(ListQueue, parts);
  table->Add<op::QueueTally>(TallyQueue, parts);
  table->Add<op::QueueShow>(ShowQueuedMail, parts);
  table->Add<op::QueueCat>(ReadQueuedMail, parts);
}

Result<QueueId> ParseQueueId(const std::string& text) {
  const std::optional<QueueId> id = QueueId::Parse(text);
  if (!id) {
    return Error(
        Errc::kInvalid,
        fmt::format("\"{}\" is not a queue id; `posthorn queue list` shows the ids in its first column", text));
  }
  return *id;
}

Result<QueueId> PlaceIn(const std::string& text) {
  return text.empty() ? QueueId{} : ParseQueueId(text);
}

Error NoSuchQueuedMail(QueueId id) {
  return Error(Errc::kNotFound,
               fmt::format("there is no mail {} in the queue; it may have been delivered meanwhile", id.ToString()));
}

}  // namespace admin
