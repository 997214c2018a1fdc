#include "admin/control/command_table.h"

#include <span>
#include <utility>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "admin/control/argument_names.h"
#include "admin/control/control_client.h"
#include "admin/control/json_values.h"
#include "admin/operations/result_warnings.h"
#include "base/check.h"
#include "base/log.h"

namespace admin {

namespace json = boost::json;
using base::Errc;
using base::Error;
using base::LogField;
using base::Result;

namespace {

constexpr std::size_t kNestingMax = 5;

struct ControlRequest {
  std::string command;
  json::object arguments;
};

Result<ControlRequest> ParseRequest(std::string_view line) {
  json::parse_options syntax;
  syntax.max_depth = kNestingMax;
  json::error_code code;
  json::value value = json::parse(line, code, {}, syntax);
  if (code) return Error(Errc::kInvalid, "send one JSON object a line: " + code.message());
  json::object* const members = value.if_object();
  if (members == nullptr) return Error(Errc::kInvalid, "send one JSON object a line, such as {\"command\":\"status\"}");
  const auto name = members->find("command");
  if (name == members->end() || !name->value().is_string()) {
    return Error(Errc::kInvalid, "the member \"command\" is missing; give it as a string, such as \"status\"");
  }
  ControlRequest request{.command = std::string(name->value().get_string()), .arguments = {}};
  members->erase(name);
  request.arguments = std::move(*members);
  return request;
}

void LogChange(std::string_view command, std::string_view target, const Caller& caller,
               const Result<json::object>& result) {
  const LogField name("command", command);
  const LogField what("target", target);
  const bool is_api = !caller.actor.empty();
  const LogField user = is_api ? LogField("actor", caller.actor) : LogField("uid", caller.user_id);
  const LogField process = is_api ? LogField("client", caller.client_ip) : LogField("pid", caller.process_id);
  const LogField way("over", is_api ? "api" : "socket");
  if (result) {
    base::LogInfo("admin_command", {name, what, user, process, way, LogField("result", "ok")});
  } else {
    base::LogInfo("admin_command", {name, what, user, process, way, LogField("result", ToString(result.error().code())),
                                    LogField("error", result.error().message())});
  }
}

std::optional<CommandNotice> NoticeOf(const op::Operation& operation, const Arguments& arguments) {
  if (operation.notice.text.empty() || operation.IsDryRun(arguments)) return std::nullopt;
  return CommandNotice{.account = StringIn(arguments.members(), operation.Find(op::kAccount)->name),
                       .text = operation.NoticeText(arguments),
                       .is_about_logins = operation.notice.is_about_logins,
                       .caller = arguments.caller()};
}

}  // namespace

async::Task<Result<std::string>> ReadFromBody(RequestBody* body, std::size_t size) {
  std::string bytes(size, '\0');
  for (std::size_t at = 0; at < size;) {
    ASSIGN_OR_CO_RETURN(const std::size_t got, co_await body->Read(std::span(bytes).subspan(at)));
    if (got == 0) co_return Error(Errc::kClosed, "the body of the request ended early");
    at += got;
  }
  co_return bytes;
}

Answer Command::Refuse(Result<> status) {
  co_return std::move(status).error();
}

void CommandTable::Adopt(const Command* command) {
  const Result<> valid = command->operation().Validate();
  if (!valid) base::CheckFailed(valid.error().message().c_str(), __FILE__, __LINE__);
  CHECK(commands_.emplace(command->operation().name, command).second);
}

const op::Operation* CommandTable::Find(std::string_view name) const {
  const auto found = commands_.find(name);
  return found == commands_.end() ? nullptr : &found->second->operation();
}

std::vector<const op::Operation*> CommandTable::Operations() const {
  std::vector<const op::Operation*> all;
  for (const auto& [name, command] : commands_) all.push_back(&command->operation());
  return all;
}

void CommandTable::SetPassOn(std::function<bool()> is_needed, PassCommandOn pass_on) {
  passes_on_ = std::move(is_needed);
  pass_on_ = std::move(pass_on);
}

async::Task<std::string> CommandTable::Answer(std::string line, Caller caller, RequestBody* body) const {
  if (passes_on_ && passes_on_()) return AnswerAnywhere(std::move(line), std::move(caller), body);
  return AnswerHere(std::move(line), std::move(caller), body);
}

// What is wrong with a request this node can say itself.
async::Task<std::string> CommandTable::AnswerAnywhere(std::string line, Caller caller, RequestBody* body) const {
  const Result<ControlRequest> request = ParseRequest(line);
  const auto command = request ? commands_.find(request->command) : commands_.end();
  if (command != commands_.end()) {
    const Result<std::uint64_t> body_bytes = NumberIn(request->arguments, kBodyBytesArgument, kRequestBodyBytesMax);
    if (body_bytes && (*body_bytes == 0 || body != nullptr)) {
      auto answer =
          co_await pass_on_({command->first, command->second->operation().effect, line, caller, body, *body_bytes});
      if (answer) co_return *std::move(answer);
    }
  }
  co_return co_await AnswerHere(std::move(line), caller, body);
}

async::Task<std::string> CommandTable::AnswerHere(std::string line, Caller caller, RequestBody* body) const {
  auto result = co_await Execute(std::move(line), std::move(caller), body);
  if (!result) co_return Refusal(result.error());
  json::object answer;
  answer["ok"] = true;
  answer["result"] = *std::move(result);
  co_return json::serialize(answer);
}

async::Task<Result<json::object>> CommandTable::Run(std::string name, json::object arguments, Caller caller) const {
  arguments["command"] = name;
  co_return ParseAnswer(co_await Answer(json::serialize(arguments), std::move(caller)));
}

std::string CommandTable::Refusal(const Error& error) {
  json::object answer;
  answer["ok"] = false;
  answer["code"] = JsonText(ToString(error.code()));
  answer["error"] = JsonText(error.message());
  return json::serialize(answer);
}

async::Task<Result<json::object>> CommandTable::Execute(std::string line, Caller caller, RequestBody* body) const {
  ASSIGN_OR_CO_RETURN(ControlRequest request, ParseRequest(line));
  ASSIGN_OR_CO_RETURN(const std::uint64_t body_bytes,
                      NumberIn(request.arguments, kBodyBytesArgument, kRequestBodyBytesMax));
  if (body_bytes > 0 && body == nullptr) co_return Error(Errc::kInvalid, "no body can follow a request here");
  if (body_bytes > 0) body->Expect(body_bytes);
  const auto found = commands_.find(request.command);
  if (found == commands_.end()) {
    co_return Error(Errc::kInvalid, "there is no such command; the node may run a different version than this program");
  }
  const op::Operation& operation = found->second->operation();
  const bool changes = operation.effect == op::kChanges;
  CO_RETURN_IF_ERROR(CheckArgumentNames(operation, request.arguments));
  if (change_guard_ && changes) CO_RETURN_IF_ERROR(co_await change_guard_(found->first));
  if (body == nullptr && operation.Find(kBodyBytesArgument) != nullptr)
    co_return Error(Errc::kInvalid, "this command needs a body");
  Arguments arguments(std::move(request.arguments), caller, body);
  const std::string target = changes ? operation.AuditTarget(arguments) : std::string();
  const bool is_audited = auditor_ && changes && !operation.IsDryRun(arguments);
  std::string details = is_audited ? operation.AuditDetails(arguments) : std::string();
  const bool is_watched = changes && change_watcher_;
  const json::object watched = is_watched ? arguments.members() : json::object();
  std::optional<CommandNotice> notice = NoticeOf(operation, arguments);
  Result<json::object> result = co_await found->second->Start(std::move(arguments));
  if (is_watched) change_watcher_(operation, watched, result);
  if (checks_results_ && result && operation.result != nullptr) {
    if (Result<> checked = op::CheckValue(*operation.result, *result); !checked)
      result = std::move(checked).error().In("the result of " + found->first + " differs from its declaration");
  }
  if (result && operation.result != nullptr) op::AddImpliedWarnings(&*result);
  if (changes) LogChange(found->first, target, caller, result);
  if (is_audited) {
    co_await auditor_({.name = found->first,
                       .is_batch = operation.audit.is_batch,
                       .caller = std::move(caller),
                       .target = target,
                       .details = std::move(details),
                       .error = result ? std::string() : result.error().message()});
  }
  if (notifier_ && notice && result) co_await notifier_(*std::move(notice));
  co_return result;
}

}  // namespace admin
