// CommandTable: the control protocol without its socket: a request line in, an answer line out. docs/reference/cli.md,
// "The control socket".
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <type_traits>
#include <utility>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/control/arguments.h"
#include "admin/control/request_body.h"
#include "admin/operations/operation.h"
#include "async/asio.h"
#include "base/result.h"

namespace admin {

using Answer = async::Task<base::Result<boost::json::object>>;

// The next `size` bytes of the body, for what is small enough to be held in memory. Errors: kClosed, kTimeout.
async::Task<base::Result<std::string>> ReadFromBody(RequestBody* body, std::size_t size);

// An operation with its handler.
class Command {
 public:
  explicit Command(op::Operation operation) : operation_(std::move(operation)) {}
  virtual ~Command() = default;

  const op::Operation& operation() const { return operation_; }
  // Parses the arguments, and starts the handler if they are valid.
  virtual Answer Start(Arguments arguments) const = 0;

 protected:
  static Answer Refuse(base::Result<> status);

 private:
  op::Operation operation_;
};

// A command that changes something, after it has run.
struct CommandReport {
  std::string name;
  bool is_batch = false;
  Caller caller;
  std::string target;
  std::string details;  // Its arguments as JSON, without secrets and bulk data.
  std::string error;    // Empty: it has succeeded.
};

// What a command that has succeeded declares for the user of its account.
struct CommandNotice {
  std::string account;  // As the caller wrote it. It may be empty.
  std::string text;
  bool is_about_logins = false;
  Caller caller;
};

// A request that is known to be one, before it is carried out.
struct PassedCommand {
  std::string name;
  op::Effect effect = op::kReads;
  std::string line;
  Caller caller;
  RequestBody* body = nullptr;  // Not yet told what to expect. Null only without `body_bytes`.
  std::uint64_t body_bytes = 0;
};
// Has another node answer it. Nothing: it is for this one, and its body was not touched.
using PassCommandOn = std::function<async::Task<std::optional<std::string>>(PassedCommand)>;

// A request is one JSON object: {"command":"user.add","address":"a@example.test",...}. The answer is one too:
// {"ok":true,"result":{...}} or {"ok":false,"code":"not_found","error":"a sentence that says what to do"}.
//
// Thread: one shard, the node's. Add() before the first Answer(). Outlives the tasks that called Answer().
class CommandTable {
 public:
  // Makes `handler(bound..., Op request)` answer the operation. The handler may leave `request` out, and may be a
  // member function of the first of `bound`.
  template <class Op, class Handler, class... Bound>
  void Add(Handler handler, Bound... bound) {
    auto call = [handler, ... bound = std::move(bound)](Op* request) { return Call(handler, request, bound...); };
    Adopt(new TypedCommand<Op, decltype(call)>(std::move(call)));
  }
  // It is asked only while `is_needed` says so.
  void SetPassOn(std::function<bool()> is_needed, PassCommandOn pass_on);

  // It is asked before each command that changes something, and its error refuses the command.
  using ChangeGuard = std::function<async::Task<base::Result<>>(std::string command)>;
  void SetChangeGuard(ChangeGuard guard) { change_guard_ = std::move(guard); }
  // It hears of each change before the caller does.
  void SetAuditor(std::function<async::Task<void>(CommandReport)> auditor) { auditor_ = std::move(auditor); }
  // It is told of each command that changes something, also of one that has failed, and before the auditor.
  using ChangeWatcher = std::function<void(const op::Operation& operation, const boost::json::object& arguments,
                                           const base::Result<boost::json::object>& result)>;
  void SetChangeWatcher(ChangeWatcher watcher) { change_watcher_ = std::move(watcher); }
  void SetNotifier(std::function<async::Task<void>(CommandNotice)> notifier) { notifier_ = std::move(notifier); }
  // From now on a result that differs from its declaration is an error. For tests.
  void CheckResults() { checks_results_ = true; }
  // Null: there is none.
  const op::Operation* Find(std::string_view name) const;
  // In the order of their names.
  std::vector<const op::Operation*> Operations() const;

  // Any bytes may be in `line`. Never fails; the answer has no line end. `body` is what follows the line; null: nothing
  // can.
  async::Task<std::string> Answer(std::string line, Caller caller, RequestBody* body = nullptr) const;
  // The same, and never by another node.
  async::Task<std::string> AnswerHere(std::string line, Caller caller, RequestBody* body) const;

  // Answer() for a caller in this process.
  async::Task<base::Result<boost::json::object>> Run(std::string name, boost::json::object arguments,
                                                     Caller caller) const;
  // The answer that says no, for what never gets to be a request.
  static std::string Refusal(const base::Error& error);

 private:
  // This is instantiated for each operation, so it avoids std::function, std::invoke and coroutines, which are slow to
  // compile.
  template <class Op, class Function>
  class TypedCommand final : public Command {
   public:
    explicit TypedCommand(Function call) : Command(op::Describe<Op>()), call_(std::move(call)) {}

    admin::Answer Start(Arguments arguments) const override {
      Op request = op::Construct<Op>(op::Request(std::move(arguments)));
      return request.status() ? call_(&request) : Refuse(request.status());
    }

   private:
    Function call_;
  };

  template <class Handler, class Op>
  static admin::Answer Call(const Handler& handler, Op* request) {
    return handler(std::move(*request));
  }
  template <class Handler, class Op, class First, class... Rest>
  static admin::Answer Call(const Handler& handler, Op* request, const First& first, const Rest&... rest) {
    if constexpr (requires { handler(first, rest...); }) {
      return handler(first, rest...);
    } else if constexpr (requires { (first->*handler)(rest...); }) {
      return (first->*handler)(rest...);
    } else if constexpr (std::is_member_function_pointer_v<Handler>) {
      return (first->*handler)(rest..., std::move(*request));
    } else {
      return handler(first, rest..., std::move(*request));
    }
  }

  void Adopt(const Command* command);
  async::Task<base::Result<boost::json::object>> Execute(std::string line, Caller caller, RequestBody* body) const;

  async::Task<std::string> AnswerAnywhere(std::string line, Caller caller, RequestBody* body) const;

  std::map<std::string, std::unique_ptr<const Command>, std::less<>> commands_;
  bool checks_results_ = false;
  std::function<bool()> passes_on_;
  PassCommandOn pass_on_;
  ChangeGuard change_guard_;
  ChangeWatcher change_watcher_;
  std::function<async::Task<void>(CommandReport)> auditor_;
  std::function<async::Task<void>(CommandNotice)> notifier_;
};

}  // namespace admin
