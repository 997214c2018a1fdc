#include "directory/client.h"

#include <chrono>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include "base/log.h"
#include "net/blocking_call.h"

namespace directory {

using async::Task;
using base::Errc;
using base::Result;

Task<Result<Entry>> Client::Find(std::string address, Wanted wanted) {
  return Ask<Entry>(
      [address = std::move(address), wanted](Connection* server) { return server->Find(address, wanted); });
}

Task<Result<std::optional<std::string>>> Client::FindAddress(UserId id) {
  return Ask<std::optional<std::string>>([id = std::move(id)](Connection* server) { return server->FindAddress(id); });
}

Task<Result<bool>> Client::CheckPassword(User user, std::string password) {
  return Ask<bool>([user = std::move(user), password = std::move(password)](Connection* server) {
    return server->CheckPassword(user, password);
  });
}

template <class T>
Task<Result<T>> Client::Ask(std::function<Result<T>(Connection*)> question) {
  if (clock_->SteadyNow() < rests_until_) co_return base::Error(Errc::kBusy, failure_);
  Result<T> answer = co_await net::CallBlocking<T>(
      &workers_, std::chrono::seconds(settings_.timeout_seconds),
      [this, question = std::move(question)](net::SocketBreaker* breaker) { return AskOnWorker(question, breaker); });
  if (answer) {
    failure_.clear();
    co_return answer;
  }
  NoteFailure(answer.error());
  co_return base::Error(Errc::kBusy, failure_);
}

// Servers close connections that are idle, so the failure of one that has waited says nothing.
template <class T>
Result<T> Client::AskOnWorker(const std::function<Result<T>(Connection*)>& question, net::SocketBreaker* breaker) {
  std::unique_ptr<Connection> connection;
  idle_.With([&connection](std::vector<std::unique_ptr<Connection>>& idle) {
    if (idle.empty()) return;
    connection = std::move(idle.back());
    idle.pop_back();
  });
  Result<T> answer = base::Error(Errc::kIo, "there is no connection");
  if (connection != nullptr) {
    breaker->Watch(connection->socket());
    answer = question(connection.get());
  }
  if (!answer && !breaker->is_broken()) {
    connection.reset();
    ASSIGN_OR_RETURN(connection, Connect(&settings_, breaker));
    answer = question(connection.get());
  }
  if (answer && breaker->Release()) idle_.With([&connection](auto& idle) { idle.push_back(std::move(connection)); });
  return answer;
}

void Client::NoteFailure(const base::Error& error) {
  const base::SteadyTime now = clock_->SteadyNow();
  failure_ = fmt::format("the directory {}: {}", settings_.url, error.message());
  if (error.code() == Errc::kIo || error.code() == Errc::kTimeout) rests_until_ = now + std::chrono::seconds(1);
  if (now < next_warning_) return;
  next_warning_ = now + std::chrono::seconds(10);
  base::LogWarning("directory_failed", {{"url", settings_.url},
                                        {"error", error.message()},
                                        {"do", "run `posthorn config check`; meanwhile mail and logins are deferred"}});
}

}  // namespace directory
