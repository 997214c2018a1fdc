// Records: structs that are stored, and so are read by older and newer programs than the one that wrote them.
// docs/format/fields.md, "Records"
//
//   struct Vacation {
//     static constexpr std::uint8_t kRecordVersion = 1;
//     std::string subject;
//     std::uint32_t days = 7;
//     friend auto Fields(base::Of<Vacation> auto& v) { return std::tie(v.subject, v.days); }
//   };
//
// The field list only ever grows at its end. A newer program gives the fields that a record lacks their default values.
// An older program skips the fields that it does not know, and keeps them when it writes the record back. Raise
// kRecordVersion only if an older program must not ignore a new field: it then refuses the record.
//
// A struct inside a record cannot grow, because nothing marks its end.
#pragma once

#include <concepts>
#include <cstdint>
#include <string>
#include <string_view>
#include <tuple>

#include "base/fields.h"
#include "base/result.h"

namespace base {

template <class T>
concept Record = HasFields<T> && std::default_initializable<T> && (T::kRecordVersion >= 1);

template <Record T>
struct DecodedRecord {
  T record{};
  std::string unknown_fields;  // The encoded fields that a newer program has appended.
};

template <Record T>
std::string EncodeRecord(const T& record, std::string_view unknown_fields = {}) {
  std::string bytes(1, static_cast<char>(T::kRecordVersion));
  FieldWriter(bytes).Put(record);
  bytes += unknown_fields;
  return bytes;
}

// Takes hostile bytes. Errors: kUnsupported (the record has a newer version), kCorrupt.
template <Record T>
Result<DecodedRecord<T>> DecodeRecord(std::string_view bytes) {
  const auto version = static_cast<std::uint8_t>(bytes.empty() ? '\0' : bytes.front());
  if (version == 0) return Error(Errc::kCorrupt, "the record has no version");
  if (version > T::kRecordVersion) {
    return Error(Errc::kUnsupported, "the record has version " + std::to_string(version) +
                                         ", which a newer Posthorn wrote; upgrade this node");
  }
  DecodedRecord<T> decoded;
  FieldReader in(bytes.substr(1));
  const auto get_if_present = [&in](auto& field) {
    if (in.remaining() > 0) in.Get(field);
  };
  std::apply([&](auto&... field) { (get_if_present(field), ...); }, Fields(decoded.record));
  if (!in.ok()) return Error(Errc::kCorrupt, "the record cannot be decoded");
  decoded.unknown_fields = in.Rest();
  return decoded;
}

}  // namespace base
