#include "admin/operations/request.h"

#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "base/check.h"

namespace admin::op {

template <class T>
T Request::Take(base::Result<T> read) {
  if (read) return *std::move(read);
  if (status_) status_ = std::move(read).error();
  return T();
}

bool Request::Declare(const Argument& argument) {
  if (described_ != nullptr) described_->push_back(argument);
  was_last_given_ = given_.Has(argument.name);
  if (described_ == nullptr && argument.is_required && !was_last_given_ && status_) {
    const bool is_text = argument.type.kind == Type::Kind::kString && argument.type.list_depth == 0;
    status_ = base::Error(base::Errc::kInvalid, fmt::format("the argument \"{}\" is missing{}", argument.name,
                                                            is_text ? "; give it as a string" : ""));
  }
  return was_last_given_;
}

std::string Request::ReadText(const Argument& argument, std::size_t bytes_max) {
  return Declare(argument) ? Take(given_.Text(argument.name, bytes_max)) : "";
}

std::string Request::OptionalText(Label label, std::size_t bytes_max) {
  return ReadText({label, kText}, bytes_max);
}

std::string Request::Word(Label label, std::string_view choices, std::size_t bytes_max) {
  return ReadText({label, OneOf(choices)}, bytes_max);
}

std::vector<std::string> Request::Texts(Label label, std::size_t count_max, Type element, std::size_t bytes_max) {
  Declare({label, List(element)});
  return Take(given_.Texts(label.name, count_max, bytes_max));
}

bool Request::Flag(Label label) {
  return Declare({label, kBool}) && Take(given_.Flag(label.name));
}

bool Request::DryRun(Label label) {
  const bool is_on = Flag(label);
  if (described_ != nullptr) described_->back().is_dry_run = true;
  return is_on;
}

std::uint32_t Request::Count(Label label, std::uint32_t fallback, std::uint32_t max) {
  Declare({label, kInteger, Scope::kNoAddress, 1, max, fallback});
  return Take(given_.Count(label.name, fallback, max));
}

std::uint64_t Request::Number(Label label, std::uint64_t max) {
  Declare({label, kInteger, Scope::kNoAddress, 0, max});
  return Take(NumberIn(given_.members(), label.name, max));
}

std::uint64_t Request::Size(Label label) {
  const std::uint64_t bytes = Number(label);
  if (described_ != nullptr) described_->back().is_size = true;
  return bytes;
}

std::string Request::Limit(Label label) {
  constexpr std::size_t kDigitsMax = 20;
  const boost::json::value value = Value(label, Type(Type::Kind::kLimit));
  return value.is_number() ? boost::json::serialize(value) : Take(given_.OptionalText(label.name, kDigitsMax));
}

std::uint64_t Request::Body(const char* meaning) {
  return Number({kBodyBytesArgument, meaning}, kRequestBodyBytesMax);
}

boost::json::value Request::Value(Label label, Type type, Scope scope) {
  // The HTTP API does not look into such a value, so its addresses must be allowed anywhere.
  CHECK(scope == Scope::kNoAddress || scope == Scope::kCompared || scope == Scope::kReceivesMail);
  return Declare({label, type, scope}) ? given_.members().at(label.name) : boost::json::value();
}

std::vector<Arguments> Request::Entries(Label label, std::size_t count_max, const Shape& shape,
                                        std::vector<Argument> (*of_entry)()) {
  Argument argument{Required(Secret(label)), List(shape)};
  argument.of_entry = of_entry;
  return Declare(argument) ? Take(given_.Objects(label.name, count_max)) : std::vector<Arguments>();
}

ScopedAddress Request::OptionalAddress(Label label, Scope scope, std::size_t bytes_max) {
  CHECK(scope != Scope::kNoAddress);
  return ScopedAddress(ReadText({label, kText, scope}, bytes_max));
}

ScopedAddress Request::SoughtAddress(Label label, Scope scope, std::size_t bytes_max) {
  CHECK(scope != Scope::kNoAddress);
  Declare({label, kText, scope});
  return ScopedAddress(Take(given_.SoughtAddress(label.name, bytes_max)));
}

std::vector<ScopedAddress> Request::Addresses(Label label, Scope scope, std::size_t count_max) {
  // The HTTP API checks a list of addresses only by their use.
  CHECK(scope >= Scope::kCompared);
  std::vector<ScopedAddress> addresses;
  Declare({label, List(kText), scope});
  for (std::string& text : Take(given_.Texts(label.name, count_max, kArgumentBytesMax)))
    addresses.push_back(ScopedAddress(std::move(text)));
  return addresses;
}

std::string Request::Domain(Label label) {
  return ReadText({label, kText, Scope::kDomain}, kArgumentBytesMax);
}

std::vector<std::string> Request::Domains(Label label) {
  Declare({label, kTexts, Scope::kDomains});
  return Take(given_.Domains(label.name));
}

accounts::Role Request::CallerRole() {
  const Label label{"viewer", "Show only what this role may see: its name, then its domains. The API sets it"};
  Declare({label, kTexts, Scope::kViewer});
  const std::vector<std::string> words =
      Take(given_.Texts(label.name, accounts::Role::kDomainsMax + 1, kArgumentBytesMax));
  if (words.empty()) return {.level = accounts::Level::kAdministrator};
  return Take(accounts::Role::Parse(words.front(), {words.begin() + 1, words.end()}));
}

}  // namespace admin::op
