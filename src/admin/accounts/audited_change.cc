#include "admin/accounts/audited_change.h"

#include <algorithm>
#include <array>
#include <string_view>

#include <boost/json/parse.hpp>
#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/json_values.h"
#include "mail/ascii.h"

namespace admin {
namespace {

namespace json = boost::json;

// The arguments by which an operation adds and removes members.
struct MemberArguments {
  std::string_view action;
  std::string_view added;
  std::string_view removed;
};
constexpr auto kMemberArguments = std::to_array<MemberArguments>({{"list.manage", "add", "remove"},
                                                                  {"list.add", "members", "without"},
                                                                  {"list.remove", "", "members"},
                                                                  {"alias.add", "targets", "without"},
                                                                  {"alias.remove", "", "targets"}});

// The log also has the requests that were refused for their form.
std::vector<std::string> TextsOfArgument(const json::object& arguments, std::string_view name) {
  std::vector<std::string> texts;
  for (const json::value& one : ListIn(arguments, name)) {
    if (one.is_string()) texts.emplace_back(one.get_string());
  }
  return texts;
}

}  // namespace

AuditedChange AuditedChange::Of(const accounts::AuditEntry& entry) {
  json::error_code unreadable;
  const json::value details = json::parse(entry.details, unreadable);
  const json::object arguments = details.is_object() ? details.get_object() : json::object();
  AuditedChange change{.subject = StringIn(arguments, "address")};
  if (change.subject.empty()) change.subject = entry.target.substr(0, entry.target.find(' '));
  const auto* const names = std::ranges::find(kMemberArguments, entry.action, &MemberArguments::action);
  if (names == kMemberArguments.end()) return change;
  change.added = TextsOfArgument(arguments, names->added);
  change.removed = TextsOfArgument(arguments, names->removed);
  change.resubscribed = TextsOfArgument(arguments, "resubscribe");
  change.moderation = StringIn(arguments, "moderation");
  change.is_cut_off = unreadable && !entry.details.empty();
  return change;
}

std::string AuditedChange::Describe() const {
  if (is_cut_off) return "more members than the log can name";
  std::vector<std::string> parts;
  if (!added.empty()) parts.push_back(fmt::format("added {}", fmt::join(added, ", ")));
  if (!removed.empty()) parts.push_back(fmt::format("removed {}", fmt::join(removed, ", ")));
  if (!resubscribed.empty()) parts.push_back(fmt::format("resubscribed {}", fmt::join(resubscribed, ", ")));
  if (!moderation.empty()) parts.push_back("moderation: " + moderation);
  return fmt::format("{}", fmt::join(parts, "; "));
}

bool HasAuditedText(const json::object& row, std::string_view text) {
  return std::ranges::any_of(
      std::array{"actor", "source", "action", "summary", "target", "details"},
      [&row, text](const char* name) { return mail::LowerAscii(StringIn(row, name)).contains(text); });
}

}  // namespace admin
