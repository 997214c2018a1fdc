// What became of a mail. In a cluster each node keeps the history of the partitions that it has, so all are asked.
#include <algorithm>
#include <chrono>
#include <functional>
#include <optional>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>

#include "admin/commands.h"
#include "admin/control/json_values.h"
#include "admin/lists/post_events.h"
#include "admin/operations/queue.h"
#include "admin/queue/scheduled_commands.h"
#include "admin/trace/trace_json.h"
#include "admin/trace/trace_moves.h"
#include "admin/trace/trace_query.h"
#include "admin/trace/trace_union.h"
#include "admin/withdrawal/withdrawal_events.h"
#include "async/deadline.h"
#include "async/side_by_side.h"
#include "mail/ascii.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::Result;

namespace {

// A mail may have a thousand recipients and as many attempts: an answer ends behind so many of both.
constexpr std::size_t kRowsMax = 50'000;
constexpr std::chrono::seconds kAccountValuesWaitMax{2};

std::size_t RowsOf(const history::TracedMail& mail) {
  std::size_t rows = 1 + mail.events.size();
  if (mail.arrival.has_value()) rows += 2 * mail.arrival->arrival()->recipients.size();
  for (const history::Event& event : mail.events) {
    const auto* const outcome = std::get_if<history::Outcome>(&event.what);
    if (outcome != nullptr) rows += outcome->recipients.size();
  }
  return rows;
}

Result<json::object> ObjectIn(std::string_view text) {
  boost::system::error_code code;
  json::value value = json::parse(text, code);
  if (code || !value.is_object())
    return Error(Errc::kCorrupt, "another node sent a response that is not a JSON object");
  return std::move(value.get_object());
}

async::Task<void> AddAnswerOf(cluster::member::Member* member, raft::NodeId node, json::object question,
                              TraceUnion* all) {
  const Result<std::string> said = co_await member->AskOfHistory(node, json::serialize(question));
  Result<json::object> answer = said ? ObjectIn(*said) : Error(said.error());
  if (answer) co_return all->Add(*std::move(answer));
  all->AddSilent(node.value());
}

// A node that does not answer adds nothing.
async::Task<void> AddMovesOf(cluster::member::Member* member, raft::NodeId node, std::string question,
                             json::object* answer) {
  const Result<std::string> said = co_await member->AskOfHistory(node, std::move(question));
  if (!said) co_return;
  if (const Result<json::object> moves = ObjectIn(*said)) AddMoves(*moves, answer);
}

bool WasSilent(raft::NodeId node, const json::object& answer) {
  return std::ranges::count(ListIn(answer, "silent_nodes"), json::value(node.value())) > 0;
}

async::Task<Result<json::object>> FindHere(const NodeParts* parts, op::TraceFind request) {
  if (parts->history == nullptr || !parts->history->is_on()) {
    co_return Error(Errc::kUnsupported,
                    "no history is kept: set history.keep_days to more than 0 and restart the node");
  }
  ASSIGN_OR_CO_RETURN(history::Query query, QueryOf(request));
  ASSIGN_OR_CO_RETURN(const history::FoundMails found, co_await parts->history->Find(std::move(query)));
  json::array mails;
  std::size_t rows = 0;
  for (const history::TracedMail& mail : found.mails) {
    rows += RowsOf(mail);
    if (rows > kRowsMax && !mails.empty()) break;
    mails.push_back(admin::ToJson(mail, parts->mail->queues(), parts->clock->WallNow()));
  }
  json::object answer;
  answer["more"] = found.has_more || mails.size() < found.mails.size();
  answer["mails"] = std::move(mails);
  co_return answer;
}

async::Task<Result<>> AddMailsOfAllNodes(const NodeParts* parts, json::object question, TraceUnion* all) {
  ASSIGN_OR_CO_RETURN(op::TraceFind request, op::Parse<op::TraceFind>(Arguments(question)));
  ASSIGN_OR_CO_RETURN(json::object own, co_await FindHere(parts, std::move(request)));
  all->Add(std::move(own));
  cluster::member::Member* const member = parts->cluster == nullptr ? nullptr : parts->cluster->member();
  if (member == nullptr) co_return Result<>();
  std::vector<async::Task<void>> questions;
  for (const auto& [node, described] : member->map().map().nodes) {
    if (node != member->self()) questions.push_back(AddAnswerOf(member, node, question, all));
  }
  co_await async::SideBySide(std::move(questions));
  co_return Result<>();
}

async::Task<Result<json::object>> FindMails(const NodeParts* parts, op::TraceFind request) {
  std::vector<json::object> questions = UnderAllDomainNames(parts->mail->site_table(), request.given().members());
  const bool is_alone = parts->cluster == nullptr || parts->cluster->member() == nullptr;
  if (is_alone && questions.size() == 1) co_return co_await FindHere(parts, std::move(request));
  TraceUnion all(request.limit);
  for (json::object& question : questions)
    CO_RETURN_IF_ERROR(co_await AddMailsOfAllNodes(parts, std::move(question), &all));
  co_return all.Take();
}

async::Task<Result<std::string>> AnswerTraceOfNode(const NodeParts* parts, std::string question) {
  ASSIGN_OR_CO_RETURN(json::object members, ObjectIn(question));
  if (parts->history != nullptr && AsksForMoves(members)) {
    ASSIGN_OR_CO_RETURN(const json::object moves, co_await FindMoves(parts->history, std::move(members)));
    co_return json::serialize(moves);
  }
  ASSIGN_OR_CO_RETURN(op::TraceFind request, op::Parse<op::TraceFind>(Arguments(std::move(members))));
  ASSIGN_OR_CO_RETURN(const json::object found, co_await FindHere(parts, std::move(request)));
  co_return json::serialize(found);
}

async::Task<Result<json::object>> FindMailsAndMoves(const NodeParts* parts, op::TraceFind request) {
  ASSIGN_OR_CO_RETURN(json::object answer, co_await FindMails(parts, std::move(request)));
  const std::optional<json::object> question = AskForMoves(answer);
  if (!question) co_return answer;
  ASSIGN_OR_CO_RETURN(const json::object moves, co_await FindMoves(parts->history, *question));
  AddMoves(moves, &answer);
  cluster::member::Member* const member = parts->cluster == nullptr ? nullptr : parts->cluster->member();
  if (member == nullptr) co_return answer;
  std::vector<async::Task<void>> questions;
  for (const auto& [node, described] : member->map().map().nodes) {
    if (node == member->self() || WasSilent(node, answer)) continue;
    questions.push_back(AddMovesOf(member, node, json::serialize(*question), &answer));
  }
  co_await async::SideBySide(std::move(questions));
  co_return answer;
}

async::Task<Result<json::object>> FindTraces(const NodeParts* parts, op::TraceFind request) {
  ASSIGN_OR_CO_RETURN(json::object answer, co_await FindMailsAndMoves(parts, request));
  AddWithdrawalEvents(parts->mail->site_table(), &answer);
  // A trace must work while the partitions of the audit log and of the account do not.
  base::Ignore(co_await async::WithDeadline(NameModerators(parts->mail, &answer), kAccountValuesWaitMax));
  // An id that the history knows has left its outbox.
  const std::string id(mail::Trim(request.id));
  if (!id.empty() && !ListIn(answer, "mails").empty()) co_return answer;
  const auto scheduled =
      co_await async::WithDeadline(FindScheduledMail(parts, id, request.address.text()), kAccountValuesWaitMax);
  if (scheduled && *scheduled && !(*scheduled)->empty()) answer["scheduled"] = **scheduled;
  co_return answer;
}

}  // namespace

void AddTraceCommand(const NodeParts* parts, CommandTable* table) {
  table->Add<op::TraceFind>(FindTraces, parts);
  if (parts->cluster != nullptr) parts->cluster->SetTraceHost(std::bind_front(AnswerTraceOfNode, parts));
}

}  // namespace admin
