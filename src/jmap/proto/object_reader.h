// ObjectReader: typed access to the arguments of a method, the properties of a record or a filter condition.
#pragma once

#include <chrono>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "jmap/proto/failure.h"
#include "jmap/proto/values.h"

namespace jmap {

// Read every member that you know, then call Finish() or FinishRecord(), and use the values only if that succeeds:
//
//   const bool collapses = arguments.Bool("collapseThreads").value_or(false);
//   CO_RETURN_IF_ERROR(arguments.Finish());
//
// A member that is absent, null or of a wrong type reads as nothing. A wrong type is remembered as a mistake, and so is
// a member that nobody has read. Borrows the object.
class ObjectReader {
 public:
  explicit ObjectReader(const json::object* object) : object_(object), is_read_(object->size()) {}

  const json::object& object() const { return *object_; }

  // For these two, null is a wrong type.
  std::optional<bool> Bool(std::string_view name);
  std::optional<std::int64_t> Int(std::string_view name);

  std::optional<std::uint64_t> UnsignedInt(std::string_view name);
  std::optional<std::string> String(std::string_view name);
  std::optional<std::vector<std::string>> Strings(std::string_view name);
  // These two also accept "#" and a creation id, for Context::ResolveId().
  std::optional<std::string> Id(std::string_view name);
  std::optional<std::vector<std::string>> Ids(std::string_view name);
  std::optional<std::chrono::sys_seconds> UtcDate(std::string_view name);
  const json::object* Object(std::string_view name);
  const json::array* Array(std::string_view name);
  const json::value* Value(std::string_view name);

  // It is a mistake if the member is absent or null.
  void Require(std::string_view name);
  // It is a mistake if the member is null.
  void RefuseNull(std::string_view name);
  // A mistake that the caller has found. `why` follows the name: "must not be empty".
  void Reject(std::string_view name, std::string_view why);

  // Errors: invalidArguments.
  Outcome<> Finish();
  // Errors: invalidProperties, which lists them all.
  Outcome<> FinishRecord();

 private:
  const json::value* ValueOfKind(std::string_view name, json::kind kind, std::string_view why);
  void RejectUnread();

  const json::object* object_;
  std::vector<bool> is_read_;
  std::vector<std::string> rejected_;
  std::string first_mistake_;
};

}  // namespace jmap
