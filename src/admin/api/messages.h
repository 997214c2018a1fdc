// Requests and responses of the HTTP API and of SCIM, as JSON.
#pragma once

#include <string>
#include <string_view>

#include <boost/json.hpp>

#include "admin/operations/operation.h"
#include "base/result.h"
#include "net/http/message.h"

namespace admin::api {

inline constexpr std::string_view kApiPrefix = "/api/v1";
// The argument of a route with op::kNeedsPassword. The operation does not see it.
inline constexpr std::string_view kCurrentPassword = "current_password";

// Why a request has failed.
struct Problem {
  unsigned status = 0;
  std::string code;  // For programs: "not_found".
  std::string detail;

  static Problem Of(const base::Error& error);
  // A wrong password or token is 401, whereas what a role does not permit is 403.
  static Problem OfLogin(const base::Error& error);
};

net::http::Response JsonResponse(unsigned status, std::string_view media_type, const boost::json::object& body);
// As RFC 9457 has it.
net::http::Response ProblemResponse(const Problem& problem);
// Status 200, or the error's problem.
net::http::Response ResponseOf(const base::Result<boost::json::object>& answer);
net::http::Response EmptyResponseOf(const base::Result<>& done);

// An empty body is an empty object. Takes hostile bytes. Errors: kInvalid.
base::Result<boost::json::object> ParseBody(std::string_view body);
// The members of its body, the parameters of its query and those of its path, with the declared types.
// Errors: kInvalid.
base::Result<boost::json::object> ArgumentsOf(const net::http::Request& request, const op::Operation& operation,
                                              const op::Route& route);

}  // namespace admin::api
