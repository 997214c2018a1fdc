#include "vobject/itip/incoming.h"

#include <algorithm>
#include <utility>

#include "base/check.h"
#include "mail/ascii.h"
#include "vobject/itip/own_parts.h"
#include "vobject/object.h"

namespace vobject::itip {
namespace {

using State = Applied::State;

struct EffectRow {
  Effect effect;
  State state;
  std::string_view code;
  std::string_view note;
};

constexpr EffectRow kEffects[] = {
    {Effect::kAdded, State::kChanged, "added", "added"},
    {Effect::kUpdated, State::kChanged, "updated", "updated"},
    {Effect::kCancelled, State::kChanged, "cancelled", "cancelled"},
    {Effect::kAnswered, State::kChanged, "answered", "answered"},
    {Effect::kProposed, State::kChanged, "proposed", "proposed another time, and answered"},
    {Effect::kProposalTaken, State::kChanged, "proposal_taken", "moved to the proposed time"},
    {Effect::kProposalRefused, State::kChanged, "proposal_refused", "refused the proposed time"},
    {Effect::kKnown, State::kCurrent, "known", "the calendar has this version or a newer one"},
    {Effect::kOutdated, State::kCurrent, "outdated", "the calendar has this version or a newer one"},
    {Effect::kOldAnswer, State::kCurrent, "outdated", "it answers an older version of the meeting"},
    {Effect::kAbsent, State::kCurrent, "absent", "the calendar does not have the meeting"},
    {Effect::kOwnMeeting, State::kCurrent, "own_meeting", "the recipient is the organizer"},
    {Effect::kTimeStays, State::kCurrent, "proposal_refused", "the organizer has refused the proposed time"},
    {Effect::kNotOrganizer, State::kRefused, "not_organizer", "the sender is not the organizer"},
    {Effect::kNoOrganizer, State::kRefused, "not_organizer", "an event without an organizer has its UID"},
    {Effect::kCrossesSite, State::kRefused, "not_organizer",
     "it moves the meeting between an account here and an outside organizer"},
    {Effect::kNotAttendee, State::kRefused, "not_attendee", "the sender is not the attendee who answers"},
    {Effect::kUninvited, State::kRefused, "not_attendee", "the sender is not an attendee"},
    {Effect::kNotInvited, State::kRefused, "not_invited", "the recipient is not an attendee"},
    {Effect::kDeleted, State::kRefused, "deleted", "the meeting has been deleted or cancelled"},
    {Effect::kStillInvited, State::kRefused, "still_invited", "the recipient is still invited by name"},
    {Effect::kNotOwnMeeting, State::kRefused, "no_meeting", "the recipient organizes no such meeting"},
    {Effect::kNoInstance, State::kRefused, "no_meeting", "the meeting has no such instance"},
    {Effect::kUnknownAnswer, State::kRefused, "unsupported", "the answer is unknown"},
    {Effect::kAnonymous, State::kRefused, "unsupported", "it names no organizer"},
    {Effect::kUnknownMethod, State::kRefused, "unsupported", "its method is not supported"},
    {Effect::kTooLarge, State::kRefused, "unsupported", "it is about too many instances"},
    {Effect::kNoProposal, State::kRefused, "no_proposal", "no such time can be proposed, taken or refused"},
};

Applied NothingNew(const Meeting& sent, const Meeting& stored) {
  const auto& [key, part] = *sent.parts().begin();
  const Component* const old = stored.At(key);
  return Applied::Of(old != nullptr && VersionOf(part) >= VersionOf(*old) ? Effect::kKnown : Effect::kOutdated);
}

// An override has a SEQUENCE of its own, which begins again when it is removed and made anew. Posthorn's messages have
// strictly increasing DTSTAMPs, which decide then. For an override that is not stored, the series stands in.
bool IsNews(const Incoming& message, InstanceKey key, const Meeting& stored, const IncomingContext& context) {
  const Version version = VersionOf(message.meeting.parts().at(key));
  const Component* const old = stored.At(key);
  const Component* const series = stored.series();
  // An instance that the series excludes stays away, but somebody who has left the series can be invited to any.
  if (old == nullptr) return series == nullptr || (IsCancelled(*series) && version.stamp > VersionOf(*series).stamp);
  const bool is_later = version.stamp > VersionOf(*old).stamp;
  // Another organizer may count anew, and an imported event has the DTSTAMP of its export.
  const std::string organizer = AddressOf(stored.organizer());
  if (is_later && organizer != AddressOf(message.meeting.organizer())) return true;
  // Another sender may have raised SEQUENCE without the organizer's knowledge.
  const bool has_other_sender = !organizer.empty() && stored.organizer()->FindParameter(kAuthorParameter) != nullptr;
  if (is_later && has_other_sender && context.is_authors(organizer)) return true;
  if (organizer.empty() && version.sequence >= VersionOf(*old).sequence) return true;
  if (key == kSeries) return version > VersionOf(*old);
  if (message.is_from_posthorn || (series != nullptr && IsCancelled(*series))) return is_later;
  return stored.parts().contains(key) ? version > VersionOf(*old) : is_later || version >= VersionOf(*old);
}

// ---- Who speaks for the organizer ----

bool IsGoogleCalendar(std::string_view address) {
  return address.ends_with(".calendar.google.com");
}

bool NamesAuthor(const Property* user, std::string_view parameter, const IncomingContext& context) {
  return user != nullptr && !context.author.empty() && user->ParameterValue(parameter) == context.author;
}

Doubt FindDoubt(const Meeting& sent, const Meeting& stored, const IncomingContext& context) {
  const std::string named = AddressOf(sent.organizer());
  const std::string organizer = stored.parts().empty() ? named : AddressOf(stored.organizer());
  if (organizer.empty()) return Doubt::kNoOrganizer;
  if (context.is_authors(organizer)) return Doubt::kNone;
  // A service sends for all its users, and any of them could name themself as the organizer.
  const bool may_name = named == organizer || context.is_authors(named) || IsGoogleCalendar(named);
  if (may_name && NamesAuthor(stored.organizer(), kAuthorParameter, context)) return Doubt::kNone;
  return named == organizer ? Doubt::kOtherSender : Doubt::kNewOrganizer;
}

// Returns the ORGANIZER to store for a message that is applied. The organizer may have named a successor. Google does
// so when an event moves to another calendar, and goes on sending from the person's address.
Property NextOrganizer(const Meeting& sent, const Meeting& stored, const IncomingContext& context) {
  Property organizer = *sent.organizer();
  const std::string address = AddressOf(&organizer);
  CopyParameter(kSentParameter, stored.organizer(), &organizer);
  CopyParameter("SCHEDULE-AGENT", stored.organizer(), &organizer);
  for (const std::string_view name : {kAuthorParameter, kIntroducerParameter})
    CopyParameter(name, address == AddressOf(stored.organizer()) ? stored.organizer() : nullptr, &organizer);
  if (!context.organizer_account.empty()) organizer.SetParameter(kAccountParameter, context.organizer_account);
  if (context.author.empty() || context.is_authors(address)) return organizer;
  // Somebody who has merely forwarded an invitation gets no say in it unasked, and least of all in a colleague's.
  const bool is_declared = IsGoogleCalendar(address) ||
                           mail::EqualsIgnoreCase(organizer.ParameterValue("SENT-BY"), "mailto:" + context.author);
  const bool writes_for = stored.parts().empty() ? is_declared : FindDoubt(sent, stored, context) == Doubt::kNone;
  const bool is_outside = !context.is_author_here && context.organizer_account.empty();
  if (context.consent == Consent::kNamed || (is_outside && writes_for)) {
    organizer.SetParameter(kAuthorParameter, context.author);
  } else if (address != AddressOf(stored.organizer())) {
    organizer.SetParameter(kIntroducerParameter, context.author);
  }
  return organizer;
}

void SetOrganizer(Property organizer, Parts* parts) {
  for (auto& [key, part] : *parts) {
    CopyParameter(kReceivedParameter, part.Find("ORGANIZER"), &organizer);
    part.Set(organizer);
  }
}

// ---- REQUEST ----

class Request {
 public:
  Request(const Incoming& message, const Meeting& stored, const IncomingContext& context)
      : message_(message), sent_(message.meeting), stored_(stored), context_(context) {}

  Applied Run() {
    if (stored_.parts().empty() && context_.consent == Consent::kNone) {
      if (sent_.FindAttendee(context_.reaches_owner) == nullptr) return Applied::Of(Effect::kNotInvited);
      const Version version = VersionOf(sent_.parts().begin()->second);
      const Version floor = context_.floor.value_or(Version());
      if (version.sequence < floor.sequence || version.stamp < floor.stamp) return Applied::Of(Effect::kDeleted);
    }
    Parts parts = sent_.parts();
    has_series_ = sent_.series() != nullptr && IsNews(message_, kSeries, stored_, context_);
    std::erase_if(parts, [this](const auto& keyed) {
      if (!has_series_) return !IsNews(message_, keyed.first, stored_, context_);
      return keyed.first != kSeries && IsStoredLater(keyed.first);
    });
    if (parts.empty()) return NothingNew(sent_, stored_);
    Parts kept = has_series_ ? SortOverrides(&parts) : stored_.parts();
    if (!has_series_ && stored_.series() != nullptr && !IsCancelled(*stored_.series()))
      usual_answer_ = FindAnswer(stored_, kSeries, context_.is_own);
    for (auto& [key, part] : parts) Adopt(key, &part);
    parts.merge(kept);
    KeepOwnParts(stored_, &parts, ShiftBetween(stored_, sent_));
    SetOrganizer(NextOrganizer(sent_, stored_, context_), &parts);
    return Applied::Of(stored_.parts().empty() ? Effect::kAdded : Effect::kUpdated,
                       Join(FrameFor(sent_, stored_), std::move(parts)));
  }

 private:
  // It came with a later message than the series of this one.
  bool IsStoredLater(InstanceKey key) const {
    return stored_.parts().contains(key) && VersionOf(stored_.parts().at(key)).stamp > VersionOf(*sent_.series()).stamp;
  }

  // Returns the stored overrides that outlast the new series: Outlook and Google send it without them. One that stays
  // only for what is the attendee's own is added to `parts`, as the new series describes it.
  Parts SortOverrides(Parts* parts) const {
    const Component* const series = stored_.series();
    const bool are_in_force =
        !message_.is_from_posthorn &&
        (series == nullptr ||
         (!IsCancelled(*series) && stored_.TimesOf(*series).Includes(sent_.TimesOf(*sent_.series()))));
    Parts kept;
    for (const auto& [key, part] : stored_.parts()) {
      if (parts->contains(key)) continue;
      const Component* const usual = sent_.Derive(key);
      if (IsStoredLater(key) || (usual != nullptr && are_in_force && !stored_.FollowsSeries(key))) {
        kept.emplace(key, part);
      } else if (usual != nullptr && !IsCancelled(part) && stored_.TimesOf(part) == sent_.TimesOf(*usual)) {
        parts->emplace(key, *usual);
      } else if (usual == nullptr && key && !IsCancelled(part) && HasOwnParts(stored_, key)) {
        const InstanceKey next = *key + ShiftBetween(stored_, sent_);
        if (sent_.Derive(next) != nullptr && stored_.At(next) == nullptr) parts->emplace(next, *sent_.Derive(next));
      }
    }
    return kept;
  }

  // The attendee's answer holds as long as the time does. After that, the organizer can only confirm one that the
  // attendee has given, or a decline.
  void Adopt(InstanceKey key, Component* part) {
    const Version version = VersionOf(*part);
    if (version.stamp != kDistantPast)
      part->Find("ORGANIZER")->SetParameter(kReceivedParameter, FormatUtc(version.stamp));
    const Component* const old = stored_.At(key);
    Property* const own = FindOrAddOwner(old != nullptr && FindAttendee(*old, context_.is_own) != nullptr, part);
    if (own == nullptr) return;
    const Component* const unmoved = stored_.FindUnmoved(key, sent_.TimesOf(*part));
    const Property* const given = unmoved == nullptr ? nullptr : FindAttendee(*unmoved, context_.is_own);
    const std::string sent = AnswerOf(*own);
    const bool holds = given != nullptr && !IsCancelled(*unmoved) &&
                       VersionOf(*unmoved).sequence >= AskedAt(*part, context_.is_room ? version.sequence : 0);
    if (given != nullptr && AnswerOf(*given) != kNeedsAction && (holds || sent == AnswerOf(*given))) {
      CopyAnswer(*given, own);
    } else if (holds || sent != usual_answer_ || !(has_series_ ? sent_ : stored_).HasUsualTime(key, *part)) {
      own->SetParameter("PARTSTAT", sent == kDeclined && !holds ? kDeclined : kNeedsAction);
    }
    if (key == kSeries) usual_answer_ = AnswerOf(*own);
  }

  // A member of an invited list needs a line of its own to answer with.
  Property* FindOrAddOwner(bool was_attendee, Component* part) const {
    if (Property* const own = FindAttendee(part, context_.is_own)) return own;
    const std::string list = AddressOf(FindAttendee(*part, context_.reaches_owner));
    if (list.empty() && !was_attendee && context_.consent == Consent::kNone) return nullptr;
    Property& own = part->Add("ATTENDEE", "mailto:" + context_.owner);
    own.SetParameter("RSVP", "TRUE");
    if (!list.empty()) own.SetParameter("MEMBER", "mailto:" + list);
    return &own;
  }

  const Incoming& message_;
  const Meeting& sent_;
  const Meeting& stored_;
  const IncomingContext& context_;
  bool has_series_ = false;   // The message's series replaces the stored one.
  std::string usual_answer_;  // The owner's, to the series that will be stored.
};

// ---- CANCEL ----

// Somebody who is invited by name stays invited when a list is removed from the attendees.
bool IsOnlyForList(const Meeting& sent, const Meeting& stored, const IncomingContext& context) {
  const Property* const own = stored.FindAttendee(context.is_own);
  return own != nullptr && own->FindParameter("MEMBER") == nullptr && sent.FindAttendee(context.is_own) == nullptr &&
         sent.FindAttendee(context.reaches_owner) != nullptr;
}

void MarkCancelled(Time stamp, Component* part) {
  part->Set("STATUS", "CANCELLED");
  Property* const organizer = part->Find("ORGANIZER");
  if (organizer != nullptr && stamp != kDistantPast) organizer->SetParameter(kReceivedParameter, FormatUtc(stamp));
}

// What is cancelled stays in the calendar, so that its owner sees it, and so that a late REQUEST meets its version.
Applied ApplyCancel(const Incoming& message, const Meeting& stored, const IncomingContext& context) {
  const Meeting& sent = message.meeting;
  if (stored.parts().empty()) {
    Applied applied = Applied::Of(Effect::kAbsent);
    if (sent.series() == nullptr) return applied;
    const Version version = VersionOf(*sent.series());
    const Version floor = context.floor.value_or(Version());
    applied.floor = {std::max(floor.sequence, version.sequence),
                     std::max(floor.stamp, version.stamp + std::chrono::seconds(1))};
    return applied;
  }
  if (IsOnlyForList(sent, stored, context)) return Applied::Of(Effect::kStillInvited);
  Parts parts = stored.parts();
  if (FindDoubt(sent, stored, context) != Doubt::kNone) SetOrganizer(NextOrganizer(sent, stored, context), &parts);
  const Parts before = parts;
  for (const auto& [key, part] : sent.parts()) {
    if (!IsNews(message, key, stored, context)) continue;
    const Version version = VersionOf(part);
    if (const Component* const old = stored.At(key)) {
      Component& cancelled = parts.emplace(key, *old).first->second;
      if (const Property* const organizer = before.begin()->second.Find("ORGANIZER")) cancelled.Set(*organizer);
      SetSequence(version.sequence, &cancelled);
      MarkCancelled(version.stamp != kDistantPast ? version.stamp : VersionOf(*old).stamp, &cancelled);
      if (key != kSeries) CopyParameter("RANGE", part.Find("RECURRENCE-ID"), cancelled.Find("RECURRENCE-ID"));
    }
    if (key != kSeries) continue;
    for (auto& [other_key, other] : parts) {
      if (VersionOf(other).stamp <= version.stamp) MarkCancelled(version.stamp, &other);
    }
  }
  if (parts == before) return NothingNew(sent, stored);
  return Applied::Of(Effect::kCancelled, Join(stored.frame(), std::move(parts)));
}

Applied ApplyAsAttendee(const Incoming& message, const Meeting& stored, const IncomingContext& context) {
  if (message.method == "REQUEST") return Request(message, stored, context).Run();
  if (message.method == "CANCEL") return ApplyCancel(message, stored, context);
  return Applied::Of(stored.parts().empty() ? Effect::kAbsent : Effect::kTimeStays);
}

// The message is tried even without consent, so that the user is asked only about one that would change something.
Applied ApplyInDoubt(Doubt doubt, const Incoming& message, const Meeting& stored, const IncomingContext& context) {
  Applied refusal = Applied::Of(doubt == Doubt::kNoOrganizer ? Effect::kNoOrganizer : Effect::kNotOrganizer);
  if (context.consent == Consent::kNone) return refusal;
  const bool has_brought_it =
      doubt == Doubt::kOtherSender && NamesAuthor(stored.organizer(), kIntroducerParameter, context);
  const bool is_likely = (has_brought_it && context.organizer_account.empty()) ||
                         (doubt == Doubt::kNoOrganizer && context.is_authors(AddressOf(message.meeting.organizer())));
  const bool has_consent = stored.parts().empty() || context.consent >= (is_likely ? Consent::kApply : Consent::kNamed);
  Applied applied = ApplyAsAttendee(message, stored, context);
  if (applied.state != State::kChanged) return has_consent || has_brought_it ? applied : refusal;
  if (!context.author.empty()) applied.doubt = refusal.doubt = doubt;
  return has_consent ? applied : refusal;
}

Applied ApplyByMethod(const Incoming& message, const Meeting& stored, const IncomingContext& context) {
  if (message.method == "REPLY" || message.method == "COUNTER") return ApplyReply(message, stored, context);
  if (message.method != "REQUEST" && message.method != "CANCEL" && message.method != "DECLINECOUNTER")
    return Applied::Of(Effect::kUnknownMethod);
  const std::string named = AddressOf(message.meeting.organizer());
  if (named.empty()) return Applied::Of(Effect::kAnonymous);
  if (context.is_own(AddressOf(stored.organizer())) || context.is_own(named)) return Applied::Of(Effect::kOwnMeeting);
  if (const Doubt doubt = FindDoubt(message.meeting, stored, context); doubt != Doubt::kNone)
    return ApplyInDoubt(doubt, message, stored, context);
  // An outsider could otherwise put a meeting under a colleague's name, and a colleague could make a room write to
  // anybody.
  const bool is_handed_over = !stored.parts().empty() && named != AddressOf(stored.organizer());
  if (is_handed_over && context.is_author_here == context.organizer_account.empty() &&
      context.consent == Consent::kNone)
    return Applied::Of(Effect::kCrossesSite);
  return ApplyAsAttendee(message, stored, context);
}

// Returns the keys of `before`, and those that the same dates have in `next`. They differ if the series has moved.
std::set<Time> WithNewKeys(std::set<Time> keys, const Meeting& before, const Meeting& next) {
  std::set<const Component*> dates;
  for (const Time key : keys) dates.insert(before.At(key));
  dates.erase(nullptr);
  for (const auto& [key, part] : next.parts()) {
    if (key && dates.contains(before.FindUnmoved(key, next.TimesOf(part)))) keys.insert(*key);
  }
  return keys;
}

}  // namespace

base::Result<Incoming> ReadIncoming(std::string_view text) {
  ASSIGN_OR_RETURN(Component calendar, Parse(text));
  std::string method = mail::UpperAscii(calendar.Value("METHOD"));
  const auto first = std::ranges::find_if(calendar.components, IsEventOrTask);
  if (calendar.name != "VCALENDAR" || method.empty() || first == calendar.components.end())
    return base::Error(base::Errc::kInvalid, "it is no invitation");
  RemovePrivateParts(&*first);
  std::string uid(first->Value("UID"));
  const std::optional<Property> organizer =
      first->Find("ORGANIZER") != nullptr ? std::optional(*first->Find("ORGANIZER")) : std::nullopt;
  for (Component& part : calendar.components) {
    if (!IsEventOrTask(part)) continue;
    if (uid.empty() || part.Value("UID") != uid) return base::Error(base::Errc::kInvalid, "it needs exactly one UID");
    RemovePrivateParts(&part);
    const Property* const own = part.Find("ORGANIZER");
    if ((own != nullptr) != organizer.has_value() || (own != nullptr && AddressOf(own) != AddressOf(&*organizer)))
      return base::Error(base::Errc::kInvalid, "its instances have different organizers");
  }
  const bool is_from_posthorn = calendar.Value("PRODID") == NewCalendar().Value("PRODID");
  return Incoming{std::move(method), std::move(uid), Meeting(std::move(calendar)), is_from_posthorn};
}

Applied Applied::Of(Effect effect, std::optional<Component> calendar) {
  const auto* const row = std::ranges::find(kEffects, effect, &EffectRow::effect);
  CHECK(row != std::end(kEffects));
  return {.state = row->state, .code = row->code, .note = std::string(row->note), .calendar = std::move(calendar)};
}

Applied Apply(const Incoming& message, const Meeting& stored, const IncomingContext& context) {
  const Meeting shown = WithHiddenDates(stored, context.is_own);
  Applied applied = ApplyByMethod(message, shown, context);
  if (shown.is_exhausted() || message.meeting.is_exhausted()) return Applied::Of(Effect::kTooLarge);
  if (const std::set<Time> hidden = HiddenDates(stored); applied.calendar && !hidden.empty()) {
    const Meeting next(*std::move(applied.calendar));
    applied.calendar = HideDates(next, WithNewKeys(hidden, shown, next), context.is_own);
  }
  return applied;
}

std::string FindAnswer(const Meeting& stored, InstanceKey key, const AddressTest& is_own) {
  if (key && HiddenDates(stored).contains(*key)) return std::string(kDeclined);
  const Component* const part = stored.At(key);
  const Property* const own = part == nullptr ? nullptr : FindAttendee(*part, is_own);
  return own == nullptr ? std::string() : AnswerOf(*own);
}

}  // namespace vobject::itip
