// RFC 5546 §3.2.3 and §3.2.7: what an attendee's REPLY or COUNTER does to the organizer's copy. Either records only the
// answer.
#include <algorithm>
#include <array>
#include <utility>

#include "mail/ascii.h"
#include "vobject/itip/incoming.h"

namespace vobject::itip {
namespace {

class Reply {
 public:
  Reply(const Incoming& message, const Meeting& stored, const IncomingContext& context)
      : sent_(message.meeting),
        stored_(stored),
        context_(context),
        is_counter_(message.method == "COUNTER"),
        is_answerers_(context.is_authors),
        parts_(stored.parts()) {}

  // The message's ORGANIZER is not looked at, because Exchange sends none.
  Applied Run() {
    if (!context_.is_own(AddressOf(stored_.organizer()))) return Applied::Of(Effect::kNotOwnMeeting);
    if (sent_.FindAttendee(is_answerers_) == nullptr) FindRepresentedAttendee();
    Applied applied = Applied::Of(Effect::kNotAttendee);
    for (const auto& [key, part] : sent_.parts()) {
      const Property* const attendee = FindAttendee(part, is_answerers_);
      if (attendee == nullptr) continue;
      // An answer may repeat a date from which its attendee has been removed since.
      if (applied.state != Applied::State::kRefused && doubt_ == Doubt::kNone && !IsInvited(key)) continue;
      Applied one = Take(key, part, *attendee);
      if (applied.state != Applied::State::kChanged) applied = std::move(one);
    }
    const bool changes = applied.state == Applied::State::kChanged;
    const Consent needed = doubt_ == Doubt::kUninvited && !is_counter_ ? Consent::kClick : Consent::kNamed;
    if (doubt_ != Doubt::kNone && context_.consent < needed) {
      applied = Applied::Of(doubt_ == Doubt::kUninvited ? Effect::kUninvited : Effect::kNotAttendee);
    } else if (changes) {
      if (doubt_ == Doubt::kOtherSender) RememberAuthor();
      applied.calendar = Join(stored_.frame(), std::move(parts_));
    }
    if (changes && context_.consent != Consent::kNone) applied.doubt = doubt_;
    applied.proposal = std::move(proposal_);
    return applied;
  }

 private:
  // Services such as iCloud answer from an address of their own.
  void FindRepresentedAttendee() {
    const Attendees attendees = AttendeesOf(sent_.parts().begin()->second);
    if (attendees.size() != 1 || context_.author.empty() || context_.is_own(attendees.begin()->first)) return;
    is_answerers_ = [address = attendees.begin()->first](std::string_view one) { return one == address; };
    const bool is_remembered = std::ranges::any_of(parts_, [this](const auto& keyed) {
      const Property* const line = FindAttendee(keyed.second, is_answerers_);
      return line != nullptr && line->ParameterValue(kAuthorParameter) == context_.author;
    });
    if (!is_remembered) doubt_ = Doubt::kOtherSender;
  }

  bool IsInvited(InstanceKey key) const {
    const Component* const part = stored_.At(key);
    return part != nullptr &&
           (FindAttendee(*part, is_answerers_) != nullptr || FindAttendee(*part, context_.reaches_author) != nullptr);
  }

  void RememberAuthor() {
    for (auto& [key, part] : parts_) {
      if (Property* const line = FindAttendee(&part, is_answerers_))
        line->SetParameter(kAuthorParameter, context_.author);
    }
  }

  Applied Take(InstanceKey key, const Component& sent, const Property& attendee) {
    constexpr std::array<std::string_view, 7> kAnswers{kNeedsAction, kAccepted,   kTentative,  kDeclined,
                                                       "DELEGATED",  "COMPLETED", "IN-PROCESS"};
    std::string answer = AnswerOf(attendee);
    if (std::ranges::count(kAnswers, answer) == 0) return Applied::Of(Effect::kUnknownAnswer);
    const Component* const old = stored_.At(key);
    if (old == nullptr) return Applied::Of(Effect::kNoInstance);
    Component part = *old;
    Property* const line = FindOrAddAnswerer(attendee, &part);
    // A proposal without an answer takes none back.
    if (is_counter_ && answer == kNeedsAction) answer = AnswerOf(*line);
    const Version version{VersionOf(sent).sequence, std::max(VersionOf(sent).stamp, Time())};
    const Time received = stored_.parts().contains(key) ? StampOf(line, kReceivedParameter) : kDistantPast;
    const bool is_old = AnswersOtherTime(key, sent, *old);
    const bool proposes = is_counter_ && !proposal_ && Propose(key, sent, *line, is_old || version.stamp < received);
    if (proposes) proposal_->answer = answer;
    if (is_old) return Applied::Of(Effect::kOldAnswer);
    if (version.stamp <= received) return Applied::Of(version.stamp < received ? Effect::kOutdated : Effect::kKnown);
    if (key == kSeries) AnswerOverrides(version, AnswerOf(*line), attendee, answer);
    line->SetParameter("PARTSTAT", answer);
    line->SetParameter("SCHEDULE-STATUS", "2.0");
    line->SetParameter(kReceivedParameter, FormatUtc(version.stamp));
    parts_.insert_or_assign(key, std::move(part));
    Applied applied = Applied::Of(proposes ? Effect::kProposed : Effect::kAnswered);
    applied.note += " " + mail::LowerAscii(answer);
    return applied;
  }

  // An answer that has crossed an update counts if that has left the time alone. A date that has returned to its
  // series does not tell when it did, so there the times are compared.
  bool AnswersOtherTime(InstanceKey key, const Component& sent, const Component& old) const {
    const std::int64_t sequence = VersionOf(sent).sequence;
    if (sequence >= VersionOf(old).sequence) return false;
    if (sequence < AskedAt(old, VersionOf(old).sequence)) return true;
    return key != kSeries && !is_counter_ && sent.Find("DTSTART") != nullptr &&
           sent_.TimesOf(sent).start != stored_.TimesOf(old).start;
  }

  // Returns false if the part asks for no other time.
  bool Propose(InstanceKey key, const Component& sent, const Property& line, bool is_outdated) {
    const Component& old = *stored_.At(key);
    const std::optional<Slot> slot = sent_.SlotOf(sent);
    const bool is_met = slot == stored_.SlotOf(old);
    if (!slot || !stored_.SlotOf(old) || (is_met && !is_outdated)) return false;
    const Time stamp = std::max(VersionOf(sent).stamp, Time());
    proposal_ = Proposal{.key = key,
                         .slot = *slot,
                         .is_for_series = Repeats(old),
                         .attendee = AddressOf(&line),
                         .answer = {},
                         .comment = sent.Text("COMMENT"),
                         .stamp = stamp};
    if (is_outdated || !stored_.TakesPlace(old)) proposal_->state = Proposal::State::kOutdated;
    if (StampOf(&line, kRefusedParameter) == stamp) proposal_->state = Proposal::State::kRefused;
    if (is_met) proposal_->state = Proposal::State::kTaken;
    return true;
  }

  // Returns the invited list that the attendee is on, or an empty text. Only the author's lists are known.
  std::string FindListOf(const Property& attendee, const Component& part) const {
    return context_.is_authors(AddressOf(&attendee)) ? AddressOf(FindAttendee(part, context_.reaches_author)) : "";
  }

  // A member of an invited list goes on getting its mail through the list.
  Property* FindOrAddAnswerer(const Property& attendee, Component* part) {
    if (Property* const line = FindAttendee(part, is_answerers_)) return line;
    const std::string list = FindListOf(attendee, *part);
    if (list.empty() && doubt_ == Doubt::kNone) doubt_ = Doubt::kUninvited;
    Property& line = part->Add("ATTENDEE", "mailto:" + AddressOf(&attendee));
    CopyParameter("CN", &attendee, &line);
    if (list.empty()) return &line;
    line.SetParameter("MEMBER", "mailto:" + list);
    line.SetParameter("SCHEDULE-AGENT", "NONE");
    return &line;
  }

  // The attendee does not know the overrides that only hold the answers of others.
  void AnswerOverrides(const Version& version, std::string_view former, const Property& attendee,
                       std::string_view answer) {
    for (auto& [key, part] : parts_) {
      if (sent_.parts().contains(key) || AskedAt(part, VersionOf(part).sequence) > version.sequence) continue;
      const Property* const line = FindAttendee(part, is_answerers_);
      const bool follows =
          line != nullptr ? AnswerOf(*line) == former : former == kNeedsAction && !FindListOf(attendee, part).empty();
      if (follows) FindOrAddAnswerer(attendee, &part)->SetParameter("PARTSTAT", answer);
    }
  }

  const Meeting& sent_;
  const Meeting& stored_;
  const IncomingContext& context_;
  const bool is_counter_;
  AddressTest is_answerers_;  // The address is that of the attendee for whom the message speaks.
  Parts parts_;
  Doubt doubt_ = Doubt::kNone;
  std::optional<Proposal> proposal_;
};

}  // namespace

Applied ApplyReply(const Incoming& message, const Meeting& stored, const IncomingContext& context) {
  return Reply(message, stored, context).Run();
}

}  // namespace vobject::itip
