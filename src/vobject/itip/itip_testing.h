// For tests: people who keep one meeting each, and send each other what the rules say.
#pragma once

#include <algorithm>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "base/check.h"
#include "vobject/itip/changes.h"
#include "vobject/itip/incoming.h"
#include "vobject/object.h"
#include "vobject/schedule_testing.h"

namespace vobject::itip {

// In these texts "@" alone stands for the domain.
inline std::string WithDomain(std::string_view text) {
  std::string full;
  for (const char c : text) full += c == '@' ? std::string("@a.test") : std::string(1, c);
  return full;
}

inline std::string NameIn(std::string_view address) {
  return std::string(address.substr(0, address.find('@')));
}

inline constexpr std::string_view kWeekly = "DTSTART:20270301T090000Z|DTEND:20270301T100000Z|RRULE:FREQ=WEEKLY";
inline constexpr std::string_view kSecond =
    "RECURRENCE-ID:20270308T090000Z|DTSTART:20270308T090000Z|DTEND:20270308T100000Z";
inline constexpr std::string_view kSecondMoved =
    "RECURRENCE-ID:20270308T090000Z|DTSTART:20270308T140000Z|DTEND:20270308T150000Z";

// Returns a VEVENT that Ann organizes. `guests` is like "bob cat;PARTSTAT=ACCEPTED".
inline std::string PartText(std::string_view times, std::string_view guests, std::string_view more = "SUMMARY:Plan") {
  std::string text = fmt::format("{}|{}|ORGANIZER:mailto:ann@", times, more);
  for (const std::string_view guest : SplitValue(guests, ' ')) {
    const std::size_t end = std::min(guest.find(';'), guest.size());
    if (!guest.empty()) text += fmt::format("|ATTENDEE{}:mailto:{}@", guest.substr(end), guest.substr(0, end));
  }
  return WrapInEvent(text) + "|";
}

// An empty text is no object.
inline Meeting MeetingOf(std::string_view components) {
  return components.empty() ? Meeting() : Meeting(ParseValidCalendar(WithDomain(components)));
}

// Returns "series" or the month and day.
inline std::string NameOfKey(InstanceKey key) {
  return key ? FormatUtc(*key).substr(4, 4) : "series";
}

// Returns "REQUEST bob,cat series#0-0308 0315#1; CANCEL ...", with each SEQUENCE and EXDATE, and a reply's answers.
inline std::string Describe(const std::vector<Outgoing>& messages) {
  std::vector<std::string> texts;
  for (const Outgoing& message : messages) {
    std::vector<std::string> names;
    std::ranges::transform(message.to, std::back_inserter(names), NameIn);
    std::string text = fmt::format("{} {}", message.calendar.Value("METHOD"), fmt::join(names, ","));
    const Meeting meeting(message.calendar);
    for (const auto& [key, part] : meeting.parts()) {
      text += fmt::format(" {}#{}", NameOfKey(key), part.Value("SEQUENCE"));
      for (const Time date : key ? std::set<Time>() : meeting.ExcludedDates()) text += "-" + NameOfKey(date);
      if (message.calendar.Has("METHOD", "REPLY")) text += "=" + AnswerOf(*part.Find("ATTENDEE"));
    }
    texts.push_back(std::move(text));
  }
  return fmt::to_string(fmt::join(texts, "; "));
}

// Each has the alias "NAME.alias", and all but Eve are on the list "staff". The clock stands still.
class Person {
 public:
  explicit Person(std::string name) : name_(std::move(name)) {}

  const std::string& name() const { return name_; }
  const Meeting& stored() const { return stored_; }
  const std::vector<Outgoing>& sent() const { return sent_; }
  const Applied& applied() const { return applied_; }
  ChangeContext context() const {
    return {.now = InstantAt("20270201T120000Z"),
            .is_own = IsOf(name_),
            .is_invalid = [](std::string_view address) { return NameIn(address) == "typo"; },
            .floor = floor_};
  }

  // Returns the description of the messages, or the error's code.
  std::string Put(const Meeting& next, bool keeps_answers = false) {
    ChangeContext how = context();
    how.keeps_answers = keeps_answers;
    base::Result<Plan> plan = PlanChange(stored_, next, how);
    if (!plan) return std::string(base::ToString(plan.error().code()));
    stored_ = plan->calendar ? Stored(*plan->calendar) : next;
    if (plan->floor) floor_ = plan->floor;
    sent_ = std::move(plan->messages);
    return Describe(sent_);
  }
  std::string Put(std::string_view components) { return Put(MeetingOf(components)); }

  // Stores and sends what a click has planned.
  std::string Follow(Plan plan) {
    if (plan.calendar) stored_ = Stored(*plan.calendar);
    sent_ = std::move(plan.messages);
    return Describe(sent_);
  }

  // Changes the part with that key, as a client would.
  template <class Change>
  std::string Edit(InstanceKey key, Change change) {
    Parts parts = stored_.parts();
    change(&parts.emplace(key, *stored_.At(key)).first->second);
    return Put(Meeting(Join(stored_.frame(), std::move(parts))));
  }
  std::string Answer(std::string_view answer, InstanceKey key = kSeries) {
    return Edit(key, [&](Component* part) { FindAttendee(part, IsOf(name_))->SetParameter("PARTSTAT", answer); });
  }

  // Returns the note.
  std::string Receive(std::string_view text, std::string_view author, Consent consent = Consent::kNone) {
    const base::Result<Incoming> message = ReadIncoming(text);
    if (!message) return message.error().message();
    applied_ = Apply(*message, stored_,
                     {.owner = WithDomain(name_ + "@"),
                      .is_own = IsOf(name_),
                      .reaches_owner = Reaches(name_),
                      .is_authors = IsOf(NameIn(author)),
                      .reaches_author = Reaches(NameIn(author)),
                      .author = std::string(author),
                      .floor = floor_,
                      .consent = consent});
    if (applied_.calendar) stored_ = Stored(*applied_.calendar);
    if (applied_.floor) floor_ = applied_.floor;
    return applied_.note;
  }
  std::string Receive(const Outgoing& message) { return Receive(Write(message.calendar), message.from); }
  // Takes what the other's last change has sent to this person.
  std::string Hear(const Person& other) {
    std::vector<std::string> notes;
    for (const Outgoing& message : other.sent_) {
      if (std::ranges::any_of(message.to, Reaches(name_))) notes.push_back(Receive(message));
    }
    return fmt::to_string(fmt::join(notes, "; "));
  }

  std::string AnswerOf(std::string name, InstanceKey key = kSeries) const {
    const std::string answer = FindAnswer(stored_, key, IsOf(std::move(name)));
    return answer.empty() ? "none" : answer;
  }
  // Returns the instances of March that are not cancelled, as "0301T09 0308T14".
  std::string March() const {
    Query march = QueryBetween("20270301", "20270323");
    const Schedule schedule = Schedule::Of(Join(stored_.frame(), stored_.parts())).value_or(Schedule());
    const std::vector<Instance> instances = schedule.Instances(&march).value();
    std::vector<std::string> starts;
    for (const Instance& instance : instances) {
      if (instance.busy != BusyType::kFree) starts.push_back(FormatUtc(instance.period.start).substr(4, 7));
    }
    return fmt::to_string(fmt::join(starts, " "));
  }

 private:
  static AddressTest IsOf(std::string name) {
    return [name = std::move(name)](std::string_view one) {
      return NameIn(one) == name || NameIn(one) == name + ".alias";
    };
  }
  static AddressTest Reaches(const std::string& name) {
    return [name](std::string_view one) { return IsOf(name)(one) || (NameIn(one) == "staff" && name != "eve"); };
  }
  static Meeting Stored(const Component& calendar) {
    auto object = ReadCalendarObject(Write(calendar));
    CHECK(object.has_value());
    return Meeting(std::move(object->root));
  }

  std::string name_;
  Meeting stored_;
  std::optional<Version> floor_;
  std::vector<Outgoing> sent_;
  Applied applied_;
};

}  // namespace vobject::itip
