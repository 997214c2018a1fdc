#include "admin/trace_union.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

namespace admin {

namespace json = boost::json;

namespace {

std::string NameOfTraced(const json::object& mail) {
  const json::value* const id = mail.contains("queue_id") ? mail.if_contains("queue_id") : mail.if_contains("mail_id");
  return id == nullptr ? json::serialize(mail) : json::serialize(*id);
}

// 0: its arrival is not kept.
std::int64_t ArrivalOfTraced(const json::object& mail) {
  const json::value* const time = mail.if_contains("time_us");
  return time != nullptr && time->is_int64() ? time->get_int64() : 0;
}

}  // namespace

void TraceUnion::Add(json::object answer) {
  has_more_ = has_more_ || answer["more"] == true;
  if (!answer["mails"].is_array()) return;
  for (json::value& told : answer["mails"].get_array()) {
    if (!told.is_object()) continue;
    json::object& mail = mails_[NameOfTraced(told.get_object())];
    const bool knows_more = ArrivalOfTraced(mail) == 0 && ArrivalOfTraced(told.get_object()) != 0;
    if (mail.empty() || knows_more) mail = std::move(told.get_object());
  }
}

json::object TraceUnion::Take() {
  std::vector<json::object> newest;
  for (auto& [name, mail] : mails_) newest.push_back(std::move(mail));
  std::ranges::sort(newest, std::greater(), ArrivalOfTraced);
  json::array mails;
  for (std::size_t i = 0; i < newest.size() && i < limit_; ++i) mails.push_back(std::move(newest[i]));
  json::object answer{{"more", has_more_ || newest.size() > limit_}};
  answer["mails"] = std::move(mails);
  if (!silent_.empty()) answer["silent_nodes"] = json::array(silent_.begin(), silent_.end());
  return answer;
}

}  // namespace admin
