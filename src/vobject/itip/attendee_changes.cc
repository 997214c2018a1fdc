// RFC 6638 §3.2.2: what an attendee may change, and the REPLY that it causes.
#include <algorithm>
#include <iterator>
#include <set>
#include <utility>

#include "vobject/itip/changes.h"
#include "vobject/itip/own_parts.h"

namespace vobject::itip {
namespace {

// Empty: the owner has nothing to answer there.
std::string OwnAnswerIn(const Component* part, const AddressTest& is_own) {
  const Property* const own = part == nullptr || IsCancelled(*part) ? nullptr : FindAttendee(*part, is_own);
  return own == nullptr ? std::string() : AnswerOf(*own);
}

void SetOwnAnswer(std::string_view answer, const AddressTest& is_own, Component* part) {
  if (!OwnAnswerIn(part, is_own).empty()) FindAttendee(part, is_own)->SetParameter("PARTSTAT", answer);
}

// RFC 5546 §3.2.3: a REPLY names only the attendee who answers.
Component MakeReplyPart(const Component& part, std::string_view answer, const AddressTest& is_own) {
  Component reply = MakeShortPart(part, is_own);
  SetOwnAnswer(answer, is_own, &reply);
  return reply;
}

// An instance that is deleted is declined. A new answer to the series repeats those to its overrides, which it would
// otherwise replace at the organizer.
Parts FindNewAnswers(const Meeting& before, const Meeting& after, const AddressTest& is_own, bool is_forced) {
  std::set<InstanceKey> keys;
  for (const auto& [key, part] : before.parts()) keys.insert(key);
  for (const auto& [key, part] : after.parts()) keys.insert(key);
  Parts answers;
  for (const InstanceKey key : keys) {
    const Component* const old = before.At(key);
    const Component* const part = after.At(key);
    const std::string was = old == nullptr ? std::string(kNeedsAction) : OwnAnswerIn(old, is_own);
    const std::string is = part == nullptr ? std::string(kDeclined) : OwnAnswerIn(part, is_own);
    const Component* const answered = part != nullptr ? part : old;
    if (answered == nullptr || was.empty() || is.empty()) continue;
    if (was != is || is_forced || answers.contains(kSeries)) answers.emplace(key, MakeReplyPart(*answered, is, is_own));
  }
  return answers;
}

// Returns the meeting with an override in place of each excluded date: declined, or cancelled if the date is over.
Meeting WithExcludedDates(const Meeting& meeting, const ChangeContext& context) {
  Parts parts = meeting.parts();
  parts.at(kSeries).Remove("EXDATE");
  const Meeting whole(Join(meeting.frame(), parts));
  for (const Time date : meeting.ExcludedDates()) {
    const Component* const usual = whole.Derive(date);
    // Without a copy for each date, the others would come back.
    if (whole.is_exhausted()) return meeting;
    if (usual == nullptr) continue;
    Component& part = parts.emplace(date, *usual).first->second;
    if (date < context.now || OwnAnswerIn(&part, context.is_own).empty()) part.Set("STATUS", "CANCELLED");
    SetOwnAnswer(kDeclined, context.is_own, &part);
  }
  return Meeting(Join(meeting.frame(), std::move(parts)));
}

// Returns the message with these answers, unless nobody has the organizer's address, and records that in `parts`.
std::vector<Outgoing> SendAnswers(std::string_view method, const Meeting& meeting, const Parts& answers,
                                  const ChangeContext& context, Parts* parts) {
  if (answers.empty()) return {};
  const std::string organizer = AddressOf(meeting.organizer());
  const bool is_invalid = context.is_invalid(organizer);
  const Time stamp = NextStamp(meeting, context);
  for (auto& [key, part] : *parts) {
    Property* const stored = part.Find("ORGANIZER");
    if (stored == nullptr) continue;
    stored->RemoveParameter("SCHEDULE-FORCE-SEND");
    stored->SetParameter("SCHEDULE-STATUS", is_invalid ? "3.7" : "1.1");
    stored->SetParameter(kSentParameter, FormatUtc(stamp));
  }
  if (is_invalid) return {};
  return {{.from = AddressOf(answers.begin()->second.Find("ATTENDEE")),
           .to = {organizer},
           .calendar = MakeMessage(method, meeting, answers, stamp)}};
}

// Makes the attendee's next copy of what the client has written. What is the organizer's is put back and not refused,
// because clients rewrite it unasked. Only a change that the user must have meant is refused.
class AttendeeWrite {
 public:
  // `before` has the dates that are `hidden` as overrides.
  AttendeeWrite(const Meeting& before, std::set<Time> hidden, const Meeting& after, const AddressTest& is_own)
      : before_(before), hidden_(std::move(hidden)), after_(after), is_own_(is_own) {}

  // Returns nothing if the change is not allowed. The deleted dates are declined overrides.
  std::optional<Meeting> Run() {
    if (AddressOf(before_.organizer()) != AddressOf(after_.organizer())) return std::nullopt;
    for (const Time date : after_.ExcludedDates()) {
      if (!after_.parts().contains(date)) Delete(date);
    }
    for (const auto& [key, part] : after_.parts()) {
      if (!Take(key, part)) return std::nullopt;
    }
    // A client that has only one instance from a mail, or has dropped the organizer's overrides, deletes nothing.
    for (const auto& [key, old] : before_.parts()) {
      if (before_.series() == nullptr || parts_.contains(key)) continue;
      if (after_.series() != nullptr && before_.FollowsSeries(key)) continue;
      parts_.emplace(key, old);
      if (after_.series() == nullptr && key && hidden_.contains(*key)) deleted_.insert(*key);
    }
    return Meeting(Join(FrameFor(after_, before_), std::move(parts_)));
  }

  const std::set<Time>& deleted() const { return deleted_; }

 private:
  void Delete(Time date) {
    const Component* const old = before_.At(date);
    if (old == nullptr) return;
    SetOwnAnswer(kDeclined, is_own_, &parts_.emplace(date, *old).first->second);
    deleted_.insert(date);
  }

  bool Take(InstanceKey key, Component part) {
    const Component* const old = before_.At(key);
    // Android deletes a date by cancelling it.
    const bool cancels = IsCancelled(part) && (old == nullptr || !IsCancelled(*old));
    if (cancels && key != kSeries) {
      Delete(*key);
      return true;
    }
    if (old == nullptr) return false;
    // The rule is put back and not compared, because a client may lack its zone or some of its parts.
    const Times was = before_.TimesOf(*old);
    const Times is = after_.TimesOf(part);
    if (was.start != is.start || was.end != is.end) return false;
    if (FindAttendee(*old, is_own_) != nullptr && FindAttendee(part, is_own_) == nullptr) return false;
    // Of a hidden date only the client still has the texts.
    if (!key || !hidden_.contains(*key)) KeepOrganizersParts(*old, is_own_, &part);
    KeepVersion(*old, &part);
    if (cancels) SetOwnAnswer(kDeclined, is_own_, &part);
    parts_.emplace(key, std::move(part));
    return true;
  }

  // Clients change DTSTAMP, but later messages must be compared with what the organizer has sent.
  void KeepVersion(const Component& old, Component* part) const {
    const Version version = VersionOf(old);
    SetSequence(version.sequence, part);
    const Property* const own = old.Find("ORGANIZER");
    const Property* const organizer = own != nullptr ? own : before_.organizer();
    if (organizer == nullptr) return;
    Property& kept = part->Set(*organizer);
    kept.RemoveParameter("SCHEDULE-AGENT");
    if (version.stamp != kDistantPast) kept.SetParameter(kReceivedParameter, FormatUtc(version.stamp));
  }

  const Meeting& before_;
  const std::set<Time> hidden_;
  const Meeting& after_;
  const AddressTest& is_own_;
  Parts parts_;
  std::set<Time> deleted_;
};

// An answer to the series leaves a date alone that has an answer of its own, unless the whole series is declined.
Parts WithAnswer(const Meeting& meeting, const std::set<Time>& hidden, const Answer& answer,
                 const AddressTest& is_own) {
  Parts parts = meeting.parts();
  const bool is_for_series = answer.keys.contains(kSeries);
  const std::string former = OwnAnswerIn(meeting.series(), is_own);
  for (const InstanceKey key : answer.keys) {
    if (const Component* const part = is_for_series ? nullptr : meeting.At(key)) parts.emplace(key, *part);
  }
  const bool is_unlisted = meeting.FindAttendee(is_own) == nullptr && !answer.attendee.empty();
  for (auto& [key, part] : parts) {
    if (is_unlisted) part.Add("ATTENDEE", "mailto:" + answer.attendee);
    const std::string own = OwnAnswerIn(&part, is_own);
    const bool follows = (own == kNeedsAction || own == former) && !(key && hidden.contains(*key));
    if (is_for_series ? follows || answer.partstat == kDeclined : answer.keys.contains(key))
      SetOwnAnswer(answer.partstat, is_own, &part);
  }
  return parts;
}

}  // namespace

base::Result<Plan> PlanAsAttendee(const Meeting& before, const Meeting& after, const ChangeContext& context) {
  const Property& organizer = *(after.organizer() != nullptr ? after : before).organizer();
  if (!IsScheduledByServer(organizer)) return Plan();
  const Meeting stored = WithHiddenDates(before, context.is_own);
  // A copy that the server has stored before is back after a deletion, whose decline it must outrank and take back.
  const bool is_back = before.parts().empty() && organizer.FindParameter(kReceivedParameter) != nullptr;
  std::optional<Meeting> next;
  std::set<Time> deleted;
  if (is_back && !context.is_by_server && HiddenDates(after).empty() && !after.ExcludedDates().empty()) {
    // Clients drop the mark of a hidden date, so each excluded one may be that. The organizer ignores needless
    // declines.
    next = WithExcludedDates(after, context);
    deleted = after.ExcludedDates();
  } else if (before.parts().empty() || after.parts().empty() || context.is_by_server) {
    next = WithHiddenDates(after, context.is_own);
    deleted = HiddenDates(after);
  } else {
    AttendeeWrite write(stored, HiddenDates(before), after, context.is_own);
    next = write.Run();
    deleted = write.deleted();
  }
  if (!next)
    return base::Error(base::Errc::kDenied, "only the organizer can change the time or the organizer of a meeting");
  const bool is_forced = is_back || organizer.HasParameter("SCHEDULE-FORCE-SEND", "REPLY");
  ChangeContext sending = context;
  if (is_back) sending.now = NextStamp(after, context) + std::chrono::seconds(1);
  Plan plan;
  Parts parts = next->parts();
  if (context.sends_reply) {
    const Parts answers = FindNewAnswers(stored, *next, context.is_own, is_forced);
    plan.messages = SendAnswers("REPLY", parts.empty() ? stored : *next, answers, sending, &parts);
  }
  const Meeting answered(Join(next->frame(), std::move(parts)));
  const Meeting hidden(HideDates(answered, deleted, context.is_own));
  if (stored.is_exhausted() || next->is_exhausted() || answered.is_exhausted())
    return base::Error(base::Errc::kLimit, "too many instances change at once");
  if (hidden.parts() != after.parts()) plan.calendar = Join(hidden.frame(), hidden.parts());
  return plan;
}

Plan PlanAnswer(const Meeting& stored, const Answer& answer, const ChangeContext& context) {
  const std::string organizer = AddressOf(stored.organizer());
  if (organizer.empty() || context.is_own(organizer)) return {};
  const Meeting shown = WithHiddenDates(stored, context.is_own);
  const std::set<Time> hidden = HiddenDates(stored);
  Parts parts = WithAnswer(shown, hidden, answer, context.is_own);
  Parts answers;
  for (const auto& [key, part] : parts) {
    if (OwnAnswerIn(&part, context.is_own).empty()) continue;
    if (!answer.keys.contains(kSeries) && !answer.keys.contains(key)) continue;
    Component& reply = answers.emplace(key, MakeShortPart(part, context.is_own)).first->second;
    if (!answer.comment.empty()) reply.Add("COMMENT", EscapeText(answer.comment));
    if (!answer.proposal) continue;
    if (answers.size() > 1 || Repeats(part) || !shown.SlotOf(part)) return {};
    shown.MoveTo(*answer.proposal, &reply);
  }
  if (answers.empty()) return {};
  Plan plan{.is_scheduled = true};
  plan.messages = SendAnswers(answer.proposal ? "COUNTER" : "REPLY", shown, answers, context, &parts);
  plan.calendar = HideDates(Meeting(Join(stored.frame(), std::move(parts))), hidden, context.is_own);
  return plan;
}

}  // namespace vobject::itip
