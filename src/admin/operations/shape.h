// Type and Shape: compile-time descriptions of the JSON values that operations take and return.
#pragma once

#include <cstdint>
#include <initializer_list>
#include <string_view>

#include <boost/json/object.hpp>
#include <boost/json/value.hpp>

#include "base/result.h"

namespace admin::op {

struct Shape;

// Who gets a value of a result from the HTTP API. Others do not get a text, get 0 for a number, and get a list without
// the hidden items. An item is an address, or a row that is about one.
enum class Audience : std::uint8_t {
  kAll,              // Whoever may call the route.
  kManagers,         // Whoever may manage the address. A caller's own account also shows the items of its domain.
  kManagersAndUser,  // The same, but a caller's own account shows all items, since its user works with them.
  kOwnDomains,       // Everybody, unless the address is in a domain of the site that the caller lacks.
};

struct Type {
  // kLimit is an integer or a string. kCounts is an object with any names and integer values.
  enum class Kind : std::uint8_t { kString, kInteger, kNumber, kBoolean, kLimit, kCounts, kObject };

  constexpr explicit Type(Kind of, std::string_view words = {}) : kind(of), choices(words) {}
  constexpr Type(const Shape& of) : kind(Kind::kObject), shape(&of) {}

  Kind kind;
  std::string_view choices;      // The values of an enum, separated by '|'.
  const Shape* shape = nullptr;  // Only of kObject.
  int list_depth = 0;            // 1: a list of that kind; 2: a list of such lists.
  bool is_optional = false;
  Audience audience = Audience::kAll;
  std::string_view address_member;  // The member that has the address: of each row of a list, or beside a number.
  // Returns the address in that member, which may be empty. Null: the whole member is the address.
  std::string_view (*address_in)(std::string_view) = nullptr;
};

constexpr Type OneOf(std::string_view choices) {
  return Type(Type::Kind::kString, choices);
}
constexpr Type List(Type type) {
  type.list_depth += 1;
  return type;
}
constexpr Type Optional(Type type) {
  type.is_optional = true;
  return type;
}

constexpr Type ForManagers(Type type, std::string_view address_member = {}) {
  type.audience = Audience::kManagers;
  type.address_member = address_member;
  return type;
}
constexpr Type ForManagersAndUser(Type list, std::string_view address_member = {},
                                  std::string_view (*address_in)(std::string_view) = nullptr) {
  list = ForManagers(list, address_member);
  list.audience = Audience::kManagersAndUser;
  list.address_in = address_in;
  return list;
}
constexpr Type InOwnDomains(Type address) {
  address.audience = Audience::kOwnDomains;
  return address;
}

inline constexpr Type kText{Type::Kind::kString};
inline constexpr Type kTexts = List(kText);
inline constexpr Type kInteger{Type::Kind::kInteger};
inline constexpr Type kNumber{Type::Kind::kNumber};
inline constexpr Type kBool{Type::Kind::kBoolean};
inline constexpr Type kCounts{Type::Kind::kCounts};

// A JSON object. It has the members of `base` too; one that it names again overrides that.
struct Shape {
  struct Members {
    Type type;
    std::initializer_list<const char*> names;
    std::string_view meaning{};
  };

  std::string_view name;  // Of its schema in OpenAPI, and of its interface in TypeScript. Unique.
  std::initializer_list<Members> members;
  const Shape* base = nullptr;
  const Shape* row = nullptr;  // The shorter form that the same resource has in a listing.

  // Null: it has no such member.
  const Type* Find(std::string_view member) const;
  // The first required member that `object` lacks. Empty: it lacks none.
  std::string_view FindMissing(const boost::json::object& object) const;
};

// Errors: kInvalid, with the path of a value that has another type, is missing or is not declared.
base::Result<> CheckValue(const Type& type, const boost::json::value& value);

// `object` without the members that its shape does not declare, at any depth.
boost::json::object KeepDeclared(const Shape& shape, const boost::json::object& object);

// The JSON schema of OpenAPI 3.0. Adds the shapes that it refers to to `schemas`.
boost::json::object SchemaOf(const Type& type, boost::json::object* schemas);

}  // namespace admin::op
