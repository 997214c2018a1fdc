// FieldWriter and FieldReader: a struct as bytes, from one list of its fields that serves both directions.
// docs/format/fields.md
//
//   struct Limits {
//     std::uint64_t bytes = 0;
//     std::string note;
//     friend auto Fields(base::Of<Limits> auto& v) { return std::tie(v.bytes, v.note); }
//   };
//
// These functions are found by argument-dependent lookup, so they are friends of their type or stand in its namespace:
//   Fields(v)                            the members of a struct, in the order in which they are written
//   LastOf(v)                            the greatest value of an enumeration; the reader refuses a greater one
//   PutField(out, v), GetField(in, v)    the two directions of a type that has an encoding of its own
#pragma once

#include <array>
#include <bit>
#include <cmath>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <type_traits>
#include <utility>
#include <vector>

#include "base/bytes.h"
#include "base/clock.h"
#include "base/id.h"
#include "base/result.h"

namespace base {

class FieldWriter;

// `Plain`, constant or not.
template <class T, class Plain>
concept Of = std::same_as<std::remove_const_t<T>, Plain>;

template <class T>
concept HasFields = requires(T& value) { Fields(value); };

template <class T>
concept HasOwnEncoding = requires(FieldWriter& out, const T& value) { PutField(out, value); };

// The last code that all released programs know. A later one must not be sent to another node.
constexpr Errc LastOf(Errc /*any*/) {
  return Errc::kUnsupported;
}

// Appends to a string, which it borrows.
class FieldWriter {
 public:
  explicit FieldWriter(std::string& out) : out_(out) {}

  void Put(std::unsigned_integral auto number) { out_.Varint(number); }
  template <class Enum>
    requires std::is_enum_v<Enum>
  void Put(Enum value) {
    out_.Varint(static_cast<std::uint64_t>(value));
  }
  template <class Tag, class Rep>
  void Put(Id<Tag, Rep> id) {
    out_.Varint(id.value());
  }
  void Put(std::floating_point auto number) { out_.U64(std::bit_cast<std::uint64_t>(static_cast<double>(number))); }
  void Put(WallTime time) { out_.I64(MicrosOf(time)); }
  void Put(const std::string& text) { out_.Text(text); }
  template <std::size_t kSize>
  void Put(const std::array<std::uint8_t, kSize>& bytes) {
    for (const std::uint8_t byte : bytes) out_.U8(byte);
  }
  template <class T>
  void Put(const std::optional<T>& value) {
    Put(value.has_value());
    if (value.has_value()) Put(*value);
  }
  template <class T>
  void Put(const std::vector<T>& list) {
    Put(list.size());
    for (const T& element : list) Put(element);
  }
  template <class First, class Second>
  void Put(const std::pair<First, Second>& pair) {
    PutAll(pair);
  }
  template <class T>
  void Put(const Result<T>& result) {
    Put(result.has_value());
    if (!result.has_value()) return PutAll(std::pair(result.error().code(), result.error().message()));
    if constexpr (!std::is_void_v<T>) Put(*result);
  }
  void Put(const HasFields auto& value) { PutAll(Fields(value)); }
  void Put(const HasOwnEncoding auto& value) { PutField(*this, value); }
  void PutAll(const auto& tuple) {
    std::apply([&](const auto&... field) { (Put(field), ...); }, tuple);
  }

 private:
  Encoder out_;
};

// Reads bytes that may be hostile, and borrows them. After the first invalid field ok() stays false.
class FieldReader {
 public:
  explicit FieldReader(std::string_view in) : in_(in) {}

  bool ok() const { return is_valid_ && in_.ok(); }
  // Everything was read, and all of it was valid.
  bool AtEnd() const { return is_valid_ && in_.AtEnd(); }
  std::size_t remaining() const { return in_.remaining(); }
  // Marks the input as invalid unless `is_valid` holds.
  void Require(bool is_valid) { is_valid_ = is_valid_ && is_valid; }

  // A number of at most `most`; 0 once the input is invalid.
  std::uint64_t UpTo(std::uint64_t most) {
    const std::uint64_t value = in_.Varint();
    Require(value <= most);
    return ok() ? value : 0;
  }
  // Views into the input.
  std::string_view Text() { return in_.Text(); }
  std::string_view Rest() { return in_.Rest(); }

  template <std::unsigned_integral Int>
  void Get(Int& number) {
    number = static_cast<Int>(UpTo(std::numeric_limits<Int>::max()));
  }
  template <class Enum>
    requires std::is_enum_v<Enum>
  void Get(Enum& value) {
    value = static_cast<Enum>(UpTo(static_cast<std::uint64_t>(LastOf(value))));
  }
  template <class Tag, class Rep>
  void Get(Id<Tag, Rep>& id) {
    id = Id<Tag, Rep>(static_cast<Rep>(UpTo(std::numeric_limits<Rep>::max())));
  }
  template <std::floating_point Real>
  void Get(Real& number) {
    number = static_cast<Real>(std::bit_cast<double>(in_.U64()));
    Require(std::isfinite(number));
  }
  void Get(WallTime& time) { time = WallTimeOf(in_.I64()); }
  void Get(std::string& text) { text = in_.Text(); }
  template <std::size_t kSize>
  void Get(std::array<std::uint8_t, kSize>& bytes) {
    for (std::uint8_t& byte : bytes) byte = in_.U8();
  }
  template <class T>
  void Get(std::optional<T>& value) {
    value.reset();
    if (UpTo(1) == 1) Get(value.emplace());
  }
  template <class T>
  void Get(std::vector<T>& list) {
    list.clear();
    for (std::uint64_t left = UpTo(in_.remaining()); left > 0 && ok(); --left) Get(list.emplace_back());
  }
  template <class First, class Second>
  void Get(std::pair<First, Second>& pair) {
    GetAll(pair);
  }
  template <class T>
  void Get(Result<T>& result) {
    if (UpTo(1) == 0) {
      Errc code{};
      Get(code);
      result = Error(code, std::string(in_.Text()));
    } else if constexpr (std::is_void_v<T>) {
      result = {};
    } else {
      Get(*(result = T()));
    }
  }
  void Get(HasFields auto& value) { GetAll(Fields(value)); }
  void Get(HasOwnEncoding auto& value) { GetField(*this, value); }
  void GetAll(auto&& tuple) {
    std::apply([&](auto&... field) { (Get(field), ...); }, tuple);
  }

 private:
  Decoder in_;
  bool is_valid_ = true;
};

}  // namespace base
