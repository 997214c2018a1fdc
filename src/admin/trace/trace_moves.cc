#include "admin/trace/trace_moves.h"

#include <algorithm>
#include <chrono>
#include <cstdint>
#include <string>
#include <string_view>
#include <utility>
#include <variant>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/value.hpp>

#include "admin/control/json_values.h"

namespace admin {

namespace json = boost::json;

namespace {

constexpr std::string_view kMovesOf = "moves_of";
constexpr std::string_view kMovesSince = "moves_since_us";
// The clock of the node that moved a mail may be behind that of its arrival.
constexpr std::chrono::minutes kClockSkewMax{10};

// Null if it is missing.
json::value MemberOf(const json::value& object, std::string_view name) {
  const json::value* const value = object.is_object() ? object.get_object().if_contains(name) : nullptr;
  return value == nullptr ? json::value() : *value;
}

json::object MoveJson(const history::Event& event) {
  const auto& move = std::get<history::Move>(event.what);
  json::object out;
  out["time"] = JsonTime(event.time);
  out["time_us"] = event.time.time_since_epoch().count();
  out["event"] = "moved_to_junk";
  out["mail_id"] = JsonText(move.mail_id);
  out["accounts"] = JsonTexts(move.accounts);
  out["reason"] = JsonText(move.reason);
  return out;
}

}  // namespace

std::optional<json::object> AskForMoves(const json::object& answer) {
  json::array ids;
  std::int64_t since_us = INT64_MAX;
  for (const json::value& mail : ListIn(answer, "mails")) {
    const json::value time = MemberOf(mail, "time_us");
    if (!time.is_int64() || MemberOf(mail, "class") == "suspect") continue;
    ids.push_back(MemberOf(mail, "mail_id"));
    since_us = std::min(since_us, time.get_int64());
  }
  if (ids.empty()) return std::nullopt;
  json::object question;
  question[kMovesOf] = std::move(ids);
  question[kMovesSince] = since_us;
  return question;
}

bool AsksForMoves(const json::object& question) {
  return question.contains(kMovesOf);
}

async::Task<base::Result<json::object>> FindMoves(history::History* history, json::object question) {
  const json::value since_us = question[kMovesSince];
  if (!since_us.is_int64() || since_us.get_int64() < 0) {
    co_return base::Error(base::Errc::kInvalid, "the question for moves has no time");
  }
  std::vector<std::string> ids;
  for (const json::value& id : ListIn(question, kMovesOf)) {
    if (id.is_string()) ids.emplace_back(id.get_string().c_str());
  }
  const base::WallTime since = base::WallTime(std::chrono::microseconds(since_us.get_int64())) - kClockSkewMax;
  ASSIGN_OR_CO_RETURN(const std::vector<history::Event> events, co_await history->FindMoves(std::move(ids), since));
  json::array moves;
  for (const history::Event& event : events) moves.push_back(MoveJson(event));
  json::object answer;
  answer["moves"] = std::move(moves);
  co_return answer;
}

void AddMoves(const json::object& moves, json::object* answer) {
  json::value& mails = (*answer)["mails"];
  if (!mails.is_array()) return;
  for (const json::value& move : ListIn(moves, "moves")) {
    const json::value id = MemberOf(move, "mail_id");
    for (json::value& mail : mails.get_array()) {
      if (!id.is_string() || MemberOf(mail, "mail_id") != id) continue;
      json::value& events = mail.get_object()["events"];
      if (events.is_array()) events.get_array().push_back(move);
    }
  }
}

}  // namespace admin
