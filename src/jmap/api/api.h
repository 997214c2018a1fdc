// Api: the table of capabilities, methods, data types and HTTP endpoints, and the running of a request.
// docs/design/jmap.md
#pragma once

#include <cstdint>
#include <expected>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "async/asio.h"
#include "base/clock.h"
#include "base/guarded.h"
#include "base/metrics.h"
#include "budget/request_budget.h"
#include "jmap/api/context.h"
#include "jmap/api/limits.h"
#include "net/http/message.h"

namespace mailboxes {
class EmailCache;
}

namespace jmap {

inline constexpr std::string_view kCoreCapability = "urn:ietf:params:jmap:core";
inline constexpr std::string_view kMailCapability = "urn:ietf:params:jmap:mail";

// The paths that the session object announces. The first three are patterns for Endpoint.
inline constexpr std::string_view kUploadPath = "/jmap/upload/{accountId}";
inline constexpr std::string_view kDownloadPath = "/jmap/download/{accountId}/{blobId}/{name}";  // ?type=
inline constexpr std::string_view kEventSourcePath = "/jmap/events";  // ?types=&closeafter=&ping=
inline constexpr std::string_view kApiPath = "/jmap/api";

struct Capability {
  std::string_view uri;
  // Its entry in the session's "capabilities". Null: an empty object.
  std::function<json::object(const Context&)> describe = nullptr;
  // Its entry in an account's "accountCapabilities", or nothing if the account does not support its methods.
  // Null: it is listed for no account, and its methods work in all.
  std::function<std::optional<json::object>(const Context&, const Account&)> describe_account = nullptr;
  // Whether the session lists it now. Null: always.
  std::function<async::Task<bool>()> is_offered = nullptr;
};

struct Method {
  enum class Access : std::uint8_t { kNoAccount, kReads, kWrites };  // kWrites: accountReadOnly is checked.

  std::string_view name;
  std::string_view capability;
  Access access = Access::kReads;
  // A coroutine, or std::bind_front of one and its module's services. It is called on several threads at once.
  std::function<async::Task<Reply>(Call*)> run;
};

// A type whose changes are pushed (RFC 8620 §7.1).
struct DataType {
  std::string_view name;
  std::string_view capability;
  // The state that its /get would return now.
  std::function<async::Task<Outcome<std::string>>(Context*, const Account*)> read_state;
};

// What a user may do only so many times at once.
enum class Activity : std::uint8_t { kRequest, kUpload, kDownload, kPush };

// An HTTP resource. The server checks the login, counts the activity until the response has been sent, and adds the
// CORS fields. The body is not read yet: it is Request::body_stream. A Content-Length is within the limit.
struct Endpoint {
  std::string_view method;
  std::string_view pattern;  // As in net::http::Route.
  Activity activity = Activity::kRequest;
  // The login and the lease outlive the response's stream, and the login also what takes over the connection. The
  // lease holds Lease::kRequestBytes.
  std::function<async::Task<net::http::Response>(const Login*, budget::Lease*, net::http::Request)> serve;
};

// All are borrowed, and outlive the API.
struct ApiServices {
  const mailboxes::Services* mail = nullptr;
  mailboxes::EmailCache* emails = nullptr;
  const base::Clock* clock = nullptr;
  budget::RequestBudget* memory = nullptr;
  // Whether a login with these Login::credentials would still succeed. It works at any node. Errors: kDenied (it would
  // not); others are temporary.
  std::function<async::Task<base::Result<>>(mailboxes::Actor user, std::string credentials)> check_credentials{};
  base::Counter* calls = nullptr;  // These two may be null.
  base::Counter* failed_calls = nullptr;
};

// Thread: any, once everything has been added. All names but those of methods must outlive it.
class Api {
 public:
  // Holds one place of an activity until its last copy is gone.
  using Permit = std::shared_ptr<void>;

  Api(ApiServices services, Limits limits);

  // ---- For each module's AddXxx(Api*, ...) ----
  void Add(Capability capability);
  void Add(Method method);
  void Add(DataType type);
  void Add(Endpoint endpoint);

  const ApiServices& services() const { return services_; }
  const std::vector<Capability>& capabilities() const { return capabilities_; }
  const std::vector<DataType>& types() const { return types_; }
  const std::vector<Endpoint>& endpoints() const { return endpoints_; }
  // Null: there is none.
  const Capability* FindCapability(std::string_view uri) const;
  const Method* FindMethod(std::string_view name) const;
  // Whether the capability's methods and types exist in that account.
  bool Supports(const Context& context, const Account& account, std::string_view capability) const;

  Limits limits() const;
  void SetLimits(const Limits& limits);

  // Errors: limit.
  std::expected<Permit, Problem> Begin(store::AccountId user, Activity activity) const;
  // For one request of that user. It holds nothing yet.
  std::unique_ptr<budget::Lease> NewLease(const Login& login) const;

  // Answers a Request object with a Response object. The caller holds a permit for Activity::kRequest. The lease
  // holds the request, and grows by the response.
  async::Task<std::expected<json::object, Problem>> Run(const Login* login, budget::Lease* memory,
                                                        json::value request) const;

 private:
  const ApiServices services_;
  std::vector<Capability> capabilities_;
  std::map<std::string, Method, std::less<>> methods_;
  std::vector<DataType> types_;
  std::vector<Endpoint> endpoints_;
  mutable base::Guarded<Limits> limits_;
  mutable base::Guarded<std::map<std::pair<store::AccountId, Activity>, std::uint32_t>> activities_;
};

// ---- For endpoints ----
// What a request takes in memory while it is parsed and run.
std::uint64_t MemoryOfRequest(std::uint64_t text_bytes, std::uint64_t values);
// `memory`, unless it is null, holds the body and shrinks while that is sent.
net::http::Response JsonResponse(unsigned status, json::value body, budget::Lease* memory = nullptr);
net::http::Response ProblemResponse(const Problem& problem);
// 404 for accountNotFound, notFound and kNotFound, 403 for forbidden, 400 for invalid input, 413 for a quota, and 503
// with one log line for an internal error.
Problem ProblemOf(const Login& login, const Failure& failure);

}  // namespace jmap
