#include "admin/api/visible_audit.h"

#include <algorithm>
#include <string_view>
#include <utility>
#include <vector>

#include <boost/json/parse.hpp>
#include <boost/json/serialize.hpp>
#include <fmt/ranges.h>

#include "admin/accounts/audited_change.h"
#include "admin/accounts/parts.h"
#include "admin/control/json_values.h"
#include "admin/trace/trace_json.h"
#include "base/text.h"

namespace admin::api {
namespace {

namespace json = boost::json;
using async::Task;
using base::Result;

constexpr std::string_view kMaskedAddress = "(hidden)";

// The log has addresses as they were typed, perhaps with a display name.
bool NamesOtherDomain(const MailViewer& viewer, std::string_view text) {
  while (text.contains('@')) {
    text.remove_prefix(text.find('@') + 1);
    const auto domain = CanonicalDomainName(std::string(text.substr(0, text.find_first_of(" \t\r\n>,;\"()"))));
    if (domain && viewer.IsOtherDomain(*domain)) return true;
  }
  return false;
}

void MaskOtherDomains(const MailViewer& viewer, json::value* value) {
  if (value->is_string() && NamesOtherDomain(viewer, value->get_string())) *value = kMaskedAddress;
  if (value->is_array()) {
    for (json::value& element : value->get_array()) MaskOtherDomains(viewer, &element);
  }
  if (value->is_object()) {
    for (json::key_value_pair& member : value->get_object()) MaskOtherDomains(viewer, &member.value());
  }
}

// Details that are cut off may end within an address, so they are hidden as a whole.
std::string MaskedDetails(const MailViewer& viewer, const std::string& details) {
  if (details.empty()) return {};
  json::error_code is_cut_off;
  json::value arguments = json::parse(details, is_cut_off);
  if (is_cut_off) return std::string(kMaskedAddress);
  MaskOtherDomains(viewer, &arguments);
  return json::serialize(arguments);
}

std::string MaskedTarget(const MailViewer& viewer, std::string_view target) {
  std::vector<std::string_view> words;
  while (!target.empty()) {
    const std::string_view word = base::TakeUntil(&target, ' ');
    words.push_back(NamesOtherDomain(viewer, word) ? kMaskedAddress : word);
  }
  return fmt::format("{}", fmt::join(words, " "));
}

// An entry is about the account that had the address at its time.
Task<Result<bool>> SeesTargetOf(MailViewer* viewer, const json::object* entry) {
  const std::string target = StringIn(*entry, "target");
  const std::string subject = target.substr(0, target.find(' ', target.find('@')));
  Result<std::string> address = CanonicalAddress(subject);
  if (!address) co_return !NamesOtherDomain(*viewer, subject);
  co_return co_await viewer->SeesOwner(*std::move(address), TracedTime(*entry));
}

bool IsForAdministratorsOnly(const op::Operation* operation) {
  return operation != nullptr &&
         std::ranges::none_of(operation->routes, [](const op::Route& route) { return route.level < op::kAdmin; });
}

}  // namespace

Task<Result<json::array>> CutAuditEntriesDown(const CommandTable* table, MailViewer* viewer, json::array entries,
                                              std::string text) {
  json::array shown;
  for (json::value& row : entries) {
    json::object& entry = row.as_object();
    ASSIGN_OR_CO_RETURN(const bool is_seen, co_await SeesTargetOf(viewer, &entry));
    const std::string action = StringIn(entry, "action");
    const std::string details = StringIn(entry, "details");
    // Even a masked address would tell of a setting that no route shows, such as an archive in another domain.
    if (!is_seen || (IsForAdministratorsOnly(table->Find(action)) && NamesOtherDomain(*viewer, details))) continue;
    const accounts::AuditEntry masked{.action = action,
                                      .target = MaskedTarget(*viewer, StringIn(entry, "target")),
                                      .details = MaskedDetails(*viewer, details)};
    entry["target"] = masked.target;
    entry["details"] = masked.details;
    if (entry.contains("change")) entry["change"] = AuditedChange::Of(masked).Describe();
    // The error was worded for the entry's actor, who may know of legal holds and of other domains.
    if (entry.contains("error")) entry["error"] = "it has failed; an administrator can see why";
    if (HasAuditedText(entry, text)) shown.push_back(std::move(row));
  }
  co_return shown;
}

}  // namespace admin::api
