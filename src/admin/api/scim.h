// Scim: the endpoints of SCIM 2.0 (RFC 7643, 7644), by which an identity provider manages users and groups.
// docs/reference/directories.md, "SCIM"
#pragma once

#include <atomic>
#include <span>
#include <string_view>

#include "admin/api/access.h"
#include "admin/api/messages.h"
#include "net/http/message.h"

namespace admin::api {

inline constexpr std::string_view kScimPrefix = "/scim/v2";

// RFC 7644 §3.12.
net::http::Response ScimErrorResponse(const Problem& problem);

// Thread: the node's shard. Borrows the access.
class Scim {
 public:
  struct Endpoint {
    std::string_view method;
    std::string_view path;  // Below kScimPrefix.
  };

  explicit Scim(const Access* access) : access_(access) {}

  // Thread: any.
  void SetKeepsOktaPasswords(bool keeps) { keeps_okta_passwords_ = keeps; }

  static std::span<const Endpoint> Endpoints();
  async::Task<net::http::Response> Serve(const Endpoint* endpoint, const Actor* actor,
                                         net::http::Request request) const;

 private:
  const Access* access_;
  std::atomic<bool> keeps_okta_passwords_{false};
};

}  // namespace admin::api
