#include "admin/trace/trace_view.h"

#include <algorithm>
#include <functional>
#include <iterator>
#include <set>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "accounts/archive/domain_archives.h"
#include "accounts/site.h"
#include "admin/control/json_values.h"
#include "admin/trace/attempt_json.h"
#include "admin/trace/trace_json.h"
#include "async/turn.h"
#include "mail/ascii.h"
#include "mail/delivery_status.h"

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

// The address by which the sender has reached this recipient.
std::string NamedAddressOf(const json::value& recipient) {
  const std::string original = StringIn(recipient.as_object(), "original");
  return original.empty() ? AddressOfRow(recipient) : mail::FromXtext(original.substr(original.find(';') + 1));
}

std::set<std::string> AddressesOfMail(const json::object& mail) {
  std::set<std::string> addresses{SendingAccountOf(mail), StringIn(mail, "sender")};
  for (const std::string_view name : {"recipients", "aliases"}) {
    for (const json::value& row : ListIn(mail, name)) addresses.insert(AddressOfRow(row));
  }
  for (const json::value& event : ListIn(mail, "events")) {
    for (const json::value& row : ListIn(event.as_object(), "accounts")) addresses.insert(AddressOfRow(row));
  }
  return addresses;
}

std::set<std::string> ArchivesOfMail(const routing::AddressBook& book, const std::set<std::string>& addresses) {
  std::set<std::string> archives;
  for (const std::string& address : addresses) {
    for (std::string& archive : book.ArchivesOf(accounts::DomainOf(address))) archives.insert(std::move(archive));
  }
  return archives;
}

// Somebody else's folders and rules are private, and a discard looks like a delivery, as in a DSN.
void HideFiling(const std::set<std::string>& seen, json::value* value) {
  json::object& row = value->as_object();
  queue::Attempt attempt = AttemptIn(row);
  if (seen.contains(AddressOfRow(*value)))
    return SetAttempt(SeenBy(std::move(attempt), queue::Reader::kRecipient), mail::Form::kTyped, &row);
  // A mail that went to the INBOX without the queue has no answer, and must not differ from one that went to Junk.
  if (attempt.answer.empty() && StringIn(row, "now") == "delivered") attempt.filing = queue::Filing::kInbox;
  attempt = SeenBy(std::move(attempt), queue::Reader::kSender);
  SetAttempt(attempt, mail::Form::kTyped, &row);
  if (attempt.hold.has_value() && row.contains("hold")) row["hold"] = ToString(*attempt.hold);
  for (const std::string_view name : {"now", "state"}) {
    if (StringIn(row, name) == "discarded") row[name] = "delivered";
  }
}

json::object ExpandedRow(std::string_view name) {
  return {{"address", JsonText(name)}, {"attempts", 0}, {"now", "expanded"}};
}

bool CutMailDown(json::object* mail, const std::set<std::string>& seen, const std::set<std::string>& archives) {
  const bool is_sender = seen.contains(SendingAccountOf(*mail));
  std::set<std::string> shown;
  const bool has_recipient = KeepOnly(mail, "recipients", [&](json::value* row) {
    const std::string address = AddressOfRow(*row);
    const std::string named = NamedAddressOf(*row);
    const std::optional<mail::Role> role = TracedRole(row->as_object());
    const bool is_visible =
        is_sender && !(role ? mail::RulesOf(*role).is_hidden_from_sender : archives.contains(address));
    if (!seen.contains(address)) row->as_object().erase("role");
    row->as_object().erase("replaced_by");
    if (seen.contains(address) || (is_visible && named == address)) {
      shown.insert(address);
      HideFiling(seen, row);
      return true;
    }
    // A user is told that a policy copies her mail, but not who gets it.
    if (is_sender && role == mail::Role::kPolicyCopy) {
      *row = ExpandedRow("Copy of sent mail");
      return true;
    }
    if (is_visible) *row = ExpandedRow(named);
    return is_visible && shown.insert(named).second;
  });
  const auto is_shown = [&](json::value* row) {
    if (row->is_object()) HideFiling(seen, row);
    return shown.contains(AddressOfRow(*row)) || seen.contains(AddressOfRow(*row));
  };
  if (!is_sender) KeepOnly(mail, "aliases", is_shown);
  KeepOnly(mail, "events", [&](json::value* event) {
    // Only those who see a list learn which of its moderators has decided.
    const auto is_seen = [&seen](const json::value& row) { return seen.contains(AddressOfRow(row)); };
    if (std::ranges::none_of(ListIn(event->as_object(), "accounts"), is_seen)) event->as_object().erase("by");
    return KeepOnly(&event->as_object(), "recipients", is_shown) && KeepOnly(&event->as_object(), "accounts", is_shown);
  });
  return has_recipient;
}

// A recipient learns the addresses that a mail was sent with, but not whose login or rule has sent it, nor from where.
void HideSendingAccount(const std::set<std::string>& seen, json::object* mail) {
  const std::string account = SendingAccountOf(*mail);
  if (account.empty()) return;
  // The client of a rule's mail is that of the mail which has set the rule off.
  if (!seen.contains(StringIn(*mail, "account"))) {
    mail->erase("helo");
    // The empty text still tells the mail from the server's own notices, which have no client.
    if (mail->contains("client_ip")) (*mail)["client_ip"] = "";
  }
  if (seen.contains(account) || account == StringIn(*mail, "sender") || account == StringIn(*mail, "header_from"))
    return;
  mail->erase("account");
  mail->erase("rule_of");
}

// The copies for the members of a list go out with the list's bounce address, which their author does not know.
void HideBounceAddress(const std::set<std::string>& seen, json::object* mail) {
  const std::string sender = StringIn(*mail, "sender");
  const auto is_expanded = [](const json::value& row) { return StringIn(row.as_object(), "now") == "expanded"; };
  if (!seen.contains(sender) && sender != StringIn(*mail, "header_from") &&
      std::ranges::all_of(ListIn(*mail, "recipients"), is_expanded))
    mail->erase("sender");
}

// Only the sender and the recipient learn through which alias or list of another domain a mail has come.
void HideForeignAliases(const MailViewer& viewer, base::WallTime time, json::object* mail) {
  for (json::value& row : mail->at("recipients").as_array()) {
    const std::string domain = mail::LowerAscii(accounts::DomainOf(NamedAddressOf(row)));
    if (!viewer.IsOtherDomain(domain)) continue;
    if (viewer.AccountAddressOf(AddressOfRow(row), time) != viewer.own_address()) row.as_object().erase("original");
  }
}

}  // namespace

std::string SendingAccountOf(const json::object& mail) {
  return StringIn(mail, mail.contains("rule_of") ? "rule_of" : "account");
}

async::Task<base::Result<std::vector<VisibleMail>>> CutMailsDown(json::array mails, MailViewer* viewer) {
  std::vector<VisibleMail> visible;
  const std::set<std::string> domain_archives = accounts::ArchivesOfAllDomains(*viewer->site());
  async::Turn turn;
  for (json::value& row : mails) {
    VisibleMail one{.mail = std::move(row.as_object()), .seen = {}};
    // A mail whose arrival is no longer kept has the time 0, and so belongs to the earliest owner that is known.
    const base::WallTime time = TracedTime(one.mail);
    const std::set<std::string> addresses = AddressesOfMail(one.mail);
    for (const std::string& address : addresses) {
      if (turn.IsOver()) co_await turn.Pass();
      ASSIGN_OR_CO_RETURN(const bool is_seen, co_await viewer->SeesAddress(address, time));
      if (is_seen) one.seen.insert(address);
    }
    std::set<std::string> archives = ArchivesOfMail(*viewer->site()->addresses(), addresses);
    // A copy never stands alone, so a sender still sees the mail that she has addressed only to such an archive.
    const auto is_other = [&](const json::value& recipient) {
      return !domain_archives.contains(AddressOfRow(recipient)) && !archives.contains(AddressOfRow(recipient));
    };
    if (std::ranges::any_of(ListIn(one.mail, "recipients"), is_other))
      std::ranges::set_intersection(addresses, domain_archives, std::inserter(archives, archives.end()));
    if (!CutMailDown(&one.mail, one.seen, archives)) continue;
    if (!one.seen.contains(SendingAccountOf(one.mail))) HideForeignAliases(*viewer, time, &one.mail);
    HideSendingAccount(one.seen, &one.mail);
    HideBounceAddress(one.seen, &one.mail);
    visible.push_back(std::move(one));
  }
  co_return visible;
}

}  // namespace admin::api
