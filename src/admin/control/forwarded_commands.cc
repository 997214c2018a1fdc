#include "admin/control/forwarded_commands.h"

#include <algorithm>
#include <array>
#include <functional>
#include <utility>

#include <boost/json/serialize.hpp>

#include "admin/control/control_client.h"
#include "base/bytes.h"

namespace admin {

using async::Task;
using base::Errc;
using base::Error;
using base::Result;
using cluster::member::PeerSession;

namespace {

// These are about the node at which they are given.
constexpr std::array<std::string_view, 7> kOwnCommands = {"node.",   "cluster.", "volume.", "scrub.",
                                                          "search.", "reload",   "status"};
// So are the steps of a backup. At the coordinator they would name its paths, and judge the caller by its user ids.
constexpr std::array<std::string_view, 4> kOwnBackupSteps = {"backup.site", "backup.keys_in_force", "backup.node_files",
                                                             "backup.history_"};
constexpr std::chrono::milliseconds kChangeWaitsMax{10'000};
constexpr std::chrono::milliseconds kReadWaitsMax{1'000};  // Then this node's copies answer.
constexpr std::size_t kPassedLineBytesMax = 1u << 20;
constexpr std::size_t kPassedPieceBytes = 16u << 10;

// What follows the request in its session.
class SessionBody final : public RequestBody {
 public:
  SessionBody(PeerSession* session, std::string came) : session_(session), came_(std::move(came)) {}

  void Expect(std::uint64_t bytes) override { left_ = bytes; }
  Task<Result<std::size_t>> Read(std::span<char> into) override {
    if (left_ == 0 || into.empty()) co_return std::size_t{0};
    if (came_.empty()) {
      ASSIGN_OR_CO_RETURN(came_, co_await session_->Read());
    }
    const std::size_t size = came_.copy(into.data(), std::min<std::uint64_t>(into.size(), left_));
    came_.erase(0, size);
    left_ -= size;
    co_return size;
  }

 private:
  PeerSession* session_;
  std::string came_;
  std::uint64_t left_ = 0;
};

// The byte that says which way a command has come.
constexpr std::uint8_t kOverSocket = 0;
constexpr std::uint8_t kOverApi = 2;

void WriteCaller(const Caller& caller, base::Encoder* out) {
  out->U32(caller.user_id);
  out->U32(caller.group_id);
  out->U32(static_cast<std::uint32_t>(caller.process_id));
  if (caller.actor.empty()) return out->U8(kOverSocket);
  out->U8(kOverApi);
  out->Text(caller.actor);
  out->Text(caller.client_ip);
}

Caller ReadCaller(base::Decoder* in) {
  Caller caller{.user_id = in->U32(), .group_id = in->U32(), .process_id = static_cast<std::int32_t>(in->U32())};
  if (in->U8() != kOverApi) return caller;
  caller.actor = in->Text();
  caller.client_ip = in->Text();
  return caller;
}

Task<void> SkipToEnd(PeerSession* session) {
  while (co_await session->Read()) {
  }
}

Task<void> AnswerPassed(const CommandTable* table, std::shared_ptr<PeerSession> session) {
  std::string came;
  for (;;) {
    base::Decoder in(came);
    const Caller caller = ReadCaller(&in);
    std::string line(in.Text());
    if (in.ok()) {
      SessionBody body(session.get(), std::string(in.Rest()));
      const std::string answer = co_await table->AnswerHere(std::move(line), caller, &body);
      // The other node sends all of a body, also one that was refused, before it reads.
      for (std::string rest(kPassedPieceBytes, '\0'); (co_await body.Read(rest)).value_or(0) > 0;) {
      }
      base::Ignore(co_await session->Write(answer + "\n"));  // Then nobody waits for it.
      co_return co_await SkipToEnd(session.get());
    }
    const Result<std::string> more = co_await session->Read();
    if (!more || came.size() > kPassedLineBytesMax) co_return;
    came += *more;
  }
}

Task<Result<std::string>> AskOver(PeerSession* session, const PassedCommand* command) {
  std::string bytes;
  base::Encoder out(bytes);
  WriteCaller(command->caller, &out);
  out.Text(command->line);
  CO_RETURN_IF_ERROR(co_await session->Write(bytes));
  bytes.resize(kPassedPieceBytes);
  for (std::uint64_t left = command->body_bytes; left > 0;) {
    ASSIGN_OR_CO_RETURN(const std::size_t size, co_await command->body->Read(bytes));
    CO_RETURN_IF_ERROR(co_await session->Write(std::string_view(bytes).substr(0, size)));
    left -= size;
  }
  std::string answer;
  while (!answer.ends_with('\n')) {
    ASSIGN_OR_CO_RETURN(const std::string more, co_await session->Read());
    answer += more;
  }
  answer.pop_back();
  co_return answer;
}

Task<std::optional<std::string>> PassToHome(cluster::member::Cluster* cluster, PassedCommand command) {
  // A bulk unlock passes on each single one instead, because a coordinator of release b5f4e977 would not skip leavers.
  if (IsAboutOwnNode(command.name) || command.name == "user.lock_many") co_return std::nullopt;
  const bool reads = command.effect == op::kReads;
  const auto reached = co_await cluster->Reach({.protocol = cluster::member::kCommandProtocol, .address = {}},
                                               reads ? kReadWaitsMax : kChangeWaitsMax);
  if (reached ? reached->session == nullptr : reads) co_return std::nullopt;
  if (command.body_bytes > 0) command.body->Expect(command.body_bytes);
  if (!reached) co_return CommandTable::Refusal(Error(Errc::kBusy, reached.error().message()));
  const Result<std::string> answer = co_await AskOver(reached->session.get(), &command);
  reached->session->Close();
  if (answer) co_return *answer;
  co_return CommandTable::Refusal(
      Error(Errc::kBusy,
            "the connection to the coordinator was lost before it answered; check whether the command took effect"));
}

}  // namespace

bool IsAboutOwnNode(std::string_view command) {
  const auto is_prefix = [command](std::string_view name) { return command.starts_with(name); };
  return std::ranges::any_of(kOwnCommands, is_prefix) || std::ranges::any_of(kOwnBackupSteps, is_prefix);
}

void PassCommandsOn(CommandTable* table, cluster::member::Cluster* cluster) {
  table->SetPassOn([cluster] { return cluster->PassesOn(); },
                   [cluster](PassedCommand command) { return PassToHome(cluster, std::move(command)); });
  for (const char* const protocol : {cluster::member::kCommandProtocol, cluster::member::kNodeCommandProtocol})
    cluster->SetTalker(protocol, std::bind_front(AnswerPassed, table));
}

Task<Result<boost::json::object>> RunAtNode(cluster::member::Cluster* cluster, raft::NodeId node, std::string name,
                                            Arguments arguments) {
  boost::json::object request = arguments.members();
  request["command"] = name;
  ASSIGN_OR_CO_RETURN(const std::uint64_t body_bytes, NumberIn(request, kBodyBytesArgument, kRequestBodyBytesMax));
  const PassedCommand command{.name = std::move(name),
                              .line = boost::json::serialize(request),
                              .caller = arguments.caller(),
                              .body = arguments.body(),
                              .body_bytes = body_bytes};
  const auto reached =
      co_await cluster->Offer(node, {.protocol = cluster::member::kNodeCommandProtocol, .address = {}});
  if (!reached) co_return Error(Errc::kClosed, "it cannot be reached");
  const Result<std::string> answer = co_await AskOver(reached->session.get(), &command);
  reached->session->Close();
  if (!answer) co_return Error(Errc::kClosed, "the connection to it was lost");
  co_return ParseAnswer(*answer);
}

}  // namespace admin
