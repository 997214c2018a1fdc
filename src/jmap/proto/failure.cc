#include "jmap/proto/failure.h"

#include <utility>

#include "jmap/proto/values.h"

namespace jmap {
namespace {

using base::Errc;

std::string_view MethodErrorOf(Errc code) {
  switch (code) {
    case Errc::kInvalid:
      return "invalidArguments";
    case Errc::kDenied:
    case Errc::kOverQuota:  // RFC 8620 has overQuota only as a SetError.
      return "forbidden";
    case Errc::kLimit:
      return "requestTooLarge";
    case Errc::kCorrupt:
      return "serverFail";
    default:
      // With kNotFound and kExists, something has changed while the method ran.
      return "serverUnavailable";
  }
}

std::string_view SetErrorOf(Errc code) {
  switch (code) {
    case Errc::kInvalid:
    case Errc::kExists:
      return "invalidProperties";
    case Errc::kNotFound:
      return "notFound";
    case Errc::kLimit:
    case Errc::kOverQuota:
      return "overQuota";
    case Errc::kTimeout:
    case Errc::kClosed:
    case Errc::kIo:
      // A node that died may have committed the change before it could say so.
      return "serverPartialFail";
    default:
      return MethodErrorOf(code);
  }
}

std::string DescriptionOf(const base::Error& error) {
  if (!IsInternal(error)) return error.message();
  switch (error.code()) {
    case Errc::kCorrupt:
      return "the stored mail is damaged; ask the administrator";
    case Errc::kNoSpace:
      return "the server has no space for new mail now; try again later";
    case Errc::kUnsupported:
      return "this is not available until all nodes of the server have been upgraded";
    default:
      return "the mail store is not available at the moment; try again later";
  }
}

json::object ErrorObject(std::string_view type, const std::string& description, const json::object& more) {
  json::object error{{"type", type}};
  if (!description.empty()) error["description"] = description;
  error.insert(more.begin(), more.end());
  return error;
}

}  // namespace

Failure::Failure(std::string_view type, std::string description, json::object more)
    : type_(type), description_(std::move(description)), more_(std::move(more)) {}

Failure::Failure(base::Error cause)
    : type_(MethodErrorOf(cause.code())), description_(DescriptionOf(cause)), cause_(std::move(cause)) {}

json::object Failure::ToMethodError() const {
  return ErrorObject(type_, description_, more_);
}

json::object Failure::ToSetError() const {
  return ErrorObject(cause_ ? SetErrorOf(cause_->code()) : type_, description_, more_);
}

bool Failure::is_internal() const {
  return cause_ && IsInternal(*cause_);
}

bool IsInternal(const base::Error& error) {
  const Errc code = error.code();
  return code != Errc::kInvalid && code != Errc::kNotFound && code != Errc::kExists && code != Errc::kLimit &&
         code != Errc::kDenied && code != Errc::kOverQuota;
}

Failure InvalidArguments(std::string description) {
  return Failure("invalidArguments", std::move(description));
}

Failure InvalidProperties(const std::vector<std::string>& properties, std::string description) {
  json::object more;
  more["properties"] = ArrayOf(properties);
  return Failure("invalidProperties", std::move(description), std::move(more));
}

}  // namespace jmap
