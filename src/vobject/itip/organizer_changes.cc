// RFC 6638 §3.2.1: which attendee gets which REQUEST or CANCEL.
#include <algorithm>
#include <iterator>
#include <map>
#include <set>
#include <utility>

#include "vobject/itip/answers.h"
#include "vobject/itip/changes.h"

namespace vobject::itip {
namespace {

using Keys = std::set<InstanceKey>;

// What the change means for one attendee.
struct Guest {
  Keys attended;  // These are parts of the new object.
  Keys changed;
  Keys lost;
  bool was_invited = false;
  bool has_gained = false;

  // A REQUEST with the series has all overrides too, and its EXDATEs stand for the lost instances.
  bool GetsSeries() const { return attended.contains(kSeries) && (has_gained || changed.contains(kSeries)); }
  Keys Requested() const { return GetsSeries() || lost.contains(kSeries) ? attended : changed; }
  Keys Cancelled() const { return lost.contains(kSeries) ? Keys{kSeries} : GetsSeries() ? Keys() : lost; }
};

struct Letter {
  bool is_request = false;  // Otherwise it is a CANCEL.
  bool is_update = false;
  Keys keys;

  auto operator<=>(const Letter&) const = default;
};

class OrganizerChange {
 public:
  OrganizerChange(const Meeting& before, const Meeting& after, const ChangeContext& context)
      : before_(before), after_(after), context_(context), parts_(after.parts()), stamp_(NextStamp(before, context)) {}

  base::Result<Plan> Run() {
    // If the client sends the mail itself, SEQUENCE and the answers are its own to keep.
    if (!HasGuests(before_) && !HasGuests(after_)) return Plan();
    KeepAnswers(before_, after_, context_, &parts_);
    for (auto& [key, part] : parts_) Revise(key, &part);
    for (const InstanceKey key : AffectedKeys()) Compare(key);
    std::map<Letter, std::vector<std::string>> letters;
    for (const auto& [address, guest] : guests_) {
      if (context_.is_invalid(address)) continue;
      if (Keys keys = guest.Cancelled(); !keys.empty()) letters[{false, false, std::move(keys)}].push_back(address);
      if (Keys keys = guest.Requested(); !keys.empty())
        letters[{true, guest.was_invited, std::move(keys)}].push_back(address);
    }
    // Somebody who leaves the series but keeps an instance gets both, and the REQUEST must be the newer one.
    const Time cancel_stamp = stamp_;
    if (!letters.empty() && !letters.begin()->first.is_request) stamp_ += std::chrono::seconds(1);
    Plan plan;
    std::size_t bytes = 0;
    for (auto& [letter, addresses] : letters) {
      plan.messages.push_back(letter.is_request ? MakeRequest(letter) : MakeCancel(letter, cancel_stamp));
      plan.messages.back().to = std::move(addresses);
      bytes += Write(plan.messages.back().calendar).size();
      if (letters.size() > kMessagesMax || bytes > kMessageBytesMax)
        return base::Error(base::Errc::kLimit, "this change needs too many different invitations");
    }
    RecordSending(!letters.empty());
    if (parts_ != after_.parts()) plan.calendar = Join(after_.frame(), parts_);
    // The CANCEL has had the next SEQUENCE, so a client that uploads the meeting again needs the one after it.
    if (parts_.empty() && !letters.empty())
      plan.floor = {VersionOf(before_.parts().begin()->second).sequence + 2, stamp_};
    return plan;
  }

 private:
  bool HasGuests(const Meeting& meeting) const {
    return std::ranges::any_of(meeting.parts(), [this](const auto& keyed) {
      return std::ranges::any_of(AttendeesOf(keyed.second),
                                 [this](const auto& one) { return IsGuest(one.first, *one.second, context_); });
    });
  }

  // Nobody attends what is cancelled, so setting STATUS:CANCELLED sends a CANCEL.
  Attendees GuestsOf(const Meeting& meeting, const Component* part) const {
    Attendees guests = part != nullptr && meeting.TakesPlace(*part) ? AttendeesOf(*part) : Attendees();
    std::erase_if(guests, [this](const auto& one) { return !IsGuest(one.first, *one.second, context_); });
    return guests;
  }

  const Component* NewPartAt(InstanceKey key) const {
    return parts_.contains(key) ? &parts_.at(key) : after_.Derive(key);
  }

  // Other servers drop an answer to an earlier SEQUENCE, so that may grow only with a change that is sent.
  void Revise(InstanceKey key, Component* part) {
    const Component* const old = before_.At(key);
    const Component* const unmoved = before_.FindUnmoved(key, after_.TimesOf(*part));
    std::int64_t sequence = context_.floor.value_or(Version()).sequence;
    bool has_changed = old == nullptr;
    if (old != nullptr) {
      const Content was = before_.ContentOf(*old);
      const Content is = after_.ContentOf(*part);
      const std::int64_t stored = VersionOf(*old).sequence;
      const bool is_same = was.essence == is.essence;
      sequence = std::max({sequence, stored + (is_same ? 0 : 1), key == kSeries ? SequenceToRestore() : 0});
      has_changed = sequence != stored || was != is;
    } else if (key != kSeries) {
      if (parts_.contains(kSeries)) sequence = VersionOf(parts_.at(kSeries)).sequence;
      if (unmoved != nullptr) sequence = std::max(sequence, VersionOf(*unmoved).sequence);
    }
    if (has_changed) changed_.insert(key);
    if (has_changed) sequence = std::max(sequence, VersionOf(*part).sequence);
    SetSequence(sequence, part);
    const bool keeps_answers = unmoved != nullptr && before_.TakesPlace(*unmoved);
    const std::int64_t asked = keeps_answers ? AskedAt(*unmoved, VersionOf(*unmoved).sequence) : sequence;
    if (sequence == 0) return part->Remove(kAskedProperty);
    part->Set(kAskedProperty, std::to_string(asked));
  }

  // Only a new version of the series can undo the move or the cancellation of an instance. Returns 0 if none is undone.
  std::int64_t SequenceToRestore() const {
    const std::int64_t next = VersionOf(*before_.series()).sequence + 1;
    const std::set<Time> excluded = after_.ExcludedDates();
    // Clients drop an EXDATE that excludes nothing, or write it as a cancelled override.
    const auto returns = [&](Time date) {
      const Component* const part =
          excluded.contains(date) || before_.parts().contains(date) ? nullptr : NewPartAt(date);
      return part != nullptr && !IsCancelled(*part);
    };
    std::int64_t sequence = std::ranges::any_of(before_.ExcludedDates(), returns) ? next : 0;
    for (const auto& [key, old] : before_.parts()) {
      if (parts_.contains(key) || after_.Derive(key) == nullptr || before_.FollowsSeries(key)) continue;
      sequence = std::max({sequence, next, VersionOf(old).sequence + 1});
    }
    return sequence;
  }

  Keys AffectedKeys() const {
    Keys keys;
    for (const auto& [key, part] : before_.parts()) keys.insert(key);
    for (const auto& [key, part] : parts_) keys.insert(key);
    std::ranges::set_difference(after_.ExcludedDates(), before_.ExcludedDates(), std::inserter(keys, keys.end()));
    return keys;
  }

  void Compare(InstanceKey key) {
    const auto had = GuestsOf(before_, before_.At(key));
    const auto has = GuestsOf(after_, NewPartAt(key));
    for (const auto& [address, attendee] : had) {
      guests_[address].was_invited = true;
      if (!has.contains(address)) guests_[address].lost.insert(key);
    }
    if (!parts_.contains(key)) return;
    for (const auto& [address, attendee] : has) {
      Guest& guest = guests_[address];
      const bool is_new = !had.contains(address);
      guest.attended.insert(key);
      guest.has_gained = guest.has_gained || is_new;
      if (is_new || changed_.contains(key) || attendee->HasParameter("SCHEDULE-FORCE-SEND", "REQUEST"))
        guest.changed.insert(key);
    }
  }

  // The stored answer stays until another one comes, so only the message shows that the client has reset it.
  bool IsAskedAgain(InstanceKey key, const Property& attendee) const {
    if (!attendee.HasParameter("SCHEDULE-FORCE-SEND", "REQUEST") || !after_.parts().contains(key)) return false;
    const std::vector<const Property*> written = after_.parts().at(key).FindAll("ATTENDEE");
    const auto line = std::ranges::find(written, attendee.value, &Property::value);
    return line != written.end() && AnswerOf(**line) == kNeedsAction;
  }

  Outgoing MakeRequest(const Letter& letter) const {
    Parts sent;
    for (const auto& [key, part] : parts_) {
      if (letter.keys.contains(key)) {
        sent.emplace(key, part);
      } else if (letter.keys.contains(kSeries)) {
        Property excluded = *part.Find("RECURRENCE-ID");
        excluded.name = "EXDATE";
        excluded.RemoveParameter("RANGE");
        sent.at(kSeries).properties.push_back(std::move(excluded));
      }
    }
    // Outlook and Google offer no buttons without RSVP.
    for (auto& [key, part] : sent) {
      for (Property* const attendee : part.FindAll("ATTENDEE")) {
        if (IsAskedAgain(key, *attendee)) attendee->SetParameter("PARTSTAT", kNeedsAction);
        if (attendee->FindParameter("RSVP") == nullptr && AnswerOf(*attendee) == kNeedsAction)
          attendee->SetParameter("RSVP", "TRUE");
      }
    }
    return {.from = AddressOf(after_.organizer()),
            .to = {},
            .calendar = MakeMessage("REQUEST", after_, std::move(sent), stamp_),
            .is_update = letter.is_update};
  }

  // Somebody who is only removed gets the current SEQUENCE, so that a later invitation is still newer.
  Outgoing MakeCancel(const Letter& letter, Time stamp) const {
    Parts sent;
    for (const InstanceKey key : letter.keys) {
      Component& part = sent.emplace(key, *before_.At(key)).first->second;
      const Component* const rest = NewPartAt(key);
      const std::int64_t stored = VersionOf(part).sequence;
      SetSequence(rest == nullptr ? stored + 1 : std::max(stored, VersionOf(*rest).sequence), &part);
      part.Set("STATUS", "CANCELLED");
      const auto remaining = GuestsOf(after_, rest);
      std::erase_if(part.properties,
                    [&](const Property& one) { return one.name == "ATTENDEE" && remaining.contains(AddressOf(&one)); });
    }
    return {.from = AddressOf(before_.organizer()),
            .to = {},
            .calendar = MakeMessage("CANCEL", before_, std::move(sent), stamp)};
  }

  // RFC 6638 §3.2.9: 1.1 means sent, and 3.7 an invalid calendar user.
  void RecordSending(bool has_sent) {
    std::map<std::string, Keys, std::less<>> requested;
    for (const auto& [address, guest] : guests_) requested.emplace(address, guest.Requested());
    for (auto& [key, part] : parts_) {
      for (Property* const attendee : part.FindAll("ATTENDEE")) {
        attendee->RemoveParameter("SCHEDULE-FORCE-SEND");
        const auto sent = requested.find(AddressOf(attendee));
        if (sent != requested.end() && sent->second.contains(key))
          attendee->SetParameter("SCHEDULE-STATUS", context_.is_invalid(sent->first) ? "3.7" : "1.1");
      }
      Property* const organizer = part.Find("ORGANIZER");
      if (organizer == nullptr) continue;
      CopyParameter(kSentParameter, before_.organizer(), organizer);
      if (has_sent) organizer->SetParameter(kSentParameter, FormatUtc(stamp_));
    }
  }

  const Meeting& before_;
  const Meeting& after_;
  const ChangeContext& context_;
  Parts parts_;  // What will be stored.
  Time stamp_;
  Keys changed_;
  std::map<std::string, Guest> guests_;
};

}  // namespace

base::Result<Plan> PlanAsOrganizer(const Meeting& before, const Meeting& after, const ChangeContext& context) {
  return OrganizerChange(before, after, context).Run();
}

}  // namespace vobject::itip
