#include "admin/control/arguments.h"

#include <algorithm>

#include <boost/json/value.hpp>
#include <fmt/format.h>

#include "accounts/role.h"
#include "mail/address/address.h"
#include "mail/text/typed_text.h"

namespace admin {

namespace json = boost::json;

std::string NameOf(const Caller& caller) {
  if (!caller.actor.empty()) return caller.actor;
  return fmt::format("uid {}", caller.user_id);
}

base::Result<std::uint64_t> NumberIn(const json::object& members, std::string_view name, std::uint64_t max) {
  const json::value* const value = members.if_contains(name);
  if (value == nullptr) return std::uint64_t{0};
  // Whole numbers that fit are parsed as int64, whatever their sign.
  const std::int64_t* const number = value->if_int64();
  if (number == nullptr || *number < 0 || static_cast<std::uint64_t>(*number) > max) {
    return base::Error(base::Errc::kInvalid, fmt::format("\"{}\" must be a whole number from 0 to {}", name, max));
  }
  return static_cast<std::uint64_t>(*number);
}

base::Result<std::string> Arguments::Text(std::string_view name, std::size_t bytes_max) const {
  if (!members_.contains(name)) {
    return base::Error(base::Errc::kInvalid, fmt::format("the argument \"{}\" is missing; give it as a string", name));
  }
  return OptionalText(name, bytes_max);
}

base::Result<std::string> Arguments::OptionalText(std::string_view name, std::size_t bytes_max) const {
  const json::value* const value = members_.if_contains(name);
  if (value == nullptr) return std::string();
  const json::string* const text = value->if_string();
  if (text == nullptr) {
    return base::Error(base::Errc::kInvalid, fmt::format("the argument \"{}\" must be a string", name));
  }
  if (text->size() > bytes_max || text->find('\0') != json::string::npos) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("the argument \"{}\" must have at most {} bytes and no NUL", name, bytes_max));
  }
  return std::string(text->begin(), text->end());
}

base::Result<std::string> Arguments::SoughtAddress(std::string_view name, std::size_t bytes_max) const {
  ASSIGN_OR_RETURN(const std::string typed, OptionalText(name, bytes_max));
  std::string text = mail::TypedAddress(typed);
  // Without it more would be found, and removed, than was meant.
  if (text.empty() && !typed.empty()) {
    return base::Error(base::Errc::kInvalid, fmt::format("the argument \"{}\" has no address", name));
  }
  if (text.starts_with("*@")) text.erase(0, 1);
  if (text.starts_with('@')) {
    const auto domain = mail::CanonicalDomain(std::string_view(text).substr(1), {.utf8 = true, .underscores = true});
    return domain ? "@" + *domain : text;
  }
  const auto address = mail::Address::Parse(text, mail::kStoredAddress);
  return address ? address->ToString() : text;
}

base::Result<std::vector<std::string>> Arguments::Texts(std::string_view name, std::size_t count_max,
                                                        std::size_t bytes_max) const {
  std::vector<std::string> texts;
  const json::value* const value = members_.if_contains(name);
  if (value == nullptr) return texts;
  if (!value->is_array() || value->get_array().size() > count_max) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("the argument \"{}\" must be a list of at most {} strings", name, count_max));
  }
  for (const json::value& element : value->get_array()) {
    ASSIGN_OR_RETURN(texts.emplace_back(), Arguments(json::object{{name, element}}).Text(name, bytes_max));
  }
  return texts;
}

base::Result<std::vector<std::string>> Arguments::Domains(std::string_view name) const {
  ASSIGN_OR_RETURN(std::vector<std::string> domains, Texts(name, accounts::Role::kDomainsMax, kArgumentBytesMax));
  for (std::string& domain : domains) {
    ASSIGN_OR_RETURN(domain, mail::CanonicalDomain(mail::TypedAddress(domain), {.utf8 = true}));
  }
  std::ranges::sort(domains);
  domains.erase(std::ranges::unique(domains).begin(), domains.end());
  return domains;
}

base::Result<std::vector<Arguments>> Arguments::Objects(std::string_view name, std::size_t count_max) const {
  const json::value* const value = members_.if_contains(name);
  const json::array* const list = value == nullptr ? nullptr : value->if_array();
  if (list == nullptr || list->size() > count_max || !std::ranges::all_of(*list, &json::value::is_object)) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("the argument \"{}\" must be a list of at most {} objects", name, count_max));
  }
  std::vector<Arguments> objects;
  for (const json::value& element : *list) objects.emplace_back(element.get_object());
  return objects;
}

base::Result<std::uint32_t> Arguments::Count(std::string_view name, std::uint32_t fallback, std::uint32_t max) const {
  const json::value* const value = members_.if_contains(name);
  if (value == nullptr) return fallback;
  // Parsed numbers are int64, but those of a caller in this process may be unsigned.
  boost::json::error_code error;
  const auto number = value->to_number<std::uint32_t>(error);
  if (error || value->is_double() || number < 1 || number > max) {
    return base::Error(base::Errc::kInvalid,
                       fmt::format("the argument \"{}\" must be a whole number from 1 to {}", name, max));
  }
  return number;
}

base::Result<bool> Arguments::Flag(std::string_view name) const {
  const json::value* const value = members_.if_contains(name);
  if (value == nullptr) return false;
  const bool* const flag = value->if_bool();
  if (flag == nullptr) {
    return base::Error(base::Errc::kInvalid, fmt::format("the argument \"{}\" must be true or false", name));
  }
  return *flag;
}

}  // namespace admin
