#include "admin/queue/queue_json.h"

#include <algorithm>
#include <chrono>
#include <optional>
#include <string>

#include <boost/json/array.hpp>

#include "admin/control/json_values.h"
#include "mail/header/verdict_fields.h"

namespace admin {

namespace json = boost::json;
using queue::QueuedMail;
using queue::RecipientState;
using queue::RecipientStatus;

namespace {

constexpr std::size_t kFirstRecipients = 3;

std::int64_t SecondsBetween(base::WallTime from, base::WallTime to) {
  return std::chrono::duration_cast<std::chrono::seconds>(to - from).count();
}

std::int64_t CountOf(const QueuedMail& mail, RecipientState state) {
  return std::ranges::count(mail.recipients, state, &RecipientStatus::state);
}

json::array HoldsOf(const QueuedMail& mail) {
  json::array names;
  for (const RecipientStatus& recipient : mail.recipients) {
    if (!recipient.last.hold) continue;
    const json::value name(ToString(*recipient.last.hold));
    if (std::ranges::count(names, name) == 0) names.push_back(name);
  }
  return names;
}

// The recipient whose turn is next; none when all are held, delivered or with a courier.
const RecipientStatus* NextDue(const QueuedMail& mail) {
  const RecipientStatus* next = nullptr;
  for (const RecipientStatus& recipient : mail.recipients) {
    if (recipient.state != RecipientState::kWaiting) continue;
    if (next == nullptr || recipient.next_attempt < next->next_attempt) next = &recipient;
  }
  return next;
}

json::object ToJson(const RecipientStatus& recipient, base::WallTime now) {
  json::object out;
  out["address"] = JsonText(recipient.address);
  out["destination"] = JsonText(recipient.destination);
  out["state"] = ToString(recipient.state);
  if (recipient.last.hold) out["hold"] = ToString(*recipient.last.hold);
  out["attempts"] = recipient.attempts;
  if (recipient.state == RecipientState::kWaiting) {
    out["next_attempt"] = JsonTime(recipient.next_attempt);
    out["due_in_seconds"] = SecondsBetween(now, recipient.next_attempt);
    AddPause(recipient, now, &out);
  }
  out["last_answer"] = JsonText(queue::Render(recipient.last, queue::Reader::kAdministrator));
  return out;
}

void AddPauseOf(const std::optional<queue::Pause>& pause, base::WallTime now, json::object* row) {
  if (!IsPaused(pause, now)) return;
  (*row)["paused_seconds"] = SecondsBetween(now, pause->until);
  (*row)["pause_reason"] = JsonText(pause->reason);
}

}  // namespace

bool IsPaused(const std::optional<queue::Pause>& pause, base::WallTime now) {
  return pause.has_value() && pause->until > now;
}

void AddPause(const RecipientStatus& recipient, base::WallTime now, json::object* out) {
  if (recipient.pause.has_value() && recipient.pause->until > recipient.next_attempt)
    AddPauseOf(recipient.pause, now, out);
}

json::object VerdictJson(const mail::Verdict& verdict) {
  json::array reasons;
  for (const mail::Reason& reason : verdict.reasons) {
    json::object& row = reasons.emplace_back(json::object()).get_object();
    row["name"] = JsonText(reason.name);
    row["weight"] = reason.weight;
    if (!reason.detail.empty()) row["detail"] = JsonText(reason.detail);
  }
  return {{"score", verdict.score}, {"class", ToString(verdict.cls)}, {"reasons", std::move(reasons)}};
}

void AddVerdict(const std::string& line, json::object* out) {
  if (const auto verdict = mail::ReadVerdict(line)) (*out)["verdict"] = VerdictJson(*verdict);
}

json::array ReasonsAgainst(const mail::Verdict& verdict) {
  json::array names;
  for (const mail::Reason& reason : verdict.reasons) {
    if (reason.weight > 0 && names.size() < 3) names.push_back(JsonText(reason.name));
  }
  return names;
}

json::object QueuedMailSummary(const QueuedMail& mail, const QueueSelection& selection, base::WallTime now) {
  json::object out;
  out["id"] = JsonText(mail.id.ToString());
  out["mail_id"] = JsonText(mail.envelope.id);
  out["class"] = ToString(mail.cls);
  out["queued_at"] = JsonTime(mail.queued_at);
  out["age_seconds"] = SecondsBetween(mail.queued_at, now);
  out["bytes"] = mail.size_bytes;
  out["sender"] = JsonText(mail.envelope.sender);
  out["recipients"] = mail.recipients.size();
  for (const auto& [state, name] : queue::kRecipientStates) out[name] = CountOf(mail, state);
  out["holds"] = HoldsOf(mail);
  if (const RecipientStatus* const next = NextDue(mail)) {
    out["next_attempt"] = JsonTime(next->next_attempt);
    out["due_in_seconds"] = SecondsBetween(now, next->next_attempt);
  }
  json::array first;
  for (const RecipientStatus& recipient : mail.recipients) {
    if (first.size() == kFirstRecipients) break;
    if (selection.MatchesRecipient(mail, recipient)) first.push_back(ToJson(recipient, now));
  }
  out["first_recipients"] = std::move(first);
  const auto answered = std::ranges::find_if(
      mail.recipients, [](const RecipientStatus& r) { return !IsOver(r.state) && !r.last.answer.empty(); });
  if (answered != mail.recipients.end())
    out["last_answer"] = JsonText(queue::Render(answered->last, queue::Reader::kAdministrator));
  AddVerdict(mail::FindVerdict(mail.envelope.fields), &out);
  return out;
}

json::object QueuedMailDetails(const QueuedMail& mail, base::WallTime now) {
  json::object out = QueuedMailSummary(mail, {}, now);
  // Each recipient stands below.
  out.erase("last_answer");
  out.erase("first_recipients");
  out["received_at"] = JsonTime(mail.envelope.received);
  out["client_ip"] = JsonText(mail.envelope.client_ip);
  out["helo"] = JsonText(mail.envelope.helo);
  out["account"] = JsonText(mail.envelope.auth_account);
  out["protocol"] = JsonText(mail.envelope.protocol);
  out["origin"] = mail::NameOf(mail.envelope.origin);
  if (!mail.envelope.owner.address.empty()) out["owner"] = JsonText(mail.envelope.owner.address);
  json::array recipients;
  for (std::size_t i = 0; i < mail.recipients.size(); ++i) {
    json::object row = ToJson(mail.recipients[i], now);
    row["role"] = mail::RulesOf(mail.envelope.recipients[i].role).name;
    recipients.push_back(std::move(row));
  }
  out["recipients"] = std::move(recipients);
  return out;
}

json::object ToJson(const TallyGroup& group, base::WallTime now) {
  json::object out;
  out["key"] = JsonText(group.key);
  out["mails"] = group.mails;
  out["bytes"] = group.bytes;
  out["waiting"] = group.waiting;
  out["claimed"] = group.claimed;
  out["held"] = group.held;
  json::array by_age;
  for (const std::uint64_t count : group.mails_by_age) by_age.push_back(count);
  out["mails_by_age"] = std::move(by_age);
  if (group.mails > 0) {
    out["oldest"] = JsonTime(group.oldest);
    out["oldest_seconds"] = SecondsBetween(group.oldest, now);
  }
  if (group.next_attempt.has_value()) {
    out["next_attempt"] = JsonTime(*group.next_attempt);
    out["due_in_seconds"] = SecondsBetween(now, *group.next_attempt);
  }
  out["last_answer"] = JsonText(group.last_answer);
  return out;
}

json::object ToJson(const QueueTally& tally, std::size_t limit) {
  json::object out;
  out["by"] = ToText(tally.by());
  json::array ages;
  for (const std::string_view name : kAgeNames) ages.push_back(json::string(name));
  out["ages"] = std::move(ages);
  out["total"] = ToJson(tally.total(), tally.taken_at());
  out["group_count"] = tally.group_count();
  json::array groups;
  for (const TallyGroup& group : tally.Groups(limit)) {
    json::object row = ToJson(group, tally.taken_at());
    if (tally.by() == TallyBy::kDestination) AddPauseOf(group.pause, tally.taken_at(), &row);
    groups.push_back(std::move(row));
  }
  out["groups"] = std::move(groups);
  if (tally.rest().mails > 0) out["rest"] = ToJson(tally.rest(), tally.taken_at());
  return out;
}

}  // namespace admin
