// Headers: the header fields of an HTTP message, and parsers for the values of a few of them.
#pragma once

#include <cstddef>
#include <initializer_list>
#include <string>
#include <string_view>
#include <vector>

namespace net::http {

// The fields in their order. Names are compared without regard to case. A value.
class Headers {
 public:
  struct Field {
    std::string name;
    std::string value;
    friend bool operator==(const Field&, const Field&) = default;
  };

  Headers() = default;
  Headers(std::initializer_list<Field> fields) : fields_(fields) {}

  void Add(std::string_view name, std::string_view value);
  // Replaces all fields of that name.
  void Set(std::string_view name, std::string_view value);
  void Append(const Headers& other);

  // The value of the first field of that name; empty if there is none.
  std::string_view Get(std::string_view name) const;
  std::size_t Count(std::string_view name) const;
  // The elements of all fields of that name, whose values are lists of tokens (RFC 9110 §5.6.1).
  std::vector<std::string_view> Tokens(std::string_view name) const;

  auto begin() const { return fields_.begin(); }
  auto end() const { return fields_.end(); }
  friend bool operator==(const Headers&, const Headers&) = default;

 private:
  std::vector<Field> fields_;
};

// The weight, 0 to 1, that an Accept field gives to a media type by name (RFC 9110 §12.5.1). Wildcards do not count.
double AcceptWeight(std::string_view field, std::string_view media_type);

// Whether a Content-Type field names that media type, with whatever parameters.
bool HasMediaType(std::string_view field, std::string_view media_type);

}  // namespace net::http
