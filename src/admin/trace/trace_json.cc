#include "admin/trace/trace_json.h"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <boost/json/array.hpp>

#include "admin/control/json_values.h"
#include "admin/queue/queue_json.h"
#include "admin/queue/queue_selection.h"
#include "admin/trace/attempt_json.h"
#include "mail/envelope/old_form.h"
#include "mail/text/text.h"
#include "queue/delivery_log.h"

namespace admin {

namespace json = boost::json;
using history::Arrival;
using history::Control;
using history::Event;
using history::Outcome;
using history::TracedMail;
using queue::Operation;
using queue::RecipientState;

namespace {

constexpr std::string_view kDiscardAddress = "/dev/null";  // routing::kDiscardAddress.

// What the events say of one recipient.
struct RecipientFate {
  RecipientState state = RecipientState::kWaiting;
  bool removed = false;
  std::uint32_t attempts = 0;
  queue::Attempt last;
  std::optional<base::WallTime> ended_at;  // Unless it goes on.
  std::string replaced_by;                 // The archive that gets this one's copy.
};

// Only what is done for single recipients is of class held: a user's own release or deletion, and the end of what
// was held for long.
std::string_view EventNameOf(const Control& control) {
  const bool is_for_some = control.cls == mail::Class::kHeld;
  switch (control.operation) {
    case Operation::kHold:
      return "hold";
    case Operation::kRelease:
      return is_for_some ? "release_by_user" : "release";
    case Operation::kRequeue:
    case Operation::kReplaceArchive:  // All who see the mail see its events, so only the copy's row tells of it.
      return "requeue";
    case Operation::kReclass:
      return "reclass";
    case Operation::kJudge:
      return "judged";
    case Operation::kRemove:
      break;
  }
  return is_for_some ? "expire" : "remove";
}

bool GivesClass(const Control& control) {
  return control.operation == Operation::kReclass || control.operation == Operation::kJudge;
}

void Follow(const Control& control, base::WallTime at, std::vector<RecipientFate>* fates) {
  const bool holds =
      control.operation == Operation::kHold || (GivesClass(control) && control.cls == mail::Class::kHeld);
  for (const std::uint32_t copy : control.copies) {
    if (copy < fates->size() && !queue::IsOver((*fates)[copy].state)) (*fates)[copy].replaced_by = control.archive;
  }
  for (RecipientFate& fate : *fates) {
    if (queue::IsOver(fate.state)) continue;
    if (control.operation == Operation::kRemove) {
      fate.removed = true;
      fate.ended_at = at;
    }
    if (holds) fate.state = RecipientState::kHeld;
    if (control.operation == Operation::kRelease) fate.state = RecipientState::kWaiting;
  }
}

// As docs/format/queue.md, "Entries", has it.
void Follow(const Outcome& outcome, base::WallTime at, std::vector<RecipientFate>* fates) {
  for (const Outcome::Recipient& recipient : outcome.recipients) {
    if (recipient.recipient >= fates->size()) continue;
    RecipientFate& fate = (*fates)[recipient.recipient];
    if (queue::IsOver(fate.state)) continue;
    const bool is_final = recipient.state == RecipientState::kDelivered ||
                          (recipient.state == RecipientState::kBounced && recipient.told);
    if (fate.state != RecipientState::kHeld || is_final) fate.state = recipient.state;
    // The event of a deletion from the quarantine does not say for whom it was.
    if (std::exchange(fate.removed, false)) fate.ended_at.reset();
    if (queue::IsOver(fate.state)) fate.ended_at = at;
    fate.attempts += 1;
    fate.last = recipient.attempt;
  }
}

std::vector<RecipientFate> FatesOf(const TracedMail& mail, const Arrival& arrival) {
  RecipientFate begin;
  if (!arrival.queued) {
    begin.state = RecipientState::kDelivered;
    begin.ended_at = mail.arrival->time;
    // Else it is in the INBOX.
    if (arrival.cls == mail::Class::kSuspect) begin.last = queue::OutcomeOfMailbox(0, arrival.cls).ToAttempt();
  }
  if (arrival.queued && arrival.cls == mail::Class::kHeld) begin.state = RecipientState::kHeld;
  std::vector<RecipientFate> fates(arrival.recipients.size(), begin);
  for (const Event& event : mail.events) {
    if (const auto* const control = std::get_if<Control>(&event.what)) Follow(*control, event.time, &fates);
    if (const auto* const outcome = std::get_if<Outcome>(&event.what)) Follow(*outcome, event.time, &fates);
  }
  return fates;
}

void AddTime(base::WallTime time, json::object* out) {
  (*out)["time"] = JsonTime(time);
  (*out)["time_us"] = time.time_since_epoch().count();
}

// What an alias or a script throws away has an end of its own: it is in no mailbox.
std::string_view StateOf(const std::string& address, RecipientState state, const queue::Attempt& attempt) {
  const bool is_discarded = address == kDiscardAddress || attempt.filing == queue::Filing::kDiscarded;
  return state == RecipientState::kDelivered && is_discarded ? "discarded" : ToString(state);
}

void AddText(std::string_view name, std::string_view text, json::object* out) {
  if (!text.empty()) (*out)[name] = JsonText(text);
}

void AddHold(const queue::Attempt& attempt, json::object* out) {
  if (attempt.hold.has_value()) (*out)["hold"] = ToString(*attempt.hold);
}

json::object ToJson(const Outcome::Recipient& recipient, const Arrival* arrival, base::WallTime at, mail::Form form) {
  json::object out;
  const bool is_known = arrival != nullptr && recipient.recipient < arrival->recipients.size();
  out["address"] = is_known ? JsonText(arrival->recipients[recipient.recipient].address)
                            : JsonText("recipient " + std::to_string(recipient.recipient + 1));
  out["state"] = is_known
                     ? StateOf(arrival->recipients[recipient.recipient].address, recipient.state, recipient.attempt)
                     : ToString(recipient.state);
  AddText("relay", recipient.relay, &out);
  AddText("tls", recipient.cipher, &out);
  SetAttempt(recipient.attempt, form, &out);
  AddHold(recipient.attempt, &out);
  if (recipient.told) out["sender_told"] = true;
  if (recipient.state == RecipientState::kWaiting) {
    out["next_attempt"] = JsonTime(recipient.next_attempt);
    const auto wait = std::chrono::duration_cast<std::chrono::seconds>(recipient.next_attempt - at);
    out["next_in_seconds"] = wait.count();
  }
  return out;
}

json::object ToJson(const Event& event, const Arrival* arrival, mail::Form form) {
  json::object out;
  AddTime(event.time, &out);
  if (const auto* const control = std::get_if<Control>(&event.what); control != nullptr) {
    out["event"] = EventNameOf(*control);
    if (GivesClass(*control)) out["class"] = ToString(control->cls);
    AddVerdict(control->verdict, &out);
    return out;
  }
  const auto& outcome = std::get<Outcome>(event.what);
  out["event"] = "attempt";
  json::array recipients;
  for (const Outcome::Recipient& recipient : outcome.recipients) {
    recipients.push_back(ToJson(recipient, arrival, event.time, form));
  }
  out["recipients"] = std::move(recipients);
  if (outcome.notice != replog::Index(0)) {
    out["notice"] = JsonText(queue::QueueId{event.partition, outcome.notice}.ToString());
  }
  return out;
}

// Of a recipient that the queue still has.
void AddWait(const queue::RecipientStatus& recipient, base::WallTime now, mail::Form form, json::object* out) {
  if (recipient.state == RecipientState::kBounced && StringIn(*out, "now") == "removed") return;
  if (!queue::IsOver(recipient.state)) out->erase("ended");
  (*out)["now"] = StateOf(recipient.address, recipient.state, recipient.last);
  AddText("destination", recipient.destination, out);
  // A snapshot may have shortened the attempt of a mail to many, and the history has not.
  const bool is_in_history = queue::IsOver(recipient.state) && out->contains("ended");
  if (!is_in_history && !recipient.last.answer.empty()) SetAttempt(recipient.last, form, out);
  AddHold(recipient.last, out);
  if (recipient.state != RecipientState::kWaiting) return;
  (*out)["next_attempt"] = JsonTime(recipient.next_attempt);
  const auto wait = std::chrono::duration_cast<std::chrono::seconds>(recipient.next_attempt - now);
  (*out)["next_in_seconds"] = std::max<std::int64_t>(wait.count(), 0);
  AddPause(recipient, now, out);
}

json::object ToJson(const Arrival& arrival, std::size_t index, const RecipientFate& fate, mail::Form form) {
  const Arrival::Recipient& recipient = arrival.recipients[index];
  json::object out;
  out["address"] = JsonText(recipient.address);
  if (arrival.form == mail::Form::kTyped) {
    AddText("original", recipient.original, &out);
    out["role"] = mail::RulesOf(recipient.role).name;
  } else {
    // An older node may have asked, and hides a copy of sent mail only by its mark.
    AddText("original", mail::MarkedOriginal(recipient.role, recipient.original), &out);
  }
  AddText("replaced_by", fate.replaced_by, &out);
  out["attempts"] = fate.attempts;
  SetAttempt(fate.last, form, &out);
  if (fate.removed) {
    out["now"] = "removed";
  } else {
    // It is not in the queue: its end was lost, or it was not kept.
    out["now"] =
        queue::IsOver(fate.state) ? StateOf(recipient.address, fate.state, fate.last) : std::string_view("unknown");
  }
  if (fate.ended_at.has_value()) out["ended"] = JsonTime(*fate.ended_at);
  return out;
}

void AddArrival(const Event& event, const Arrival& arrival, json::object* out) {
  AddTime(event.time, out);
  (*out)["mail_id"] = JsonText(arrival.mail_id);
  if (arrival.removal.empty()) {
    (*out)["path"] = arrival.queued ? "queue" : "direct";
    (*out)["class"] = ToString(arrival.cls);
  } else {
    (*out)["path"] = "retention";
  }
  (*out)["bytes"] = arrival.size_bytes;
  (*out)["sender"] = JsonText(arrival.sender);
  AddText("header_from", arrival.headline.from, out);
  AddText("subject", mail::DecodeHeaderText(arrival.headline.subject), out);
  AddText("footer", arrival.headline.footer, out);
  AddText("client_ip", arrival.client_ip, out);
  AddText("helo", arrival.helo, out);
  AddText(arrival.is_of_rule ? "rule_of" : "account", arrival.auth_account, out);
  AddText("protocol", arrival.protocol, out);
  if (!arrival.aliases.empty()) {
    (*out)["aliases"] = JsonTexts(arrival.aliases);
  }
  AddVerdict(arrival.verdict, out);
  if (arrival.about != replog::Index(0)) {
    (*out)["notice_about"] = JsonText(queue::QueueId{event.partition, arrival.about}.ToString());
  }
}

json::array Recipients(const TracedMail& mail, const std::optional<queue::QueuedMail>& queued, base::WallTime now,
                       mail::Form form) {
  json::array out;
  const Arrival* const arrival = mail.arrival.has_value() ? mail.arrival->arrival() : nullptr;
  const std::vector<RecipientFate> fates = arrival == nullptr ? std::vector<RecipientFate>() : FatesOf(mail, *arrival);
  const std::size_t count = arrival != nullptr ? fates.size() : queued.has_value() ? queued->recipients.size() : 0;
  for (std::size_t i = 0; i < count; ++i) {
    json::object row;
    if (arrival != nullptr) {
      row = ToJson(*arrival, i, fates[i], form);
    } else {
      row["address"] = JsonText(queued->recipients[i].address);
      row["role"] = mail::RulesOf(queued->envelope.recipients[i].role).name;
      row["attempts"] = queued->recipients[i].attempts;
    }
    if (arrival != nullptr && !arrival->removal.empty()) {
      row["now"] = "expired";
      SetAttempt({.answer = arrival->removal}, form, &row);
    }
    if (queued.has_value() && i < queued->recipients.size()) AddWait(queued->recipients[i], now, form, &row);
    out.push_back(std::move(row));
  }
  return out;
}

}  // namespace

json::object ToJson(const TracedMail& mail, const gateway::Queues& queues, base::WallTime now) {
  const mail::Form form = queues.FormToShow();
  json::object out;
  const Event& first = mail.arrival.has_value() ? *mail.arrival : mail.events.front();
  const Arrival* const arrival = first.arrival();
  const std::optional<queue::QueueId> id = first.QueueIdOf();
  const std::optional<queue::QueuedMail> queued = id.has_value() ? queues.ShowOwn(*id) : std::nullopt;
  if (id.has_value()) out["queue_id"] = JsonText(id->ToString());
  if (arrival != nullptr) AddArrival(first, *arrival, &out);
  out["recipients"] = Recipients(mail, queued, now, form);
  json::array events;
  for (const Event& event : mail.events) events.push_back(ToJson(event, arrival, form));
  out["events"] = std::move(events);
  if (mail.has_more_events) out["more_events"] = true;
  return out;
}

std::optional<mail::Role> TracedRole(const json::object& recipient) {
  if (recipient.contains("role")) return mail::RoleNamed(StringIn(recipient, "role"));
  std::string original = StringIn(recipient, "original");
  const mail::Role marked = mail::TakeMarkedRole(&original);
  return marked == mail::Role::kAddressee ? std::nullopt : std::optional(marked);
}

base::WallTime TracedTime(const json::object& row) {
  return base::WallTimeOf(static_cast<std::int64_t>(CountIn(row, "time_us")));
}

}  // namespace admin
