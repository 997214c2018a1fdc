#include "admin/trace/trace_union.h"

#include <algorithm>
#include <functional>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>

#include "admin/control/json_values.h"

namespace admin {

namespace json = boost::json;

namespace {

std::string NameOfTraced(const json::object& mail) {
  // A removal has the id of the mail's arrival, and only one node knows of it.
  if (StringIn(mail, "path") == "retention") return json::serialize(mail);
  const json::value* const id = mail.contains("queue_id") ? mail.if_contains("queue_id") : mail.if_contains("mail_id");
  return id == nullptr ? json::serialize(mail) : json::serialize(*id);
}

// 0: its arrival is not kept.
std::int64_t ArrivalOfTraced(const json::object& mail) {
  const json::value* const time = mail.if_contains("time_us");
  return time != nullptr && time->is_int64() ? time->get_int64() : 0;
}

json::array& ArrayIn(json::object* mail, std::string_view name) {
  json::value& value = (*mail)[name];
  return value.is_array() ? value.get_array() : value.emplace_array();
}

std::int64_t LastTimeOf(const json::object& mail) {
  const json::array& events = ListIn(mail, "events");
  const json::object* const last = events.empty() ? nullptr : events.back().if_object();
  return last == nullptr ? 0 : ArrivalOfTraced(*last);
}

bool IsInQueue(const json::value& recipient) {
  return recipient.is_object() && recipient.get_object().contains("destination");
}

// Not every node that has a mail has seen its header.
void ShareHeadline(json::object* one, json::object* other) {
  for (const std::string_view name : {"header_from", "subject"}) {
    if (const json::value* const value = one->if_contains(name)) other->emplace(name, *value);
    if (const json::value* const value = other->if_contains(name)) one->emplace(name, *value);
  }
}

void AddLater(json::object later, json::object* mail) {
  const std::int64_t known_until = LastTimeOf(*mail);
  const auto is_unknown = [](const json::value& recipient) {
    const json::value* const now = recipient.is_object() ? recipient.get_object().if_contains("now") : nullptr;
    return now != nullptr && *now == "unknown";
  };
  const bool is_whole = ArrivalOfTraced(later) != 0 && LastTimeOf(later) >= known_until;
  if (is_whole && std::ranges::any_of(ArrayIn(mail, "recipients"), is_unknown)) return mail->swap(later);
  const bool is_newer = LastTimeOf(later) > known_until;
  for (json::value& event : ArrayIn(&later, "events")) {
    if (event.is_object() && ArrivalOfTraced(event.get_object()) > known_until) {
      ArrayIn(mail, "events").push_back(std::move(event));
    }
  }
  json::array& recipients = ArrayIn(&later, "recipients");
  if (recipients.empty()) return;
  const bool has_it_alone = LastTimeOf(later) >= known_until && std::ranges::any_of(recipients, IsInQueue) &&
                            std::ranges::none_of(ArrayIn(mail, "recipients"), IsInQueue);
  if (is_newer || has_it_alone) (*mail)["recipients"] = std::move(recipients);
}

}  // namespace

void TraceUnion::Add(json::object answer) {
  has_more_ = has_more_ || answer["more"] == true;
  if (!answer["mails"].is_array()) return;
  for (json::value& told : answer["mails"].get_array()) {
    if (!told.is_object()) continue;
    json::object& mail = mails_[NameOfTraced(told.get_object())];
    json::object other = std::move(told.get_object());
    if (mail.empty() || (ArrivalOfTraced(mail) == 0 && ArrivalOfTraced(other) != 0)) mail.swap(other);
    ShareHeadline(&mail, &other);
    if (other.contains("events")) AddLater(std::move(other), &mail);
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
