#include "admin/console/whereabouts.h"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <initializer_list>
#include <map>
#include <optional>
#include <ranges>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "admin/control/json_values.h"
#include "admin/queue/queue_json.h"
#include "admin/trace/attempt_json.h"
#include "admin/trace/trace_json.h"
#include "console/mail_preview.h"
#include "mail/header/warnings.h"

namespace admin {
namespace {

namespace json = boost::json;
using filter::FolderRole;

std::string ShownText(const json::object& row, std::string_view name) {
  return console::SingleSpaced(StringIn(row, name));
}

json::object RowOfTrace(const json::object& mail, std::string_view state) {
  return {{"state", state},
          {"time", StringIn(mail, "time")},
          {"subject", ShownText(mail, "subject")},
          {"from", ShownText(mail, mail.contains("header_from") ? "header_from" : "sender")}};
}

void AddWarningsOf(const mail::Verdict& verdict, json::object* row) {
  json::array names;
  for (const mail::Reason& reason : verdict.reasons) {
    if (mail::IsWarningReason(reason.name)) names.emplace_back(reason.name);
  }
  if (!names.empty()) (*row)["warnings"] = std::move(names);
}

// Names the rule that has filed the mail into the row's folder.
void AddRule(const queue::Attempt& attempt, json::object* row) {
  const std::string folder = StringIn(*row, "folder");
  const auto filed = std::ranges::find_if(attempt.actions, [&folder](const queue::Action& action) {
    return action.kind == queue::ActionKind::kFileInto && action.target == folder && !action.is_refused;
  });
  if (filed == attempt.actions.end()) return;
  if (row->at("state") == "delivered") (*row)["state"] = "filed";
  (*row)["rule"] = JsonText(filed->rule);
}

std::string_view StateOfHold(std::optional<queue::Hold> hold) {
  using enum queue::Hold;
  if (hold == kModerator) return "moderated";
  if (hold == kWithdrawn) return "withdrawn";
  if (hold == kFilter) return "quarantined";
  return hold == kUnbounceable || hold == kFailedCopy || hold == kFailedArchiveCopy ? "failed" : "held";
}

bool IsWithdrawnFrom(const json::object& mail, const std::string& address) {
  int in_force = 0;
  for (const json::value& event : mail.at("events").as_array()) {
    if (std::ranges::count(ListIn(event.as_object(), "accounts"), json::value(address)) == 0) continue;
    if (event.at("event") == "withdrawn") in_force += 1;
    if (event.at("event") == "withdrawal_undone") in_force -= 1;
  }
  return in_force > 0;
}

std::string_view StateOfRecipient(const json::object& recipient) {
  const std::string now = StringIn(recipient, "now");
  if (now == "waiting" || now == "claimed") return "sending";
  if (now == "held") return StateOfHold(AttemptIn(recipient).hold);
  if (now == "bounced") return "bounced";
  if (now == "removed") return "removed";
  return now == "delivered" || now == "discarded" ? "sent" : "accepted";
}

// Of all recipients, the one that the sender has to know about.
int UrgencyOf(std::string_view state) {
  constexpr auto kRising = std::to_array<std::string_view>(
      {"sent", "accepted", "removed", "withdrawn", "bounced", "failed", "moderated", "quarantined", "held", "sending"});
  return static_cast<int>(std::ranges::find(kRising, state) - kRising.begin());
}

std::string_view StateInFolder(FolderRole role) {
  if (role == FolderRole::kJunk) return "junk";
  if (role == FolderRole::kTrash) return "trash";
  return role == FolderRole::kOutgoing ? "own" : "delivered";
}

// Empty: the state says that the mail was not found.
std::string_view GroupOfState(std::string_view state) {
  const auto is_one_of = [state](std::initializer_list<std::string_view> states) {
    return std::ranges::count(states, state) > 0;
  };
  if (is_one_of({"junk", "quarantined"})) return state;
  if (is_one_of({"delivered", "filed", "forwarded", "arriving"})) return "delivered";
  if (is_one_of({"trash", "deleted", "discarded", "expired", "removed", "withdrawn"})) return "deleted";
  if (is_one_of({"refused", "deferred"})) return "refused";
  return is_one_of({"own", "sent", "sending", "accepted", "bounced", "held", "moderated", "failed"}) ? "sent" : "";
}

}  // namespace

bool IsFolderOfGroup(std::string_view group, FolderRole role) {
  return GroupOfState(StateInFolder(role)) == group;
}

void Whereabouts::AddStored(const std::vector<console::StoredMail>& mails) {
  for (const console::StoredMail& mail : mails) {
    json::object row{{"state", StateInFolder(mail.role)},
                     {"time", JsonTime(mail.state.internal_date)},
                     {"from", mail.from},
                     {"subject", mail.subject},
                     {"folder", JsonText(mail.folder)},
                     {"uid", mail.state.uid}};
    if (!mail.to.empty()) row["to"] = mail.to;
    if (mail.role == FolderRole::kJunk && mail.verdict && mail.verdict->cls == mail::Class::kSuspect)
      row["reasons"] = ReasonsAgainst(*mail.verdict);
    if (mail.verdict && mail.role != FolderRole::kOutgoing && !row.contains("reasons"))
      AddWarningsOf(*mail.verdict, &row);
    Add({.json = std::move(row),
         .mail_id = mail.mail_id,
         .size_bytes = mail.state.size_bytes,
         .micros = base::MicrosOf(mail.state.internal_date)});
  }
}

void Whereabouts::AddDeleted(const json::array& items) {
  for (const json::value& value : items) {
    const json::object& item = value.as_object();
    const std::string what = StringIn(item, "what");
    // A mail client may move a mail by copying and expunging it, and a mail that was undeleted may still be listed.
    const auto is_copy = [&item](const Row& row) {
      return row.size_bytes == CountIn(item, "bytes") && row.json.at("time") == item.at("date");
    };
    if (!item.contains("date") || what == "staged" || std::ranges::any_of(rows_, is_copy)) continue;
    json::object row{{"state", what == "discarded" || what == "expired" ? what : "deleted"},
                     {"time", item.at("date")},
                     {"from", ShownText(item, "from")},
                     {"subject", ShownText(item, "subject")},
                     {"folder", item.at("folder")},
                     {"deleted", item.at("deleted")},
                     {"deleted_id", item.at("id")}};
    Add({.json = std::move(row), .size_bytes = CountIn(item, "bytes")});
  }
}

void Whereabouts::AddQuarantined(const json::array& mails) {
  for (const json::value& value : mails) {
    const json::object& mail = value.as_object();
    Add({.json = {{"state", "quarantined"},
                  {"time", mail.at("queued_at")},
                  {"from", ShownText(mail, mail.contains("from") ? "from" : "sender")},
                  {"subject", ShownText(mail, "subject")},
                  {"reasons", mail.at("reasons")},
                  {"queue_id", mail.at("id")},
                  {"may_release", mail.at("may_release")}}});
  }
}

void Whereabouts::AddRefused(const std::vector<console::RefusedMail>& mails) {
  for (const console::RefusedMail& mail : mails) {
    Add({.json = {{"state", mail.reply.starts_with('4') ? "deferred" : "refused"},
                  {"time", JsonTime(mail.time)},
                  {"from", mail.sender},
                  {"subject", console::SingleSpaced(mail.subject)},
                  {"detail", mail.reply}}});
  }
}

void Whereabouts::AddTraced(const std::vector<api::VisibleMail>& mails) {
  for (const auto& [mail, seen] : mails) {
    // What a retention rule has removed is among the deleted mail.
    if (!mail.contains("time") || StringIn(mail, "path") == "retention") continue;
    if (!traced_.insert(StringIn(mail, "mail_id") + StringIn(mail, "queue_id")).second) continue;
    const json::array& recipients = mail.at("recipients").as_array();
    const auto is_to_us = [&seen](const json::value& row) {
      return seen.contains(StringIn(row.as_object(), "address"));
    };
    const auto* const own = std::ranges::find_if(recipients, is_to_us);
    if (own != recipients.end()) AddIncoming(mail, own->as_object());
    if (seen.contains(api::SendingAccountOf(mail)) && !std::ranges::all_of(recipients, is_to_us)) AddOutgoing(mail);
  }
}

void Whereabouts::AddIncoming(const json::object& mail, const json::object& recipient) {
  const queue::Attempt attempt = AttemptIn(recipient);
  const std::string id = StringIn(mail, "mail_id");
  const bool was_swept = std::ranges::any_of(
      mail.at("events").as_array(), [](const json::value& event) { return event.at("event") == "moved_to_junk"; });
  bool is_listed = false;
  for (Row& row : rows_) {
    if (id.empty() || row.mail_id != id) continue;
    is_listed = true;
    AddRule(attempt, &row.json);
    if (was_swept && row.json.at("state") == "junk") row.json.emplace("reasons", json::array{"reported"});
  }
  // The lists of deleted and of quarantined mail have no mail ids.
  const std::string now = StringIn(recipient, "now");
  const bool is_over = now == "delivered" || now == "discarded";
  const auto may_be_it = [&](const Row& row) {
    // Nor have the server's own notices, which get no Received field.
    if (is_over && row.mail_id.empty() && row.json.contains("uid") && !mail.contains("client_ip")) return true;
    return is_over ? row.json.contains("deleted_id") : now == "held" && row.json.contains("queue_id");
  };
  if (!is_listed && IsWithdrawnFrom(mail, StringIn(recipient, "address")))
    return Add({.json = RowOfTrace(mail, "withdrawn"), .micros = mail.at("time_us").to_number<std::int64_t>()});
  if (is_listed || FindAlike(mail, may_be_it) != nullptr) return;

  const std::string target = fmt::format("{}", fmt::join(attempt.SentRedirects(), ", "));
  const std::map<std::string, std::string_view> states{
      {"waiting", "arriving"}, {"claimed", "arriving"},    {"held", StateOfHold(attempt.hold)},
      {"bounced", "refused"},  {"discarded", "discarded"}, {"removed", "removed"}};
  json::object row = RowOfTrace(mail, target.empty() ? "gone" : "forwarded");
  if (states.contains(now)) row["state"] = states.at(now);
  if (!target.empty()) row["detail"] = JsonText(target);
  if (now == "waiting" || now == "bounced") row["detail"] = ShownText(recipient, "answer");
  Add({.json = std::move(row), .micros = mail.at("time_us").to_number<std::int64_t>()});
}

void Whereabouts::AddOutgoing(const json::object& mail) {
  json::object row = RowOfTrace(mail, "sent");
  std::vector<std::string> addresses;
  for (const json::value& value : mail.at("recipients").as_array()) {
    const json::object& recipient = value.as_object();
    const std::string address = ShownText(recipient, "address");
    // The members of a list are shown by the list's address.
    if (std::ranges::find(addresses, address) == addresses.end()) addresses.push_back(address);
    if (UrgencyOf(StateOfRecipient(recipient)) <= UrgencyOf(StringIn(row, "state"))) continue;
    row["state"] = StateOfRecipient(recipient);
    const std::string answer = ShownText(recipient, "answer");
    row["detail"] = answer.empty() ? address : fmt::format("{}: {}", address, answer);
    row.erase("next_attempt");
    if (recipient.contains("next_attempt")) row["next_attempt"] = recipient.at("next_attempt");
  }
  row["to"] = fmt::format("{}", fmt::join(addresses, ", "));
  // What a rule sends has no copy, and is news only if it has not arrived.
  if (mail.contains("rule_of")) {
    if (UrgencyOf(StringIn(row, "state")) > UrgencyOf("accepted")) Add({.json = std::move(row)});
    return;
  }
  // The copy in the Sent folder may have matched by a recipient's name, which the history lacks.
  if (Row* const copy = FindAlike(mail, [](const Row& other) { return other.json.at("state") == "own"; })) {
    copy->json = std::move(row);
  } else {
    Add({.json = std::move(row)});
  }
}

Whereabouts::Row* Whereabouts::FindAlike(const json::object& mail,
                                         const std::function<bool(const Row&)>& is_candidate) {
  constexpr std::chrono::minutes kApartMax{10};
  const base::WallTime time = TracedTime(mail);
  // Times in RFC 3339 and UTC sort as texts.
  const json::string earliest = JsonTime(time - kApartMax);
  const json::string latest = JsonTime(time + kApartMax);
  const std::string subject = ShownText(mail, "subject");
  const auto found = std::ranges::find_if(rows_, [&](const Row& row) {
    const json::string& its_time = row.json.at("time").as_string();
    return !row.is_traced && its_time >= earliest && its_time <= latest && StringIn(row.json, "subject") == subject &&
           is_candidate(row);
  });
  if (found == rows_.end()) return nullptr;
  found->is_traced = true;
  return &*found;
}

void Whereabouts::Add(Row row) {
  row.order = fmt::format("{} {:020} {}", StringIn(row.json, "time"), row.micros, StringIn(row.json, "subject"));
  const auto matches = [&](std::string_view name) { return sought_.Matches(StringIn(row.json, name)); };
  if (matches("from") || matches("subject") || matches("to")) rows_.push_back(std::move(row));
}

void Whereabouts::KeepGroup(std::string_view group) {
  std::erase_if(rows_, [group](const Row& row) { return GroupOfState(StringIn(row.json, "state")) != group; });
}

json::array Whereabouts::Take(std::size_t limit) && {
  std::ranges::sort(rows_, std::ranges::greater(), &Row::order);
  json::array rows;
  for (Row& row : rows_ | std::views::take(limit)) rows.push_back(std::move(row.json));
  return rows;
}

}  // namespace admin
