#include "jmap/proto/object_reader.h"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "base/utf8.h"

namespace jmap {

const json::value* ObjectReader::Value(std::string_view name) {
  const auto* const member = object_->find(name);
  if (member == object_->end()) return nullptr;
  is_read_[static_cast<std::size_t>(member - object_->begin())] = true;
  return member->value().is_null() ? nullptr : &member->value();
}

const json::value* ObjectReader::ValueOfKind(std::string_view name, json::kind kind, std::string_view why) {
  const json::value* const value = Value(name);
  if (value == nullptr || value->kind() == kind) return value;
  Reject(name, why);
  return nullptr;
}

std::optional<bool> ObjectReader::Bool(std::string_view name) {
  RefuseNull(name);
  const json::value* const value = ValueOfKind(name, json::kind::bool_, "must be true or false");
  return value == nullptr ? std::nullopt : std::optional(value->get_bool());
}

std::optional<std::int64_t> ObjectReader::Int(std::string_view name) {
  RefuseNull(name);
  const json::value* const value = Value(name);
  if (value == nullptr) return std::nullopt;
  const std::optional<std::int64_t> number = IntOf(*value);
  if (!number) Reject(name, "must be a whole number");
  return number;
}

std::optional<std::uint64_t> ObjectReader::UnsignedInt(std::string_view name) {
  const json::value* const value = Value(name);
  if (value == nullptr) return std::nullopt;
  if (const std::int64_t number = IntOf(*value).value_or(-1); number >= 0) return static_cast<std::uint64_t>(number);
  Reject(name, "must be a whole number, and not negative");
  return std::nullopt;
}

std::optional<std::string> ObjectReader::String(std::string_view name) {
  const json::value* const value = ValueOfKind(name, json::kind::string, "must be a string");
  return value == nullptr ? std::nullopt : std::optional<std::string>(value->get_string());
}

std::optional<std::vector<std::string>> ObjectReader::Strings(std::string_view name) {
  const json::array* const array = Array(name);
  if (array == nullptr) return std::nullopt;
  std::vector<std::string> texts;
  texts.reserve(array->size());
  for (const json::value& item : *array) {
    if (!item.is_string()) {
      Reject(name, "must have only strings");
      return std::nullopt;
    }
    texts.emplace_back(item.get_string());
  }
  return texts;
}

std::optional<std::string> ObjectReader::Id(std::string_view name) {
  std::optional<std::string> id = String(name);
  if (!id || IsIdOrReference(*id)) return id;
  Reject(name, "must be an id");
  return std::nullopt;
}

std::optional<std::vector<std::string>> ObjectReader::Ids(std::string_view name) {
  std::optional<std::vector<std::string>> ids = Strings(name);
  if (!ids || std::ranges::all_of(*ids, IsIdOrReference)) return ids;
  Reject(name, "must have only ids");
  return std::nullopt;
}

std::optional<std::chrono::sys_seconds> ObjectReader::UtcDate(std::string_view name) {
  const std::optional<std::string> text = String(name);
  if (!text) return std::nullopt;
  const std::optional<std::chrono::sys_seconds> time = ParseUtcDate(*text);
  if (!time) Reject(name, "must be a date such as 2026-10-30T06:12:00Z");
  return time;
}

const json::object* ObjectReader::Object(std::string_view name) {
  const json::value* const value = ValueOfKind(name, json::kind::object, "must be an object");
  return value == nullptr ? nullptr : &value->get_object();
}

const json::array* ObjectReader::Array(std::string_view name) {
  const json::value* const value = ValueOfKind(name, json::kind::array, "must be an array");
  return value == nullptr ? nullptr : &value->get_array();
}

void ObjectReader::Require(std::string_view name) {
  const json::value* const value = object_->if_contains(name);
  if (value == nullptr || value->is_null()) Reject(name, "is required");
}

void ObjectReader::RefuseNull(std::string_view name) {
  const json::value* const value = object_->if_contains(name);
  if (value != nullptr && value->is_null()) Reject(name, "must not be null");
}

void ObjectReader::Reject(std::string_view name, std::string_view why) {
  constexpr std::size_t kListedMax = 100;
  constexpr std::size_t kNameBytesMax = 255;
  name = base::CutText(name, kNameBytesMax);
  if (rejected_.empty()) first_mistake_ = fmt::format("{} {}", name, why);
  if (rejected_.size() < kListedMax && std::ranges::count(rejected_, name) == 0) rejected_.emplace_back(name);
}

void ObjectReader::RejectUnread() {
  for (std::size_t i = 0; i < is_read_.size(); ++i) {
    if (!is_read_[i]) Reject(object_->begin()[i].key(), "is not allowed here");
  }
}

Outcome<> ObjectReader::Finish() {
  RejectUnread();
  if (rejected_.empty()) return {};
  return InvalidArguments(first_mistake_);
}

Outcome<> ObjectReader::FinishRecord() {
  RejectUnread();
  if (rejected_.empty()) return {};
  return InvalidProperties(rejected_, first_mistake_);
}

}  // namespace jmap
