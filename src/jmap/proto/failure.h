// Failure and Outcome: the errors of methods (RFC 8620 §3.6.2) and of single records in a /set (§5.3).
#pragma once

#include <expected>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>
#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "base/result.h"

namespace jmap {

namespace json = boost::json;

// Either an error that JMAP names, or an error of a lower layer, which is translated when the response is written.
class [[nodiscard]] Failure {
 public:
  // `more` has the members that this type of error adds, such as "existingId".
  explicit Failure(std::string_view type, std::string description = {}, json::object more = {});
  explicit Failure(base::Error cause);

  // As a method error.
  std::string_view type() const { return type_; }
  const std::string& description() const { return description_; }
  const std::optional<base::Error>& cause() const { return cause_; }
  // Whether a lower layer has failed, and not the request.
  bool is_internal() const;

  // The cause of an internal error belongs in the log, and is left out.
  json::object ToMethodError() const;
  // Here kNotFound is notFound, kDenied forbidden, kInvalid and kExists invalidProperties, and kLimit and kOverQuota
  // overQuota. An internal error that may have come after the change is serverPartialFail.
  json::object ToSetError() const;

 private:
  std::string type_;
  std::string description_;
  json::object more_;
  std::optional<base::Error> cause_;
};

// Whether the server is at fault, and not the request.
bool IsInternal(const base::Error& error);

Failure InvalidArguments(std::string description);
Failure InvalidProperties(const std::vector<std::string>& properties, std::string description);

// Like base::Result. A function that returns one can return a Failure or a base::Error, so the macros of
// base/result.h work on both kinds of results in it.
template <class T = void>
class [[nodiscard]] Outcome : public std::expected<T, Failure> {
 public:
  using std::expected<T, Failure>::expected;
  Outcome() = default;
  // NOLINTNEXTLINE(google-explicit-constructor)
  Outcome(Failure failure) : std::expected<T, Failure>(std::unexpect, std::move(failure)) {}
  // NOLINTNEXTLINE(google-explicit-constructor)
  Outcome(base::Error error) : std::expected<T, Failure>(std::unexpect, std::move(error)) {}
};

}  // namespace jmap
