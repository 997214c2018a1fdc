#include "admin/operations/operation.h"

#include <algorithm>
#include <utility>

#include <boost/json/array.hpp>
#include <boost/json/serialize.hpp>
#include <fmt/format.h>

#include "admin/control/json_values.h"

namespace admin::op {
namespace {

namespace json = boost::json;

// A batch is summed up: "250 accounts, a@example.org to z@example.org".
std::string AuditTextOf(std::string_view name, const json::value* value) {
  if (value == nullptr) return "";
  if (value->is_string()) return std::string(value->get_string());
  if (value->is_int64()) return std::to_string(value->get_int64());
  const json::array* const list = value->if_array();
  if (list == nullptr || list->empty()) return "";
  if (list->front().is_string()) return json::serialize(*list);
  if (!list->front().is_object() || !list->back().is_object()) return "";
  return fmt::format("{} {}, {} to {}", list->size(), name, StringIn(list->front().get_object(), "address"),
                     StringIn(list->back().get_object(), "address"));
}

// Removes the text up to the end of the next "{name}", and returns that name.
std::string_view TakePlaceholder(std::string_view* text) {
  const std::size_t open = text->find('{');
  const std::string_view name = text->substr(open + 1, text->find('}') - open - 1);
  text->remove_prefix(open + name.size() + 2);
  return name;
}

std::string FillInArguments(std::string_view text, const Arguments& given) {
  std::string filled;
  while (text.contains('{')) {
    filled += text.substr(0, text.find('{'));
    const std::string_view argument = TakePlaceholder(&text);
    filled += AuditTextOf(argument, given.members().if_contains(argument));
  }
  return filled += text;
}

std::string_view NameOfScope(Scope scope) {
  switch (scope) {
    case kNoAddress:
      return "";
    case kAccount:
    case kPeer:
    case kTraced:
    case kDomain:
    case kDomains:
    case kViewer:
      return "subject";
    case kCompared:
      return "compared";
    case kReceivesMail:
    case kMembers:
      return "receives-mail";
    case kSentAs:
      return "sent-as";
    case kGetsCopies:
      return "gets-copies";
    case kGetsRights:
      return "gets-rights";
  }
  std::unreachable();
}

}  // namespace

const Argument* Operation::Find(std::string_view argument) const {
  const auto found = std::ranges::find(arguments, argument, &Argument::name);
  return found == arguments.end() ? nullptr : &*found;
}

const Argument* Operation::Find(Scope scope) const {
  const auto found = std::ranges::find(arguments, scope, &Argument::scope);
  return found == arguments.end() ? nullptr : &*found;
}

base::Result<> Operation::Validate() const {
  const auto wrong = [this](const char* what) {
    return base::Error(base::Errc::kInvalid, fmt::format("{}: {}", name, what));
  };
  const bool has_account = Find(kAccount) != nullptr || Find(kTraced) != nullptr;
  const bool has_scope = has_account || Find(kDomain) != nullptr || Find(kDomains) != nullptr ||
                         Find(kViewer) != nullptr ||
                         std::ranges::any_of(arguments, [](const Argument& one) { return one.of_entry != nullptr; });
  const bool has_checked_use = std::ranges::any_of(
      arguments, [](const Argument& one) { return IsManagedPeer(one.scope) || one.scope == kMembers; });
  for (const Route& route : routes) {
    if (result == nullptr) return wrong("a route needs a declared result");
    if (route.level < kAdmin && !has_scope) return wrong("a route for a lower role needs an argument with a scope");
    if (route.own_account != 0 && !has_account) return wrong("a route for the own account needs its address");
    if ((route.own_account & (kOrTeamReader | kOrTeamSender | kOrListOwner)) != 0 && has_checked_use)
      return wrong("a route for members or owners cannot have an address that needs a role");
    for (std::string_view path = route.path; path.contains('{');) {
      if (Find(TakePlaceholder(&path)) == nullptr) return wrong("the path names an unknown argument");
    }
  }
  for (std::string_view text = audit.text; text != Audit().text && text.contains('{');) {
    const Argument* const shown = Find(TakePlaceholder(&text));
    if (shown == nullptr || (shown->is_secret && shown->of_entry == nullptr))
      return wrong("the audit text names a secret or an unknown argument");
  }
  if (!notice.text.empty() && Find(kAccount) == nullptr) return wrong("a notice needs an account");
  for (std::string_view text = notice.text; text.contains('{');) {
    const Argument* const shown = Find(TakePlaceholder(&text));
    if (shown == nullptr || shown->is_secret) return wrong("the notice names a secret or an unknown argument");
  }
  return {};
}

std::string Operation::AuditTarget(const Arguments& given) const {
  return audit.make_text != nullptr ? audit.make_text(given) : FillInArguments(audit.text, given);
}

std::string Operation::NoticeText(const Arguments& given) const {
  return FillInArguments(notice.text, given);
}

std::string Operation::AuditDetails(const Arguments& given) const {
  json::object members = given.members();
  for (const Argument& argument : arguments) {
    if (argument.is_secret) members.erase(argument.name);
  }
  return members.empty() ? std::string() : json::serialize(members);
}

bool Operation::IsDryRun(const Arguments& given) const {
  return std::ranges::any_of(
      arguments, [&given](const Argument& one) { return one.is_dry_run && given.Flag(one.name).value_or(false); });
}

json::object Operation::SchemaOfArguments(json::object* schemas) const {
  json::object properties;
  json::array required;
  for (const Argument& argument : arguments) {
    json::object schema = SchemaOf(argument.type, schemas);
    if (!argument.help.empty()) schema["description"] = argument.help;
    if (argument.type.kind == Type::Kind::kInteger && argument.type.list_depth == 0) schema["minimum"] = argument.min;
    if (argument.max != 0 && argument.max < INT32_MAX) schema["maximum"] = argument.max;
    if (argument.fallback != 0) schema["default"] = argument.fallback;
    if (argument.scope != kNoAddress) schema["x-use"] = NameOfScope(argument.scope);
    if (argument.is_password) schema["format"] = "password";
    if (argument.is_required) required.emplace_back(argument.name);
    properties[argument.name] = std::move(schema);
  }
  return {{"type", "object"}, {"properties", std::move(properties)}, {"required", std::move(required)}};
}

}  // namespace admin::op
