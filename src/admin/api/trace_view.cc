#include "admin/api/trace_view.h"

#include <functional>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/site.h"
#include "admin/control/json_values.h"
#include "deliver/local/script_note.h"
#include "mail/address.h"
#include "mail/delivery_status.h"
#include "queue/delivery_log.h"

namespace admin::api {
namespace {

namespace json = boost::json;

// Keeps the elements of a member, if it is an array, for which `keeps` says so. False: none is left.
bool KeepOnly(json::object* object, std::string_view name, const std::function<bool(json::value*)>& keeps) {
  json::value* const member = object->if_contains(name);
  if (member == nullptr || !member->is_array()) return true;
  json::array kept;
  for (json::value& element : member->get_array()) {
    if (keeps(&element)) kept.push_back(std::move(element));
  }
  *member = std::move(kept);
  return !member->get_array().empty();
}

std::string AddressOfRow(const json::value& row) {
  return row.is_string() ? std::string(row.get_string()) : StringIn(row.as_object(), "address");
}

std::set<std::string> ArchivesOfMail(const TraceViewer& viewer, const json::object& mail) {
  std::vector<std::string> addresses{StringIn(mail, "account"), StringIn(mail, "sender")};
  for (const std::string_view name : {"recipients", "aliases"}) {
    if (!mail.contains(name)) continue;
    for (const json::value& row : mail.at(name).as_array()) addresses.push_back(AddressOfRow(row));
  }
  std::set<std::string> archives;
  for (const std::string& address : addresses) {
    for (std::string& archive : viewer.addresses->ArchivesOf(accounts::DomainOf(address)))
      archives.insert(std::move(archive));
  }
  return archives;
}

// Somebody else's folders and rules are private, and a discard looks like a delivery, as in a DSN.
void HideFiling(const TraceViewer& viewer, json::value* value) {
  json::object& row = value->as_object();
  if (viewer.Sees(AddressOfRow(*value))) return;
  const std::string answer = StringIn(row, "answer");
  if (answer == queue::AnswerOfMailbox(mail::Class::kSuspect)) row["answer"] = deliver::kDeliveredByScript;
  if (answer.contains(deliver::kScriptNoteStart)) row["answer"] = deliver::WithoutScriptNote(answer);
  for (const std::string_view name : {"now", "state"}) {
    if (StringIn(row, name) == "discarded") row[name] = "delivered";
  }
}

bool CutMailDown(json::object* mail, const TraceViewer& viewer) {
  const std::string account = StringIn(*mail, "account");
  const bool is_sender = !account.empty() && viewer.is_in_scope(account);
  const std::set<std::string> archives = ArchivesOfMail(viewer, *mail);
  std::set<std::string> shown;
  const bool has_recipient = KeepOnly(mail, "recipients", [&](json::value* row) {
    const std::string address = AddressOfRow(*row);
    const std::string original = StringIn(row->as_object(), "original");
    const std::string named = original.empty() ? address : mail::FromXtext(original.substr(original.find(';') + 1));
    const bool is_visible = is_sender && !archives.contains(address);
    if (viewer.Sees(address) || (is_visible && named == address)) {
      shown.insert(address);
      HideFiling(viewer, row);
      return true;
    }
    if (is_visible) *row = json::object{{"address", JsonText(named)}, {"attempts", 0}, {"now", "expanded"}};
    return is_visible && shown.insert(named).second;
  });
  const auto is_shown = [&](json::value* row) {
    if (row->is_object()) HideFiling(viewer, row);
    return shown.contains(AddressOfRow(*row)) || viewer.Sees(AddressOfRow(*row));
  };
  if (!is_sender) KeepOnly(mail, "aliases", is_shown);
  KeepOnly(mail, "events", [&](json::value* event) {
    return KeepOnly(&event->as_object(), "recipients", is_shown) && KeepOnly(&event->as_object(), "accounts", is_shown);
  });
  return has_recipient;
}

}  // namespace

bool TraceViewer::Sees(const std::string& text) const {
  const auto address = mail::Address::Parse(text, mail::kStoredAddress);
  const std::string account = address ? addresses->AccountOf(*address) : std::string();
  return !account.empty() && is_in_scope(account);
}

json::object CutTraceDown(json::object answer, const TraceViewer& viewer) {
  KeepOnly(&answer, "mails", [&viewer](json::value* mail) { return CutMailDown(&mail->as_object(), viewer); });
  return answer;
}

}  // namespace admin::api
