#include "admin/api/visible_answers.h"

#include <algorithm>
#include <cstdint>
#include <string>
#include <utility>
#include <vector>

#include "accounts/audit_log.h"
#include "admin/accounts/parts.h"
#include "admin/api/visible_audit.h"
#include "admin/control/argument_names.h"
#include "admin/control/json_values.h"
#include "admin/operations/access.h"
#include "admin/trace/queued_traces.h"
#include "admin/trace/trace_json.h"
#include "admin/trace/visible_traces.h"
#include "async/turn.h"

namespace admin::api {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

// One request. Borrows all that it is given.
class VisibleCall {
 public:
  VisibleCall(const CommandTable* table, const op::Operation* operation, MailViewer* viewer, json::object arguments,
              Caller caller)
      : table_(table),
        operation_(operation),
        viewer_(viewer),
        arguments_(std::move(arguments)),
        caller_(std::move(caller)) {}

  Answer Run();
  // Runs the operation as often as it takes to fill a page, which ends with a visible row.
  Answer ReadPage();

 private:
  Answer RunAuditList();
  Task<Result<>> HideMembers(const op::Shape* shape, json::object* object);
  Task<Result<>> HideItems(const op::Type* list, json::array* items);
  // Returns whether the viewer is in the audience of a value of this type that is about the address in `text`.
  Task<Result<bool>> IsVisible(const op::Type* type, std::string text);
  bool IsForOwnAccount() const;

  const CommandTable* table_;
  const op::Operation* operation_;
  MailViewer* viewer_;
  json::object arguments_;
  const Caller caller_;
};

Answer VisibleCall::Run() {
  ASSIGN_OR_CO_RETURN(json::object answer, co_await table_->Run(std::string(operation_->name), arguments_, caller_));
  CO_RETURN_IF_ERROR(co_await HideMembers(operation_->result, &answer));
  co_return answer;
}

// The operation would match the text with the hidden parts of the entries.
Answer VisibleCall::RunAuditList() {
  ASSIGN_OR_CO_RETURN(const op::AuditList request, op::Parse<op::AuditList>(Arguments(arguments_)));
  json::object question = arguments_;
  question.erase("text");
  ASSIGN_OR_CO_RETURN(json::object answer,
                      co_await table_->Run(std::string(operation_->name), std::move(question), caller_));
  json::array& entries = answer.at("entries").as_array();
  ASSIGN_OR_CO_RETURN(entries,
                      co_await CutAuditEntriesDown(table_, viewer_, std::move(entries), SearchText(request.text)));
  co_return answer;
}

Answer VisibleCall::ReadPage() {
  const bool is_audit = operation_->view == op::View::kAuditLog;
  const op::Shape::Members& list = *operation_->result->members.begin();
  const char* const name = *list.names.begin();
  const op::Argument* const declared = operation_->Find("limit");
  const auto limit_max = static_cast<std::uint32_t>(declared->max);
  ASSIGN_OR_CO_RETURN(const std::uint32_t limit,
                      Arguments(arguments_).Count("limit", static_cast<std::uint32_t>(declared->fallback), limit_max));
  arguments_["limit"] = std::min(limit + 1, limit_max);
  json::array rows;
  std::string cursor;  // Behind the last of the rows.
  json::object answer;
  bool is_full = false;
  for (async::Turn turn; !is_full;) {
    if (turn.IsOver()) co_await turn.Pass();
    ASSIGN_OR_CO_RETURN(answer, co_await (is_audit ? RunAuditList() : Run()));
    for (json::value& row : answer.at(name).as_array()) {
      std::string behind = is_audit ? accounts::AuditLog::KeyBefore(TracedTime(row.as_object()))
                                    : StringIn(row.as_object(), list.type.address_member);
      // Rows that share a cursor stay on one page.
      is_full = rows.size() >= limit && behind != cursor;
      if (is_full) break;
      cursor = std::move(behind);
      rows.push_back(std::move(row));
    }
    if (!answer.contains("next")) break;
    arguments_["after"] = answer.at("next");
    arguments_["limit"] = limit_max;
  }
  answer[name] = std::move(rows);
  if (is_full) answer["next"] = cursor;
  co_return answer;
}

Task<Result<>> VisibleCall::HideMembers(const op::Shape* shape, json::object* object) {
  std::vector<std::string> hidden_texts;
  for (json::key_value_pair& member : *object) {
    const op::Type* const type = shape->Find(member.key());
    json::value& value = member.value();
    if (type == nullptr || (type->shape == nullptr && type->audience == op::Audience::kAll)) continue;
    if (value.is_array()) {
      CO_RETURN_IF_ERROR(co_await HideItems(type, &value.get_array()));
    } else if (value.is_object()) {
      CO_RETURN_IF_ERROR(co_await HideMembers(type->shape, &value.get_object()));
    } else if (value.is_string()) {
      ASSIGN_OR_CO_RETURN(const bool is_visible, co_await IsVisible(type, StringIn(*object, member.key())));
      if (!is_visible) hidden_texts.emplace_back(member.key());
    } else if (value.is_number() && value != 0) {
      ASSIGN_OR_CO_RETURN(const bool is_visible, co_await IsVisible(type, StringIn(*object, type->address_member)));
      if (!is_visible) value = 0;
    }
  }
  for (const std::string& name : hidden_texts) object->erase(name);
  co_return Result<>();
}

Task<Result<>> VisibleCall::HideItems(const op::Type* list, json::array* items) {
  json::array shown;
  for (json::value& item : *items) {
    json::object* const row = item.if_object();
    if (list->audience != op::Audience::kAll) {
      std::string text = row != nullptr ? StringIn(*row, list->address_member) : std::string(item.as_string());
      ASSIGN_OR_CO_RETURN(const bool is_visible, co_await IsVisible(list, std::move(text)));
      if (!is_visible) continue;
    }
    if (row != nullptr) CO_RETURN_IF_ERROR(co_await HideMembers(list->shape, row));
    shown.push_back(std::move(item));
  }
  *items = std::move(shown);
  co_return Result<>();
}

Task<Result<bool>> VisibleCall::IsVisible(const op::Type* type, std::string text) {
  if (type->address_in != nullptr) text = std::string(type->address_in(text));
  if (!text.contains('@')) co_return true;
  const std::string domain(accounts::DomainOf(text));
  if (IsForOwnAccount() &&
      (type->audience == op::Audience::kManagersAndUser || domain == accounts::DomainOf(viewer_->own_address())))
    co_return true;
  Result<std::string> address = CanonicalAddress(text);
  if (!address || type->audience == op::Audience::kOwnDomains) co_return !viewer_->IsOtherDomain(domain);
  co_return co_await viewer_->SeesAccount(*std::move(address));
}

bool VisibleCall::IsForOwnAccount() const {
  const op::Argument* const account = operation_->Find(op::kAccount);
  return account != nullptr && !viewer_->own_address().empty() &&
         StringIn(arguments_, account->name) == viewer_->own_address();
}

}  // namespace

Answer RunForViewer(const CommandTable* table, const op::Operation* operation, MailViewer* viewer,
                    json::object arguments, Caller caller) {
  if (operation->view == op::View::kTrace) {
    ASSIGN_OR_CO_RETURN(VisibleTraces found, co_await FindVisibleTraces(table, viewer, std::move(arguments)));
    co_return std::move(found).ToJson();
  }
  if (operation->view == op::View::kQueuedTrace) {
    CO_RETURN_IF_ERROR(CheckArgumentNames(*operation, arguments));
    ASSIGN_OR_CO_RETURN(op::TraceQueued request, op::Parse<op::TraceQueued>(Arguments(std::move(arguments))));
    co_return co_await TraceQueuedMails(viewer->site(), table, viewer, std::move(request));
  }
  VisibleCall call(table, operation, viewer, std::move(arguments), std::move(caller));
  co_return co_await (operation->view == op::View::kPlain ? call.Run() : call.ReadPage());
}

}  // namespace admin::api
