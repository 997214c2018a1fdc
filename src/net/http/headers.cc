#include "net/http/headers.h"

#include <algorithm>
#include <charconv>
#include <utility>

#include "base/text.h"
#include "mail/ascii.h"

namespace net::http {
namespace {

auto IsNamed(std::string_view name) {
  return [name](const Headers::Field& field) { return mail::EqualsIgnoreCase(field.name, name); };
}

double WeightIn(std::string_view parameters) {
  double weight = 1;
  while (!parameters.empty()) {
    const std::string_view parameter = mail::Trim(base::TakeUntil(&parameters, ';'));
    if (!mail::StartsWithIgnoreCase(parameter, "q=")) continue;
    std::from_chars(parameter.data() + 2, parameter.data() + parameter.size(), weight);
  }
  return weight >= 0 && weight <= 1 ? weight : 0;
}

}  // namespace

void Headers::Add(std::string_view name, std::string_view value) {
  fields_.push_back({std::string(name), std::string(value)});
}

void Headers::Set(std::string_view name, std::string_view value) {
  // The copy comes first, because the arguments may point into a field that is erased.
  Field field{std::string(name), std::string(value)};
  std::erase_if(fields_, IsNamed(field.name));
  fields_.push_back(std::move(field));
}

void Headers::Append(const Headers& other) {
  fields_.insert(fields_.end(), other.begin(), other.end());
}

std::string_view Headers::Get(std::string_view name) const {
  const auto found = std::ranges::find_if(fields_, IsNamed(name));
  return found == fields_.end() ? std::string_view() : std::string_view(found->value);
}

std::size_t Headers::Count(std::string_view name) const {
  return static_cast<std::size_t>(std::ranges::count_if(fields_, IsNamed(name)));
}

std::vector<std::string_view> Headers::Tokens(std::string_view name) const {
  std::vector<std::string_view> tokens;
  for (const Field& field : fields_) {
    if (!IsNamed(name)(field)) continue;
    for (std::string_view rest = field.value; !rest.empty();) tokens.push_back(mail::Trim(base::TakeUntil(&rest, ',')));
  }
  return tokens;
}

double AcceptWeight(std::string_view field, std::string_view media_type) {
  double weight = 0;
  while (!field.empty()) {
    const std::string_view range = mail::Trim(base::TakeUntil(&field, ','));
    if (HasMediaType(range, media_type)) weight = std::max(weight, WeightIn(range));
  }
  return weight;
}

bool HasMediaType(std::string_view field, std::string_view media_type) {
  return mail::EqualsIgnoreCase(mail::Trim(base::TakeUntil(&field, ';')), media_type);
}

}  // namespace net::http
