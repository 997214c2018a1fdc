// CommandTable: the control protocol without its socket: a request line in, an answer line out. docs/reference/cli.md,
// "The control socket".
#pragma once

#include <cstdint>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include <boost/json/object.hpp>

#include "admin/control/arguments.h"
#include "admin/control/request_body.h"
#include "async/asio.h"
#include "base/result.h"

namespace admin {

enum class Effect : std::uint8_t {
  kReads,
  kChanges,  // Each call is logged with the caller's user id and what it named.
};

using Handler = std::function<async::Task<base::Result<boost::json::object>>(Arguments)>;
// Of a command with a body: reads it, or leaves the rest to be skipped.
using BodyHandler = std::function<async::Task<base::Result<boost::json::object>>(Arguments, RequestBody*)>;

// The argument that says how many bytes follow the line. Known of every command: what follows a request that is refused
// must not be taken for the next one, since others wrote it.
inline constexpr std::string_view kBodyBytesArgument = "body_bytes";
inline constexpr std::uint64_t kRequestBodyBytesMax = 4ull << 30;

// The next `size` bytes of the body, for what is small enough to be held in memory. Errors: kClosed, kTimeout.
async::Task<base::Result<std::string>> ReadFromBody(RequestBody* body, std::size_t size);

struct Command {
  Effect effect = Effect::kReads;
  std::vector<std::string_view> arguments;  // All it knows; others are refused, so that a misspelt one is not ignored.
  Handler handler;                          // One of the two.
  BodyHandler body_handler;
  // What it is about, for the log; without it the argument "address" or "id". Never a password.
  std::function<std::string(const Arguments&)> target;
  bool is_batch = false;  // One job gives it many times, and the audit log has it once a minute.
};

// A command's target: the texts of these arguments, with a space between them.
std::function<std::string(const Arguments&)> TargetFrom(std::vector<std::string> names);

// A command that changes something, after it has run.
struct CommandReport {
  std::string name;
  bool is_batch = false;
  Caller caller;
  std::string target;
  std::string details;  // Its arguments as JSON, without secrets and bulk data.
  std::string error;    // Empty: it has succeeded.
};

// A request that is known to be one, before it is carried out.
struct PassedCommand {
  std::string name;
  Effect effect = Effect::kReads;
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
  void Add(std::string_view name, Command command);
  // It is asked only while `is_needed` says so.
  void SetPassOn(std::function<bool()> is_needed, PassCommandOn pass_on);

  // It is asked before each command that changes something, and its error refuses the command.
  using ChangeGuard = std::function<async::Task<base::Result<>>(std::string command)>;
  void SetChangeGuard(ChangeGuard guard) { change_guard_ = std::move(guard); }
  // It hears of each change before the caller does.
  void SetAuditor(std::function<async::Task<void>(CommandReport)> auditor) { auditor_ = std::move(auditor); }
  // Null: there is none.
  const Command* Find(std::string_view name) const;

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
  async::Task<base::Result<boost::json::object>> Execute(std::string line, Caller caller, RequestBody* body) const;

  async::Task<std::string> AnswerAnywhere(std::string line, Caller caller, RequestBody* body) const;

  std::map<std::string, Command, std::less<>> commands_;
  std::function<bool()> passes_on_;
  PassCommandOn pass_on_;
  ChangeGuard change_guard_;
  std::function<async::Task<void>(CommandReport)> auditor_;
};

}  // namespace admin
