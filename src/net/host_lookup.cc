#include "net/host_lookup.h"

#include <array>
#include <atomic>
#include <cerrno>
#include <system_error>
#include <thread>
#include <utility>

#include <boost/asio/posix/basic_stream_descriptor.hpp>
#include <fcntl.h>
#include <fmt/format.h>
#include <netdb.h>
#include <sys/eventfd.h>

#include "async/deadline.h"
#include "base/descriptor.h"

namespace net {

// The thread of a query may outlive the HostLookup and every shard, so it touches nothing but this.
struct HostLookup::Query {
  using Time = std::chrono::steady_clock::time_point;

  base::Descriptor done_event{::eventfd(0, EFD_CLOEXEC)};  // Readable from the moment that `is_done` is set.
  Time started = std::chrono::steady_clock::now();
  std::vector<std::string> last_addresses;  // From the queries before this one.
  std::atomic<bool> is_done = false;
  // Written once, before `is_done`.
  HostAddresses answer;
  Time finished;

  HostAddresses BestAnswer(const std::string& host) const {
    const bool has_answer = is_done;
    if (has_answer && (answer || answer.error().code() == base::Errc::kNotFound)) return answer;
    if (!last_addresses.empty()) return last_addresses;
    if (has_answer) return answer;
    return base::Error(base::Errc::kTimeout, fmt::format("find the host {}: the resolver does not answer", host));
  }
};

namespace {

// On a duplicate, since several shards may wait for the same event. Returns at once if there are no descriptors left.
async::Task<void> WaitForEvent(int event) {
  const int duplicate = ::fcntl(event, F_DUPFD_CLOEXEC, 0);
  if (duplicate < 0) co_return;
  asio::posix::basic_stream_descriptor<async::Executor> stream(co_await asio::this_coro::executor, duplicate);
  const auto [error] = co_await stream.async_wait(asio::posix::descriptor_base::wait_read, async::as_result);
  if (error == asio::error::operation_aborted) throw boost::system::system_error(error);
}

}  // namespace

HostAddresses AskSystemResolver(const std::string& host) {
  const addrinfo hints{.ai_socktype = SOCK_STREAM};
  addrinfo* first = nullptr;
  if (const int failure = ::getaddrinfo(host.c_str(), nullptr, &hints, &first); failure != 0) {
    return base::Error(failure == EAI_NONAME || failure == EAI_NODATA ? base::Errc::kNotFound : base::Errc::kIo,
                       fmt::format("find the host {}: {}", host, ::gai_strerror(failure)));
  }
  const std::unique_ptr<addrinfo, void (*)(addrinfo*)> owner(first, ::freeaddrinfo);
  std::vector<std::string> addresses;
  for (const addrinfo* one = first; one != nullptr; one = one->ai_next) {
    std::array<char, NI_MAXHOST> text{};
    if (::getnameinfo(one->ai_addr, one->ai_addrlen, text.data(), text.size(), nullptr, 0, NI_NUMERICHOST) == 0) {
      addresses.emplace_back(text.data());
    }
  }
  return addresses;
}

HostLookup::HostLookup(Options options) : options_(std::move(options)) {}
HostLookup::~HostLookup() = default;

async::Task<HostAddresses> HostLookup::Find(std::string host) {
  const auto refresh = [&](auto& queries) { return Refresh(host, &queries[host]); };
  ASSIGN_OR_CO_RETURN(const std::shared_ptr<Query> query, latest_queries_.With(refresh));
  const auto wait_max = query->last_addresses.empty() ? options_.first_wait_max : options_.wait_max;
  const auto left = query->started + wait_max - std::chrono::steady_clock::now();
  if (!query->is_done && left.count() > 0) co_await async::RunAtMost(WaitForEvent(query->done_event.get()), left);
  co_return query->BestAnswer(host);
}

base::Result<std::shared_ptr<HostLookup::Query>> HostLookup::Refresh(const std::string& host,
                                                                     std::shared_ptr<Query>* latest) const {
  const Query* const last = latest->get();
  if (last != nullptr && (!last->is_done || std::chrono::steady_clock::now() - last->finished < options_.reuse_for)) {
    return *latest;
  }
  auto query = std::make_shared<Query>();
  if (query->done_event.get() < 0) return base::ErrnoError("find the host " + host, errno);
  if (last != nullptr) query->last_addresses = last->BestAnswer(host).value_or(std::vector<std::string>());
  try {
    std::thread([query, host, ask = options_.ask] {
      query->answer = ask(host);
      query->finished = std::chrono::steady_clock::now();
      query->is_done = true;
      ::eventfd_write(query->done_event.get(), 1);
    }).detach();
  } catch (const std::system_error& error) {
    return base::ErrnoError("find the host " + host, error.code().value());
  }
  *latest = query;
  return query;
}

}  // namespace net
