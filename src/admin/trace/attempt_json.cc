#include "admin/trace/attempt_json.h"

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>

#include <boost/json/array.hpp>

#include "admin/control/json_values.h"
#include "queue/old_answer.h"

namespace admin {
namespace {

namespace json = boost::json;

// Members with their default values are left out.
class MemberWriter {
 public:
  explicit MemberWriter(json::object* out) : out_(out) {}

  void operator()(std::string_view name, const std::string& text) const {
    if (!text.empty()) (*out_)[name] = JsonText(text);
  }
  void operator()(std::string_view name, bool flag) const {
    if (flag) (*out_)[name] = true;
  }
  void operator()(std::string_view name, std::uint32_t count) const {
    if (count > 0) (*out_)[name] = count;
  }
  void operator()(std::string_view name, std::optional<queue::Hold> hold) const {
    if (hold.has_value()) (*out_)[name] = ToString(*hold);
  }
  template <class Enum>
    requires std::is_enum_v<Enum>
  void operator()(std::string_view name, Enum value) const {
    if (!ToString(value).empty()) (*out_)[name] = ToString(value);
  }

 private:
  json::object* out_;
};

class MemberReader {
 public:
  explicit MemberReader(const json::object* in) : in_(in) {}

  void operator()(std::string_view name, std::string& text) const { text = StringIn(*in_, name); }
  void operator()(std::string_view name, bool& flag) const { flag = in_->contains(name); }
  void operator()(std::string_view name, std::uint32_t& count) const {
    count = static_cast<std::uint32_t>(CountIn(*in_, name));
  }
  void operator()(std::string_view name, std::optional<queue::Hold>& hold) const {
    if (in_->contains(name)) (*this)(name, hold.emplace());
  }
  template <class Enum>
    requires std::is_enum_v<Enum>
  void operator()(std::string_view name, Enum& value) const {
    const std::string word = StringIn(*in_, name);
    for (unsigned number = 0; number <= std::to_underlying(LastOf(value)); ++number) {
      if (ToString(static_cast<Enum>(number)) == word) value = static_cast<Enum>(number);
    }
  }

 private:
  const json::object* in_;
};

void VisitMembers(base::Of<queue::Action> auto& action, const auto& visit) {
  visit("kind", action.kind);
  visit("target", action.target);
  visit("detail", action.detail);
  visit("rule", action.rule);
  visit("place", action.place);
  visit("result", action.result);
  visit("refused", action.is_refused);
  visit("of_site", action.is_of_site);
}

void VisitMembers(base::Of<queue::Attempt> auto& attempt, const auto& visit) {
  visit("status", attempt.status);
  visit("text", attempt.answer);
  visit("remote", attempt.is_remote);
  visit("filing", attempt.filing);
  visit("account", attempt.account);
  visit("hold", attempt.hold);
  visit("cause", attempt.cause);
  visit("failed_copy", attempt.failed_copy);
  visit("actions_left_out", attempt.actions_left_out);
  visit("cut", attempt.is_cut);
}

}  // namespace

void SetAttempt(const queue::Attempt& attempt, mail::Form form, json::object* row) {
  row->erase("answer");
  row->erase("outcome");
  const MemberWriter write_to_row(row);
  write_to_row("answer", Render(attempt, queue::Reader::kAdministrator));
  if (form == mail::Form::kOld || attempt.answer.empty()) return;
  json::object outcome;
  VisitMembers(attempt, MemberWriter(&outcome));
  json::array actions;
  for (const queue::Action& action : attempt.actions)
    VisitMembers(action, MemberWriter(&actions.emplace_back(json::object()).as_object()));
  if (!actions.empty()) outcome["actions"] = std::move(actions);
  (*row)["outcome"] = std::move(outcome);
}

queue::Attempt AttemptIn(const json::object& row) {
  const json::value* const outcome = row.if_contains("outcome");
  queue::Attempt attempt;
  if (outcome != nullptr && outcome->is_object()) {
    VisitMembers(attempt, MemberReader(&outcome->get_object()));
    for (const json::value& action : ListIn(outcome->get_object(), "actions"))
      VisitMembers(attempt.actions.emplace_back(), MemberReader(&action.as_object()));
  } else {
    attempt = queue::ReadOldTraceAnswer(StringIn(row, "answer"));
  }
  const MemberReader read_from_row(&row);
  read_from_row("hold", attempt.hold);
  return attempt;
}

}  // namespace admin
