// Puts an address into the operator's LDAP filter or SQL query so that it stays a value. Pure functions.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>
#include <vector>

namespace directory {

// %s becomes the address, %u its local part and %d its domain, each escaped as RFC 4515 §3 says.
std::string FillFilter(std::string_view filter, std::string_view address);

enum class Markers : std::uint8_t {
  kNumbered,       // PostgreSQL's $1.
  kQuestionMarks,  // MariaDB's.
};

struct BoundQuery {
  std::string text;
  std::vector<std::string> values;  // One for each marker, in their order.
};

// Turns :address, :user and :domain into markers, except in quotes and in PostgreSQL's casts.
BoundQuery BindQuery(std::string_view query, std::string_view address, Markers markers);

}  // namespace directory
